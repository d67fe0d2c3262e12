//! How much each exchange is worth to a story that has no room for all.

use std::collections::BTreeMap;

use super::super::narrator::Narrator;
use super::super::steps::Input;
use super::folding::Folds;
use super::grouping::Grouping;
use super::similarity::Likeness;

/// A kind of exchange is rare if a run has it at most this often.
const RARE: usize = 2;
/// This many exchanges before the failure show the situation in which it happens.
const RECENT: usize = 5;

/// From the least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Worth {
    Background,
    /// It follows from a call that the failure cites.
    Related,
    /// It is of a rare kind, has a note, or comes just before the failure.
    Unusual,
    /// It is a fault, belongs to a cited call, or changes a key of the failure.
    Kept,
    /// It shows the failure itself, or the call that fails.
    Evidence,
}

/// The worth of each exchange.
pub fn worth(
    narrator: Narrator<'_>,
    grouping: &Grouping,
    folds: &Folds,
    is_kept: &dyn Fn(usize) -> bool,
) -> Vec<Worth> {
    let Narrator { steps, focus, .. } = narrator;
    let kind = |exchange| folds.classes.class(exchange, Likeness::SameKinds);
    let mut counts: BTreeMap<usize, usize> = BTreeMap::new();
    for exchange in 0..grouping.exchanges.len() {
        *counts.entry(kind(exchange)).or_default() += 1;
    }

    let mut is_related = Vec::new();
    for step in steps.iter() {
        let is_cited = matches!(step.input, Input::Call(call) if focus.calls.contains(&call));
        let follows = step
            .source
            .is_some_and(|source| is_related.get(source) == Some(&true));
        is_related.push(is_cited || follows);
    }

    let shown = Vec::from_iter(folds.shown());
    let recent = &shown[shown.len().saturating_sub(RECENT)..];
    let worth = |exchange: usize| {
        let first = grouping.first(exchange);
        // The row in which a fault begins says when it ends.
        let ends_fault =
            matches!(steps[first].input, Input::Fault(_)) && steps[first].span.is_none();
        let has_note = !steps[first].notes.is_empty();
        if grouping.evidence.contains(&first) || focus.failed_request == Some(first) {
            Worth::Evidence
        } else if ends_fault || !folds.is_shown(exchange) {
            Worth::Background
        } else if is_kept(exchange) {
            Worth::Kept
        } else if counts[&kind(exchange)] <= RARE || has_note || recent.contains(&exchange) {
            Worth::Unusual
        } else if is_related[first] {
            Worth::Related
        } else {
            Worth::Background
        }
    };
    (0..grouping.exchanges.len()).map(worth).collect()
}
