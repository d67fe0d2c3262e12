//! Finds the steps that a reader looks for first, because the words of the failure lead to them.
//!
//! Weights miss these when they look like routine, or when many faults compete with them.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::Trace;

use super::blame::Blame;
use super::changes::Change;
use super::steps::{Input, Step, at_event};

/// The leads of the first kind that a failure has.
pub fn leads(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    if trace.violation.is_none() {
        return Vec::new();
    }
    let steps = &steps[..blame.wrong.map_or(steps.len(), |wrong| wrong + 1)];
    let found = [
        unheeded(trace, steps, blame),
        Vec::from_iter(rested_on(steps, blame)),
        turns(steps, blame),
    ];
    let first = found.into_iter().find(|leads| !leads.is_empty());
    first.unwrap_or_default()
}

fn last_change(steps: &[Step<'_>], node: usize) -> Option<usize> {
    steps
        .iter()
        .rposition(|step| step.node == Some(node) && step.has_changed())
}

/// Two nodes give different answers at the same time: the first message that each ignores, of those in which the other
/// could tell what it has in the end.
fn unheeded(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    let calls = || blame.calls.iter().map(|call| &trace.calls[*call]);
    let differ = |from: usize, to: usize| {
        calls().filter(|one| one.node == from).any(|one| {
            calls().any(|other| {
                (other.node, &other.request, other.answered) == (to, &one.request, one.answered)
                    && other.response != one.response
            })
        })
    };
    let first_at = |node: &usize| {
        let since = last_change(steps, *node).map_or(0, |change| change + 1);
        (since..steps.len()).find(|index| {
            let step = &steps[*index];
            let Input::Message(message) = step.input else {
                return false;
            };
            let message = &trace.messages[message];
            let sender = || message.cause.and_then(|cause| at_event(steps, cause));
            (message.to == *node && step.is_whole && !step.has_spoken())
                && differ(message.from, *node)
                && sender() >= last_change(steps, message.from)
        })
    };
    blame.nodes.iter().filter_map(first_at).collect()
}

/// The accused node's last change to a field that the failure mentions, unless it changed as the promise broke.
fn rested_on(steps: &[Step<'_>], blame: &Blame) -> Option<usize> {
    if blame.wrong.is_some_and(|wrong| steps[wrong].has_changed()) {
        return None;
    }
    let words: BTreeSet<&str> = blame.text.split(is_sign).collect();
    let is_mentioned = |change: &Change| !change.field.is_empty() && words.contains(&*change.field);
    let node = Some(blame.accused?);
    steps
        .iter()
        .rposition(|step| step.node == node && step.changes.iter().any(is_mentioned))
}

/// If the reader's plan has missed its aim, no step is wrong, and the question is what the faults did: the first steps after
/// one in which a node becomes what it has never been, as in `role StandingBy → Primary` or `primary true → false`.
fn turns(steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    if !blame.text.starts_with("the plan ") {
        return Vec::new();
    }
    let first_fault = steps.iter().position(Step::is_fault).unwrap_or(usize::MAX);
    let mut had = BTreeSet::new();
    // For each node and field, its turn, and whether that is final. A node may pass through one role while it waits for the
    // message that gives it another.
    let mut turns = BTreeMap::new();
    for (index, step) in steps.iter().enumerate() {
        for change in &step.changes {
            let (Some(before), Some(after)) = (word(&change.before), word(&change.after)) else {
                continue;
            };
            let field = (step.node, &change.path);
            had.insert((field, before));
            let is_new = had.insert((field, after)) && index > first_fault && !step.is_fault();
            match turns.get_mut(&field) {
                None if is_new => drop(turns.insert(field, (index, false))),
                Some((turn, false)) if is_new && matches!(step.input, Input::Message(_)) => {
                    *turn = index
                }
                Some((_, is_final)) => *is_final |= before != after,
                None => {}
            }
        }
    }
    let turns: BTreeSet<usize> = turns.into_values().map(|(turn, _)| turn).collect();
    turns.into_iter().collect()
}

/// The variant or name that a value begins with. Numbers and collections have none.
fn word(value: &Option<String>) -> Option<&str> {
    let word = value.as_deref()?.split(is_sign).next()?;
    word.starts_with(char::is_alphabetic).then_some(word)
}

fn is_sign(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}
