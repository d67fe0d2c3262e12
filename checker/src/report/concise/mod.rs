//! The report of a `run` that fails. It starts with the failure, says each thing once, and ends
//! with the hint, the points and one next step. `replay` has everything that it leaves out.

use formats::analysis::Analysis;
use runner::grading::outcome::Kind;
use runner::grading::{Outcome, ScenarioResult, Steps, assertions, by_symptom};
use story::text::count;

use super::layout::{WIDTH, field, verbatim};
use super::outcome::{details, has_plan, replay_line, way_on};
use super::story::{Form, Told};
use super::text::{edit_or_not, heading, score};
use super::{Detail, Report};

/// The whole report. `notes` are paragraphs that go between the story and the hint.
pub(super) fn failed_run(
    report: &Report<'_>,
    results: &[ScenarioResult],
    told: &ScenarioResult,
    notes: Vec<Vec<String>>,
) -> Vec<String> {
    let others = results.iter().filter(|result| result.test != told.test);
    let others = Vec::from_iter(others.filter(|result| result.outcome != Outcome::Passed));

    let step = Steps::read(report.exercise).of(&told.test);
    let step = step.map(|step| field("Tests", &format!("{step}; the mistake can be anywhere")));

    let mut advice = unlisted_by_replay(report, told, &others);
    let lists_others = others.iter().any(|other| has_plan(&other.outcome));
    if has_plan(&told.outcome) || lists_others {
        let command = format!("cargo checker replay {}", report.exercise.id);
        let label = if has_plan(&told.outcome) {
            "Replay"
        } else {
            "Others"
        };
        advice.extend(verbatim(label, &command));
    }
    advice.extend(way_on(report, told));

    let mut ending = points(report, results, others.len(), lists_others);
    ending.extend(next_step(report, told));

    let story = story(report, told, step.unwrap_or_default());
    paragraphs([vec![story], notes, vec![advice, ending]].concat())
}

/// One failure by itself: of a single scenario, or of an assertion.
pub(super) fn failure(report: &Report<'_>, result: &ScenarioResult) -> Vec<String> {
    // This may be the reader's own test, whose message can be as bare as "assertion failed".
    let check = match Told::of(&result.outcome) {
        Some((story, Told::Promise)) if !assertions::is_story(result) => story.place.as_ref(),
        _ => None,
    };
    let check = check.map(|place| verbatim("Checked", &format!("{}:{}", place.file, place.line)));

    let mut advice = Vec::new();
    if has_plan(&result.outcome) {
        advice.extend(replay_line(report, result));
    }
    advice.extend(way_on(report, result));

    paragraphs(vec![
        story(report, result, check.unwrap_or_default()),
        advice,
    ])
}

/// The headline, what the scenario asks for, the lines of `context`, and the run.
fn story(report: &Report<'_>, result: &ScenarioResult, context: Vec<String>) -> Vec<String> {
    let (headline, opening) = heading(report, result, Form::Concise);
    let analysis = Analysis::default();
    let details = details(report, result, Detail::Rows, Form::Concise, &analysis);

    let lines = match Told::of(&result.outcome) {
        Some(_) => [opening, context, details].concat(),
        None => [details, context].concat(),
    };
    paragraphs(vec![headline, lines])
}

/// `replay` knows only of failures with a plan. This names the others, by the way in which they fail.
fn unlisted_by_replay(
    report: &Report<'_>,
    told: &ScenarioResult,
    others: &[&ScenarioResult],
) -> Vec<String> {
    let without_plan = others.iter().filter(|other| !has_plan(&other.outcome));
    let failures = Vec::from_iter([told].into_iter().chain(without_plan.copied()));
    let mut symptoms = by_symptom(report.exercise, &failures);

    // The first symptom is that of the failure that is shown. Every scenario of a stub stops at its
    // first `todo!()`, which the count says well enough.
    if told.outcome.kind() == Kind::NotImplemented {
        symptoms.remove(0);
    }

    let mut by_kind: Vec<(Kind, Vec<&str>)> = Vec::new();
    for result in symptoms.iter().flatten().filter(|it| it.test != told.test) {
        let kind = result.outcome.kind();
        match by_kind.iter_mut().find(|(other, _)| *other == kind) {
            Some((_, tests)) => tests.push(&result.test),
            None => by_kind.push((kind, vec![&result.test])),
        }
    }
    if by_kind.is_empty() {
        return Vec::new();
    }

    let entries = by_kind
        .iter()
        .map(|(kind, tests)| format!("{}: {}", kind.words(), tests.join(", ")));
    field("Also", &Vec::from_iter(entries).join("\n"))
}

/// The points, and how many `others` fail.
fn points(
    report: &Report<'_>,
    results: &[ScenarioResult],
    others: usize,
    does_replay_list_them: bool,
) -> Vec<String> {
    let score = score(report, results);
    if others == 0 {
        return vec![score];
    }

    let verb = if others == 1 { "fails" } else { "fail" };
    let mut remark = format!("{} {verb}", count(others as u64, "more scenario"));
    if does_replay_list_them {
        remark += " (see `replay`)";
    }

    let line = format!("{score}; {remark}");
    if story::words::uncolored(&line).chars().count() <= WIDTH {
        vec![line]
    } else {
        vec![score, remark]
    }
}

fn next_step(report: &Report<'_>, told: &ScenarioResult) -> Vec<String> {
    if matches!(told.outcome.kind(), Kind::NoVerdict | Kind::CourseFault) {
        return edit_or_not(report, told);
    }

    let exercise = report.exercise;
    let file = exercise.relative(report.root, &exercise.learner_file());
    vec![format!("Edit {file} and run again.")]
}

/// Joins groups of lines with one empty line between them.
fn paragraphs(groups: Vec<Vec<String>>) -> Vec<String> {
    let trimmed = groups.iter().filter_map(|lines| {
        let first = lines.iter().position(|line| !line.is_empty())?;
        let last = lines.iter().rposition(|line| !line.is_empty())?;
        Some(&lines[first..=last])
    });
    Vec::from_iter(trimmed).join(&String::new())
}

#[cfg(test)]
mod tests;
