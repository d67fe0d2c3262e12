//! Applies a patch that was written for a single file to the same design in several files.
//!
//! In its own file, a module is indented less, so rustfmt wraps a few of its lines differently.
//! Formatting the inlined design restores the single file byte for byte.

use diffy::{Hunk, Line, Patch};
use runner::rustfmt::formatted;

/// The patched design, if the patch fits once the design is formatted.
pub fn apply(design: &str, patch: &Patch<str>) -> Option<String> {
    // `wrong refresh` tries each patch on many versions, and rustfmt is slow to start.
    let content = without_layout(design);
    let may_fit = |hunk| content.contains(&without_layout(&old_text(hunk)));
    if !patch.hunks().iter().all(may_fit) {
        return None;
    }

    let design = formatted(design)?;
    let patched = diffy::apply(&design, patch).ok()?;
    (patched != design).then_some(patched)
}

fn old_text(hunk: &Hunk<str>) -> String {
    let lines = hunk.lines().iter().filter_map(|line| match line {
        Line::Context(text) | Line::Delete(text) => Some(*text),
        Line::Insert(_) => None,
    });
    lines.collect()
}

fn without_layout(code: &str) -> String {
    code.replace([' ', '\n', ',', ';', '{', '}'], "")
}
