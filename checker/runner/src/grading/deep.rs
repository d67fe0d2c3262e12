//! Searches on after a pass: runs all scenarios again and again, thoroughly, and with a fresh secret in each round.

use std::cell::{Cell, RefCell};
use std::path::Path;

use tokio::sync::mpsc::unbounded_channel;

use super::extended_search::run_all;
use super::{Event, Options, ScenarioResult, assertions, fresh_secret};
use course::error::Result;
use course::model::Scenario;

/// How far a search has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Depth {
    /// The number of complete rounds.
    pub rounds: u64,
    /// The number of runs.
    pub runs: u64,
}

/// A failure that a search has found.
#[derive(Clone, Debug, PartialEq)]
pub struct DeepFailure {
    /// The secret of its round.
    pub secret: String,
    /// The result of its scenario.
    pub result: ScenarioResult,
}

/// The options of the round with this secret.
pub fn round(options: &mut Options, secret: &str) {
    options.secret = Some(secret.to_owned());
    options.is_thorough = true;
    // A suite that is told not to shrink is not thorough.
    options.shrinks = true;
}

/// Runs rounds until a scenario fails. Dropping the future ends the search. With
/// [`Options::checking_assertions`], a broken assertion ends it, too.
///
/// # Errors
/// If the system has no random numbers.
pub async fn until_failure(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    options: &Options,
    on_depth: &dyn Fn(Depth),
) -> Result<DeepFailure> {
    let (mut options, mut depth) = (options.clone(), Depth::default());
    loop {
        let secret = fresh_secret()?;
        round(&mut options, &secret);
        let (failed, mut failures) = unbounded_channel();
        let done = RefCell::new(vec![0; scenarios.len()]);
        let unfinished = Cell::new(scenarios.len());
        let on_event = |event| match event {
            Event::Failed(result) => drop(failed.send(*result)),
            Event::Finished { .. } => unfinished.set(unfinished.get() - 1),
            // Extended searches report parts, so their runs count only at the end of the round.
            Event::Reached { scenario, reached } if unfinished.get() > 0 => {
                done.borrow_mut()[scenario] = reached.done;
                let runs = depth.runs + done.borrow().iter().sum::<u64>();
                on_depth(Depth { runs, ..depth });
            }
            _ => {}
        };
        let (runs, failure) = tokio::select! {
            // The last scenario of a round fails in the same step in which the round ends.
            runs = run_all(suite, cwd, scenarios, &options, &on_event) => (runs, failures.try_recv().ok()),
            failure = failures.recv() => (Vec::new(), failure),
        };
        let failure = match failure {
            None => assertions::explain(suite, cwd, scenarios, &runs, &options).await,
            found => found,
        };
        if let Some(result) = failure {
            return Ok(DeepFailure { secret, result });
        }
        let efforts = runs.iter().map(|run| run.result.effort);
        depth.runs += efforts
            .map(|it| it.schedules + it.seeds + it.detours)
            .sum::<u64>();
        depth.rounds += 1;
        on_depth(depth);
    }
}
