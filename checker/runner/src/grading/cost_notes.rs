//! The notes on expensive passes in an exercise's last grading.
//!
//! The released [`ScenarioResult`] cannot get another field, so reports read these from the cache,
//! as they do the compiler's warnings.

use std::path::Path;

use course::model::Exercise;
use formats::cost_note::CostNote;

use super::outcome::ScenarioResult;
use super::scenario::ScenarioRun;
use crate::cache::{Entry, Key};

/// The notes, each with the test of its scenario. Default: none.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct CostNotes {
    by_test: Vec<(String, CostNote)>,
}

impl CostNotes {
    /// The notes on these results. There are none unless they are those of the last grading.
    pub fn read(root: &Path, exercise: &Exercise, results: &[ScenarioResult]) -> CostNotes {
        CostNotes::stored(root, exercise, results).unwrap_or_default()
    }

    pub(super) fn stored(
        root: &Path,
        exercise: &Exercise,
        results: &[ScenarioResult],
    ) -> Option<CostNotes> {
        let text = entry(root, exercise).read(&key(results))?;
        let mut notes = CostNotes::default();
        for line in text.lines() {
            let (test, note) = line.split_once(' ')?;
            notes
                .by_test
                .push((test.to_owned(), serde_json::from_str(note).ok()?));
        }
        Some(notes)
    }

    /// The notes in the records of these runs.
    pub(super) fn of_runs(runs: &[ScenarioRun]) -> CostNotes {
        let noted = runs
            .iter()
            .filter_map(|run| Some((run.result.test.clone(), run.cost_note()?)));
        CostNotes {
            by_test: noted.collect(),
        }
    }

    pub(super) fn store(&self, root: &Path, exercise: &Exercise, results: &[ScenarioResult]) {
        let mut text = String::new();
        for (test, note) in &self.by_test {
            text += &format!(
                "{test} {}\n",
                serde_json::to_string(note).unwrap_or_default()
            );
        }
        entry(root, exercise).write(&key(results), &text);
    }

    /// The note on the scenario with this test.
    pub fn of(&self, test: &str) -> Option<&CostNote> {
        let (_, note) = self.by_test.iter().find(|(noted, _)| noted == test)?;
        Some(note)
    }

    /// Whether the search of any scenario was cut short.
    pub fn is_cut_short(&self) -> bool {
        self.by_test.iter().any(|(_, note)| note.is_cut_short())
    }

    /// One note for the whole exercise.
    pub fn merged(&self) -> Option<CostNote> {
        self.by_test
            .iter()
            .map(|(_, note)| note.clone())
            .reduce(CostNote::merge)
    }
}

fn entry(root: &Path, exercise: &Exercise) -> Entry {
    Entry::new(root, &format!("{}.cost-notes", exercise.id))
}

pub(super) fn key(results: &[ScenarioResult]) -> Key {
    let mut key = Key::default();
    for result in results {
        key.text(&result.test).text(&format!("{:?}", result.effort));
    }
    key
}
