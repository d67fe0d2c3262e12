//! `verify`: the proof that an exercise is sound.
//!
//! First come the checks that need no build (`files`, `packages`). Then every variant of every exercise (`variant`: the
//! stub, the solution, and wrong, right and worthless implementations) is put into a scratch workspace
//! ([`checker::scratch`]), built with one cargo call (`build`), run (`runs`) and judged (`judge`).

mod book;
pub mod build;
pub mod check;
mod counterexamples;
mod files;
mod hunt;
pub mod judge;
mod language;
pub mod leaks;
mod lint;
mod packages;
pub mod promises;
mod quizzes;
pub mod runs;
mod stories;
pub mod variant;

use std::io::Write;

pub use self::check::print_line;

use self::build::Built;
use self::check::{Checks, Line, failed};
use self::counterexamples::Counterexamples;
use self::runs::Observed;
use self::variant::{Kind, Variant};
use crate::export::{self, Files};
use crate::mistakes;
use checker::program::meanwhile;
use checker::scratch::Workspace;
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
pub fn verify(course: &Course, exercises: &[&Exercise], out: &mut dyn Write) -> Result<Exit> {
    let (mut checks, variants) = variants(course, exercises);
    let workspace = workspace(course, &variants)?;
    let implementations = count(variants.len() as u64, "implementation");
    meanwhile(&format!(
        "Building {implementations}. The first time takes longest."
    ));
    let built = build::build(&workspace, &variants)?;
    let linted = lint::clippy(&workspace, &variants, &built)?;
    meanwhile(&format!("Running the suites of {implementations}."));
    let observed = runs::run_all(course, &variants, &built)?;

    let edition = export::gathered(course, &[]);
    for found in &mut checks {
        let exercise = found.exercise;
        let all = variants.iter().zip(&built).zip(&observed);
        let mine: Vec<_> = all
            .map(|((variant, built), observed)| (variant, built, observed.as_ref()))
            .filter(|(variant, ..)| variant.exercise.id == exercise.id)
            .collect();
        found.lines.extend(judged(&mine));
        let seen = mine.iter();
        let seen: Vec<_> = seen
            .filter_map(|(variant, _, observed)| Some((*variant, (*observed)?)))
            .collect();
        found.lines.extend(mistakes::check(exercise, &seen));
        found.lines.extend(hunt::check(course, exercise, &mine)?);
        found.lines.extend(lint::check(course, exercise, &linted)?);
        found.lines.push(language::check(course, exercise));
        if let Ok(files) = &edition {
            found.lines.extend(leaks::check(course, exercise, files));
        }
    }
    let mut counterexamples = Counterexamples::default();
    for (variant, observed) in variants.iter().zip(&observed) {
        if let Some(observed) = observed {
            counterexamples.add(variant, observed);
        }
    }
    let of_course = of_course(course, exercises, &checks, &edition)?;
    print(&checks, &of_course, &counterexamples, out)
}

/// The checks that do not belong to one exercise, under their titles.
fn of_course(
    course: &Course,
    exercises: &[&Exercise],
    checks: &[Checks],
    edition: &Result<Files>,
) -> Result<[(&'static str, Vec<Line>); 4]> {
    let quizzes = quizzes::check(course, exercises);
    let mut book: Vec<Line> = book::pages(course).into_iter().collect();
    let lines = checks.iter().flat_map(|found| &found.lines);
    if !lines.chain(&quizzes).chain(&book).any(Line::failed) {
        book.extend(book::recordings(course, exercises)?);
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
        let sources = files::check(course, exercise, &mut found);
        packages::check(course, exercise, &mut found);
        variants.extend(
            sources
                .into_iter()
                .filter_map(|source| variant::variant(exercise, source)),
        );
        checks.push(found);
    }
    (checks, variants)
}

/// The scratch workspace of these variants.
///
/// # Errors
/// If it cannot be written, or if a manifest of the course is malformed.
pub fn workspace(course: &Course, variants: &[Variant]) -> Result<Workspace> {
    let target = course.root.join("target");
    let workspace = Workspace {
        root: target.join("faultline").join("verify"),
        target,
    };
    let packages: Vec<_> = variants.iter().map(Variant::package).collect();
    workspace.write(course, &packages)?;
    Ok(workspace)
}

/// One line per implementation.
///
/// They share the suite and the contract, and most are made from the solution. So if the solution does not compile, its
/// errors are not repeated for the others.
fn judged(mine: &[(&Variant, &Built, Option<&Observed>)]) -> Vec<Line> {
    let solution = mine.iter().find_map(|(variant, built, _)| match built {
        Built::Failed { messages } if matches!(variant.kind, Kind::Solution) => Some(messages),
        _ => None,
    });
    let errors = solution.into_iter().flatten();
    let known: Vec<String> = errors.map(|error| without_place(error)).collect();
    let mut lines = Vec::new();
    let mut same = 0u64;
    for (variant, built, observed) in mine {
        let is_known = |error: &String| known.contains(&without_place(error));
        lines.push(match (built, observed) {
            (Built::Ready { warnings, .. }, Some(observed)) => {
                judge::judge(variant, warnings, observed)
            }
            (Built::Ready { .. }, None) => failed(variant.name(), "its suite was not run"),
            (Built::Failed { messages }, _)
                if !matches!(variant.kind, Kind::Solution) && messages.iter().all(is_known) =>
            {
                same += 1;
                continue;
            }
            (Built::Failed { messages }, _) => judge::does_not_compile(variant, messages),
        });
    }
    if same > 0 {
        let others = count(same, "other implementation");
        lines.push(failed(others, "the same errors as in `solution`"));
    }
    lines
}

/// A compiler's message without its place: the same error is elsewhere in the solution, the stub and a patched solution.
fn without_place(error: &str) -> String {
    let lines = error
        .lines()
        .filter(|line| !line.trim_start().starts_with("-->"));
    lines
        .flat_map(str::chars)
        .filter(|char| !char.is_whitespace() && !char.is_ascii_digit())
        .collect()
}

fn print(
    checks: &[Checks],
    of_course: &[(&str, Vec<Line>)],
    counterexamples: &Counterexamples,
    out: &mut dyn Write,
) -> Result<Exit> {
    for found in checks {
        found.print(out)?;
    }
    for (title, lines) in of_course.iter().filter(|(_, lines)| !lines.is_empty()) {
        check::print(title, lines, out)?;
    }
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
