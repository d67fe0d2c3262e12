//! Where the anchors of release 0.1.7 are now, because an instructor's pages may link to them.
//!
//! Most of them share no words with their headings, so a guess by similarity would name the wrong
//! section. They only improve the error about a dead link: none of them is a valid target.

/// Each line has a page, a former anchor, and its successor as `#anchor` or `page#anchor`.
const TABLE: &str = include_str!("former-anchors.txt");

/// The page and the anchor that replaced an anchor of the page `path`. They may be gone by now, too.
pub(super) fn successor<'p>(path: &'p str, anchor: &str) -> Option<(&'p str, &'static str)> {
    let start = format!("{path} {anchor} ");
    let successor = TABLE.lines().find_map(|line| line.strip_prefix(&start))?;
    match successor.split_once('#')? {
        ("", anchor) => Some((path, anchor)),
        moved => Some(moved),
    }
}
