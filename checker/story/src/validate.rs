//! Checks whether a trace can be drawn. A suite wrote it, and suites cannot always be trusted.

use formats::trace::{EventKind, TRACE_FORMAT, Trace};

/// Why a trace cannot be drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// It was written by another version.
    OtherFormat,
    /// It refers to something that it does not contain.
    Dangling,
}

impl Flaw {
    /// The message for the reader.
    pub fn words(self) -> &'static str {
        match self {
            Flaw::OtherFormat => {
                "This run was recorded by another version of the simulator. Record it again to see it."
            }
            Flaw::Dangling => {
                "This run cannot be shown because its recording is inconsistent. Record it again to see it."
            }
        }
    }
}

/// Whether `trace` has no flaws. The code that draws it relies on this.
pub fn can_be_drawn(trace: &Trace) -> bool {
    flaw(trace).is_none()
}

/// The first flaw of `trace`, if any.
pub fn flaw(trace: &Trace) -> Option<Flaw> {
    if trace.format != TRACE_FORMAT {
        return Some(Flaw::OtherFormat);
    }
    let node = |node: usize| node < trace.nodes.len();
    let call = |call: usize| call < trace.calls.len();
    let events = trace.events.iter().all(|event| {
        let what = match event.what {
            EventKind::Request { call: index } | EventKind::Reply { call: index } => {
                call(index) && event.node.is_some()
            }
            EventKind::Deliver { message } => {
                event.node.is_some()
                    && trace
                        .messages
                        .get(message)
                        .is_some_and(|message| Some(message.to) == event.node)
            }
            EventKind::Heal | EventKind::Violation { .. } => true,
            _ => event.node.is_some(),
        };
        what && event.node.is_none_or(node)
    });
    let messages = trace.messages.iter().all(|message| {
        node(message.from)
            && node(message.to)
            && message.cause.is_none_or(|cause| cause < trace.events.len())
    });
    let calls = trace.calls.iter().all(|call| node(call.node));
    let spans = trace
        .spans
        .iter()
        .flat_map(|span| span.what.nodes())
        .all(node);
    let chart = trace.chart.iter().all(|chart| chart.is_sound());
    (!(events && messages && calls && spans && chart)).then_some(Flaw::Dangling)
}
