//! Finds the wrong answer in a run, and the calls and events that led to it.
//!
//! It goes by the [`Evidence`]. If a check gave none, the calls and nodes are guessed from its text.

use std::collections::BTreeSet;

use crate::evidence::Evidence;
use crate::label::fields;
use crate::trace::{Fate, Trace, TraceCall, TraceEvent, TraceEventKind};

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
    let text = seen(trace).join(" ");
    let calls = &trace.calls;
    let mut quoted = (0..calls.len()).filter(|call| text.contains(&calls[*call].request));
    let call = match Evidence::of(trace) {
        Some(evidence) => *evidence.calls.first()?,
        None => quoted.next().filter(|_| quoted.next().is_none())?,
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
pub(super) enum Wrong {
    /// The check blames this event.
    Marked(usize),
    /// The last answer of the first node that the text names, or the last answer of any node.
    Guessed(usize),
    Unknown,
}

impl Wrong {
    pub(super) fn event(self) -> Option<usize> {
        match self {
            Wrong::Marked(event) | Wrong::Guessed(event) => Some(event),
            Wrong::Unknown => None,
        }
    }
}

pub(super) fn wrong_answer(trace: &Trace) -> Wrong {
    let replies = || {
        let events = trace.events.iter().enumerate().rev();
        events.filter_map(|(index, event)| match event.what {
            TraceEventKind::Reply { call } => Some((index, &trace.calls[call])),
            _ => None,
        })
    };
    if let Some(event) = Evidence::of(trace).and_then(|it| it.event(trace)) {
        return Wrong::Marked(event);
    }
    let marked = seen(trace).into_iter().find(|line| line.starts_with('✗'));
    if let Some(line) = marked {
        // Several calls to a node can have the same times.
        let named = replies().filter(|(_, call)| is_named(trace, call, &line));
        if let Some((event, _)) = named.min_by_key(|(_, call)| !line.contains(&call.request)) {
            return Wrong::Marked(event);
        }
    }
    let accused = named_nodes(trace).first().copied();
    let of_accused = replies().find(|(_, call)| Some(call.node) == accused);
    match of_accused.or_else(|| replies().next()) {
        Some((event, _)) => Wrong::Guessed(event),
        None => Wrong::Unknown,
    }
}

/// Returns the nodes that the text of the broken promise names. It says what was expected, then a semicolon, then
/// what happened; the nodes of that part come first.
pub(super) fn named_nodes(trace: &Trace) -> Vec<usize> {
    if let Some(evidence) = Evidence::of(trace).filter(|it| !it.nodes.is_empty()) {
        return evidence.nodes;
    }
    let text = seen(trace).join(" ");
    let (expected, actual) = text.split_once("; ").unwrap_or((&text, ""));
    format!("{actual} {expected}")
        .split(|letter: char| !letter.is_alphanumeric() && letter != '-')
        .filter_map(|name| trace.nodes.iter().position(|node| node == name))
        .collect()
}

/// Returns the text of the broken promise, line by line, with single spaces.
fn seen(trace: &Trace) -> Vec<String> {
    let text = trace
        .events
        .iter()
        .rev()
        .find_map(|event| match &event.what {
            TraceEventKind::Violation { text } => Some(text.as_str()),
            _ => None,
        });
    let lines = text.unwrap_or_default().lines();
    lines
        .map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "))
        .collect()
}

/// Returns whether a line of a history is about this call: `4 ms – 8 ms client 1 → n3 …`.
fn is_named(trace: &Trace, call: &TraceCall, line: &str) -> bool {
    let answered = call.answered.map_or("?".to_owned(), |at| at.to_string());
    let node = &trace.nodes[call.node];
    let times = format!("{} – {answered} ", call.called);
    line.trim_start_matches(['✗', ' ']).starts_with(&times) && line.contains(&format!("→ {node} "))
}

/// Returns the calls that the text of the broken promise lists, and the call that got the wrong answer.
pub(super) fn named_calls(trace: &Trace, wrong: Option<usize>) -> BTreeSet<usize> {
    if let Some(evidence) = Evidence::of(trace) {
        return evidence.calls.into_iter().collect();
    }
    let lines = seen(trace);
    let is_listed = |call: &TraceCall| lines.iter().any(|line| is_named(trace, call, line));
    let calls = trace.calls.iter().enumerate();
    let listed = calls
        .filter(|(_, call)| is_listed(call))
        .map(|(index, _)| index);
    let answered = wrong.and_then(|wrong| answered_call(trace, wrong));
    listed.chain(answered).collect()
}

fn answered_call(trace: &Trace, event: usize) -> Option<usize> {
    match trace.events[event].what {
        TraceEventKind::Reply { call } => Some(call),
        _ => None,
    }
}

/// Returns the message, timer or request that a node was handling at one of its events.
fn handled(trace: &Trace, event: usize) -> Option<usize> {
    let node = trace.events[event].node;
    trace.events[..=event]
        .iter()
        .rposition(|event| event.node == node && is_input(event))
}

fn is_input(event: &TraceEvent) -> bool {
    matches!(
        event.what,
        TraceEventKind::Deliver { .. }
            | TraceEventKind::Timer { .. }
            | TraceEventKind::Request { .. }
            | TraceEventKind::Restart
    )
}

/// Returns the event that the node was handling when it gave the wrong answer. Unless that answer is certain, adds the
/// event that ended the run.
pub(super) fn decisive(trace: &Trace, wrong: Wrong) -> BTreeSet<usize> {
    let answered = wrong.event().and_then(|wrong| handled(trace, wrong));
    let ending = trace.events.iter().rposition(is_input).filter(|last| {
        Some(trace.events[*last].at) == trace.violation && !matches!(wrong, Wrong::Marked(_))
    });
    answered.into_iter().chain(ending).collect()
}

/// Returns what the wrong answer rested on. If it is not certain which answer that is, this looks at two nodes: the first
/// one that the broken promise names, and the one that answered last.
pub(super) fn rested_on(trace: &Trace, wrong: Wrong) -> BTreeSet<usize> {
    if let Wrong::Marked(wrong) = wrong {
        return last_changes(trace, trace.events[wrong].node, wrong + 1);
    }
    let is_reply = |event: &&TraceEvent| matches!(event.what, TraceEventKind::Reply { .. });
    let answered = trace
        .events
        .iter()
        .rfind(is_reply)
        .and_then(|reply| reply.node);
    let nodes = BTreeSet::from([named_nodes(trace).first().copied(), answered]);
    let changes = |node| last_changes(trace, node, trace.events.len());
    nodes.into_iter().flat_map(changes).collect()
}

/// Returns, for each field of a node, the last event before `end` that changed it.
fn last_changes(trace: &Trace, node: Option<usize>, end: usize) -> BTreeSet<usize> {
    let events = &trace.events[..end];
    let its = events
        .iter()
        .enumerate()
        .rev()
        .filter(|(_, event)| event.node == node);
    let mut states =
        its.filter_map(|(index, event)| Some((index, fields(event.state.as_deref()?))));
    let mut changes = BTreeSet::new();
    let Some((mut later, last)) = states.next() else {
        return changes;
    };
    let mut unchanged: Vec<usize> = (0..last.len()).collect();
    for (index, state) in states {
        let before = unchanged.len();
        unchanged.retain(|field| state.get(*field) == last.get(*field));
        if unchanged.len() < before {
            changes.extend(handled(trace, later));
        }
        later = index;
    }
    changes
}

/// Returns the events that led to the wrong answer: those that changed its node, the messages that caused them, and so
/// on.
pub(super) fn explaining(trace: &Trace, last: Option<usize>) -> BTreeSet<usize> {
    // For each node, the last of its events that matters.
    let mut until: Vec<Option<usize>> = vec![None; trace.nodes.len()];
    match last.and_then(|last| Some((last, trace.events[last].node?))) {
        Some((last, node)) => until[node] = Some(last),
        None => until.fill(Some(trace.events.len())),
    }
    let mut explaining = BTreeSet::new();
    for (index, event) in trace.events.iter().enumerate().rev() {
        let Some(node) = event.node else { continue };
        let matters = until[node].is_some_and(|until| index <= until);
        let is_cause = until[node] == Some(index);
        if !matters || !(is_cause || event.state.is_some()) {
            continue;
        }
        explaining.insert(index);
        if let TraceEventKind::Deliver { message } = event.what {
            let message = &trace.messages[message];
            until[message.from] = until[message.from].max(message.cause);
        }
    }
    explaining
}

/// Returns the arrivals that go with a fault: the original of each duplicate, and the first retry of each lost message.
pub(super) fn twins(trace: &Trace) -> BTreeSet<usize> {
    let hit = trace
        .messages
        .iter()
        .filter(|hit| hit.copy_of.is_some() || hit.fate == Fate::Lost);
    hit.filter_map(|hit| {
        trace.events.iter().position(|event| {
            let TraceEventKind::Deliver { message } = event.what else {
                return false;
            };
            let twin = &trace.messages[message];
            (twin.from, twin.to, &twin.contents) == (hit.from, hit.to, &hit.contents)
                && twin.sent >= hit.sent
        })
    })
    .collect()
}
