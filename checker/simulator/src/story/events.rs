//! A run as text, with one line per event.

use formats::order::OrderBy;

use crate::Time;
use crate::trace::{EventKind, Trace};

/// One event in words.
pub(crate) struct Line<'a> {
    at: Time,
    /// The index of the event, or of the one that sent the message.
    pub event: Option<usize>,
    /// Whether a callback did this, in contrast to its inputs and to faults.
    pub is_effect: bool,
    /// When it happened, who did it, and what: `at 1 ms n0 sent n1 `.
    pub head: String,
    /// What follows: a message, a request, a response or the like. It can be long.
    pub value: &'a str,
    /// Whether the value is JSON from a disk. All others are `Debug` texts or notes.
    pub is_stored: bool,
    /// The node's state after the event, if it was recorded.
    #[cfg_attr(feature = "picture", allow(dead_code))]
    pub state: Option<&'a str>,
}

/// Returns all events and messages of a run, ordered by time.
pub(crate) fn lines(trace: &Trace) -> Vec<Line<'_>> {
    let mut lines = Vec::from_iter((0..trace.events.len()).map(|index| line(trace, index)));
    lines.extend(trace.messages.iter().map(|message| {
        let (from, to) = (&trace.nodes[message.from], &trace.nodes[message.to]);
        Line {
            at: message.sent,
            event: message.cause,
            is_effect: true,
            head: format!("at {} {from} sent {to} ", message.sent),
            value: &message.contents,
            is_stored: false,
            state: None,
        }
    }));
    lines.order_by_key(|line| line.at);
    lines
}

fn line(trace: &Trace, index: usize) -> Line<'_> {
    let event = &trace.events[index];
    let who = match (event.node, &event.what) {
        (Some(node), _) => trace.nodes[node].as_str(),
        (None, EventKind::Violation { .. }) => "the run",
        (None, _) => "the network",
    };
    let wrote;
    let (what, value): (&str, &str) = match &event.what {
        EventKind::Start => ("started", ""),
        EventKind::Request { call } => ("received the request ", &trace.calls[*call].request),
        EventKind::Reply { call } => {
            let response = trace.calls[*call].response.as_deref();
            ("answered ", response.unwrap_or("nothing"))
        }
        EventKind::Deliver { message } => ("received ", &trace.messages[*message].contents),
        EventKind::Disconnect { peer } => ("was disconnected from ", peer),
        EventKind::Timer { timer } => ("handled timer ", timer),
        EventKind::Write(write) => {
            wrote = format!("wrote {} = ", write.target());
            (&wrote, write.value.as_deref().unwrap_or("nothing"))
        }
        EventKind::Sync => ("synced its disk", ""),
        EventKind::Note(note) => {
            wrote = format!("noted {}", note.caption());
            (&wrote, note.text())
        }
        EventKind::Crash { .. } => ("crashed", ""),
        EventKind::MachineLoss => ("lost its machine", ""),
        EventKind::Restart => ("restarted", ""),
        EventKind::Heal => ("healed", ""),
        EventKind::Violation { text } => ("broke the promise: ", text),
    };
    Line {
        at: event.at,
        event: Some(index),
        is_effect: matches!(
            event.what,
            EventKind::Reply { .. } | EventKind::Write(_) | EventKind::Sync | EventKind::Note(_)
        ),
        head: format!("at {} {who} {what}", event.at),
        value,
        is_stored: matches!(event.what, EventKind::Write(_)),
        state: event.state.as_deref(),
    }
}
