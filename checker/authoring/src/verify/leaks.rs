//! Checks that students cannot read the solution in the files that they get.
//!
//! One line gives nothing away: every node calls `ctx.disk().sync();`. Three lines of code in a row are a step of the
//! answer.
//!
//! Solutions of exercises that continue this one contain its code, too. It must be marked there, so that the stubs that
//! students get do not show it.
//!
//! In a project, students choose the design, so all code of all designs is hidden, except what the stub shows.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::check::{Line, line};
use crate::export::Files;
use course::inlined::{Inlined, Location};
use course::manifest::read_milestone;
use course::model::{Course, Exercise, STUB_FILE};
use story::text::count;

/// How many lines of code in a row are a step of the answer.
const STEP: usize = 3;

/// A line of code and its number.
type Code<'t> = (usize, &'t str);

/// Steps of the answer, each with the file and the line where it begins.
type Steps<'t> = BTreeMap<Vec<&'t str>, &'t Location>;

/// Lines of the solution in another file.
struct Leak<'f> {
    file: &'f str,
    line: usize,
    lines: usize,
    /// Where they begin in the solution.
    of: String,
}

/// Looks for the marked regions of the solution in `files`, the students' edition. `None` if there is no solution.
///
/// Stubs and pages are meant to show code. A suite has to know what is right, so the line only mentions what it shows.
pub fn check(course: &Course, exercise: &Exercise, files: &Files) -> Option<Line> {
    let solution = Inlined::solution(exercise).ok()?;
    let is_milestone = read_milestone(exercise).is_some();
    let mut designs = vec![solution];
    if is_milestone {
        let others = exercise.other_designs().into_iter();
        designs.extend(others.flat_map(|path| Inlined::read(exercise, &path)));
    }

    let mut hidden = Steps::new();
    // The solution comes last, so that it is named for a step that several designs have.
    for design in designs.iter().rev() {
        let regions = if is_milestone || exercise.given_file().is_some() {
            // What the stub or the given service shows is taken out below.
            vec![code(&design.source.text)]
        } else {
            regions(&design.source.text)
        };
        let steps = regions.iter().flat_map(|lines| lines.windows(STEP));
        hidden.extend(steps.filter_map(|step| Some((words(step), design.locate(step[0].0)?))));
    }

    let parts = parts(course, course.code_owner(exercise));
    let later = parts[1..].iter().filter(|part| !part.is_later_milestone());
    let later = later.map(|part| part.relative(&course.root, &part.learner_file()));
    let later: Vec<String> = later.collect();
    let is_later = |file: &str| later.iter().any(|stub| stub == file);
    // `stub.rs` repeats `src/lib.rs`.
    let texts: Vec<(&str, Cow<str>)> = files
        .iter()
        .filter(|(name, _)| !name.ends_with(STUB_FILE))
        .map(|(name, bytes)| (name.as_str(), String::from_utf8_lossy(bytes)))
        .collect();
    for (_, text) in texts
        .iter()
        .filter(|(name, _)| is_open(name) && !is_later(name))
    {
        for step in code(text).windows(STEP) {
            hidden.remove(&words(step));
        }
    }
    let is_suite = |leak: &Leak| {
        let mut suites = parts.iter().map(|part| part.folder.join("tests"));
        suites.any(|suite| course.root.join(leak.file).starts_with(suite))
    };
    let (suite, others): (Vec<Leak>, Vec<Leak>) = texts
        .iter()
        .flat_map(|(name, text)| leaks(name, &code(text), &hidden))
        .partition(is_suite);
    let reasons = others.iter().map(|leak| {
        let advice = match is_later(leak.file) {
            true => "put `// BEGIN EARLIER …` and `// END EARLIER` around them in the solution there",
            false if is_milestone => "change the code in one of the two files",
            false => {
                "change the code there, or move these lines out of the marked region, so that the stub shows them, too"
            }
        };
        format!(
            "`{}:{}` shows {} that students have to write (`{}`); {advice}",
            leak.file,
            leak.line,
            count(leak.lines as u64, "line"),
            leak.of
        )
    });
    let shown = match suite.first() {
        None => "shows no code of the solution".to_owned(),
        Some(first) => format!(
            "shows code of the solution only in the suite: {}, starting at `{}:{}`",
            count(
                suite.iter().map(|leak| leak.lines as u64).sum::<u64>(),
                "line"
            ),
            first.file,
            first.line
        ),
    };
    Some(line("students' edition", reasons.collect(), shown))
}

/// The exercise, and all that continue it, directly or not.
fn parts<'c>(course: &'c Course, exercise: &'c Exercise) -> Vec<&'c Exercise> {
    let mut parts = vec![exercise];
    for later in course.exercises() {
        if parts
            .iter()
            .any(|part| later.continues.as_ref() == Some(&part.id))
        {
            parts.push(later);
        }
    }
    parts
}

/// Whether a file is a stub or a page of the book.
fn is_open(name: &str) -> bool {
    name.starts_with("book/src/") || name.starts_with("exercises/") && name.ends_with("/src/lib.rs")
}

/// The code in each marked region of a solution.
fn regions(solution: &str) -> Vec<Vec<Code<'_>>> {
    let code = code(solution);
    let mut regions = Vec::new();
    let mut begin = 0;
    for (index, line) in solution.lines().enumerate() {
        match line.trim() {
            marker if marker.starts_with("// BEGIN SOLUTION") => begin = index + 1,
            "// END SOLUTION" => {
                let lines = code
                    .iter()
                    .filter(|(line, _)| (begin..=index).contains(line));
                regions.push(lines.copied().collect());
            }
            _ => {}
        }
    }
    regions
}

/// The lines of a text that say something: no braces, comments and imports.
fn code(text: &str) -> Vec<Code<'_>> {
    let lines = text.lines().enumerate();
    lines
        .map(|(index, line)| (index + 1, line.trim()))
        .filter(|(_, line)| {
            line.contains(char::is_alphanumeric)
                && !line.starts_with("//")
                && !line.starts_with("use ")
        })
        .collect()
}

fn words<'t>(step: &[Code<'t>]) -> Vec<&'t str> {
    step.iter().map(|(_, line)| *line).collect()
}

/// The places where a file shows hidden steps. Steps that follow each other are one leak.
fn leaks<'f>(file: &'f str, code: &[Code], hidden: &Steps) -> Vec<Leak<'f>> {
    let mut leaks: Vec<Leak> = Vec::new();
    let mut next = 0;
    for (index, step) in code.windows(STEP).enumerate() {
        let Some(start) = hidden.get(&words(step)) else {
            continue;
        };
        match leaks.last_mut() {
            Some(leak) if next == index => leak.lines += 1,
            _ => leaks.push(Leak {
                file,
                line: step[0].0,
                lines: STEP,
                of: format!("{}:{}", start.file, start.line),
            }),
        }
        next = index + 1;
    }
    leaks
}
