//! The report of `run`. It is at most 80 columns wide, except for commands and compiler messages.

use runner::grading::outcome::Kind;
use runner::grading::{Graded, Outcome, Scan, ScenarioResult, Steps, primary_failure};
use runner::interface::unmentioned_requests;
use story::text::wrap;

use super::layout::{WIDTH, row};
use super::text::{
    broken_assertion, cost_note, does_not_compile, edit, edit_or_not, full_failure, joined,
    other_scenarios, pass, score, styled, warned, warnings,
};
use super::{Activities, CompilerWarnings, Next, Report, concise};

/// The whole result of an exercise. `bearings` are paragraphs on what to read and where the reader
/// is. They follow the report, unless it ends with the next step after a failure.
pub fn text(report: &Report<'_>, compiler: &CompilerWarnings, bearings: &[Vec<String>]) -> String {
    let text = match report.graded {
        Graded::DoesNotCompile(errors) => does_not_compile(report, errors),
        Graded::Ran { results, .. } => match primary_failure(report.exercise, results) {
            Some(told) if report.next == Next::Done => {
                let notes = [&[notes(report, compiler, true)], bearings].concat();
                let assertion = broken_assertion(report, concise::failure);
                let failure = concise::failed_run(report, results, told, notes);
                return joined([assertion, failure].concat());
            }
            told => joined(every_scenario(report, results, told, compiler)),
        },
    };

    let bearings = bearings.iter().map(|it| format!("\n{}\n", it.join("\n")));
    text + &String::from_iter(bearings)
}

/// A line for each scenario, the failure that is `told` in full, the points, and what to do next.
fn every_scenario(
    report: &Report<'_>,
    results: &[ScenarioResult],
    told: Option<&ScenarioResult>,
    compiler: &CompilerWarnings,
) -> Vec<String> {
    let assertion = match report.next {
        Next::Done => broken_assertion(report, concise::failure),
        Next::Watching | Next::Elsewhere => broken_assertion(report, full_failure),
    };
    let has_assertion = !assertion.is_empty();
    let mut lines = [assertion, other_scenarios(report, results, told)].concat();
    if let Some(told) = told {
        if !lines.is_empty() {
            lines.push(String::new());
        }
        lines.extend(full_failure(report, told));
    }

    lines.push(String::new());
    lines.extend(notes(report, compiler, told.is_some()));
    let step = told.and_then(|told| Steps::read(report.exercise).of(&told.test));
    lines.extend(
        step.map(|step| format!("This scenario tests {step}; the mistake can be anywhere.")),
    );
    lines.push(score(report, results));

    match told {
        // The debrief would push the assertion off the screen.
        None if has_assertion => {
            lines.push(
                "Every scenario passes, but one of your assertions broke: see above.".to_owned(),
            );
            lines.extend(edit(report));
        }
        None => {
            lines.push(String::new());
            lines.extend(pass(report));
            let activities = Activities::for_reader(report.root, report.edition, report.exercise);
            lines.extend(activities.after_run(report.exercise));
        }
        Some(told) => lines.extend(edit_or_not(report, told)),
    }
    lines
}

/// Warnings and remarks on the reader's code.
fn notes(report: &Report<'_>, compiler: &CompilerWarnings, has_failed: bool) -> Vec<String> {
    let mut lines = [warned(report, compiler), cost_note(report)].concat();
    if has_failed {
        lines.extend(requests_to_add(report));
    }
    if let Some(origin) = report.origin() {
        lines.extend(wrap(&format!("This code started from {origin}."), WIDTH));
    }
    lines
}

fn requests_to_add(report: &Report<'_>) -> Vec<String> {
    // A submission or a sabotaged solution is not the code in the exercise's folder.
    if report.next == Next::Elsewhere {
        return Vec::new();
    }
    warnings(&Scan {
        warnings: unmentioned_requests(report.exercise),
        ..Scan::default()
    })
}

/// The result of `run --scenario`, which has no score, and unlocks nothing.
pub(crate) fn one_scenario(report: &Report<'_>) -> String {
    let results = match report.graded {
        Graded::DoesNotCompile(errors) => return does_not_compile(report, errors),
        Graded::Ran { results, .. } => results,
    };
    let mut lines = broken_assertion(report, concise::failure);
    for result in results {
        lines.extend(match result.outcome {
            Outcome::Passed => styled(row(&format!("✓ {}", result.title), "passes"), Kind::Passed),
            _ => concise::failure(report, result),
        });
    }

    lines.push(String::new());
    lines.extend(cost_note(report));
    lines.push(format!(
        "Run `cargo checker run {}` to check all scenarios.",
        report.exercise.id
    ));
    joined(lines)
}
