//! A text that can be scrolled, in lines that fit a terminal.

use unicode_width::UnicodeWidthChar;

use crate::terminal::cells::{cells, painted};

/// Ends a full line whose command continues on the next.
pub const CONTINUED: char = '\0';

/// What surrounds a verdict, and the room for both.
pub struct Frame {
    pub header: Vec<String>,
    /// `None` unless the reader is at the beginning of the exercise.
    pub introduction: Option<Introduction>,
    pub width: usize,
    pub height: usize,
    /// The height without a progress bar.
    pub usual: usize,
}

/// The goal of the exercise, and what to read.
pub struct Introduction {
    /// Follows the header.
    pub full: Vec<String>,
    /// Two lines that replace the header.
    pub short: Vec<String>,
}

impl Frame {
    /// The header and the whole introduction, if there is one and the failure `fits` into the lines below it.
    pub fn opening(&self, fits: impl FnOnce(usize) -> bool) -> Option<Vec<String>> {
        let (introduction, gap) = (&self.introduction.as_ref()?.full, [String::new()]);
        let text = [&self.header[..], &gap, introduction, &gap].concat();
        let lines = Page::new(&text, self.width).lines;
        fits(self.usual.checked_sub(lines.len())?).then_some(lines)
    }

    /// What stands above a failure that leaves no room for the opening.
    pub fn short_opening(&self) -> &[String] {
        let introduction = self.introduction.as_ref();
        introduction.map_or(&self.header, |introduction| &introduction.short)
    }
}

/// Lines, and the first of them that is on the screen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The lines that stay at the top.
    pub pinned: Vec<String>,
    pub lines: Vec<String>,
    pub top: usize,
}

impl Page {
    /// A page of lines that are folded to `width` columns.
    pub fn new(lines: &[impl AsRef<str>], width: usize) -> Page {
        let lines = lines.iter().flat_map(|text| text.as_ref().split('\n'));
        Page {
            lines: lines
                .flat_map(|line| command(line, width).unwrap_or_else(|| fold(line, width)))
                .collect(),
            ..Page::default()
        }
    }

    /// Scrolls by this many lines, as far as there are any.
    pub fn scroll(&mut self, by: isize, height: usize) {
        let last = (self.pinned.len() + self.lines.len()).saturating_sub(height);
        self.top = self.top.saturating_add_signed(by).min(last);
    }

    /// The lines on a screen of this height.
    pub fn visible(&self, height: usize) -> impl Iterator<Item = &String> {
        self.pinned
            .iter()
            .chain(self.lines.iter().skip(self.top))
            .take(height)
    }

    /// What a screen of this height does not show.
    pub fn hidden(&self, height: usize) -> Hidden {
        Hidden {
            above: self.top > 0,
            below: self.pinned.len() + self.lines.len() > self.top + height,
        }
    }
}

/// Where a page has lines that are off the screen.
#[derive(Clone, Copy, Debug, Default)]
pub struct Hidden {
    pub above: bool,
    pub below: bool,
}

impl Hidden {
    /// How the footer says so.
    pub fn sign(self) -> Option<&'static str> {
        match (self.above, self.below) {
            (true, true) => Some("↑↓ more"),
            (true, false) => Some("↑ more"),
            (false, true) => Some("↓ more"),
            (false, false) => None,
        }
    }
}

/// Breaks a command exactly at the edge of the screen, so that it can be pasted whole. `None` for any other line.
fn command(line: &str, width: usize) -> Option<Vec<String>> {
    let is_command = line
        .trim_start()
        .trim_start_matches("Replay")
        .trim_start()
        .starts_with("cargo checker ");
    (is_command && line.bytes().all(|byte| matches!(byte, b' '..=b'~'))).then(|| {
        let pieces = Vec::from_iter(
            line.as_bytes()
                .chunks(width.max(1))
                .map(String::from_utf8_lossy),
        );
        pieces
            .join(&format!("{CONTINUED}\n"))
            .lines()
            .map(str::to_owned)
            .collect()
    })
}

/// Breaks a line into lines of at most `width` columns, at spaces if it has any. Each line has its own colors, and no other
/// control characters.
pub fn fold(line: &str, width: usize) -> Vec<String> {
    let cells = cells(line);
    let indent = cells
        .iter()
        .take_while(|(_, letter)| *letter == ' ')
        .count()
        .min(width / 3);
    let (mut lines, mut rest) = (Vec::new(), cells.as_slice());
    while lines.is_empty() || !rest.is_empty() {
        let margin = if lines.is_empty() { 0 } else { indent };
        let mut used = margin;
        let fitting = rest.iter().take_while(|(_, letter)| {
            used += letter.width().unwrap_or(0);
            used <= width
        });
        let fitting = fitting.count().max(1).min(rest.len());
        let space = rest
            .get(..=fitting)
            .and_then(|cells| cells.iter().rposition(|(_, letter)| *letter == ' '));
        let (line, after) = rest.split_at(
            space
                .filter(|space| *space > fitting / 2)
                .unwrap_or(fitting),
        );
        lines.push(" ".repeat(margin) + &painted(line));
        rest = &after[after
            .iter()
            .take_while(|(_, letter)| *letter == ' ')
            .count()..];
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_folded_at_spaces_and_by_columns() {
        assert_eq!(fold("  one two three", 9), ["  one two", "  three"]);
        assert_eq!(fold("一二三四五", 4), ["一二", "三四", "五"]);
        assert_eq!(fold("", 4), [""]);
        assert_eq!(fold("ab", 0), ["a", "b"]);
    }

    #[test]
    fn a_command_is_left_for_the_terminal_to_wrap() {
        assert_eq!(
            Page::new(&["cargo checker replay a"], 16).lines,
            ["cargo checker re\0", "play a"]
        );
    }

    #[test]
    fn colors_stay_and_other_escapes_do_nothing() {
        assert_eq!(
            fold("\u{1b}[31mred red\u{1b}[0m!", 4),
            ["\u{1b}[31mred\u{1b}[0m", "\u{1b}[31mred\u{1b}[0m!"]
        );
        assert_eq!(fold("\u{1b}[2J\r\u{7}", 9), ["[2J"]);
    }

    #[test]
    fn scrolling_ends_with_the_last_line_at_the_bottom() {
        let mut page = Page::new(&["a\nb", "c", "d"], 9);
        page.pinned.push("total".to_owned());
        assert_eq!(page.hidden(5).sign(), None);
        assert_eq!(page.hidden(3).sign(), Some("↓ more"));
        page.scroll(1, 3);
        assert_eq!(page.hidden(3).sign(), Some("↑↓ more"));
        page.scroll(isize::MAX, 3);
        assert_eq!(Vec::from_iter(page.visible(3)), ["total", "c", "d"]);
        assert_eq!(page.hidden(3).sign(), Some("↑ more"));
        page.scroll(-9, 3);
        assert_eq!(page.top, 0);
    }
}
