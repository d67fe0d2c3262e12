//! Remembers which suites have reported that they use connections, for commands that build nothing.

use std::path::Path;

use course::model::Exercise;

use super::scenario::ScenarioRun;
use crate::cache::{Entry, Key};

/// Whether the exercise's suite is known to use connections. The cache can forget that, so base
/// only suggestions on it.
pub fn uses_connections(root: &Path, exercise: &Exercise) -> bool {
    let (entry, key) = entry(root, exercise);
    entry.read(&key).is_some()
}

pub(super) fn remember(root: &Path, exercise: &Exercise, runs: &[ScenarioRun]) {
    if runs.iter().any(|run| run.notes.uses_connections) {
        let (entry, key) = entry(root, exercise);
        entry.write(&key, "");
    }
}

fn entry(root: &Path, exercise: &Exercise) -> (Entry, Key) {
    let mut key = Key::default();
    key.file(&exercise.folder.join("tests/grade.rs"));
    (
        Entry::new(root, &format!("{}.connections", exercise.id)),
        key,
    )
}
