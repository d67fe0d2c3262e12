//! Runs one test, up to twice, and determines its outcome.

use std::io;
use std::path::Path;
use std::time::Duration;

use formats::record::{Effort, Verdict};
use tokio::sync::Semaphore;

use super::Settings;
use super::attempt::{Attempt, Call, End, Mode, Turn, attempt};
use super::classify::{Cause, Ending, classify, last_words};
use super::event::Event;
use super::function;
use super::outcome::{Crash, Outcome, ScenarioResult};
use super::prints::{self, Prints};
use crate::processes::join_all;
use course::model::Scenario;
use course::record::Finished;

/// The time limit for a suite that writes a journal.
const JOURNAL_LIMIT: Duration = Duration::from_secs(60);

/// The result of one scenario, and the bytes it was read from.
#[derive(Clone, Debug, PartialEq)]
pub struct ScenarioRun {
    /// The result.
    pub result: ScenarioResult,
    /// The last line of the record without its token; empty if there was no verdict. The same code and settings always give
    /// the same bytes.
    pub record: Vec<u8>,
}

/// Runs all `scenarios` of a suite, several at the same time. The results are in the same order.
pub async fn run_all(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    let turns = Semaphore::new(settings.jobs.max(1));
    let runs = scenarios.iter().enumerate().map(async |(index, scenario)| {
        // The semaphore is never closed, so this always succeeds.
        let mut turn = turns.acquire().await.ok();
        let call = Call {
            suite,
            cwd,
            test: &scenario.test,
            settings,
        };
        let run = run(call, scenario, index, JOURNAL_LIMIT, &mut turn, on_event).await;
        if run.result.outcome != Outcome::Passed {
            on_event(Event::Failed(Box::new(run.result.clone())));
        }
        on_event(Event::Finished { scenario: index });
        run
    });
    join_all(runs).await
}

/// Runs one scenario, and a second time if that is needed to find out what went wrong.
pub async fn run(
    call: Call<'_>,
    scenario: &Scenario,
    index: usize,
    journal_limit: Duration,
    turn: &mut Turn<'_>,
    on_event: &dyn Fn(Event),
) -> ScenarioRun {
    let on_reached = |reached| {
        on_event(Event::Reached {
            scenario: index,
            reached,
        })
    };
    let found = match attempt(call, Mode::Plain, turn, &on_reached).await {
        Err(error) => Found::no_verdict(format!(
            "the suite could not be started or monitored: {error}"
        )),
        Ok(first) => match believed(call, &first) {
            Some(found) => found,
            None => {
                let again = async || {
                    on_event(Event::LookingInto { scenario: index });
                    let mode = Mode::Journal {
                        after: first.record.reached.done,
                        limit: journal_limit,
                    };
                    attempt(call, mode, turn, &on_reached).await
                };
                explain(call, &first, journal_limit, again).await
            }
        },
    };
    ScenarioRun {
        result: ScenarioResult {
            test: scenario.test.clone(),
            title: scenario.title.clone(),
            points: scenario.points,
            hint: scenario.hint.clone(),
            outcome: found.outcome,
            effort: found.effort,
            picture: None,
        },
        record: found.bytes,
    }
}

struct Found {
    outcome: Outcome,
    effort: Effort,
    bytes: Vec<u8>,
}

impl Found {
    fn outcome(outcome: Outcome) -> Found {
        Found {
            outcome,
            effort: Effort::default(),
            bytes: Vec::new(),
        }
    }

    fn no_verdict(reason: String) -> Found {
        Found::outcome(Outcome::NoVerdict { reason })
    }
}

/// The verdict, if the record is valid. How the process ended afterwards does not matter.
fn believed(call: Call<'_>, attempt: &Attempt) -> Option<Found> {
    match (&attempt.record.flaw, &attempt.record.finished) {
        (None, Some(finished)) => Some(Found {
            outcome: outcome(call, finished, &attempt.prints),
            effort: finished.effort,
            bytes: finished.bytes.clone(),
        }),
        _ => None,
    }
}

fn outcome(call: Call<'_>, finished: &Finished, prints: &[Prints]) -> Outcome {
    let told = |mut story| {
        if call.settings.keeps_prints {
            prints::add(&mut story, prints);
        }
        Box::new(story)
    };
    match finished.verdict.clone() {
        Verdict::Passed => Outcome::Passed,
        Verdict::Broken(story) => Outcome::Broken(told(story)),
        Verdict::Crashed(story) => Outcome::Crashed(Crash::Panicked(told(story))),
        Verdict::Storm(story) => Outcome::Storm(told(story)),
        Verdict::NotImplemented(place) => {
            let function = function::enclosing_in_file(call.cwd, &place.file, place.line);
            Outcome::NotImplemented { place, function }
        }
        Verdict::NotDeterministic(difference) => Outcome::NotDeterministic(difference),
        Verdict::SuiteFault(reason) => Outcome::CourseFault { reason },
    }
}

