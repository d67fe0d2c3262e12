//! Measures texts, and shortens them to fit.

use formats::diagram::condense;
use formats::trace::Trace;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::escape::visible;

/// The width of one column of a label, in pixels. The SVG sets the length of every label, so the width does not depend on
/// the reader's fonts.
pub const COLUMN: f64 = 7.2;

/// The width of `text` on one line, in pixels.
pub fn width(text: &str) -> f64 {
    text.width() as f64 * COLUMN
}

/// How many columns fit in this many pixels.
pub fn columns(pixels: f64) -> usize {
    (pixels / COLUMN).max(0.0) as usize
}

/// `text` as a label on one line, with at most `room` columns. If it is too long, removes what says least, then cuts it
/// off. `ending` is cut only if it is too long by itself.
pub fn fit(text: &str, ending: &str, room: usize) -> String {
    let text = one_line(text);
    if text.width() + ending.width() <= room {
        return format!("{text}{ending}");
    }
    let left = room.saturating_sub(ending.width());
    cut(
        &format!("{}{ending}", cut(&condense(&text, left), left)),
        room,
    )
}

/// Cuts `text` to at most `room` columns, with an ellipsis at the end.
pub fn cut(text: &str, room: usize) -> String {
    if text.width() <= room {
        return text.to_owned();
    }
    let mut kept = String::new();
    let mut used = 1;
    for letter in text.chars() {
        used += letter.width().unwrap_or(0);
        if used > room {
            break;
        }
        kept.push(letter);
    }
    kept.truncate(kept.trim_end().len());
    if room > 0 {
        kept.push('…');
    }
    kept
}

/// `text` without line breaks.
pub fn one_line(text: &str) -> String {
    let shown = visible(text);
    shown.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The name of a node, on one line.
pub fn node_name(trace: &Trace, node: usize) -> String {
    trace
        .nodes
        .get(node)
        .map_or("?".to_owned(), |name| one_line(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_fields_go_first_and_endings_stay() {
        assert_eq!(fit("Copy number=1 key=x", "", 19), "Copy number=1 key=x");
        assert_eq!(fit("Copy number=1 key=x", "", 18), "Copy 1 x");
        assert_eq!(fit("Copy number=1 key=x", " · lost", 14), "Copy 1… · lost");
        assert_eq!(fit("Copy", " · lost", 4), " ·…");
    }

    #[test]
    fn no_label_is_wider_than_its_room() {
        for text in [
            "",
            "plain",
            "一二三四五六七八九十",
            "a\u{202e}b\nc",
            "e\u{301}e\u{301}e\u{301}",
        ] {
            for room in 0..30 {
                assert!(
                    fit(text, " · lost", room).width() <= room,
                    "{text:?} in {room}"
                );
            }
        }
    }
}
