//! The files that a failure leaves on disk: the plan that replays it, the trace of the run, and its picture.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use formats::analysis::Analysis;
use formats::record::Story;
use formats::trace::Trace;

use super::artifact_paths::{
    artifact_folder, assertion_plan, failure_plan, last_plan, saved_picture, saved_plan,
    saved_trace, stem,
};
use super::outcome::{Outcome, ScenarioResult, story};
use super::replay_command::replay_command;
use crate::files;
use course::model::Exercise;
use story::picture::{self, About};
use story::words::lead_in;

/// Saves the plan, the trace and the picture of a failure, as far as they exist. Removes files of an earlier failure, which
/// would not match the new plan. Does nothing if the result has no counterexample.
pub fn save(root: &Path, exercise: &Exercise, result: &mut ScenarioResult) -> io::Result<()> {
    save_without_picture(root, exercise, result)?;
    if story(&result.outcome).is_some() {
        draw(root, exercise, result)?;
    }
    Ok(())
}

/// Like [`save`], but leaves the picture to the view that shows the failure.
pub(super) fn save_without_picture(
    root: &Path,
    exercise: &Exercise,
    result: &ScenarioResult,
) -> io::Result<()> {
    let Some(story) = story(&result.outcome) else {
        return Ok(());
    };
    let plan = save_only_plan(root, exercise, result, story)?;
    remove(&unshrunk_marker(&plan))?;

    let Some(trace) = &story.trace else {
        return Ok(());
    };
    let file = saved_trace(root, &exercise.id, &stem(result));
    fs::write(file, formats::json::write_trace(trace)?)
}

/// A run with more events, or with more bytes of states, takes noticeable time to draw.
const QUICK_EVENTS: usize = 2_000;
const QUICK_STATE_BYTES: usize = 1 << 20;

/// Whether the picture of a run should wait until the reader asks for it.
pub(super) fn is_slow_to_draw(trace: &Trace) -> bool {
    let states = trace.events.iter().filter_map(|event| event.state.as_ref());
    trace.events.len() > QUICK_EVENTS || states.map(String::len).sum::<usize>() > QUICK_STATE_BYTES
}

/// Saves the plan of a failure whose story is deferred, and marks it as [unshrunk](is_unshrunk).
pub(super) fn save_deferred(
    root: &Path,
    exercise: &Exercise,
    result: &ScenarioResult,
) -> io::Result<()> {
    let Some(story) = story(&result.outcome) else {
        return Ok(());
    };
    let plan = save_only_plan(root, exercise, result, story)?;
    fs::write(unshrunk_marker(&plan), "")
}

/// Saves the plan, removes the trace and the picture of an earlier failure, and returns the plan's path.
fn save_only_plan(
    root: &Path,
    exercise: &Exercise,
    result: &ScenarioResult,
    story: &Story,
) -> io::Result<PathBuf> {
    fs::create_dir_all(artifact_folder(root))?;
    let (id, test) = (&exercise.id, &stem(result));
    let plan = saved_plan(root, id, test);
    fs::write(&plan, formats::json::write_plan(&story.plan)?)?;
    remove(&superseded_marker(&plan))?;
    remove(&saved_trace(root, id, test))?;
    remove(&saved_picture(root, id, test))?;
    Ok(plan)
}

/// Whether a saved plan is that of a deferred story. It shows whether the failure remains, but only
/// another search of its scenario gives a story that people can read.
pub fn is_unshrunk(plan: &Path) -> bool {
    unshrunk_marker(plan).exists()
}

fn unshrunk_marker(plan: &Path) -> PathBuf {
    plan.with_extension("unshrunk")
}

/// Marks the plans of a scenario that has been graded again as [superseded](is_superseded).
pub(super) fn supersede(root: &Path, exercise: &Exercise, test: &str) -> io::Result<()> {
    let plans = [
        failure_plan(root, exercise, test),
        assertion_plan(root, exercise, test),
    ];
    for plan in plans.iter().filter(|plan| plan.exists()) {
        fs::write(superseded_marker(plan), "")?;
    }
    Ok(())
}

/// Whether a saved plan is older than the last grading of its scenario, which saved no other.
pub fn is_superseded(plan: &Path) -> bool {
    superseded_marker(plan).exists()
}

fn superseded_marker(plan: &Path) -> PathBuf {
    plan.with_extension("superseded")
}

/// Draws the failure and stores the path of the picture in `result`. If there is nothing to draw, removes the picture of an
/// earlier failure.
pub fn draw(root: &Path, exercise: &Exercise, result: &mut ScenarioResult) -> io::Result<()> {
    let trace = story(&result.outcome).and_then(|story| story.trace.as_ref());
    match (trace, about(root, exercise, result)) {
        (Some(trace), Some(about)) => {
            let file = draw_run(root, exercise, &stem(result), trace, &about)?;
            result.picture = Some(file);
            Ok(())
        }
        _ => remove(&saved_picture(root, &exercise.id, &result.test)),
    }
}

