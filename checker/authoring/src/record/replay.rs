//! Runs an implementation under a given plan.

use std::path::Path;
use std::{fs, io, slice};

use simulator::plan::Plan;
use simulator::record::Story;
use simulator::trace::{Fate, Trace, TraceEventKind, TraceMessage};

use super::run::exchange_failed;
use crate::verify::runs::settings;
use checker::grading::{self, Outcome, Settings};
use course::error::Result;
use course::model::{Course, Exercise};

/// The story of the run, if it breaks a promise.
///
/// # Errors
/// If the plan cannot be passed to the suite, or if the reader interrupts it.
pub fn failure(
    course: &Course,
    exercise: &Exercise,
    suite: &Path,
    plan: &Plan,
) -> Result<Option<Story>> {
    Ok(match replay(course, exercise, suite, plan)? {
        Some((Outcome::Broken(story), _)) => Some(*story),
        _ => None,
    })
}

/// Whether the implementation suffers the faults of the story, and still keeps its promises.
///
/// A plan names a message by its contents. So it misses an implementation that sends other messages, which proves nothing.
///
/// # Errors
/// If the plan cannot be passed to the suite, or if the reader interrupts it.
pub fn survives(course: &Course, exercise: &Exercise, suite: &Path, story: &Story) -> Result<bool> {
    let Some((Outcome::Passed, trace)) = replay(course, exercise, suite, &story.plan)? else {
        return Ok(false);
    };
    let [felt, told] = [&trace, &story.trace].map(|trace| trace.as_ref().map_or([0; 4], hits));
    Ok(felt.into_iter().zip(told).all(|(felt, told)| felt >= told))
}

/// The numbers of losses, duplicates, delays and crashes in a run.
fn hits(trace: &Trace) -> [usize; 4] {
    let messages =
        |is_hit: fn(&&TraceMessage) -> bool| trace.messages.iter().filter(is_hit).count();
    let events = trace.events.iter();
    [
        messages(|message| message.fate == Fate::Lost),
        messages(|message| message.copy_of.is_some()),
        messages(|message| message.delayed.is_some()),
        events
            .filter(|event| matches!(event.what, TraceEventKind::Crash { .. }))
            .count(),
    ]
}

/// The outcome, with the trace if the run has nodes. `None` if the plan's scenario no longer exists.
fn replay(
    course: &Course,
    exercise: &Exercise,
    suite: &Path,
    plan: &Plan,
) -> Result<Option<(Outcome, Option<Trace>)>> {
    let mut scenarios = exercise.scenarios.iter();
    let Some(scenario) = scenarios.find(|scenario| scenario.test == plan.scenario) else {
        return Ok(None);
    };
    let folder = tempfile::tempdir().map_err(exchange_failed)?;
    let [plan_file, trace_file] = ["plan", "trace"].map(|name| folder.path().join(name));
    let json = serde_json::to_vec(plan).map_err(io::Error::from)?;
    fs::write(&plan_file, json).map_err(exchange_failed)?;
    let settings = Settings {
        plan: Some(plan_file),
        trace: Some(trace_file.clone()),
        ..settings(course)
    };
    let scenarios = slice::from_ref(scenario);
    let mut results = grading::run_suite(suite, &exercise.folder, scenarios, &settings, &|_| {})?;
    let trace = serde_json::from_slice(&fs::read(trace_file).unwrap_or_default()).ok();
    Ok(results.pop().map(|result| (result.outcome, trace)))
}
