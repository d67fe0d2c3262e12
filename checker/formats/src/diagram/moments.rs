//! Chooses which events of a run get a row: first those that its story needs, then those that explain them.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::blame::{
    Wrong, decisive, explaining, listed_calls, named_calls, named_nodes, rested_on, twins,
    wrong_answer,
};
use crate::Time;
use crate::order::OrderBy;
use crate::trace::{Fate, Trace, TraceEventKind, TraceSpan, TraceSpanKind, is_check};

/// The usual number of rows. A diagram has more only if the story needs them.
const ENOUGH: usize = 10;
/// The maximum number of rows. Nobody would read more.
const MOST: usize = 30;
/// The number of rows reserved for explanations.
const EXPLAINING: usize = 3;
/// If there are too many rows, this many are shown from the beginning.
const HEAD: usize = 8;
/// A check may make a thousand calls after those of the clients. This many of the latest ones are shown.
const LATEST_CALLS: usize = 2;
/// If clients make more calls than this, those that repeat an earlier one can be left out.
const FEW_CALLS: usize = 6;

/// The maximum number of nodes whose columns fit side by side. A partition of more nodes does not give each of them a
/// column.
const FEW: usize = 5;

/// A point in the run that can have a row.
pub(super) struct Moment<'a> {
    pub at: Time,
    /// The event that happens at this point, or that came before it.
    event: usize,
    pub what: What<'a>,
}

pub(super) enum What<'a> {
    Event(&'a TraceEventKind, Option<usize>),
    /// What a node wrote to its disk at one time, and whether it synced the writes.
    Disk {
        node: usize,
        written: Vec<String>,
        synced: bool,
    },
    /// The index of a message that did not arrive.
    Lost(usize),
    /// A fault begins, in these words.
    Begins(&'a TraceSpanKind, String),
    /// A fault ends, in these words.
    Ends(&'a TraceSpanKind, String),
}

impl Moment<'_> {
    /// Returns the nodes involved.
    pub fn nodes(&self, trace: &Trace) -> Vec<usize> {
        match &self.what {
            What::Event(TraceEventKind::Deliver { message }, _) | What::Lost(message) => {
                let message = &trace.messages[*message];
                vec![message.from, message.to]
            }
            What::Event(_, node) => node.iter().copied().collect(),
            What::Disk { node, .. } => vec![*node],
            What::Begins(span, _) | What::Ends(span, _) => {
                let nodes = span.nodes();
                if nodes.len() <= FEW {
                    nodes
                } else {
                    Vec::new()
                }
            }
        }
    }
}

/// Returns everything that could have a row, in order.
pub(super) fn moments(trace: &Trace) -> Vec<Moment<'_>> {
    // The disk matters only if a crash could lose unsynced writes.
    let has_crash = trace
        .events
        .iter()
        .any(|event| matches!(event.what, TraceEventKind::Crash { .. }));
    let mut moments: Vec<Moment<'_>> = Vec::new();
    for (index, event) in trace.events.iter().enumerate() {
        let what = match (&event.what, event.node) {
            (TraceEventKind::Start, _) => continue,
            // The end of all faults is worth showing only if there was one.
            (TraceEventKind::Heal, _) if trace.spans.iter().all(|span| span.until != event.at) => {
                continue;
            }
            (TraceEventKind::Write { .. } | TraceEventKind::Sync, _) if !has_crash => continue,
            (TraceEventKind::Write { key, value }, Some(node)) => {
                let value = value.as_deref().unwrap_or("removed");
                let new = format!("{key}={value}");
                if let Some(Moment {
                    at,
                    what:
                        What::Disk {
                            node: last,
                            written,
                            synced: false,
                        },
                    ..
                }) = moments.last_mut()
                    && (*at, *last) == (event.at, node)
                {
                    written.push(new);
                    continue;
                }
                What::Disk {
                    node,
                    written: vec![new],
                    synced: false,
                }
            }
            (TraceEventKind::Sync, Some(node)) => {
                if let Some(Moment {
                    at,
                    what:
                        What::Disk {
                            node: last, synced, ..
                        },
                    ..
                }) = moments.last_mut()
                    && (*at, *last) == (event.at, node)
                {
                    *synced = true;
                    continue;
                }
                What::Disk {
                    node,
                    written: Vec::new(),
                    synced: true,
                }
            }
            (what, node) => What::Event(what, node),
        };
        moments.push(Moment {
            at: event.at,
            event: index,
            what,
        });
    }
    for (index, message) in trace.messages.iter().enumerate() {
        let at = match message.fate {
            Fate::Lost => message.sent,
            Fate::Cut(at) | Fate::NodeDown(at) => at,
            Fate::InFlight if message.delayed.is_some() => message.sent,
            Fate::Delivered(_) | Fate::InFlight => continue,
        };
        let event = message.cause.filter(|_| at == message.sent);
        moments.push(Moment {
            at,
            event: event.unwrap_or(usize::MAX),
            what: What::Lost(index),
        });
    }
    for span in &trace.spans {
        let drawn = span.what.drawn(&trace.nodes);
        moments.extend(drawn.begins.map(|text| Moment {
            at: span.from,
            event: span.events_before,
            what: What::Begins(&span.what, text),
        }));
        let ends = drawn.ends.filter(|_| has_ended(trace, span));
        moments.extend(ends.map(|text| Moment {
            at: span.until,
            event: span.events_until,
            what: What::Ends(&span.what, text),
        }));
    }
    moments.order_by_key(|moment| {
        // The broken promise ends the run, whatever else happens at the same time.
        let ends = matches!(
            moment.what,
            What::Event(TraceEventKind::Violation { .. }, _)
        );
        // A fault begins or ends before the event with its number.
        let is_event = !matches!(moment.what, What::Begins(..) | What::Ends(..));
        (moment.at, ends, moment.event, is_event)
    });
    moments
}

