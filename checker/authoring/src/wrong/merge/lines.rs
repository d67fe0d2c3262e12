//! The lines in which two texts differ.

use std::ops::Range;

/// Lines of a text, and the lines that replace them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit<'t> {
    /// The replaced lines. An empty range inserts lines before its start.
    pub at: Range<usize>,
    /// The new lines, with their line breaks.
    pub lines: Vec<&'t str>,
}

/// The lines of a text, with their line breaks.
pub fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// The edits that turn `old` into `new`, in order.
pub fn edits<'t>(old: &[&str], new: &[&'t str]) -> Vec<Edit<'t>> {
    let (old_text, new_text) = (old.concat(), new.concat());
    let mut options = diffy::DiffOptions::new();
    options.set_context_len(old.len());
    let patch = options.create_patch(&old_text, &new_text);
    let mut new = new.iter().copied();
    let mut edits: Vec<Edit> = Vec::new();
    let mut line = 0;
    for change in patch.hunks().iter().flat_map(diffy::Hunk::lines) {
        let (removed, added) = match change {
            diffy::Line::Context(_) => {
                (line, _) = (line + 1, new.next());
                continue;
            }
            diffy::Line::Delete(_) => (1, None),
            diffy::Line::Insert(_) => (0, new.next()),
        };
        if edits.last().is_none_or(|edit| edit.at.end < line) {
            edits.push(Edit {
                at: line..line,
                lines: Vec::new(),
            });
        }
        if let Some(edit) = edits.last_mut() {
            edit.at.end += removed;
            edit.lines.extend(added);
        }
        line += removed;
    }
    edits
}

/// Whether all of `edit` is in these lines.
pub fn contains(part: &Range<usize>, edit: &Range<usize>) -> bool {
    part.start <= edit.start && edit.end <= part.end
}

/// A part of a text after the edits in it, which must be in order and must not overlap.
pub fn edited<'t>(lines: &[&'t str], part: Range<usize>, edits: &[Edit<'t>]) -> Vec<&'t str> {
    let mut result = Vec::new();
    let mut at = part.start;
    for edit in edits.iter().filter(|edit| contains(&part, &edit.at)) {
        result.extend(&lines[at..edit.at.start]);
        result.extend(&edit.lines);
        at = edit.at.end;
    }
    result.extend(&lines[at..part.end]);
    result
}
