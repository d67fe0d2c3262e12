//! Runs one test, and determines its outcome.

use std::io;
use std::path::Path;
use std::time::Duration;

use formats::extended_search::MOST_PARTS;
use formats::record::{Effort, Invocation, Notes, Verdict};
use tokio::sync::Semaphore;

use super::attempt::{Attempt, Call, End, JobPermit, Mode, Sign, attempt};
use super::classify::{Cause, Ending, classify, out_of_time, output_tail};
use super::enclosing_function;
use super::event::Event;
use super::options::Options;
use super::outcome::{Crash, Outcome, ScenarioResult};
use super::prints::{self, Prints};
use crate::processes::join_all;
use course::model::Scenario;
use course::recordings::record::Finished;

/// The result of one scenario, with what its suite has reported beside it.
#[derive(Clone, Debug, PartialEq)]
pub struct ScenarioRun {
    /// The result.
    pub result: ScenarioResult,
    /// The notes of the suite. After an extended search, they sum up those of all processes.
    pub notes: Notes,
    /// Whether the suite has recorded the result. Otherwise, the checker has concluded it.
    pub is_recorded: bool,
}

impl ScenarioRun {
    /// How many parts of its extended search this pass still lacks.
    pub fn parts_left(&self) -> u64 {
        let search = self.notes.search.as_ref();
        search.map_or(0, |note| note.parts.min(MOST_PARTS))
    }

    /// Whether every run so far has passed.
    pub fn has_passed(&self) -> bool {
        self.result.outcome == Outcome::Passed
    }
}

/// Makes the own runs of all `scenarios`, as `cargo test` does, without their extended searches.
/// The results are in the same order.
pub async fn run_own(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    options: &Options,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    let permits = Semaphore::new(options.jobs.max(1));
    let runs = scenarios.iter().enumerate().map(async |(index, scenario)| {
        // The semaphore is never closed, so this always succeeds.
        let mut permit = permits.acquire().await.ok();
        let call = Call::new(suite, cwd, &scenario.test, options);
        let run = run(call, scenario, index, &mut permit, on_event).await;
        announce(&run.result, index, on_event);
        run
    });
    join_all(runs).await
}

/// Reports the end of the scenario with this index.
pub fn announce(result: &ScenarioResult, index: usize, on_event: &dyn Fn(Event)) {
    if result.outcome != Outcome::Passed {
        on_event(Event::Failed(Box::new(result.clone())));
    }
    on_event(Event::Finished { scenario: index });
}

/// Runs one scenario, and a second time if that is needed to find out what went wrong.
pub async fn run(
    call: Call<'_>,
    scenario: &Scenario,
    index: usize,
    permit: &mut JobPermit<'_>,
    on_event: &dyn Fn(Event),
) -> ScenarioRun {
    let on_sign = |sign| {
        on_event(match sign {
            Sign::Reached(reached) => Event::Reached {
                scenario: index,
                reached,
            },
            Sign::Stalled => Event::LookingInto { scenario: index },
        })
    };
    let conclusion = match attempt(call, Mode::Plain, permit, &on_sign).await {
        Err(error) => Conclusion::no_verdict(format!(
            "the suite could not be started or monitored: {error}"
        )),
        Ok(first) => match recorded_verdict(call, &first) {
            Some(conclusion) => conclusion,
            None => {
                let after = first.record.reached.done;
                let again = async || journaled(call, after, permit, &on_sign).await;
                explain(call, &first, again).await
            }
        },
    };
    ScenarioRun {
        result: ScenarioResult::new(scenario, conclusion.outcome, conclusion.effort),
        is_recorded: conclusion.notes.is_some(),
        notes: conclusion.notes.unwrap_or_default(),
    }
}

/// Runs a test with a journal. That covers only some runs, so it moves to wherever the suite falls
/// silent next.
async fn journaled(
    call: Call<'_>,
    mut after: u64,
    permit: &mut JobPermit<'_>,
    on_sign: &dyn Fn(Sign),
) -> io::Result<Attempt> {
    loop {
        let latest = attempt(call, Mode::Journal { after }, permit, on_sign).await?;
        let is_unexplained = latest.end == End::Silent && latest.record.entering().is_none();
        if !is_unexplained || latest.record.reached.done <= after {
            return Ok(latest);
        }
        after = latest.record.reached.done;
    }
}

struct Conclusion {
    outcome: Outcome,
    effort: Effort,
    /// `None` unless the suite has recorded the outcome.
    notes: Option<Notes>,
}

impl Conclusion {
    fn outcome(outcome: Outcome) -> Conclusion {
        Conclusion {
            outcome,
            effort: Effort::default(),
            notes: None,
        }
    }

    fn no_verdict(reason: String) -> Conclusion {
        Conclusion::outcome(Outcome::NoVerdict { reason })
    }
}

/// The verdict, if the record is valid. How the process ended afterwards does not matter.
fn recorded_verdict(call: Call<'_>, attempt: &Attempt) -> Option<Conclusion> {
    match (&attempt.record.flaw, &attempt.record.finished) {
        (None, Some(finished)) => Some(Conclusion {
            outcome: outcome(call, finished, &attempt.prints),
            effort: finished.effort,
            notes: Some(finished.notes.clone()),
        }),
        _ => None,
    }
}

