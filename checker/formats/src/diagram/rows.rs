//! Chooses which moments of a run get a row: those that its story lists, then those that the [`Selection`] ranks highest.

use std::collections::BTreeSet;

use crate::analysis::Analysis;
use crate::moments::{Moment, MomentKind, moments};
use crate::selection::{Item, Selection, cited, listed_calls};
use crate::trace::{EventKind, Fate, Trace};

/// The usual number of rows. A diagram has more only if the story needs them.
const ENOUGH: usize = 10;
/// The maximum number of rows. Nobody would read more.
const MOST: usize = 30;
/// The number of rows reserved for explanations.
const EXPLAINING: usize = 5;
/// If there are too many rows, this many are shown from the beginning.
const HEAD: usize = 8;
/// If there are too many rows, only this many calls keep theirs, and those that the failure cites.
const FEW_CALLS: usize = 6;

/// The maximum number of nodes whose columns fit side by side. A partition of more nodes does not give each of them a
/// column.
const FEW: usize = 5;

/// Returns the nodes that a moment involves.
pub(super) fn nodes(trace: &Trace, what: MomentKind) -> Vec<usize> {
    if let Some(message) = what.message(trace) {
        return vec![trace.messages[message].from, trace.messages[message].to];
    }
    match what {
        MomentKind::Unreached(call) => vec![trace.calls[call].node],
        MomentKind::Begins(span) | MomentKind::Ends(span) => {
            let nodes = trace.spans[span].what.nodes();
            if nodes.len() <= FEW {
                nodes
            } else {
                Vec::new()
            }
        }
        _ => what.node(trace).into_iter().collect(),
    }
}

/// Returns the moments that could be worth a row.
pub(super) fn candidates(trace: &Trace) -> Vec<Moment> {
    // The disk matters only if a crash could lose unsynced writes.
    let has_crash = trace.events.iter().any(|event| event.what.takes_down());
    let mut all = moments(trace);
    all.retain(|moment| match (moment.what, moment.what.event(trace)) {
        (MomentKind::Disk(..), _) => has_crash,
        // The end of all faults is worth showing only if there was one.
        (_, Some(EventKind::Heal)) => trace.spans.iter().any(|span| span.until == moment.at),
        _ => true,
    });
    all
}

/// Returns the places of the moments that get a row. They include a call from each of the `citations`.
pub(super) fn choose(
    trace: &Trace,
    moments: &[Moment],
    citations: &[BTreeSet<usize>],
) -> BTreeSet<usize> {
    let chosen = most_telling(trace, moments, citations);
    // Saying that three rows are missing takes almost as much room as showing them.
    if moments.len() <= MOST.min(chosen.len().max(ENOUGH) + 3) {
        return (0..moments.len()).collect();
    }
    chosen
}

fn most_telling(
    trace: &Trace,
    moments: &[Moment],
    citations: &[BTreeSet<usize>],
) -> BTreeSet<usize> {
    let selection = Selection::of(trace, &Analysis::default());
    let mut calls = BTreeSet::from_iter(
        (0..trace.calls.len()).filter(|call| !trace.calls[*call].client.is_check()),
    );
    if calls.is_empty() {
        calls = listed_calls(trace);
    }

    let on_disk = last_on_disk(trace, moments);

    let is_listed = |calls: &BTreeSet<usize>, index: &usize| {
        let what = moments[*index].what;
        if let Some(call) = what.call(trace) {
            return calls.contains(&call);
        }
        if let Some(message) = what.message(trace).map(|it| &trace.messages[it]) {
            return message.fate == Fate::Lost || message.delayed.is_some();
        }
        match (what, what.event(trace)) {
            (MomentKind::Disk(..), _) => on_disk.contains(index),
            (_, Some(EventKind::Timer { .. } | EventKind::Note(_))) => false,
            _ => true,
        }
    };
    let list = |calls: BTreeSet<usize>| {
        Vec::from_iter((0..moments.len()).filter(|index| is_listed(&calls, index)))
    };
    let mut listed = list(&calls | &selection.blame.calls);
    if listed.len() > MOST {
        // Calls must not crowd out faults.
        listed = list(
            calls
                .into_iter()
                .take(FEW_CALLS)
                .chain(cited(trace).calls)
                .collect(),
        );
    }
    let ends = listed
        .iter()
        .take(HEAD)
        .chain(listed.iter().rev().take(MOST - HEAD));
    let mut chosen = BTreeSet::from_iter(ends.copied());
    let mut notes = Vec::new();
    let is_new_note = |index: &usize| {
        let what = moments[*index].what;
        let note = (what.event(trace), what.node(trace));
        let is_new = matches!(note.0, Some(EventKind::Note(_))) && !notes.contains(&note);
        notes.extend(is_new.then_some(note));
        is_new
    };
    chosen.extend(
        (0..moments.len())
            .rev()
            .filter(is_new_note)
            .take(MOST - chosen.len()),
    );
    let room = (chosen.len() + EXPLAINING).clamp(ENOUGH, MOST);
    // Cited calls take their rows from the explanations, so that a question still fits on a screen.
    add_cited_calls(trace, moments, citations, &mut chosen);
    for item in &selection.ranked {
        if let Item::Callback(number) = item
            && chosen.len() < room
        {
            let callback = &selection.callbacks[*number];
            let input = MomentKind::Event(callback.event);
            chosen.extend(moments.iter().position(|it| it.what == input));
            // A partition drops messages that no fault names.
            let is_lost = |it: &Moment| matches!(it.what, MomentKind::Undelivered(message) if callback.sent.contains(&message));
            chosen.extend(
                moments
                    .iter()
                    .position(is_lost)
                    .filter(|_| chosen.len() < room),
            );
        }
    }
    chosen
}

/// Adds the first call of each citation, unless one of its calls is already shown in full.
fn add_cited_calls(
    trace: &Trace,
    moments: &[Moment],
    citations: &[BTreeSet<usize>],
    chosen: &mut BTreeSet<usize>,
) {
    let rows_of = |cited: &usize| {
        let is_its = |index: &usize| moments[*index].what.call(trace) == Some(*cited);
        BTreeSet::from_iter((0..moments.len()).filter(is_its))
    };
    for calls in citations {
        if !calls.iter().any(|call| rows_of(call).is_subset(chosen)) {
            chosen.extend(calls.first().map(rows_of).unwrap_or_default());
        }
    }
}

/// Returns the last disk access of each node before it crashed, by the places of the moments.
fn last_on_disk(trace: &Trace, moments: &[Moment]) -> BTreeSet<usize> {
    let is_crash = |index: &usize| {
        moments[*index]
            .what
            .event(trace)
            .is_some_and(EventKind::takes_down)
    };
    let last_before = |crash: usize| {
        let node = moments[crash].what.node(trace);
        let is_its =
            |it: &Moment| matches!(it.what, MomentKind::Disk(..)) && it.what.node(trace) == node;
        moments[..crash].iter().rposition(is_its)
    };
    (0..moments.len())
        .filter(is_crash)
        .filter_map(last_before)
        .collect()
}
