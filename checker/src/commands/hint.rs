//! `hint`: the next hint of the ladder.

use std::io::Write;

use colored::Colorize;

use super::chosen;
use crate::cli::HintArgs;
use crate::{progress, report};
use course::error::Result;
use course::exit::Exit;
use course::model::{Course, Exercise, Scenario};
use runner::grading::{HintTopics, ScenarioResult, scenario_command};
use story::text::reflow;

const WIDTH: usize = 76;

/// Opens and prints the next hint of an exercise. Once the last is open, prints them all. With `--scenario`, prints the hint
/// of that scenario.
///
/// # Errors
/// If the exercise or the scenario does not exist, or if progress cannot be read or written.
pub fn hint(course: &Course, args: &HintArgs, out: &mut dyn Write) -> Result<Exit> {
    let progress = progress::read(&course.root)?;
    let exercise = chosen(course, args.exercise.as_deref(), &progress)?;
    let text = match &args.scenario {
        Some(name) => of_scenario(exercise, course::select_scenario(exercise, name)?),
        None => {
            let next = format!("Next hint: `cargo checker hint {}`", exercise.id);
            open_hint(course, exercise, &next)?
        }
    };
    write!(out, "{text}")?;
    Ok(Exit::AllPassed)
}

/// Opens the next hint of the ladder and returns it as text. If the last hint was already open, returns all of them.
/// `next` says how to get the one after it.
///
/// # Errors
/// If progress cannot be read or written.
pub fn open_hint(course: &Course, exercise: &Exercise, next: &str) -> Result<String> {
    let before = progress::read(&course.root)?.record(&exercise.id).hints as usize;
    let (_, open) = progress::update(&course.root, |progress| {
        let step = progress.milestones.get(&exercise.id).and_then(|it| it.step);
        if let Some(earlier) = step.and_then(|step| hints_before(exercise, step)) {
            let record = progress.exercises.entry(exercise.id.clone()).or_default();
            record.hints = record.hints.max(earlier as u64);
        }
        progress.open_hint(exercise)
    })?;
    let all = exercise.hints.len();
    let first = if before >= all { 1 } else { open };
    let mut text = String::new();
    for number in first..=open {
        let title = format!("{} · hint {number} of {all}", exercise.title);
        text.push_str(&format!(
            "{}\n\n{}\n",
            title.bold(),
            body(&exercise.hints[number - 1])
        ));
    }
    let id = &exercise.id;
    text.push_str(&if open < all {
        format!("{next}\n")
    } else {
        format!("That was the last hint. Each scenario also has its own:\n`cargo checker hint {id} --scenario NAME`\n")
    });
    Ok(text)
}

/// How many hints precede the first one about this step.
fn hints_before(exercise: &Exercise, step: u64) -> Option<usize> {
    let is_about_step = |hint: &String| HintTopics::of(hint).steps.contains(&step);

    // Hints before that of the first step are general ones.
    exercise
        .hints
        .iter()
        .position(is_about_step)
        .filter(|_| step > 1)
}

/// The whole hint of a failure, which the screen of its story may have cut off. Empty if it has none.
pub fn of_failure(failure: &ScenarioResult) -> String {
    match report::hint(failure) {
        "" => String::new(),
        hint => format!("{}\n\n{}\n", "Hint for this failure".bold(), body(hint)),
    }
}

fn of_scenario(exercise: &Exercise, scenario: &Scenario) -> String {
    let title = format!("{} · {}", exercise.title, scenario.title);
    let replay = scenario_command(exercise, &scenario.test);
    let next = format!("See what happens:\n  {replay}");
    format!("{}\n\n{}\n{}\n", title.bold(), body(&scenario.hint), next)
}

fn body(hint: &str) -> String {
    let lines = reflow(hint.trim_matches('\n').trim_end(), WIDTH);
    lines
        .iter()
        .map(|line| format!("  {line}").trim_end().to_owned() + "\n")
        .collect()
}