/// Finds out why the first run gave no verdict.
async fn explain(
    call: Call<'_>,
    first: &Attempt,
    journal_limit: Duration,
    again: impl AsyncFnOnce() -> io::Result<Attempt>,
) -> Found {
    match first.end {
        End::Exited(status) => match classify(call.test, status, first) {
            Ending::Course(reason) => Found::outcome(Outcome::CourseFault { reason }),
            Ending::Unknown(reason) => Found::no_verdict(reason),
            Ending::Outside(by) => killed(call, &by, again().await.ok()),
            Ending::Crash(cause) => crashed(call, cause, again().await.ok()),
        },
        End::Silent => match (&first.record.flaw, again().await) {
            (Some(flaw), _) => {
                Found::no_verdict(format!("the suite was killed after a long silence: {flaw}"))
            }
            (None, Ok(second)) => silent(call, &second, journal_limit),
            (None, Err(error)) => {
                Found::no_verdict(format!("the suite could not be monitored: {error}"))
            }
        },
        End::Overslept(limit) => overslept(call, limit),
        End::Unbelievable | End::TooLong => Found::no_verdict(match &first.record.flaw {
            Some(flaw) => format!("the suite was killed: {flaw}"),
            None => "the suite was killed: it took too long".to_owned(),
        }),
    }
}

/// The process crashed. A second run can show in which callback.
fn crashed(call: Call<'_>, cause: Cause, second: Option<Attempt>) -> Found {
    let Some(second) = second else {
        return down(call, cause, None);
    };
    // A signal can have another cause, so a valid second run counts. An exit of the process itself has only one cause.
    if let (Cause::Signal(_), Some(found)) = (&cause, believed(call, &second)) {
        return found;
    }
    let same = match second.end {
        End::Exited(status) => classify(call.test, status, &second) == Ending::Crash(cause.clone()),
        _ => false,
    };
    down(call, cause, second.record.entering().filter(|_| same))
}

/// The process was killed from outside. That says nothing about the learner's code, but a second run might.
fn killed(call: Call<'_>, by: &str, second: Option<Attempt>) -> Found {
    second
        .and_then(|second| believed(call, &second))
        .unwrap_or_else(|| Found::no_verdict(outside(by)))
}

fn overslept(call: Call<'_>, limit: Duration) -> Found {
    let by = format!(
        "the checker, because your code slept for more than {} s in all",
        limit.as_secs()
    );
    down(call, Cause::Signal(by), None)
}

fn outside(by: &str) -> String {
    format!(
        "the suite was killed from outside, by {by}; the system does this when it runs out of memory: close other programs"
    )
}

fn down(call: Call<'_>, cause: Cause, at: Option<super::outcome::Stuck>) -> Found {
    Found::outcome(Outcome::Crashed(cause.at(at, call.settings.memory)))
}

/// The first run fell silent; `second` is the same run with a journal.
fn silent(call: Call<'_>, second: &Attempt, journal_limit: Duration) -> Found {
    if let Some(found) = believed(call, second) {
        return found;
    }
    let seconds = call.settings.patience.as_secs_f64();
    match (second.end, second.record.entering()) {
        (End::Silent, Some(stuck)) => Found::outcome(Outcome::NeverReturns(stuck)),
        (End::Silent, None) => Found::no_verdict(format!(
            "the suite made no progress for {seconds} s, twice, outside any callback{}",
            words(second)
        )),
        (End::Exited(status), at) => match classify(call.test, status, second) {
            Ending::Crash(cause) => down(call, cause, at),
            Ending::Course(reason) => Found::outcome(Outcome::CourseFault { reason }),
            Ending::Outside(by) => Found::no_verdict(outside(&by)),
            Ending::Unknown(reason) => Found::no_verdict(reason),
        },
        (End::Overslept(limit), _) => overslept(call, limit),
        (End::TooLong, _) => Found::no_verdict(format!(
            "the suite made no progress for {seconds} s; a second, slower run made progress but did not finish within {} s",
            journal_limit.as_secs_f64()
        )),
        (End::Unbelievable, _) => Found::no_verdict(match &second.record.flaw {
            Some(flaw) => format!("the suite was killed: {flaw}"),
            None => "the suite was killed".to_owned(),
        }),
    }
}

fn words(attempt: &Attempt) -> String {
    match last_words(&attempt.stderr.text(), &attempt.stdout.text()) {
        words if words.is_empty() => words,
        words => format!(":\n{words}"),
    }
}
