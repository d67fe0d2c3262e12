//! Takes over the comments of the solution as it is now.

use std::ops::Range;

use super::lines::{Edit, edited, edits, lines};

/// Updates the comments of an earlier solution and of a wrong implementation of it. Comments that the wrong implementation
/// has changed or removed are left as they are there.
pub fn update(old: &str, wrong: &str, now: &str) -> (String, String) {
    let (old, now) = (lines(old), lines(now));
    let bug = edits(&old, &lines(wrong));
    let comments = changed(&old, &now);
    let is_kept = |comment: &&Edit| {
        let overlaps =
            |edit: &Edit| edit.at.start < comment.at.end && comment.at.start < edit.at.end;
        !bug.iter().any(overlaps)
    };
    let mut both: Vec<Edit> = bug
        .iter()
        .chain(comments.iter().filter(is_kept))
        .cloned()
        .collect();
    both.sort_by_key(|edit| (edit.at.start, edit.at.end));
    let text = |edits: &[Edit]| edited(&old, 0..old.len(), edits).concat();
    (text(&comments), text(&both))
}

/// The comments that differ above the same code. Empty lines count as comments.
fn changed<'t>(old: &[&str], now: &[&'t str]) -> Vec<Edit<'t>> {
    let (code, code_now) = (code(old), code(now));
    let mut changed = Vec::new();
    for (line, line_now) in same(&texts(old, &code), &texts(now, &code_now)) {
        let (above, above_now) = (above(&code, line, old), above(&code_now, line_now, now));
        let start = above.start;
        changed.extend(
            edits(&old[above], &now[above_now])
                .into_iter()
                .map(|edit| Edit {
                    at: edit.at.start + start..edit.at.end + start,
                    lines: edit.lines,
                }),
        );
    }
    changed
}

/// The numbers of the lines with code.
fn code(lines: &[&str]) -> Vec<usize> {
    let is_code = |line: &str| !line.trim().is_empty() && !line.trim_start().starts_with("//");
    (0..lines.len())
        .filter(|&number| is_code(lines[number]))
        .collect()
}

fn texts<'t>(lines: &[&'t str], numbers: &[usize]) -> Vec<&'t str> {
    numbers.iter().map(|&number| lines[number]).collect()
}

/// The lines above a line of code, up to the previous one. Behind the last line of code: the lines to the end.
fn above(code: &[usize], line: usize, lines: &[&str]) -> Range<usize> {
    let start = line.checked_sub(1).map_or(0, |previous| code[previous] + 1);
    start..code.get(line).copied().unwrap_or(lines.len())
}

/// The pairs of lines that are the same in both texts, or begin a part that was replaced. The last pair is the two ends.
fn same(old: &[&str], now: &[&str]) -> Vec<(usize, usize)> {
    let mut pairs = Vec::new();
    let (mut line, mut line_now) = (0, 0);
    for edit in edits(old, now) {
        let unchanged = edit.at.start - line;
        pairs.extend((0..unchanged).map(|next| (line + next, line_now + next)));
        line_now += unchanged;
        if !edit.at.is_empty() && !edit.lines.is_empty() {
            pairs.push((edit.at.start, line_now));
        }
        (line, line_now) = (edit.at.end, line_now + edit.lines.len());
    }
    pairs.extend((line..=old.len()).zip(line_now..));
    pairs
}
