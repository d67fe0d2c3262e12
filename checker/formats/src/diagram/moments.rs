//! Chooses which events of a run get a row: those that its story lists, then those that the [`Selection`] ranks highest.

use std::collections::BTreeSet;

use crate::Time;
use crate::analysis::Analysis;
use crate::event::EventKind;
use crate::order::OrderBy;
use crate::selection::{Item, Selection, cited, listed_calls};
use crate::trace::{Fate, Trace, TraceSpan, TraceSpanKind};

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

/// A point in the run that can have a row.
pub(super) struct Moment<'a> {
    pub at: Time,
    /// The event that happens at this point, or that came before it.
    pub event: usize,
    pub what: What<'a>,
}

pub(super) enum What<'a> {
    Event(&'a EventKind, Option<usize>),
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
            What::Event(EventKind::Deliver { message }, _) | What::Lost(message) => {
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
    let has_crash = trace.events.iter().any(|event| event.what.takes_down());
    let mut moments: Vec<Moment<'_>> = Vec::new();
    for (index, event) in trace.events.iter().enumerate() {
        let what = match (&event.what, event.node) {
            (EventKind::Start, _) => continue,
            // The end of all faults is worth showing only if there was one.
            (EventKind::Heal, _) if trace.spans.iter().all(|span| span.until != event.at) => {
                continue;
            }
            (EventKind::Write(_) | EventKind::Sync, _) if !has_crash => continue,
            (EventKind::Write(write), Some(node)) => {
                let value = write.value.as_deref().unwrap_or("removed");
                let new = format!("{}={value}", write.target());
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
            (EventKind::Sync, Some(node)) => {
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
        let ends = matches!(moment.what, What::Event(EventKind::Violation { .. }, _));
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

/// Returns the places of the moments that get a row. They include a call from each of the `citations`.
pub(super) fn choose(
    trace: &Trace,
    moments: &[Moment<'_>],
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
    moments: &[Moment<'_>],
    citations: &[BTreeSet<usize>],
) -> BTreeSet<usize> {
    let selection = Selection::of(trace, &Analysis::default());
    let mut calls = BTreeSet::from_iter(
        (0..trace.calls.len()).filter(|call| !trace.calls[*call].client.is_check()),
    );
    if calls.is_empty() {
        calls = listed_calls(trace);
    }

    let on_disk = last_on_disk(moments);

    let is_listed = |calls: &BTreeSet<usize>, index: &usize| match &moments[*index].what {
        What::Event(EventKind::Request { call } | EventKind::Reply { call }, _) => {
            calls.contains(call)
        }
        What::Event(EventKind::Deliver { message }, _) | What::Lost(message) => {
            let message = &trace.messages[*message];
            message.fate == Fate::Lost || message.delayed.is_some()
        }
        What::Event(EventKind::Timer { .. } | EventKind::Note(_), _) => false,
        What::Disk { .. } => on_disk.contains(index),
        What::Event(..) | What::Begins(..) | What::Ends(..) => true,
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
    let is_new_note = |index: &usize| match moments[*index].what {
        What::Event(EventKind::Note(note), node) if !notes.contains(&(note, node)) => {
            notes.push((note, node));
            true
        }
        _ => false,
    };
    chosen.extend(
        (0..moments.len())
            .rev()
            .filter(is_new_note)
            .take(MOST - chosen.len()),
    );
    let room = (chosen.len() + EXPLAINING).clamp(ENOUGH, MOST);
    // Cited calls take their rows from the explanations, so that a question still fits on a screen.
    add_cited_calls(moments, citations, &mut chosen);
    for item in &selection.ranked {
        if let Item::Callback(number) = item
            && chosen.len() < room
        {
            let callback = &selection.callbacks[*number];
            chosen.extend(
                moments.iter().position(|it| {
                    it.event == callback.event && matches!(it.what, What::Event(..))
                }),
            );
            // A partition drops messages that no fault names.
            let is_lost = |it: &Moment<'_>| matches!(it.what, What::Lost(message) if callback.sent.contains(&message));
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
    moments: &[Moment<'_>],
    citations: &[BTreeSet<usize>],
    chosen: &mut BTreeSet<usize>,
) {
    let rows_of = |cited: &usize| {
        BTreeSet::from_iter(
            (0..moments.len()).filter(|index| match moments[*index].what {
                What::Event(EventKind::Request { call } | EventKind::Reply { call }, _) => {
                    call == cited
                }
                _ => false,
            }),
        )
    };
    for calls in citations {
        if !calls.iter().any(|call| rows_of(call).is_subset(chosen)) {
            chosen.extend(calls.first().map(rows_of).unwrap_or_default());
        }
    }
}

/// Returns the last disk access of each node before it crashed, by the places of the moments.
fn last_on_disk(moments: &[Moment<'_>]) -> BTreeSet<usize> {
    let crashes = moments.iter().enumerate();
    let crashes = crashes.filter_map(|(index, moment)| match moment.what {
        What::Event(event, Some(node)) if event.takes_down() => Some((index, node)),
        _ => None,
    });
    let last = |(index, crashed): (usize, usize)| {
        let is_its =
            |moment: &Moment<'_>| matches!(moment.what, What::Disk { node, .. } if node == crashed);
        moments[..index].iter().rposition(is_its)
    };
    crashes.filter_map(last).collect()
}
