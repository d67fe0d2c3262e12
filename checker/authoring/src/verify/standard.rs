//! `verify --standard`: what the standard scenarios catch without the help of scripted ones.

use std::io::Write;
use std::slice;

use super::judge::{Caught, caught, words};
use crate::variants::{self, Kind, Program, Variant};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise, Scenario};
use runner::grading::{Options, ScenarioResult, ScenarioRun};
use runner::pool;

/// The scenarios that have the standard runs. Only those report on their extended search.
///
/// # Errors
/// If the reader interrupts it.
pub fn standard_scenarios(solution: &Program) -> Result<Vec<Scenario>> {
    let scenarios = &solution.variant.exercise.scenarios;
    let runs = solution.run_own(scenarios, |options| options.shrinks = false)?;

    // A failure has no such report, and must not be hidden.
    let may_be_standard = |run: &ScenarioRun| run.notes.search.is_some() || !run.has_passed();
    let standard = scenarios
        .iter()
        .zip(&runs)
        .filter(|(_, run)| may_be_standard(run));
    Ok(standard.map(|(scenario, _)| scenario.clone()).collect())
}

/// Describes the first wrong verdict on a program, with the usual seeds or one of this many secrets.
fn wrong_verdict(
    program: &Program,
    scenarios: &[Scenario],
    secrets: u32,
) -> Result<Option<String>> {
    let (name, is_wrong) = (program.variant.name(), program.variant.patch().is_some());
    for number in 0..=secrets {
        let secret = (number > 0).then(|| format!("secret-{number}"));
        let with = secret
            .as_ref()
            .map_or_else(String::new, |it| format!(" with {it}"));
        let failure = first_failure(program, scenarios, secret.as_deref())?;
        match failure {
            Some(result) if !is_wrong => {
                return Ok(Some(format!(
                    "✗ {name} should pass `{}`{with}, but {}",
                    result.test,
                    words(&result)
                )));
            }
            None if is_wrong => return Ok(Some(format!("missed{with}: {name}"))),
            _ => {}
        }
    }
    Ok(None)
}

/// The first result that catches a wrong program, or that is not a pass for a right one. Extended
/// searches come last, because most bugs do not need them.
fn first_failure(
    program: &Program,
    scenarios: &[Scenario],
    secret: Option<&str>,
) -> Result<Option<ScenarioResult>> {
    let change = |options: &mut Options| {
        options.shrinks = false;
        options.secret = secret.map(str::to_owned);
    };
    let is_failure = |run: &ScenarioRun| match program.variant.patch() {
        Some(_) => !matches!(caught(&run.result.outcome), Caught::Not),
        None => !run.has_passed(),
    };

    let mut unfinished = Vec::new();
    for scenario in scenarios.iter().map(slice::from_ref) {
        let own = program.run_own(scenario, change)?.remove(0);
        if is_failure(&own) {
            return Ok(Some(own.result));
        }
        if own.parts_left() > 0 {
            unfinished.push((scenario, own));
        }
    }

    for (scenario, own) in unfinished {
        let run = program.run_extended(scenario, vec![own], change)?.remove(0);
        if is_failure(&run) {
            return Ok(Some(run.result));
        }
    }
    Ok(None)
}

fn row(name: &str, caught: usize, bugs: usize) -> String {
    format!(
        "{name:24} {caught:6} {bugs:6} {:5}%",
        100 * caught / bugs.max(1)
    )
}

/// Prints one row per exercise that has standard scenarios. Only a right design that fails is a failure.
///
/// # Errors
/// If none has, if cargo cannot be used, or if the output cannot be written.
pub fn run(
    course: &Course,
    exercises: &[&Exercise],
    secrets: u32,
    out: &mut dyn Write,
) -> Result<Exit> {
    let (mut rows, mut all_caught, mut all_bugs, mut exit) = (Vec::new(), 0, 0, Exit::AllPassed);
    let mut without = Vec::new();
    for exercise in exercises {
        let solution = variants::programs(course, vec![Variant::solution(course, exercise)?])?;
        let scenarios = standard_scenarios(&solution[0])?;
        if scenarios.is_empty() {
            without.push(exercise.id.as_str());
            continue;
        }
        let (_, mut variants) = super::variants(course, &[exercise]);
        // These are the batches that `verify` builds, too.
        variants.retain(|it| !matches!(it.kind, Kind::Stub));
        let mut programs = variants::programs(course, variants)?;
        programs.retain(|it| {
            matches!(
                it.variant.kind,
                Kind::Solution | Kind::Right | Kind::Wrong(_)
            )
        });
        let problems = pool::map(&programs, |program| {
            wrong_verdict(program, &scenarios, secrets)
        })?;
        let (mut caught, mut bugs) = (0, 0);
        for (program, problem) in programs.iter().zip(&problems) {
            if program.variant.patch().is_some() {
                bugs += 1;
                caught += usize::from(problem.is_none());
            } else if problem.is_some() {
                exit = Exit::CourseBroken;
            }
        }
        rows.push(row(&exercise.id, caught, bugs));
        rows.extend(problems.iter().flatten().map(|it| format!("  {it}")));
        (all_caught, all_bugs) = (all_caught + caught, all_bugs + bugs);
    }
    if rows.is_empty() {
        return Err(Error::Usage(
            "there is no standard scenario to run\nAdd a test that calls `.standard()` on a specification; see \"Writing suites\".".to_owned(),
        ));
    }
    writeln!(
        out,
        "{:24} caught   bugs  share\n{}",
        "exercise",
        rows.join("\n")
    )?;
    writeln!(out, "{}", row("total", all_caught, all_bugs))?;
    if !without.is_empty() {
        writeln!(
            out,
            "\nNot counted, because they have no standard scenario:\n  {}",
            without.join("\n  ")
        )?;
    }
    Ok(exit)
}