/// Returns whether a fault ended before the run did.
pub(super) fn has_ended(trace: &Trace, span: &TraceSpan) -> bool {
    span.until < trace.end || span.events_until < trace.events.len()
}

/// Returns the places of the moments that get a row.
pub(super) fn choose(trace: &Trace, moments: &[Moment<'_>]) -> BTreeSet<usize> {
    let chosen = most_telling(trace, moments);
    // Saying that three rows are missing takes almost as much room as showing them.
    if moments.len() <= MOST.min(chosen.len().max(ENOUGH) + 3) {
        return (0..moments.len()).collect();
    }
    chosen
}

fn most_telling(trace: &Trace, moments: &[Moment<'_>]) -> BTreeSet<usize> {
    let of_clients = trace
        .calls
        .iter()
        .filter(|call| !is_check(call.client))
        .count();
    let wrong = wrong_answer(trace);
    let of_check = match wrong {
        _ if of_clients == 0 => listed_calls(trace),
        // Events after the wrong answer did not make it wrong.
        Wrong::Marked(_) => BTreeSet::new(),
        _ => (0..trace.calls.len()).rev().take(LATEST_CALLS).collect(),
    };
    let mut seen: BTreeMap<String, usize> = BTreeMap::new();
    let mut count = |moment| {
        let times = seen.entry(outline(trace, moment)).or_default();
        *times += 1;
        *times
    };
    // Counts the occurrences: the first, the second, and so on.
    let times: Vec<usize> = moments.iter().map(&mut count).collect();
    let is_new: Vec<bool> = times.iter().map(|times| *times == 1).collect();
    let decisive = decisive(trace, wrong);
    let rested_on = &rested_on(trace, wrong) | &twins(trace);
    let wrong = wrong.event();
    let named = named_calls(trace, wrong);
    let on_disk = last_on_disk(moments);
    let is_needed = |index: &usize| match &moments[*index].what {
        What::Event(TraceEventKind::Deliver { .. } | TraceEventKind::Timer { .. }, _)
            if decisive.contains(&moments[*index].event) =>
        {
            true
        }
        What::Event(TraceEventKind::Request { call } | TraceEventKind::Reply { call }, _) => {
            of_check.contains(call)
                || named.contains(call)
                || (is_new[*index] || of_clients <= FEW_CALLS)
                    && !is_check(trace.calls[*call].client)
        }
        What::Disk { .. } => on_disk.contains(index),
        What::Event(TraceEventKind::Deliver { message }, _) => {
            trace.messages[*message].delayed.is_some()
        }
        What::Event(TraceEventKind::Timer { .. } | TraceEventKind::Note { .. }, _) => false,
        What::Event(..) | What::Begins(..) | What::Ends(..) => true,
        What::Lost(message) => {
            let message = &trace.messages[*message];
            message.fate == Fate::Lost || message.delayed.is_some()
        }
    };
    let is_remark = |index: &usize| {
        matches!(
            moments[*index].what,
            What::Event(TraceEventKind::Note { .. }, _)
        ) && is_new[*index]
    };
    let mut needed: Vec<usize> = (0..moments.len()).filter(is_needed).collect();
    // Some nodes add many notes. The last ones are the most useful.
    let remarks = (0..moments.len()).rev().filter(is_remark);
    needed.extend(remarks.take(MOST.saturating_sub(needed.len())));
    needed.order_by(Ord::cmp);
    if needed.len() > MOST {
        let tail = needed.len() + HEAD - MOST;
        return [&needed[..HEAD], &needed[tail..]]
            .concat()
            .into_iter()
            .collect();
    }
    let explains = explaining(trace, wrong);
    let accused = named_nodes(trace);
    let mut others = Vec::new();
    for (index, moment) in moments.iter().enumerate() {
        if needed.binary_search(&index).is_ok() {
            continue;
        }
        let explains = match moment.what {
            What::Lost(message) => !matches!(trace.messages[message].fate, Fate::NodeDown(_)),
            _ => explains.contains(&moment.event),
        };
        let is_ground = matches!(moment.what, What::Event(..)) && rested_on.contains(&moment.event);
        // A second occurrence shows that something repeats. After that, only rows that explain something are useful.
        if is_ground || explains || times[index] <= 2 {
            let is_among_accused = moment
                .nodes(trace)
                .iter()
                .all(|node| accused.contains(node));
            let near = Reverse(distance(&needed, index));
            others.push((
                is_ground,
                explains,
                is_new[index],
                is_among_accused,
                near,
                index,
            ));
        }
    }
    others.order_by(|one, other| other.cmp(one));
    let room = ENOUGH
        .saturating_sub(needed.len())
        .max(EXPLAINING)
        .max(others.iter().filter(|(is_ground, ..)| *is_ground).count())
        .min(MOST - needed.len());
    let others = others.into_iter().take(room).map(|(.., index)| index);
    needed.iter().copied().chain(others).collect()
}

/// Returns the distance to the nearest of these.
fn distance(these: &[usize], from: usize) -> usize {
    let after = these.partition_point(|index| *index < from);
    let next = [after.checked_sub(1), Some(after)];
    let next = next
        .into_iter()
        .flatten()
        .filter_map(|place| these.get(place));
    next.map(|index| index.abs_diff(from))
        .min()
        .unwrap_or(usize::MAX)
}

/// Returns a text that is the same for moments that only repeat each other.
fn outline(trace: &Trace, moment: &Moment<'_>) -> String {
    match &moment.what {
        What::Event(TraceEventKind::Deliver { message }, _) | What::Lost(message) => {
            let message = &trace.messages[*message];
            format!("{} {} {}", message.from, message.to, message.label)
        }
        What::Event(TraceEventKind::Timer { timer }, node) => format!("{node:?} {timer}"),
        What::Disk { node, written, .. } => format!("{node} {written:?}"),
        What::Event(TraceEventKind::Request { call }, _) => {
            let call = &trace.calls[*call];
            format!("{} {}", call.node, call.request)
        }
        What::Event(TraceEventKind::Reply { call }, _) => {
            let call = &trace.calls[*call];
            format!("{} {} {:?}", call.node, call.request, call.response)
        }
        What::Event(TraceEventKind::Note { text }, node) => format!("{node:?} {text}"),
        What::Event(..) | What::Begins(..) | What::Ends(..) => String::new(),
    }
}

/// Returns the last disk access of each node before it crashed, by the places of the moments.
fn last_on_disk(moments: &[Moment<'_>]) -> BTreeSet<usize> {
    let crashes = moments.iter().enumerate();
    let crashes = crashes.filter_map(|(index, moment)| match moment.what {
        What::Event(TraceEventKind::Crash { .. }, Some(node)) => Some((index, node)),
        _ => None,
    });
    let last = |(index, crashed): (usize, usize)| {
        let is_its =
            |moment: &Moment<'_>| matches!(moment.what, What::Disk { node, .. } if node == crashed);
        moments[..index].iter().rposition(is_its)
    };
    crashes.filter_map(last).collect()
}
