//! Orders a run into *moments*: the rows of a space-time diagram, in a terminal or in a browser.

use crate::Time;
use crate::fault_words::Edge;
use crate::order::OrderBy;
use crate::trace::{EventKind, Fate, Trace};

/// What happens at a moment. Numbers are indices into the lists of the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MomentKind {
    /// A single event.
    Event(usize),
    /// Writes and syncs by one node in one callback: the first and the last event.
    Disk(usize, usize),
    /// A message that did not arrive, or is delayed until after the end of the run.
    Undelivered(usize),
    /// A call that never reached its node.
    Unreached(usize),
    /// A fault begins.
    Begins(usize),
    /// A fault ends.
    Ends(usize),
}

impl MomentKind {
    /// The message that it shows.
    pub fn message(self, trace: &Trace) -> Option<usize> {
        match self {
            MomentKind::Event(event) => match trace.events[event].what {
                EventKind::Deliver { message } => Some(message),
                _ => None,
            },
            MomentKind::Undelivered(message) => Some(message),
            _ => None,
        }
    }

    /// The call whose request or response it shows.
    pub fn call(self, trace: &Trace) -> Option<usize> {
        match self {
            MomentKind::Event(event) => match trace.events[event].what {
                EventKind::Request { call } | EventKind::Reply { call } => Some(call),
                _ => None,
            },
            MomentKind::Unreached(call) => Some(call),
            _ => None,
        }
    }

    /// The node where it happened, if it happened at a single node.
    pub fn node(self, trace: &Trace) -> Option<usize> {
        match self {
            MomentKind::Event(event) | MomentKind::Disk(event, _) => trace.events[event].node,
            MomentKind::Begins(span) | MomentKind::Ends(span) => trace.spans[span].what.node(),
            MomentKind::Undelivered(_) | MomentKind::Unreached(_) => None,
        }
    }

    /// The event that it shows, unless that is a use of the disk.
    pub fn event(self, trace: &Trace) -> Option<&EventKind> {
        match self {
            MomentKind::Event(event) => Some(&trace.events[event].what),
            _ => None,
        }
    }

    /// The beginning or the end of a fault that it shows.
    pub fn edge(self, trace: &Trace) -> Option<Edge> {
        match self {
            MomentKind::Begins(span) => Edge::beginning(trace, &trace.spans[span]),
            MomentKind::Ends(span) => Edge::end(trace, &trace.spans[span]),
            _ => None,
        }
    }

    /// Whether it shows that the promise is broken.
    pub fn is_violation(self, trace: &Trace) -> bool {
        matches!(self.event(trace), Some(EventKind::Violation { .. }))
    }
}

/// Something that can have a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The time.
    pub at: Time,
    /// The event.
    pub what: MomentKind,
}

/// The place of a moment among those of the same time: an event, and a rank among what goes with it.
type Place = (usize, usize);

/// Returns all moments of a run, in order. The first starts of nodes are not among them.
pub fn moments(trace: &Trace) -> Vec<Moment> {
    let mut all: Vec<(Place, Moment)> = Vec::new();
    let mut add = |at, place, what| all.push((place, Moment { at, what }));

    let mut has_arrived = vec![false; trace.calls.len()];
    let mut index = 0;
    while let Some(event) = trace.events.get(index) {
        let first = index;
        match event.what {
            EventKind::Start => {}
            EventKind::Write(_) | EventKind::Sync => {
                index = last_in_series(trace, first, uses_disk);
                add(event.at, (first, 1), MomentKind::Disk(first, index));
            }
            _ => add(event.at, (first, 1), MomentKind::Event(first)),
        }
        if let EventKind::Request { call } = event.what {
            has_arrived[call] = true;
        }
        index += 1;
    }

    for (index, message) in trace.messages.iter().enumerate() {
        let at = match message.fate {
            Fate::Lost => message.sent,
            Fate::Cut(at) | Fate::NodeDown(at) => at,
            Fate::InFlight if message.delayed.is_some() => message.sent,
            Fate::Delivered(_) | Fate::InFlight => continue,
        };
        let cause = message.cause.filter(|_| at == message.sent);
        let after = cause.map_or(usize::MAX, |cause| callback_end(trace, cause));
        add(at, (after, 2 + index), MomentKind::Undelivered(index));
    }

    for (index, call) in trace.calls.iter().enumerate() {
        if !has_arrived[index] {
            add(
                call.called,
                (usize::MAX, index),
                MomentKind::Unreached(index),
            );
        }
    }

    // A fault begins or ends before the event with its number.
    for (index, span) in trace.spans.iter().enumerate() {
        if Edge::beginning(trace, span).is_some() {
            add(
                span.from,
                (span.events_before, 0),
                MomentKind::Begins(index),
            );
        }
        if Edge::end(trace, span).is_some() {
            add(span.until, (span.events_until, 0), MomentKind::Ends(index));
        }
    }

    // The broken promise ends the run, whatever else happens at the same time.
    all.order_by_key(|(place, moment)| (moment.at, moment.what.is_violation(trace), *place));
    all.into_iter().map(|(_, moment)| moment).collect()
}

/// Returns the last event of the callback that began with this one. Its writes, replies and notes follow it.
pub fn callback_end(trace: &Trace, first: usize) -> usize {
    last_in_series(trace, first, |what| {
        uses_disk(what) || matches!(what, EventKind::Reply { .. } | EventKind::Note(_))
    })
}

fn uses_disk(what: &EventKind) -> bool {
    matches!(what, EventKind::Write(_) | EventKind::Sync)
}

/// The last of the events that directly follow `first` at its node and time, and that belong to it.
fn last_in_series(trace: &Trace, first: usize, belongs: fn(&EventKind) -> bool) -> usize {
    let begin = &trace.events[first];
    let later = trace.events[first + 1..].iter();
    let series =
        later.take_while(|it| (it.node, it.at) == (begin.node, begin.at) && belongs(&it.what));
    first + series.count()
}
