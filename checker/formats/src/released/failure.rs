//! How a trace stores what is known about its failure: as JSON in the otherwise unused `state` of
//! the violation.

use serde::Deserialize;

use crate::assertion::BrokenAssertion;
use crate::evidence::Evidence;
use crate::trace::{Gap, Trace, TraceEvent, TraceEventKind};

impl Evidence {
    /// Returns the evidence in a trace. There is none if the check gave only a text, or if the data is damaged.
    pub fn of(trace: &Trace) -> Option<Evidence> {
        let text = trace.events[violation(trace)?].state.as_deref()?;
        let evidence: Evidence = serde_json::from_str(text).ok()?;
        let fits = evidence.calls.iter().all(|call| *call < trace.calls.len())
            && evidence.nodes.iter().all(|node| *node < trace.nodes.len());
        fits.then_some(evidence)
    }

    #[doc(hidden)]
    pub fn store(&self, trace: &mut Trace) {
        if let Some(event) = violation(trace) {
            trace.events[event].state = serde_json::to_string(self).ok();
        }
    }
}

#[derive(Deserialize)]
struct Stored {
    assertion: BrokenAssertion,
}

impl BrokenAssertion {
    /// Returns the one in a trace, unless its data is damaged.
    pub fn of(trace: &Trace) -> Option<BrokenAssertion> {
        let violation = &trace.events[violation(trace)?];
        let Stored { assertion } = serde_json::from_str(violation.state.as_deref()?).ok()?;
        let fits = assertion
            .statements()
            .all(|statement| statement.node < trace.nodes.len());
        fits.then_some(assertion)
    }

    /// Adds it to the evidence of a trace. A trace without a violation has no place for it.
    pub fn store(&self, trace: &mut Trace) {
        let (Some(violation), Ok(json)) = (violation(trace), serde_json::to_string(self)) else {
            return;
        };
        let field = format!("\"assertion\":{json}");
        match &mut trace.events[violation].state {
            Some(evidence) => evidence.insert_str(1, &format!("{field},")),
            state => *state = Some(format!("{{{field}}}")),
        }
    }
}

/// Says that the failure breaks a safety promise, with an extra last event. This is only for the story of a submission:
/// neither [`Trace`] nor [`Story`](crate::record::Story) can get another field.
pub fn mark_as_unsafe(trace: &mut Trace) {
    trace.events.push(unsafe_mark(trace));
}

/// Removes that mark, and returns whether the trace had it.
pub fn take_unsafe_mark(trace: &mut Trace) -> bool {
    let mark = unsafe_mark(trace);
    trace.events.pop_if(|last| *last == mark).is_some()
}

fn unsafe_mark(trace: &Trace) -> TraceEvent {
    TraceEvent {
        at: trace.end,
        node: None,
        what: TraceEventKind::Violation {
            text: "safety".to_owned(),
        },
        state: None,
        timers: Vec::new(),
        // No real violation has this gap, so a check that fails with the same text is not mistaken for the mark.
        gap: Some(Gap::Before {
            state: String::new(),
        }),
    }
}

/// Returns the violation that a check found. One at a node is a panic in its code.
fn violation(trace: &Trace) -> Option<usize> {
    trace.events.iter().rposition(|event| {
        event.node.is_none() && matches!(event.what, TraceEventKind::Violation { .. })
    })
}
