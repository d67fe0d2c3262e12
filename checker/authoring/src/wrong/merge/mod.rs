//! Carries a wrong implementation over to a solution that has changed since.
//!
//! The parts of the old code that mean the same get the names and the comments of the new solution. Then each change that
//! makes the implementation wrong is made where its lines are now. This finds functions that were moved or split, too.

mod comments;
mod lines;
mod names;

use std::ops::Range;

pub use self::names::Names;

use self::lines::{Edit, contains, edited, edits, lines};

/// The number of lines around a change that can be needed to find it.
const CONTEXT: usize = 8;

/// A wrong implementation of the solution as it is now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Carried {
    /// Its text. Where it is unclear, both versions are there, between conflict markers.
    pub text: String,
    /// Where it is unclear.
    pub unclear: Vec<Unclear>,
}

/// Lines that both the solution and the wrong implementation have changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unclear {
    /// The first of these lines in the solution, counted from one.
    pub line: usize,
    /// What the solution says now.
    pub now: String,
    /// What the wrong implementation said.
    pub wrong: String,
}

/// The number of lines in which two texts differ.
pub fn distance(one: &str, other: &str) -> usize {
    let edits = edits(&lines(one), &lines(other));
    edits
        .iter()
        .map(|edit| edit.at.len() + edit.lines.len())
        .sum()
}

/// The number of the first line that marks two versions, counted from one.
pub fn first_marker(text: &str) -> Option<usize> {
    let is_marker = |line: &str| [NOW, BEFORE, BETWEEN, WRONG].contains(&line);
    text.split_inclusive('\n')
        .position(is_marker)
        .map(|line| line + 1)
}

/// Makes the changes that turned `old` into `wrong` in `now`.
pub fn carry(old: &str, wrong: &str, now: &str) -> Carried {
    let names = Names::changed(old, now);
    let (old, wrong) = (names.update(old), names.update(wrong));
    let (old, wrong) = comments::update(&old, &wrong, now);
    let (old, now) = (lines(&old), lines(now));
    let bug = edits(&old, &lines(&wrong));
    let found: Vec<_> = bug.iter().map(|edit| find(&edit.at, &old, &now)).collect();
    let lost = bug.iter().zip(&found).filter(|(_, line)| line.is_none());
    let mut parts: Vec<Part> = lost
        .map(|(edit, _)| Part::around(&edit.at, &bug, &old, &now))
        .collect();
    parts.dedup();
    let merge = Merge {
        old,
        now,
        bug,
        found,
    };
    merge.with(&parts)
}

/// The line of `now` where the lines `at` of `old` are. As few lines around them are compared as distinguish them from all
/// others, so a change right beside them does no harm.
fn find(at: &Range<usize>, old: &[&str], now: &[&str]) -> Option<usize> {
    let around = (1..=CONTEXT).flat_map(|size| (0..=size).map(move |above| (above, size - above)));
    around.into_iter().find_map(|(above, below)| {
        let lines = old.get(at.start.checked_sub(above)?..at.end + below)?;
        only(lines, old)?;
        Some(only(lines, now)? + above)
    })
}

/// Where `part` begins in `lines`, if it is there exactly once.
fn only(part: &[&str], lines: &[&str]) -> Option<usize> {
    let mut places = lines.windows(part.len()).enumerate();
    let (line, _) = places.find(|(_, lines)| *lines == part)?;
    places.all(|(_, lines)| lines != part).then_some(line)
}

/// A part of the old solution, and what is in its place now.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Part {
    old: Range<usize>,
    now: Range<usize>,
}

impl Part {
    /// The smallest part with these lines between two lines that are still there.
    fn around(at: &Range<usize>, bug: &[Edit], old: &[&str], now: &[&str]) -> Part {
        let still = |line: &usize| {
            let part = &old[*line..=*line];
            let is_changed = bug.iter().any(|edit| edit.at.contains(line));
            only(part, old).filter(|_| !is_changed)?;
            Some((*line, only(part, now)?))
        };
        let (above, above_now) = (0..at.start)
            .rev()
            .find_map(|line| still(&line))
            .map_or((0, 0), |(line, now)| (line + 1, now + 1));
        let (below, below_now) = (at.end..old.len())
            .filter_map(|line| still(&line))
            .find(|(_, line)| *line >= above_now)
            .unwrap_or((old.len(), now.len()));
        Part {
            old: above..below,
            now: above_now..below_now,
        }
    }
}

struct Merge<'t> {
    old: Vec<&'t str>,
    now: Vec<&'t str>,
    /// What makes the old implementation wrong.
    bug: Vec<Edit<'t>>,
    /// Where each of these edits belongs now.
    found: Vec<Option<usize>>,
}

impl Merge<'_> {
    /// Makes the edits. Those in `parts` are made only if the whole part is still the same.
    fn with(&self, parts: &[Part]) -> Carried {
        let mut made: Vec<Edit> = Vec::new();
        let mut unclear = Vec::new();
        for (edit, line) in self.bug.iter().zip(&self.found) {
            if let Some(line) = line
                && !parts.iter().any(|part| contains(&part.old, &edit.at))
            {
                made.push(Edit {
                    at: *line..line + edit.at.len(),
                    lines: edit.lines.clone(),
                });
            }
        }
        for Part { old, now } in parts {
            let wrong = edited(&self.old, old.clone(), &self.bug);
            let (before, after) = (&self.old[old.clone()], &self.now[now.clone()]);
            if before == after || wrong == after {
                made.push(Edit {
                    at: now.clone(),
                    lines: wrong,
                });
                continue;
            }
            let (top, [before, after, wrong]) = different([before, after, &wrong]);
            let line = now.start + top;
            made.push(Edit {
                at: line..line + after.len(),
                lines: [
                    &[NOW],
                    after,
                    &[BEFORE],
                    before,
                    &[BETWEEN],
                    wrong,
                    &[WRONG],
                ]
                .concat(),
            });
            unclear.push(Unclear {
                line: line + 1,
                now: after.concat(),
                wrong: wrong.concat(),
            });
        }
        made.sort_by_key(|edit| edit.at.start);
        if made.windows(2).any(|two| two[0].at.end > two[1].at.start) {
            // Parts have changed places. Only the author can tell what belongs where.
            return self.with(&[Part {
                old: 0..self.old.len(),
                now: 0..self.now.len(),
            }]);
        }
        Carried {
            text: edited(&self.now, 0..self.now.len(), &made).concat(),
            unclear,
        }
    }
}

/// The texts without the lines with which all of them begin or end, and the number of lines removed at the top.
fn different<'s, 't>(mut texts: [&'s [&'t str]; 3]) -> (usize, [&'s [&'t str]; 3]) {
    let mut top = 0;
    while let [[one, rest @ ..], [two, rest_2 @ ..], [three, rest_3 @ ..]] = texts
        && one == two
        && two == three
    {
        texts = [rest, rest_2, rest_3];
        top += 1;
    }
    while let [[rest @ .., one], [rest_2 @ .., two], [rest_3 @ .., three]] = texts
        && one == two
        && two == three
    {
        texts = [rest, rest_2, rest_3];
    }
    (top, texts)
}

/// The lines around both versions, which editors recognize.
const NOW: &str = "<<<<<<< the solution now\n";
const BEFORE: &str = "||||||| the solution before\n";
const BETWEEN: &str = "=======\n";
const WRONG: &str = ">>>>>>> the wrong implementation\n";
