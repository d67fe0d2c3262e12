//! Orders the events of a run into rows: one for everything that the cursor can point to.

use formats::Time;
use formats::order::OrderBy;
use formats::trace::{EventKind, Fate, Trace, TraceMessage, TraceSpanKind};

use super::faults::{Edge, FaultPlacement, fault_style};

/// The maximum number of rows in a picture, apart from those that [`keeping`] adds.
pub const ROWS: usize = 400;
/// How many rows to keep after the violation, if there are too many.
const AFTERWARDS: usize = 40;

/// An event in a row. Numbers are indices into the lists of the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MomentKind {
    /// A single event.
    Event(usize),
    /// Writes and syncs by one node in one callback: the first and the last event.
    Disk(usize, usize),
    /// A message that did not arrive.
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
}

/// A row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The time.
    pub at: Time,
    /// The event.
    pub what: MomentKind,
}

/// The rows of a picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moments {
    /// The rows in order of time.
    pub rows: Vec<Moment>,
    /// How many were left out before them.
    pub before: usize,
    /// How many were left out between each row and the one above it.
    pub gaps: Vec<usize>,
    /// How many were left out after them.
    pub after: usize,
    /// The row of each event of the trace.
    pub of_event: Vec<Place>,
    /// The row of each beginning and end of a fault.
    pub of_edge: Vec<(MomentKind, Place)>,
    /// In an excerpt, whether each node has a column.
    pub excerpt_nodes: Option<Vec<bool>>,
    /// In an excerpt, the messages that it shows as still in flight.
    pub excerpt_in_flight: Vec<usize>,
}

impl Moments {
    /// Whether the rows are those of an excerpt.
    pub fn is_excerpt(&self) -> bool {
        self.excerpt_nodes.is_some()
    }

    /// Whether a call is drawn. An excerpt has only the calls in its rows.
    pub fn has_call(&self, trace: &Trace, call: usize) -> bool {
        !self.is_excerpt()
            || self
                .rows
                .iter()
                .any(|row| row.what.call(trace) == Some(call))
    }
}

/// What a picture does with a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Visibility {
    /// It is drawn.
    Shown,
    /// It is left out, and the axis marks the gap.
    Skipped,
    /// It is left out with the others of its kind, so there is no mark.
    Hidden,
}

/// The place of an event, relative to the rows that are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// Before the first row.
    Before,
    /// In this row.
    Row(usize),
    /// Left out, between this row and the one above it.
    Above(usize),
    /// After the last row.
    After,
}

/// The rows of a run. If there are too many, keeps those around the violation or, without one, at the end of the run.
pub fn moments(trace: &Trace) -> Moments {
    keeping(trace, &|_| false)
}

/// Like [`moments`], but also keeps earlier rows that are important.
pub fn keeping(trace: &Trace, is_important: &dyn Fn(&Moment) -> bool) -> Moments {
    let all = ordered(trace);
    let (start, end) = window(trace, &all);
    let visibility = all.iter().enumerate().map(|(index, moment)| {
        match index < end && (index >= start || is_important(moment)) {
            true => Visibility::Shown,
            false => Visibility::Skipped,
        }
    });
    selected(trace, &all, &Vec::from_iter(visibility))
}

/// A selection of `all` rows.
pub fn selected(trace: &Trace, all: &[Moment], visibility: &[Visibility]) -> Moments {
    let last = visibility.iter().rposition(|it| *it == Visibility::Shown);
    let end = last.map_or(0, |last| last + 1);
    let mut of_edge = Vec::new();
    // Only the starts of nodes have no row; they count as before the first row.
    let mut of_event = vec![Place::Before; trace.events.len()];
    let (mut rows, mut gaps, mut skipped) = (Vec::new(), Vec::new(), 0);
    for (index, moment) in all.iter().enumerate() {
        let place = if index >= end {
            Place::After
        } else if visibility[index] == Visibility::Shown {
            rows.push(*moment);
            gaps.push(std::mem::take(&mut skipped));
            Place::Row(rows.len() - 1)
        } else {
            skipped += usize::from(visibility[index] == Visibility::Skipped);
            match rows.len() {
                0 => Place::Before,
                row => Place::Above(row),
            }
        };
        match moment.what {
            MomentKind::Event(event) => of_event[event] = place,
            MomentKind::Disk(first, last) => of_event[first..=last].fill(place),
            MomentKind::Begins(_) | MomentKind::Ends(_) => of_edge.push((moment.what, place)),
            _ => {}
        }
    }
    Moments {
        rows,
        before: gaps.first_mut().map_or(0, std::mem::take),
        gaps,
        after: all.len() - end,
        of_event,
        of_edge,
        excerpt_nodes: None,
        excerpt_in_flight: Vec::new(),
    }
}

