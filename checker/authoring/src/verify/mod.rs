//! `verify`: the proof that an exercise is sound.
//!
//! First come the checks that need no build (`files`, `packages`). Then every implementation of every exercise is built
//! ([`crate::variants`]), run (`runs`) and judged (`judge`).

mod book;
pub mod check;
mod confirmation;
mod counterexamples;
mod files;
mod hints;
mod hunt;
pub mod judge;
pub mod leaks;
mod lint;
mod milestone;
pub mod mutants;
mod options;
mod packages;
pub mod promises;
mod quizzes;
mod replaced;
pub mod runs;
pub mod secrets;
mod silence;
mod sources;
pub mod standard;
mod stories;
mod story_rules;

use std::collections::BTreeMap;
use std::io::Write;
use std::path::Path;

pub use self::check::print_line;
pub use self::options::Options;

use self::check::{Checks, Found, Line, failed};
use self::counterexamples::Counterexamples;
use self::judge::ShortStories;
use self::runs::Observed;
use crate::export::{self, Files, Withheld};
use crate::scaffold::placeholders;
use crate::variants::{self, Built, Kind, Program, Variant};
use checker::cli::VerifyPart;
use checker::program::meanwhile;
use course::book::uses::uses;
use course::diagnostics::problem::Problem;
use course::error::{Error, Result};
use course::exit::Exit;
use course::leftovers::leftovers;
use course::model::{Course, Exercise};
use runner::pool;
use story::text::count;

const OUTDATED: &str = "Some generated files are out of date (!), which is normal after an upgrade.\n\
    Run `cargo checker record`. To make this a failure, add `--strict`.";

/// Runs the checks on these exercises, and prints one line per check.
///
/// # Errors
/// If cargo cannot be used, or the output cannot be written. A failed check is not an error: it shows in its line and
/// in the exit code.
pub fn verify(
    course: &Course,
    exercises: &[&Exercise],
    options: Options,
    out: &mut dyn Write,
) -> Result<Exit> {
    let (mut checks, mut variants) = variants(course, exercises);
    let (shown, _) = uses(course);
    variants.retain(|variant| options.builds(variant, &shown));
    let built = variants::build(course, variants, options.sharing)?;
    let mut warnings = Vec::new();
    let counterexamples = check_programs(course, &built, options, &mut checks, &mut warnings)?;

    let [mut quizzes, mut book, mut export, mut left] = [const { Vec::new() }; 4];
    if options.includes(VerifyPart::Verdicts) {
        warnings.extend(check_silence(course, &built, options.strict, &mut checks)?);
    }
    if options.includes(VerifyPart::Confirmation) {
        confirmation::check_all(course, &mut checks)?;
    }
    if options.includes(VerifyPart::Files) {
        let edition = export::gathered(course, &Withheld::default(), &[]);
        if let Ok(files) = &edition {
            warnings.extend(leaks::check_all(course, files, options.strict, &mut checks));
        }
        for Checks { exercise, .. } in &checks {
            warnings.extend(replaced::warnings(course, exercise));
            warnings.extend(placeholders(course, exercise));
        }
        quizzes = quizzes::check(course, exercises);
        book.extend(book::pages(course, options.strict, &mut warnings));
        for it in leftovers(course) {
            left.push(failed(it.path, format!("it {}\n{}", it.why, it.remedy)));
        }
        export.extend(not_exported(&edition, &checks, &left));
    }
    let lines = checks.iter().flat_map(|found| &found.lines);
    let has_failed = lines.chain(&quizzes).chain(&book).any(Line::failed);
    if !has_failed && (options.includes(VerifyPart::Files) || options.includes(VerifyPart::Stories))
    {
        let programs: Vec<&Program> = built.iter().flatten().collect();
        let programs = options.includes(VerifyPart::Stories).then_some(&*programs);
        book.extend(book::recordings(
            course,
            exercises,
            programs,
            options.strict,
        )?);
    }
    let of_course = [
        ("quizzes", quizzes),
        ("book", book),
        ("students' edition", export),
        ("left over", left),
    ];
    print(
        &checks,
        &of_course,
        warnings.into_iter(),
        &counterexamples,
        out,
    )
}