fn outcome(call: Call<'_>, finished: &Finished, prints: &[Prints]) -> Outcome {
    let with_prints = |mut story| {
        if call.options.keeps_prints {
            prints::add(&mut story, prints);
        }
        Box::new(story)
    };
    match finished.verdict.clone() {
        Verdict::Passed => Outcome::Passed,
        Verdict::Broken(story) => Outcome::Broken(with_prints(story)),
        Verdict::Crashed(story) => Outcome::Crashed(Crash::Panicked(with_prints(story))),
        Verdict::Storm(story) => Outcome::Storm(with_prints(story)),
        Verdict::NotImplemented(place) => {
            let function = enclosing_function::in_file(call.cwd, &place.file, place.line);
            Outcome::NotImplemented { place, function }
        }
        Verdict::NotDeterministic(difference) => Outcome::NotDeterministic(difference),
        Verdict::SuiteFault(reason) => Outcome::CourseFault { reason },
        Verdict::UnfitPlan(reason) => Outcome::UnfitPlan { reason },
    }
}

/// Finds out why the first run gave no verdict.
async fn explain(
    call: Call<'_>,
    first: &Attempt,
    again: impl AsyncFnOnce() -> io::Result<Attempt>,
) -> Conclusion {
    match first.end {
        End::Exited(status) => match classify(call.test, status, first) {
            Ending::Course(reason) => Conclusion::outcome(Outcome::CourseFault { reason }),
            Ending::Unknown(reason) => Conclusion::no_verdict(reason),
            Ending::Outside(by) => killed(call, &by, again().await.ok()),
            Ending::Crash(cause) => crashed(call, cause, again().await.ok()),
        },
        End::Silent => match (&first.record.flaw, again().await) {
            (Some(flaw), _) => {
                Conclusion::no_verdict(format!("the suite was killed after a long silence: {flaw}"))
            }
            (None, Ok(second)) => silent(call, &second),
            (None, Err(error)) => {
                Conclusion::no_verdict(format!("the suite could not be monitored: {error}"))
            }
        },
        End::Overslept(limit) => overslept(call, limit),
        End::OutOfTime => Conclusion::no_verdict(out_of_time(call.test)),
        End::InvalidRecord => Conclusion::no_verdict(match &first.record.flaw {
            Some(flaw) => format!("the suite was killed: {flaw}"),
            None => "the suite was killed".to_owned(),
        }),
    }
}

/// The process crashed. A second run can show in which callback.
fn crashed(call: Call<'_>, cause: Cause, second: Option<Attempt>) -> Conclusion {
    let Some(second) = second else {
        return crash_at(call, cause, None);
    };
    // A signal can have another cause, so a valid second run counts. An exit of the process itself has only one cause.
    if let (Cause::Signal(_), Some(conclusion)) = (&cause, recorded_verdict(call, &second)) {
        return conclusion;
    }
    let same = match second.end {
        End::Exited(status) => classify(call.test, status, &second) == Ending::Crash(cause.clone()),
        _ => false,
    };
    crash_at(call, cause, second.record.entering().filter(|_| same))
}

/// The process was killed from outside. That says nothing about the learner's code, but a second run might.
fn killed(call: Call<'_>, by: &str, second: Option<Attempt>) -> Conclusion {
    second
        .and_then(|second| recorded_verdict(call, &second))
        .unwrap_or_else(|| Conclusion::no_verdict(killed_from_outside(by)))
}

fn overslept(call: Call<'_>, limit: Duration) -> Conclusion {
    let by = format!(
        "the checker, because your code slept for more than {} s in all",
        limit.as_secs()
    );
    crash_at(call, Cause::Signal(by), None)
}

fn killed_from_outside(by: &str) -> String {
    format!(
        "the suite was killed from outside, by {by}; the system does this when it runs out of memory: close other programs"
    )
}

fn crash_at(call: Call<'_>, cause: Cause, at: Option<Invocation>) -> Conclusion {
    Conclusion::outcome(Outcome::Crashed(cause.at(at, call.options.memory)))
}

/// The first run fell silent; `second` is the same run with a journal.
fn silent(call: Call<'_>, second: &Attempt) -> Conclusion {
    if let Some(conclusion) = recorded_verdict(call, second) {
        return conclusion;
    }
    let seconds = call.options.patience.as_secs_f64();
    match (second.end, second.record.entering()) {
        (End::Silent, Some(stuck)) => Conclusion::outcome(Outcome::NeverReturns(stuck)),
        (End::Silent, None) => Conclusion::no_verdict(format!(
            "the suite made no progress for {seconds} s, twice, outside any callback{}",
            output_suffix(second)
        )),
        (End::Exited(status), at) => match classify(call.test, status, second) {
            Ending::Crash(cause) => crash_at(call, cause, at),
            Ending::Course(reason) => Conclusion::outcome(Outcome::CourseFault { reason }),
            Ending::Outside(by) => Conclusion::no_verdict(killed_from_outside(&by)),
            Ending::Unknown(reason) => Conclusion::no_verdict(reason),
        },
        (End::Overslept(limit), _) => overslept(call, limit),
        (End::OutOfTime, _) => Conclusion::no_verdict(out_of_time(call.test)),
        (End::InvalidRecord, _) => Conclusion::no_verdict(match &second.record.flaw {
            Some(flaw) => format!("the suite was killed: {flaw}"),
            None => "the suite was killed".to_owned(),
        }),
    }
}

fn output_suffix(attempt: &Attempt) -> String {
    match output_tail(&attempt.stderr.text(), &attempt.stdout.text()) {
        words if words.is_empty() => words,
        words => format!(":\n{words}"),
    }
}