fn window(trace: &Trace, all: &[Moment]) -> (usize, usize) {
    if all.len() <= ROWS {
        return (0, all.len());
    }
    let violation = all.iter().position(|moment| is_violation(trace, moment));
    let end = match violation {
        Some(row) => (row + 1 + AFTERWARDS).clamp(ROWS, all.len()),
        None => all.len(),
    };
    (end - ROWS, end)
}

/// Whether this row shows the violation of the promise.
pub fn is_violation(trace: &Trace, moment: &Moment) -> bool {
    matches!(moment.what, MomentKind::Event(event) if matches!(trace.events[event].what, EventKind::Violation { .. }))
}

/// All rows in order. At the same time, rows are in the order of the events; a row without an event comes right after its
/// cause.
pub fn ordered(trace: &Trace) -> Vec<Moment> {
    let mut keyed: Vec<((Time, usize, usize), Moment)> = Vec::new();
    let mut add = |at, event, then, what| keyed.push(((at, event, then), Moment { at, what }));
    let mut index = 0;
    while index < trace.events.len() {
        let event = &trace.events[index];
        match event.what {
            EventKind::Start => {}
            EventKind::Write(_) | EventKind::Sync => {
                let last = last_of_callback(trace, index);
                add(event.at, index, 1, MomentKind::Disk(index, last));
                index = last;
            }
            _ => add(event.at, index, 1, MomentKind::Event(index)),
        }
        index += 1;
    }
    for (index, message) in trace.messages.iter().enumerate() {
        let at = match message.fate {
            Fate::Lost => message.sent,
            Fate::Cut(at) | Fate::NodeDown(at) => at,
            Fate::Delivered(_) | Fate::InFlight => continue,
        };
        let after = match message.cause {
            Some(cause) if at == message.sent && cause < trace.events.len() => {
                callback_end(trace, cause)
            }
            _ => usize::MAX,
        };
        add(at, after, 2 + index, MomentKind::Undelivered(index));
    }
    for (index, call) in trace.calls.iter().enumerate() {
        let reached = trace
            .events
            .iter()
            .any(|event| matches!(event.what, EventKind::Request { call } if call == index));
        if !reached {
            add(call.called, usize::MAX, index, MomentKind::Unreached(index));
        }
    }
    for (index, span) in trace.spans.iter().enumerate() {
        let shown = fault_style(trace, span).shown;
        if matches!(shown, FaultPlacement::InRows | FaultPlacement::InOneRow) {
            add(span.from, span.events_before, 0, MomentKind::Begins(index));
            if span.until < trace.end && matches!(shown, FaultPlacement::InRows) {
                add(span.until, span.events_until, 0, MomentKind::Ends(index));
            }
        }
    }
    keyed.order_by_key(|(key, _)| *key);
    keyed.into_iter().map(|(_, moment)| moment).collect()
}

/// The last of the disk events that follow this one in the same callback.
fn last_of_callback(trace: &Trace, first: usize) -> usize {
    let begin = &trace.events[first];
    let same = |index: &usize| {
        let event = &trace.events[*index];
        matches!(event.what, EventKind::Write(_) | EventKind::Sync)
            && event.node == begin.node
            && event.at == begin.at
    };
    (first..trace.events.len())
        .take_while(same)
        .last()
        .unwrap_or(first)
}

/// The last event of the callback that began with this one. Its writes, replies and notes follow it.
pub fn callback_end(trace: &Trace, cause: usize) -> usize {
    let begin = &trace.events[cause];
    let belongs = |index: &usize| {
        let event = &trace.events[*index];
        *index == cause
            || event.node == begin.node
                && event.at == begin.at
                && matches!(
                    event.what,
                    EventKind::Write(_)
                        | EventKind::Sync
                        | EventKind::Reply { .. }
                        | EventKind::Note(_)
                )
    };
    (cause..trace.events.len())
        .take_while(belongs)
        .last()
        .unwrap_or(cause)
}

/// Whether this fault is a partition between the sender and the receiver of a message.
pub fn cuts_off(trouble: &TraceSpanKind, message: &TraceMessage) -> bool {
    let crosses = |a: &[usize], b: &[usize]| a.contains(&message.from) && b.contains(&message.to);
    match trouble {
        TraceSpanKind::Cut {
            from,
            to,
            both_ways,
        } => crosses(from, to) || *both_ways && crosses(to, from),
        _ => false,
    }
}

/// The edge of a span, by its index, that `row` shows.
pub fn edge(trace: &Trace, span: usize, row: MomentKind) -> Edge {
    let fault_style = fault_style(trace, &trace.spans[span]);
    if row == MomentKind::Begins(span) {
        fault_style.begins
    } else {
        fault_style.ends
    }
}
