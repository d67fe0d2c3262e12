//! The order in which scenarios start. If a long one started last, the other processors would be idle until it ends.

use std::cmp::Reverse;
use std::path::Path;

use course::model::{Exercise, Scenario};
use formats::order::OrderBy;

use super::scenario::ScenarioRun;
use crate::cache::{Entry, Key};

/// Exploring a state takes about as long as this many events.
const EVENTS_PER_STATE: u64 = 50;

/// Orders the scenarios by their effort in the last run, longest first. But `failed` comes before all others, and then only
/// the longest moves ahead: the reader is waiting for the next failure, and the early scenarios have the simplest.
pub fn arrange(
    root: &Path,
    exercise: &Exercise,
    scenarios: &[Scenario],
    failed: Option<&Scenario>,
) -> Vec<Scenario> {
    let tests = entry(root, exercise)
        .read(&Key::default())
        .unwrap_or_default();
    let moved = if failed.is_some() { 1 } else { scenarios.len() };
    let rank = |it: &Scenario| {
        tests
            .lines()
            .take(moved)
            .position(|test| test == it.test)
            .unwrap_or(moved)
    };
    let mut scenarios = scenarios.to_vec();
    scenarios.order_by_key(|it| (Some(it) != failed, rank(it)));
    scenarios
}

/// Remembers the efforts for the next run.
pub fn remember(root: &Path, exercise: &Exercise, runs: &[ScenarioRun]) {
    let mut results = Vec::from_iter(runs.iter().map(|run| &run.result));
    results.order_by_key(|it| {
        let states = it.effort.explored.map_or(0, |explored| explored.states);
        Reverse(
            states
                .saturating_mul(EVENTS_PER_STATE)
                .saturating_add(it.effort.events),
        )
    });
    let tests = Vec::from_iter(results.iter().map(|it| it.test.as_str()));
    entry(root, exercise).write(&Key::default(), &tests.join("\n"));
}

fn entry(root: &Path, exercise: &Exercise) -> Entry {
    Entry::new(root, &format!("{}.order", exercise.id))
}
