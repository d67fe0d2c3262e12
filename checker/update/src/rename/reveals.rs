//! The comment by which an author says that a file shows an exercise's code on purpose, like
//! `<!-- reveals: ID, ID (reason) -->`. An export reads it, and a rename rewrites it.

use std::ops::Range;

/// The word before the ids.
pub const KEYWORD: &str = "reveals:";
const COMMENT_STARTS: [&str; 4] = ["<!--", "//", "/*", "#"];

/// Where a line lists the ids; `None` if it has no such comment.
pub fn list(line: &str) -> Option<Range<usize>> {
    let (before, after) = line.split_once(KEYWORD)?;
    let mut starts = COMMENT_STARTS.iter();
    if !starts.any(|start| before.trim_end().ends_with(start)) {
        return None;
    }

    // A reason can follow in parentheses.
    let list = after.split("-->").next()?.split('(').next()?;
    let start = before.len() + KEYWORD.len();
    Some(start..start + list.len())
}