/// Draws a failure again, with the lines of code of an analysis. Returns the path of the picture, if it has one.
pub fn draw_analyzed(
    root: &Path,
    exercise: &Exercise,
    result: &ScenarioResult,
    analysis: &Analysis,
) -> Option<PathBuf> {
    let trace = story(&result.outcome)?.trace.as_ref()?;
    let page = page(
        exercise,
        trace,
        &about(root, exercise, result)?,
        Some(analysis),
    );
    let file = saved_picture(root, &exercise.id, &stem(result));
    files::swap(&file, &page)
        .ok()
        .map(|()| file)
        .or(result.picture.clone())
}

/// The text above the picture of a failure, if it has a run to show.
pub fn about(root: &Path, exercise: &Exercise, result: &ScenarioResult) -> Option<About> {
    let seen = match &result.outcome {
        Outcome::Broken(_) => "Broken",
        Outcome::Storm(_) => "Storm",
        _ => "Panic",
    };
    let story = story(&result.outcome)?;
    let mut about = About::story(&exercise.id, &result.title, story, seen);
    about.commands = commands(root, exercise, result);
    about.outcome = result.outcome.kind().words().to_owned();
    if !exercise.kind.has_nodes() {
        about.enough = lead_in(story, false);
    } else if is_saved(&last_plan(root, exercise, &result.test), story) {
        // The picture's script reads this command, and keeps its time at the cursor.
        let command = format!(
            "cargo checker play {} --scenario {} --at 0",
            exercise.id, result.test
        );
        // A chart has no moment to take over at, and a board shows neither broken assumptions nor torn writes.
        if story.chart().is_none()
            && !story
                .trace
                .iter()
                .any(formats::debrief::breaks_an_assumption)
        {
            let before_hint = about.commands.len() - 1;
            about
                .commands
                .insert(before_hint, ("Take over".to_owned(), command));
        }
    }
    Some(about)
}

fn commands(root: &Path, exercise: &Exercise, result: &ScenarioResult) -> Vec<(String, String)> {
    let replay = replay_command(root, exercise, result).map(|it| ("Replay".to_owned(), it));
    let hint = format!("cargo checker hint {}", exercise.id);
    Vec::from_iter(replay.into_iter().chain([("Stuck?".to_owned(), hint)]))
}

/// Whether the file has the plan of this story. A replay can draw other runs than the last failure.
fn is_saved(file: &Path, story: &Story) -> bool {
    course::recordings::plan::read(file, "")
        .is_ok_and(|plan| plan.for_file() == story.plan.for_file())
}

/// Draws the `trace` of a run that has passed, and stores the path of the picture in `result`.
pub fn draw_passing(
    root: &Path,
    exercise: &Exercise,
    result: &mut ScenarioResult,
    trace: &Trace,
) -> io::Result<()> {
    let about = About {
        commands: commands(root, exercise, result),
        ..About::passing(&exercise.id, &result.title)
    };
    result.picture = Some(draw_run(root, exercise, &result.test, trace, &about)?);
    Ok(())
}

/// Draws a run of a scenario and returns the path of the picture.
pub fn draw_run(
    root: &Path,
    exercise: &Exercise,
    test: &str,
    trace: &Trace,
    about: &About,
) -> io::Result<PathBuf> {
    fs::create_dir_all(artifact_folder(root))?;
    let file = saved_picture(root, &exercise.id, test);
    files::swap(&file, &page(exercise, trace, about, None))?;
    Ok(file)
}

/// A picture has a suspect only if its nodes are the reader's work.
fn page(exercise: &Exercise, trace: &Trace, about: &About, analysis: Option<&Analysis>) -> String {
    match analysis {
        _ if !exercise.kind.has_nodes() => picture::page_without_suspect(trace, about, analysis),
        Some(analysis) => picture::analyzed_page(trace, about, analysis),
        None => picture::page(trace, about),
    }
}

fn remove(file: &Path) -> io::Result<()> {
    match fs::remove_file(file) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_events_or_large_states_are_slow_to_draw() {
        let json = include_str!("../../../tests/fixtures/adds-twice.trace.json");
        let short: Trace = serde_json::from_str(json).unwrap();
        assert!(!is_slow_to_draw(&short));

        let (mut long, mut large) = (short.clone(), short.clone());
        long.events.resize(5_000, short.events[0].clone());
        large.events[0].state = Some("o".repeat(2_000_000));
        assert!(is_slow_to_draw(&long) && is_slow_to_draw(&large));
    }
}
