//! Runs an implementation under a given plan.

use std::{fs, io};

use simulator::plan::Plan;
use simulator::record::Story;
use simulator::trace::{Fate, Trace, TraceMessage};

use super::program::Program;
use course::error::{Error, Result};
use course::model::Scenario;
use runner::grading::Outcome;

/// The story of the run, if it breaks a promise.
///
/// # Errors
/// If the plan cannot be passed to the suite, or if the reader interrupts it.
pub fn failure(program: &Program, plan: &Plan) -> Result<Option<Story>> {
    Ok(match replay(program, plan)? {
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
pub fn survives(program: &Program, story: &Story) -> Result<bool> {
    let Some((Outcome::Passed, trace)) = replay(program, &story.plan)? else {
        return Ok(false);
    };
    if let Some(told) = story.chart() {
        let felt = trace.and_then(|trace| trace.chart);
        return Ok(felt.is_some_and(|felt| felt.scattered == told.scattered));
    }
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
        events.filter(|event| event.what.takes_down()).count(),
    ]
}

/// The outcome and the trace of the run. `None` if the plan's scenario no longer exists.
///
/// # Errors
/// If the plan cannot be passed to the suite, or if the reader interrupts it.
pub(crate) fn replay(program: &Program, plan: &Plan) -> Result<Option<(Outcome, Option<Trace>)>> {
    let scenario = program.variant.exercise.scenario(&plan.scenario);
    let run = |scenario| traced(program, scenario, None, Some(plan));
    scenario.map(run).transpose()
}

/// Makes the one run of a seed or a plan. Returns its outcome, with the trace if the run has nodes.
///
/// # Errors
/// If the plan cannot be passed to the suite, or if the reader interrupts it.
pub fn traced(
    program: &Program,
    scenario: &Scenario,
    seed: Option<u64>,
    plan: Option<&Plan>,
) -> Result<(Outcome, Option<Trace>)> {
    let folder = tempfile::tempdir().map_err(exchange_failed)?;
    let [plan_file, trace_file] = ["plan", "trace"].map(|name| folder.path().join(name));
    if let Some(plan) = plan {
        let json = serde_json::to_vec(plan).map_err(io::Error::from)?;
        fs::write(&plan_file, json).map_err(exchange_failed)?;
    }
    let result = program.run_one(scenario, |options| {
        options.seed = seed;
        options.plan = plan.map(|_| plan_file);
        options.trace = Some(trace_file.clone());
    })?;
    let trace = serde_json::from_slice(&fs::read(trace_file).unwrap_or_default()).ok();
    Ok((result.outcome, trace))
}

fn exchange_failed(error: io::Error) -> Error {
    let advice = "Check that you can write to the temporary folder and that it is not full, then run the command again.";
    Error::system("pass data to or from a suite", error, advice)
}
