//! Finds the calls and nodes that a failure cites.
//!
//! It goes by the [`Evidence`]. If a check gave none, the calls and nodes are guessed from its text.

use std::collections::BTreeSet;

use crate::check_message::CheckMessage;
use crate::event::EventKind;
use crate::trace::{Trace, TraceCall};

/// If only the check makes calls, a story lists this many of them.
const LISTED_CALLS: usize = 4;
/// This many calls that wait at the same time are a crowd.
const CROWD: usize = 10;

/// Returns the calls that a story lists and draws if the check made them all. The most important are those that the failure
/// names, then the wrong or last one, then the earlier call that it repeats, then those just before it.
pub fn listed_calls(trace: &Trace) -> BTreeSet<usize> {
    let calls = &trace.calls;
    // Saying that one call is missing takes as much room as listing it.
    if calls.len() <= LISTED_CALLS + 1 {
        return (0..calls.len()).collect();
    }
    let wrong = wrong_answer(trace);
    let last = match wrong {
        Wrong::Marked(event) => answered_call(trace, event),
        _ => singled_out(trace),
    };
    let last = last.unwrap_or(calls.len() - 1);
    let repeated = calls[..last]
        .iter()
        .rposition(|call| call.request == calls[last].request);
    let named = named_calls(trace, wrong.event()).into_iter().rev();
    let mut listed = BTreeSet::new();
    let others = (0..last).rev().chain(last..calls.len());
    for call in named.chain([last]).chain(repeated).chain(others) {
        listed.insert(call);
        if listed.len() == LISTED_CALLS {
            break;
        }
    }
    listed
}

/// Returns the one call that the broken promise quotes, if it is part of a crowd.
pub fn singled_out(trace: &Trace) -> Option<usize> {
    let calls = &trace.calls;
    let call = match trace.evidence() {
        Some(evidence) => *evidence.calls.first()?,
        None => CheckMessage::of(trace).only_quoted_call()?,
    };
    let at = calls[call].called;
    let waits =
        |other: &&TraceCall| other.called <= at && other.answered.is_none_or(|end| at < end);
    (calls.iter().filter(waits).count() >= CROWD).then_some(call)
}

/// What the text of a broken promise refers to.
pub struct Cited {
    /// The nodes that it names, beginning with those in the part that says what happened.
    pub nodes: Vec<usize>,
    /// The calls that it lists.
    pub calls: BTreeSet<usize>,
    /// The call that it marks as wrong.
    pub wrong: Option<usize>,
}

/// Returns what the text of the broken promise refers to.
pub fn cited(trace: &Trace) -> Cited {
    let wrong = match wrong_answer(trace) {
        Wrong::Marked(event) => Some(event),
        Wrong::Guessed(_) | Wrong::Unknown => None,
    };
    Cited {
        nodes: named_nodes(trace),
        calls: named_calls(trace, wrong),
        wrong: wrong.and_then(|event| answered_call(trace, event)),
    }
}

/// The event with the wrong answer, as far as it is known.
#[derive(Clone, Copy)]
enum Wrong {
    /// The check blames this event.
    Marked(usize),
    /// The last answer of the first node that the text names, or the last answer of any node.
    Guessed(usize),
    Unknown,
}

impl Wrong {
    fn event(self) -> Option<usize> {
        match self {
            Wrong::Marked(event) | Wrong::Guessed(event) => Some(event),
            Wrong::Unknown => None,
        }
    }
}

fn wrong_answer(trace: &Trace) -> Wrong {
    let replies = || {
        let events = trace.events.iter().enumerate().rev();
        events.filter_map(|(index, event)| match event.what {
            EventKind::Reply { call } => Some((index, &trace.calls[call])),
            _ => None,
        })
    };
    if let Some(event) = trace.evidence().and_then(|it| it.event(trace)) {
        return Wrong::Marked(event);
    }
    if let Some(event) = CheckMessage::of(trace).marked_answer() {
        return Wrong::Marked(event);
    }
    let accused = named_nodes(trace).first().copied();
    let of_accused = replies().find(|(_, call)| Some(call.node) == accused);
    match of_accused.or_else(|| replies().next()) {
        Some((event, _)) => Wrong::Guessed(event),
        None => Wrong::Unknown,
    }
}

/// Returns the nodes that the text of the broken promise names.
fn named_nodes(trace: &Trace) -> Vec<usize> {
    if let Some(evidence) = trace.evidence().filter(|it| !it.nodes.is_empty()) {
        return evidence.nodes.clone();
    }
    CheckMessage::of(trace).nodes()
}

/// Returns the calls that the text of the broken promise lists, and the call that got the wrong answer.
fn named_calls(trace: &Trace, wrong: Option<usize>) -> BTreeSet<usize> {
    if let Some(evidence) = trace.evidence() {
        return evidence.calls.iter().copied().collect();
    }
    let message = CheckMessage::of(trace);
    let calls = trace.calls.iter().enumerate();
    let listed = calls
        .filter(|(_, call)| message.lists(call))
        .map(|(index, _)| index);
    let answered = wrong.and_then(|wrong| answered_call(trace, wrong));
    listed.chain(answered).collect()
}

fn answered_call(trace: &Trace, event: usize) -> Option<usize> {
    match trace.events[event].what {
        EventKind::Reply { call } => Some(call),
        _ => None,
    }
}
