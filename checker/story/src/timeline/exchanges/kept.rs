//! The exchanges that keep their rows, however long the story is.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::Fate;

use super::super::narrator::Narrator;
use super::super::steps::Input;
use super::grouping::Grouping;

/// A call that the failure cites keeps this many of the exchanges that its messages lead to.
const FOLLOWED: usize = 6;
/// Of the calls that a failure cites, the first and the last so many count.
const CITED: usize = 6;
/// With more messages than this, a kind of fault is the background of a run rather than an event.
const FEW_FAULTS: usize = 8;

/// The exchanges that no other can stand for: faults, the evidence, and the cited calls.
pub fn kept(narrator: Narrator<'_>, grouping: &Grouping) -> BTreeSet<usize> {
    let cited = &narrator.focus.calls;
    let ends = cited
        .iter()
        .take(CITED)
        .chain(cited.iter().rev().take(CITED));
    let cited = BTreeSet::from_iter(ends.chain(&narrator.focus.failed_call));
    let is_cited = |call: &usize| cited.contains(call);

    let mut kept = BTreeSet::new();
    let (mut call_of, mut followed) = (Vec::new(), BTreeMap::new());
    for exchange in 0..grouping.exchanges.len() {
        let index = grouping.first(exchange);
        let (first, cause) = (&narrator.steps[index], grouping.cause(narrator, exchange));
        if first.is_fault() || first.is_interrupted {
            kept.insert(exchange);
        }
        if grouping.evidence.contains(&index) || first.answered.iter().any(is_cited) {
            kept.insert(exchange);
            kept.extend(cause);
        }

        let call = match first.input {
            Input::Call(call) => Some(call),
            _ => cause.and_then(|cause| call_of[cause]),
        };
        call_of.push(call);
        if let Some(call) = call.filter(is_cited) {
            let count = followed.entry(call).or_insert(0);
            *count += 1;
            if *count <= FOLLOWED {
                kept.insert(exchange);
            }
        }
    }
    kept
}

/// The exchanges that send or receive a duplicated, late or lost message, if there are few such.
pub fn with_message_faults(narrator: Narrator<'_>, grouping: &Grouping) -> BTreeSet<usize> {
    let messages = &narrator.steps.trace.messages;
    let kinds: [&dyn Fn(&usize) -> bool; 3] = [
        &|index| messages[*index].copy_of.is_some(),
        &|index| messages[*index].copy_of.is_none() && grouping.is_late[*index],
        &|index| messages[*index].fate == Fate::Lost,
    ];

    let mut hit = BTreeSet::new();
    for is_hit in kinds {
        let own = Vec::from_iter((0..messages.len()).filter(is_hit));
        if own.len() <= FEW_FAULTS {
            hit.extend(own);
        }
    }

    let receivers = hit.iter().filter_map(|message| grouping.handler[*message]);
    let mut steps = Vec::from_iter(receivers);
    let originals = hit.iter().map(|hit| messages[*hit].copy_of.unwrap_or(*hit));
    let originals = BTreeSet::from_iter(originals);
    steps.extend((0..narrator.steps.len()).filter(|step| {
        let mut sent = narrator.steps[*step].sent.iter();
        sent.any(|message| originals.contains(message))
    }));
    BTreeSet::from_iter(steps.iter().map(|step| grouping.exchange_of[*step]))
}
