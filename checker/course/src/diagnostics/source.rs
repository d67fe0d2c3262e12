//! A text file in memory, and positions in it.

use std::ops::Range;
use std::sync::Arc;

/// The maximum size of a manifest, a progress file, a patch or a source file of an exercise, in bytes.
pub const TEXT_LIMIT: u64 = 1024 * 1024;

/// A text file: its name and its contents. Cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// Its path, relative to the course's folder.
    pub name: Arc<str>,
    /// Its contents, without a byte order mark.
    pub text: Arc<str>,
}

impl Source {
    /// Creates a source from memory.
    pub fn new(name: &str, text: &str) -> Source {
        Source {
            name: Arc::from(name),
            text: Arc::from(text.strip_prefix('\u{feff}').unwrap_or(text)),
        }
    }

    /// The line and column of a byte offset, both counted from one. Columns are characters.
    pub fn position(&self, offset: usize) -> (usize, usize) {
        position(&self.text, offset)
    }

    /// The first of git's conflict markers, if the file has a whole conflict.
    pub fn conflict(&self) -> Option<Range<usize>> {
        let marker = |sign: &str, from: usize| {
            let found = self.text[from..].match_indices(sign);
            let mut found = found.map(|(offset, _)| from + offset);
            found.find(|at| *at == 0 || self.text[..*at].ends_with('\n'))
        };
        let start = marker("<<<<<<<", 0)?;
        marker(">>>>>>>", start).map(|_| start..start + 7)
    }

    /// The span of the line with this number, counted from one, without its line break.
    pub fn line_span(&self, number: usize) -> Range<usize> {
        let mut start = 0;
        for (index, line) in self.text.split_inclusive('\n').enumerate() {
            if index + 1 == number {
                return start..start + line.trim_end_matches(['\n', '\r']).len();
            }
            start += line.len();
        }
        self.text.len()..self.text.len()
    }
}

pub(super) fn position(text: &str, offset: usize) -> (usize, usize) {
    let mut end = offset.min(text.len());
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    let before = &text[..end];
    let line = before.matches('\n').count() + 1;
    let start = before.rfind('\n').map_or(0, |index| index + 1);
    (line, before[start..].chars().count() + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_count_characters_from_one() {
        let source = Source::new("a", "é = 1\nlast");
        assert_eq!(source.position(0), (1, 1));
        assert_eq!(source.position(3), (1, 3));
        assert_eq!(source.position(7), (2, 1));
        assert_eq!(source.position(1000), (2, 5));
    }

    #[test]
    fn lines_are_found_with_either_line_break() {
        let source = Source::new("a", "one\r\ntwo\nthree");
        assert_eq!(&source.text[source.line_span(1)], "one");
        assert_eq!(&source.text[source.line_span(2)], "two");
        assert_eq!(&source.text[source.line_span(3)], "three");
        assert_eq!(source.line_span(4), 14..14);
    }

    #[test]
    fn a_byte_order_mark_is_no_part_of_the_text() {
        assert_eq!(&*Source::new("a", "\u{feff}x").text, "x");
    }
}
