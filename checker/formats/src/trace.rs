//! The events of one run, as data: every picture of a run is drawn from it.
//!
//! A trace is written as JSON and has a `format` number, so a reader of another version can report the mismatch instead
//! of guessing. The Unicode diagram, the HTML picture and the player in the book all draw this data.
//!
//! ```
//! # use formats as simulator;
//! use simulator::trace::{Fate, Trace};
//!
//! # let json = r#"{"format":3,"nodes":["n0","n1"],"calls":[],"spans":[],"violation":null,"end":2000,"events":[],
//! #     "messages":[{"from":0,"to":1,"sent":0,"fate":{"kind":"lost"},"label":"Ping","contents":"Ping","copy-of":null,
//! #     "delayed":null}]}"#;
//! let trace: Trace = serde_json::from_str(json)?;
//! let lost = trace.messages.iter().filter(|message| message.fate == Fate::Lost);
//! assert_eq!(lost.map(|message| message.label.as_str()).collect::<Vec<_>>(), ["Ping"]);
//! # Ok::<(), serde_json::Error>(())
//! ```

use serde::{Deserialize, Serialize};

pub use crate::client::{Client, DETOUR, SCRIPT};
pub use crate::event::{EventKind, ListPart, Note, Write};
pub use crate::failure::{Failure, PanicSite};
pub use crate::span::TraceSpanKind;
use crate::{Chart, Time};

/// The [`Trace`] format that this version writes.
pub const TRACE_FORMAT: u32 = 3;

/// One run: its nodes, and the events and messages in time order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Trace {
    /// The format number, [`TRACE_FORMAT`].
    pub format: u32,
    /// The names of the nodes, by index: `n0`, `n1`, … or the names that the scenario gives them.
    pub nodes: Vec<String>,
    /// All events at nodes and in the network, in the order in which they happened.
    pub events: Vec<TraceEvent>,
    /// All messages, including duplicates, in the order in which they were sent.
    pub messages: Vec<TraceMessage>,
    /// All calls of clients, in the order in which they were made.
    pub calls: Vec<TraceCall>,
    /// Periods during which something was wrong, such as a partition.
    pub spans: Vec<TraceSpan>,
    /// When the promise was found to be broken.
    pub violation: Option<Time>,
    /// What else is known about the failure.
    #[serde(default, skip_serializing_if = "Failure::is_empty")]
    pub failure: Failure,
    /// The end of the run.
    pub end: Time,
    /// The chart that tells the run, if its check made one. Then there are no events, messages or calls.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chart: Option<Chart>,
}

impl Trace {
    /// Returns how this fault breaks an assumption or tears writes. Its first event says that.
    pub fn note_on(&self, span: &TraceSpan) -> Option<&Note> {
        let event = self.events.get(span.events_before)?;
        let EventKind::Note(note) = &event.what else {
            return None;
        };
        (event.node == span.what.node() && note.on_fault().is_some()).then_some(note)
    }

    /// Returns whether a fault ended before the run did.
    pub fn has_ended(&self, span: &TraceSpan) -> bool {
        span.until < self.end || span.events_until < self.events.len()
    }

    /// Returns whether the event at this index is the first start of a replacement.
    pub fn starts_replacement(&self, index: usize) -> bool {
        let event = &self.events[index];
        let is_going_down = |it: &&TraceEvent| it.node == event.node && it.what.takes_down();
        event.what == EventKind::Restart
            && (self.events[..index].iter().rfind(is_going_down))
                .is_some_and(|down| down.what == EventKind::MachineLoss)
    }

    /// Returns whether the run ended because a check failed, and not in a node's panic.
    pub fn ends_in_check(&self) -> bool {
        let mut events = self.events.iter().rev();
        events
            .any(|event| event.node.is_none() && matches!(event.what, EventKind::Violation { .. }))
    }

    /// Removes the events, messages and calls, and the facts of the failure that refer to them.
    pub fn clear_events(&mut self) {
        self.events = Vec::new();
        self.messages = Vec::new();
        self.calls = Vec::new();
        self.failure = Failure {
            aside: self.failure.aside.take(),
            breaks_safety: self.failure.breaks_safety,
            ..Failure::default()
        };
    }
}

/// An event at one point in time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TraceEvent {
    /// The time of the event, in microseconds.
    pub at: Time,
    /// The index of the node, or `None` for events that concern the whole network.
    pub node: Option<usize>,
    /// The kind of event.
    pub what: EventKind,
    /// The `Debug` text of the node's state after the event, or `None` if it did not change.
    pub state: Option<String>,
    /// The timers that the callback set or canceled, in order. Only the event that begins a callback has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub timers: Vec<TraceTimer>,
    /// What the trace of a long run leaves out here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<Gap>,
}

impl TraceEvent {
    /// Returns an event without a state or timers.
    pub fn new(at: Time, node: Option<usize>, what: EventKind) -> TraceEvent {
        TraceEvent {
            at,
            node,
            what,
            state: None,
            timers: Vec::new(),
            gap: None,
        }
    }
}

/// A timer that a callback set or canceled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TraceTimer {
    /// The `Debug` text of the timer.
    pub timer: String,
    /// How long it runs, in microseconds, or `None` if it was canceled.
    pub after: Option<u64>,
}

/// A long run keeps its beginning, what follows its faults, and its end. This marks where the rest is missing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, tag = "kind", rename_all = "kebab-case")]
pub enum Gap {
    /// Callbacks of this node are missing before the event.
    Before {
        /// The `Debug` text of the state that they left.
        state: String,
    },
    /// So are the changes that this callback made.
    Around,
}

/// One message, or one duplicate of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TraceMessage {
    /// The index of the sender.
    pub from: usize,
    /// The index of the receiver.
    pub to: usize,
    /// When it was sent.
    pub sent: Time,
    /// What happened to the message.
    pub fate: Fate,
    /// Its name and contents, short enough for an arrow.
    pub label: String,
    /// The `Debug` text of its full contents.
    pub contents: String,
    /// For a duplicate: the index of the original message.
    pub copy_of: Option<usize>,
    /// The delay beyond the usual one, in microseconds.
    pub delayed: Option<u64>,
    /// The event that the sender was handling when it sent this message, as an index into [`Trace::events`]. `None` if
    /// it was not recorded. The time alone does not identify the event, because a node can have two events at the same
    /// time.
    pub cause: Option<usize>,
}

/// What happened to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(
    deny_unknown_fields,
    tag = "kind",
    content = "at",
    rename_all = "kebab-case"
)]
pub enum Fate {
    /// It arrived at this time.
    Delivered(Time),
    /// The network lost it.
    Lost,
    /// It was lost to a partition at this time.
    Cut(Time),
    /// It reached a node that was down at this time.
    NodeDown(Time),
    /// It was still in flight when the run ended.
    InFlight,
}

/// One call of a client and its answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TraceCall {
    /// Who made it.
    pub client: Client,
    /// The index of the node that received the request.
    pub node: usize,
    /// When the call was made.
    pub called: Time,
    /// When the answer arrived, if there was one.
    pub answered: Option<Time>,
    /// The request, short enough for a diagram.
    pub request: String,
    /// The response, short enough for a diagram.
    pub response: Option<String>,
}

/// A period during which something was wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TraceSpan {
    /// When it began.
    pub from: Time,
    /// When it ended.
    pub until: Time,
    /// How many events had happened when the period began. Other events may have happened at the same time.
    #[serde(default)]
    pub events_before: usize,
    /// How many events had happened when the period ended.
    #[serde(default)]
    pub events_until: usize,
    /// What was wrong.
    pub what: TraceSpanKind,
}
