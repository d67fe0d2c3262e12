//! Reuses the verdicts of a suite that has not changed. The simulator is deterministic, so they would be the same.
//!
//! The checker counts as changed only if its bytes differ, because on macOS, cargo replaces it with
//! a copy before every command. Verdicts are reused only for the same set of scenarios, because a
//! failure in one of them skips the extended search of the others.
//!
//! Nothing is stored for code that reads a real clock. `grade`, `submit` and `verify` reuse
//! nothing.

use std::path::Path;

use course::model::{Exercise, Scenario};
use formats::record::{Line, Story, Verdict};

use super::launch::Launch;
use super::options::Options;
use super::outcome::{Crash, Outcome, ScenarioResult, story};
use super::scenario::ScenarioRun;
use super::{assertions, build};
use crate::cache::{Entry, Key};

/// What a suite has reported. It is stored in one piece, so that no pass is reused without its notes.
pub struct Verdicts {
    pub runs: Vec<ScenarioRun>,
    /// The story of a broken assertion.
    pub assertion: Option<ScenarioResult>,
}

/// The last verdicts on an exercise. Titles, points and hints are not stored: they always come from the manifest.
pub struct VerdictCache {
    entry: Entry,
    key: Key,
}

impl VerdictCache {
    /// `None` if these options name files to read or write, or if the code is not trusted.
    pub fn new(
        root: &Path,
        exercise: &Exercise,
        suite: &Path,
        scenarios: &[Scenario],
        options: &Options,
    ) -> Option<VerdictCache> {
        if options.plan.is_some()
            || options.trace.is_some()
            || !matches!(options.launch, Launch::Test)
        {
            return None;
        }
        let mut key = Key::default();
        key.contents(suite)
            .text(&format!("{options:?}"))
            .environment();
        // The suite runs in this folder, and may read data from it.
        key.folder(&exercise.folder, usize::MAX);

        // Whether a pass includes its extended search depends on the other scenarios, too.
        for scenario in scenarios {
            key.text(&scenario.test);
        }

        let entry = entry(root, exercise);
        Some(VerdictCache { entry, key })
    }

    /// The results of these scenarios, if all are known.
    pub fn read(&self, scenarios: &[Scenario]) -> Option<Verdicts> {
        let text = self.entry.read(&self.key)?;
        let mut lines = text.lines();
        let mut runs = Vec::new();
        for scenario in scenarios {
            let line = lines.next()?;
            let Ok(Line::Finished {
                verdict,
                effort,
                notes,
                ..
            }) = serde_json::from_str(line)
            else {
                return None;
            };
            let outcome = match *verdict {
                Verdict::Passed => Outcome::Passed,
                Verdict::Broken(story) => Outcome::Broken(Box::new(story)),
                Verdict::Storm(story) => Outcome::Storm(Box::new(story)),
                Verdict::Crashed(story) => Outcome::Crashed(Crash::Panicked(Box::new(story))),
                _ => return None,
            };
            runs.push(ScenarioRun {
                result: ScenarioResult::new(scenario, outcome, effort),
                notes: *notes,
                is_recorded: true,
            });
        }

        let mut assertion = None;
        if let Some(line) = lines.next() {
            let (test, story) = line.split_once(' ')?;
            let story: Story = serde_json::from_str(story).ok()?;
            let scenario = scenarios.iter().find(|scenario| scenario.test == test)?;
            assertion = Some(assertions::as_result(scenario, story));
        }
        Some(Verdicts { runs, assertion })
    }

    /// Stores the results if each is a pass or has a story. Most other outcomes depend on the machine, or on chance.
    pub fn write(&self, verdicts: &Verdicts) {
        if let Some(text) = text_of(verdicts) {
            self.entry.write(&self.key, &text);
        }
    }
}

/// Makes the next grading compile the exercise and run its scenarios, even if nothing has changed.
pub fn forget_results(root: &Path, exercise: &Exercise) {
    entry(root, exercise).remove();
    build::forget(root, &exercise.id);
}

fn entry(root: &Path, exercise: &Exercise) -> Entry {
    Entry::new(root, &format!("{}.verdicts", exercise.id))
}

/// One line per run, and then one for the assertion.
fn text_of(verdicts: &Verdicts) -> Option<String> {
    let mut lines = Vec::new();
    for run in &verdicts.runs {
        let verdict = match run.result.outcome.clone() {
            Outcome::Passed => Verdict::Passed,
            Outcome::Broken(story) => Verdict::Broken(*story),
            Outcome::Storm(story) => Verdict::Storm(*story),
            Outcome::Crashed(Crash::Panicked(story)) => Verdict::Crashed(*story),
            _ => return None,
        };
        let line = Line::Finished {
            token: String::new(),
            verdict: Box::new(verdict),
            effort: run.result.effort,
            notes: Box::new(run.notes.clone()),
        };
        lines.push(formats::json::write_line(&line).ok()?);
    }

    if let Some(assertion) = &verdicts.assertion {
        let story = serde_json::to_string(story(&assertion.outcome)?).ok()?;
        lines.push(format!("{} {story}", assertion.test));
    }
    Some(lines.join("\n"))
}
