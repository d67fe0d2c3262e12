//! The story of an assertion that the reader's nodes broke. It has the form of a failed scenario,
//! but is never among the results, so it cannot change points or exit codes.

use std::future::Future;
use std::path::Path;
use std::{fs, slice};

use course::model::{Exercise, Scenario};
use formats::assertion::Mode;
use formats::order::OrderBy;
use formats::plan::Plan;
use formats::record::{Effort, Story};

pub use super::broken_assertion::{broken_in, is_story};
use super::cost_notes::key;
use super::outcome::{Outcome, ScenarioResult, story};
use super::process_options::with_assertions;
use super::scenario::{ScenarioRun, run_own};
use super::{Settings, artifact, primary_failure};
use crate::cache::Entry;

/// Runs the suites of `future` so that they take note of broken assertions.
pub async fn checking<T>(future: impl Future<Output = T>) -> T {
    with_assertions(Mode::Check, future).await
}

/// Stores the story for [`read`]. There is none if the failure that the reader sees first already
/// shows a broken assertion.
pub async fn store(
    root: &Path,
    exercise: &Exercise,
    suite: &Path,
    runs: &[ScenarioRun],
    settings: &Settings,
) {
    let results = Vec::from_iter(runs.iter().map(|run| run.result.clone()));
    let mut text = String::new();
    if primary_failure(exercise, &results)
        .and_then(broken_in)
        .is_none()
        && let Some(mut found) =
            explain(suite, &exercise.folder, &exercise.scenarios, runs, settings).await
        && let Some(Ok(json)) = story(&found.outcome).map(serde_json::to_string)
    {
        text = json;
        // The story is valid without its files.
        let _ = artifact::save(root, exercise, &mut found);
    }
    entry(root, exercise).write(&key(&results), &text);
}

/// The story that belongs to these results, if they are the latest.
pub fn read(
    root: &Path,
    exercise: &Exercise,
    results: &[ScenarioResult],
) -> Option<ScenarioResult> {
    let story: Story = serde_json::from_str(&entry(root, exercise).read(&key(results))?).ok()?;
    let mut result = as_result(exercise.scenario(&story.plan.scenario)?, story);
    let picture = artifact::saved_picture(root, &exercise.id, &artifact::stem(&result));
    result.picture = picture.exists().then_some(picture);
    Some(result)
}

pub(super) fn is_stored(root: &Path, exercise: &Exercise, results: &[ScenarioResult]) -> bool {
    entry(root, exercise).read(&key(results)).is_some()
}

/// Returns the story of the run that broke an assertion soonest.
pub(super) async fn explain(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    runs: &[ScenarioRun],
    settings: &Settings,
) -> Option<ScenarioResult> {
    let mut notes = Vec::from_iter(runs.iter().filter_map(|run| {
        let scenario = scenarios
            .iter()
            .find(|known| known.test == run.result.test)?;
        Some((scenario, run.assertion_note()?))
    }));
    notes.order_by_key(|(_, note)| note.events);

    // A given plan is shown as it is. So is any other, if a smaller run hangs or crashes.
    let modes: &[Mode] = match settings.plan {
        Some(_) => &[Mode::Stop],
        None => &[Mode::Shrink, Mode::Stop],
    };
    for (scenario, note) in notes {
        for mode in modes {
            let replayed = replay(suite, cwd, scenario, &note.plan, settings);
            if let Some(story) = with_assertions(*mode, replayed).await {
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
    settings: &Settings,
) -> Option<Story> {
    let folder = tempfile::tempdir().ok()?;
    let file = folder.path().join("plan");
    fs::write(&file, formats::json::write_plan(plan).ok()?).ok()?;
    let settings = Settings {
        plan: Some(file),
        trace: None,
        ..settings.clone()
    };

    let run = run_own(suite, cwd, slice::from_ref(scenario), &settings, &|_| {})
        .await
        .pop()?;
    story(&run.result.outcome)
        .filter(|_| is_story(&run.result))
        .cloned()
}

fn as_result(scenario: &Scenario, story: Story) -> ScenarioResult {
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

fn entry(root: &Path, exercise: &Exercise) -> Entry {
    Entry::new(root, &format!("{}.assertion", exercise.id))
}
