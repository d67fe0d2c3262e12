//! The story of an assertion that the reader's nodes broke. It has the form of a failed scenario,
//! but is never among the results, so it cannot change points or exit codes.

use std::path::Path;
use std::{fs, slice};

use course::model::{Exercise, Scenario};
use formats::assertion::Mode;
use formats::order::OrderBy;
use formats::plan::Plan;
use formats::record::{Effort, Story};

pub use super::broken_assertion::{broken_in, is_story};
use super::outcome::{Outcome, ScenarioResult, story};
use super::scenario::{ScenarioRun, run_own};
use super::{Options, primary_failure};

/// The story to show beside the results of these runs. There is none if the failure that the reader
/// sees first already shows a broken assertion.
pub async fn story_beside(
    exercise: &Exercise,
    suite: &Path,
    runs: &[ScenarioRun],
    options: &Options,
) -> Option<ScenarioResult> {
    let results = Vec::from_iter(runs.iter().map(|run| run.result.clone()));
    if primary_failure(exercise, &results)
        .and_then(broken_in)
        .is_some()
    {
        return None;
    }
    explain(suite, &exercise.folder, &exercise.scenarios, runs, options).await
}

/// Returns the story of the run that broke an assertion soonest.
pub(super) async fn explain(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    runs: &[ScenarioRun],
    options: &Options,
) -> Option<ScenarioResult> {
    let mut notes = Vec::from_iter(runs.iter().filter_map(|run| {
        let scenario = scenarios
            .iter()
            .find(|known| known.test == run.result.test)?;
        Some((scenario, run.notes.assertion.clone()?))
    }));
    notes.order_by_key(|(_, note)| note.events);

    // A given plan is shown as it is. So is any other, if a smaller run hangs or crashes.
    let modes: &[Mode] = match options.plan {
        Some(_) => &[Mode::Stop],
        None => &[Mode::Shrink, Mode::Stop],
    };
    for (scenario, note) in notes {
        for mode in modes {
            if let Some(story) = replay(suite, cwd, scenario, &note.plan, *mode, options).await {
                return Some(as_result(scenario, story));
            }
        }
    }
    None
}

async fn replay(
    suite: &Path,
    cwd: &Path,
    scenario: &Scenario,
    plan: &Plan,
    mode: Mode,
    options: &Options,
) -> Option<Story> {
    let folder = tempfile::tempdir().ok()?;
    let file = folder.path().join("plan");
    fs::write(&file, formats::json::write_plan(plan).ok()?).ok()?;
    let mut options = options.clone();
    options.assertions = mode;
    options.plan = Some(file);
    options.trace = None;

    let run = run_own(suite, cwd, slice::from_ref(scenario), &options, &|_| {})
        .await
        .pop()?;
    story(&run.result.outcome)
        .filter(|_| is_story(&run.result))
        .cloned()
}

pub(super) fn as_result(scenario: &Scenario, story: Story) -> ScenarioResult {
    ScenarioResult {
        hint: HINT.to_owned(),
        ..ScenarioResult::new(
            scenario,
            Outcome::Broken(Box::new(story)),
            Effort::default(),
        )
    }
}

const HINT: &str = "This costs no points. Fix the code, or the assertion if it is false.";
