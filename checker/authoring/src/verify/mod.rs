//! `verify`: the proof that an exercise is sound.
//!
//! First come the checks that need no build (`files`, `packages`). Then every implementation of every exercise is built
//! ([`crate::variants`]), run (`runs`) and judged (`judge`).

mod book;
pub mod check;
mod counterexamples;
mod files;
mod hints;
mod hunt;
pub mod judge;
mod language;
pub mod leaks;
mod lint;
pub mod mutants;
mod packages;
pub mod promises;
mod quizzes;
pub mod runs;
pub mod secrets;
mod stories;

use std::io::Write;

pub use self::check::print_line;

use self::check::{Checks, Line, failed};
use self::counterexamples::Counterexamples;
use self::runs::Observed;
use crate::export::{self, Files, Withheld};
use crate::scaffold::placeholders;
use crate::variants::{self, Built, Program, Sharing, Variant, side_by_side};
use checker::program::meanwhile;
use course::error::Result;
use course::exit::Exit;
use course::leftovers::leftovers;
use course::model::{Course, Exercise};
use course::text::count;

/// Runs all checks on these exercises, and prints one line per check.
///
/// # Errors
/// If cargo cannot be used, or the output cannot be written. A failed check is not an error: it shows in its line and
/// in the exit code.
pub fn verify(
    course: &Course,
    exercises: &[&Exercise],
    sharing: Sharing,
    out: &mut dyn Write,
) -> Result<Exit> {
    let (mut checks, variants) = variants(course, exercises);
    let implementations = count(variants.len() as u64, "implementation");
    let built = variants::build(course, variants, sharing)?;
    let programs: Vec<&Program> = built.iter().flatten().collect();
    let linted = lint::clippy(course, &programs)?;
    if !programs.is_empty() {
        meanwhile(&format!("Running the suites of {implementations}."));
    }
    let observed = side_by_side(&built, |built| {
        built.as_ref().ok().map(runs::observe).transpose()
    })?;
    let all: Vec<(&Built, &Option<Observed>)> = built.iter().zip(&observed).collect();

    let edition = export::gathered(course, &Withheld::default(), &[]);
    for found in &mut checks {
        let exercise = found.exercise;
        let mut mine = all.clone();
        mine.retain(|(built, _)| variants::variant_of(built).exercise.id == exercise.id);
        found.lines.extend(judge::all(&mine));
        let programs: Vec<&Program> = mine.iter().flat_map(|(built, _)| *built).collect();
        found.lines.extend(hints::check(exercise, &programs)?);
        found
            .lines
            .extend(hunt::check(course, exercise, &programs)?);
        found.lines.extend(lint::check(course, exercise, &linted)?);
        found.lines.push(language::check(course, exercise));
        if let Ok(files) = &edition {
            found.lines.extend(leaks::check(course, exercise, files));
        }
    }
    let mut counterexamples = Counterexamples::default();
    for (program, observed) in programs.iter().zip(observed.iter().flatten()) {
        counterexamples.add(&program.variant, observed);
    }
    let of_course = of_course(course, exercises, &programs, &checks, &edition)?;
    let warnings = exercises
        .iter()
        .flat_map(|exercise| placeholders(course, exercise));
    print(&checks, &of_course, warnings, &counterexamples, out)
}

/// The checks that do not belong to one exercise, under their titles.
fn of_course(
    course: &Course,
    exercises: &[&Exercise],
    programs: &[&Program],
    checks: &[Checks],
    edition: &Result<Files>,
) -> Result<[(&'static str, Vec<Line>); 4]> {
    let quizzes = quizzes::check(course, exercises);
    let mut book: Vec<Line> = book::pages(course).into_iter().collect();
    let lines = checks.iter().flat_map(|found| &found.lines);
    if !lines.chain(&quizzes).chain(&book).any(Line::failed) {
        book.extend(book::recordings(course, exercises, programs)?);
    }
    let left = leftovers(course).into_iter();
    let left = left.map(|left| failed(left.path, format!("it {}\n{}", left.why, left.remedy)));
    let left: Vec<Line> = left.collect();
    let edition = not_exported(edition, checks, &left).into_iter().collect();
    Ok([
        ("quizzes", quizzes),
        ("book", book),
        ("students' edition", edition),
        ("left over", left),
    ])
}

/// Why the students' edition cannot be written, except for what other lines already say.
fn not_exported(edition: &Result<Files>, checks: &[Checks], left: &[Line]) -> Option<Line> {
    let mut reasons = check::reasons(edition.as_ref().err()?);
    let lines = checks.iter().flat_map(|found| &found.lines);
    let known: Vec<&String> = lines.flat_map(Line::reasons).collect();
    let is_left = |reason: &String| left.iter().any(|left| reason.contains(&left.name));
    reasons.retain(|reason| !known.contains(&reason) && !is_left(reason));
    (!reasons.is_empty()).then(|| check::line("files", reasons, ""))
}

/// Checks the files of these exercises, and returns all implementations that can be built.
pub fn variants<'c>(
    course: &Course,
    exercises: &[&'c Exercise],
) -> (Vec<Checks<'c>>, Vec<Variant<'c>>) {
    let mut checks: Vec<Checks> = Vec::new();
    let mut variants: Vec<Variant> = Vec::new();
    for exercise in exercises {
        let mut found = Checks::of(exercise);
        variants.extend(files::check(course, exercise, &mut found));
        packages::check(course, exercise, &mut found);
        checks.push(found);
    }
    (checks, variants)
}

fn print(
    checks: &[Checks],
    of_course: &[(&str, Vec<Line>)],
    warnings: impl Iterator<Item = String>,
    counterexamples: &Counterexamples,
    out: &mut dyn Write,
) -> Result<Exit> {
    for found in checks {
        found.print(out)?;
    }
    for (title, lines) in of_course.iter().filter(|(_, lines)| !lines.is_empty()) {
        check::print(title, lines, out)?;
    }
    check::warn(warnings, out)?;
    if let Some(summary) = counterexamples.summary() {
        writeln!(out, "{summary}")?;
    }
    let of_course = of_course.iter().flat_map(|(_, lines)| lines);
    let lines = checks
        .iter()
        .flat_map(|found| &found.lines)
        .chain(of_course);
    let failed = lines.clone().filter(|line| line.failed()).count() as u64;
    let all = lines.count() as u64;
    if failed == 0 {
        writeln!(
            out,
            "{} of {}: all passed.",
            count(all, "check"),
            count(checks.len() as u64, "exercise")
        )?;
        return Ok(Exit::AllPassed);
    }
    writeln!(
        out,
        "{failed} of {} failed. Fix what is marked with ✗, then run the command again.",
        count(all, "check")
    )?;
    Ok(Exit::CourseBroken)
}