/// Lets each solution ignore each kind of request. Unless `strict`, the problems are returned as warnings, because an exercise
/// that was sound with an earlier release stays sound.
fn check_silence(
    course: &Course,
    built: &[Built],
    strict: bool,
    checks: &mut [Checks],
) -> Result<Vec<String>> {
    let mut warnings = Vec::new();
    for Checks { exercise, lines } in checks {
        let is_solution = |it: &&Program| {
            matches!(it.variant.kind, Kind::Solution) && it.variant.exercise.id == exercise.id
        };
        let Some(solution) = built.iter().flatten().find(is_solution) else {
            continue;
        };
        warnings.extend(silence::unnoticed_refusals(solution)?);
        for problem in silence::unnoticed(course, solution)? {
            match strict {
                true => lines.push(failed("silence", problem)),
                false => warnings.push(problem),
            }
        }
    }
    Ok(warnings)
}

/// Runs the implementations, and adds the results to the checks of their exercises.
fn check_programs(
    course: &Course,
    built: &[Built],
    options: Options,
    checks: &mut [Checks],
    warnings: &mut Vec<String>,
) -> Result<Counterexamples> {
    let [verdicts, stories] =
        [VerifyPart::Verdicts, VerifyPart::Stories].map(|part| options.includes(part));
    let programs: Vec<&Program> = built.iter().flatten().collect();
    let linted = if verdicts {
        lint::clippy(course, &programs)?
    } else {
        BTreeMap::new()
    };
    let mut judged: Vec<&Built> = built.iter().collect();
    judged.retain(|built| built.is_err() || options.judges(&variants::variant_of(built).kind));
    if !programs.is_empty() {
        let implementations = count(judged.len() as u64, "implementation");
        meanwhile(&format!("Running the suites of {implementations}."));
    }
    let observe = if stories {
        runs::observe
    } else {
        runs::observe_unshrunk
    };
    let observed = pool::map(&judged, |built| {
        built.as_ref().ok().map(observe).transpose()
    })?;
    let all: Vec<(&Built, &Option<Observed>)> = judged.into_iter().zip(&observed).collect();

    for Checks { exercise, lines } in checks {
        let mut mine = all.clone();
        mine.retain(|(built, _)| variants::variant_of(built).exercise.id == exercise.id);
        let short = if options.strict {
            ShortStories::InEveryScenario
        } else {
            ShortStories::InOneScenario
        };
        lines.extend(judge::all(&mine, stories, short));
        warnings.extend(judge::unstated_promises(&mine));
        if stories && options.strict {
            lines.extend(story_rules::check(&mine));
        }
        if stories {
            let programs: Vec<&Program> = mine.iter().flat_map(|(built, _)| *built).collect();
            lines.extend(hints::check(exercise, &programs, options.strict)?);
            lines.extend(hunt::check(course, exercise, &programs, options.strict)?);
        }
        if verdicts {
            lines.extend(lint::check(course, exercise, &linted)?);
        }
    }
    let mut counterexamples = Counterexamples::default();
    for (built, observed) in all {
        if stories && let Some(observed) = observed {
            counterexamples.add(variants::variant_of(built), observed);
        }
    }
    Ok(counterexamples)
}

/// Why the students' edition cannot be written, except for what other lines already say.
fn not_exported(edition: &Result<Files>, checks: &[Checks], left: &[Line]) -> Option<Line> {
    let is_left = |problem: &Problem| {
        let file = problem.key().0;
        left.iter()
            .any(|left| Path::new(&*file).starts_with(&left.name))
    };
    let mut reasons = match edition.as_ref().err()? {
        Error::Problems(problems) => {
            let others = problems.iter().filter(|problem| !is_left(problem));
            others.map(Problem::to_string).collect()
        }
        error => check::reasons(error),
    };
    let lines = checks.iter().flat_map(|found| &found.lines);
    let known: Vec<&String> = lines.flat_map(Line::reasons).collect();
    reasons.retain(|reason| !known.contains(&reason));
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
        found.lines.extend(milestone::check(course, exercise));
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
    if lines
        .clone()
        .any(|line| matches!(line.found, Found::Outdated(_)))
    {
        writeln!(out, "{OUTDATED}")?;
    }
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
        "{failed} of {} failed. Fix the items marked ✗, then run the command again.",
        count(all, "check")
    )?;
    Ok(Exit::CourseBroken)
}
