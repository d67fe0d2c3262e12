//! How far the story of a wrong or late response must go.
//!
//! A check may go on long after that response, and what follows usually has nothing to do with it.
//! But a response can also become wrong later, such as `Failed` for a trip that is then charged.

use std::collections::BTreeSet;

use crate::check_message::CheckMessage;
use crate::evidence::FailureKind;
use crate::trace::{EventKind, Trace, TraceEvent};

/// Returns the index of the last event that the failure can depend on, if it is about a response.
pub fn last_relevant_event(trace: &Trace) -> Option<usize> {
    let evidence = trace.evidence()?;
    if !matches!(
        evidence.kind,
        FailureKind::WrongAnswer | FailureKind::MissedDeadline
    ) {
        return None;
    }
    let (failed, response) = (*evidence.calls.first()?, evidence.event(trace)?);
    if trace.failure.outlasts_response {
        return trace.events.iter().rposition(|event| event.node.is_some());
    }

    let is_cited = |event: &TraceEvent| match event.what {
        EventKind::Request { call } | EventKind::Reply { call } => evidence.calls.contains(&call),
        _ => false,
    };
    let cited = trace.events.iter().rposition(is_cited).unwrap_or(response);

    // A list of calls is a proof by itself, and a late response is late whatever follows it.
    let message = CheckMessage::of(trace);
    if evidence.kind == FailureKind::MissedDeadline || message.lists(&trace.calls[failed]) {
        return Some(cited);
    }
    let later = [message.last_dated_event(cited), last_effect(trace, failed)];
    Some(later.into_iter().flatten().fold(cited, usize::max))
}

/// The last event in which a message that a call has set off changes a node other than the called one.
fn last_effect(trace: &Trace, failed: usize) -> Option<usize> {
    let (mut consequences, mut last) = (BTreeSet::new(), None);
    for (index, event) in trace.events.iter().enumerate() {
        let follows = match event.what {
            EventKind::Request { call } => call == failed,
            EventKind::Deliver { message } => {
                let cause = trace.messages[message].cause;
                cause.is_some_and(|cause| consequences.contains(&cause))
            }
            _ => false,
        };
        if follows {
            consequences.insert(index);
            let own = &trace.events[index..=crate::moments::callback_end(trace, index)];
            let changes = own
                .iter()
                .any(|it| it.state.is_some() || matches!(it.what, EventKind::Write(_)));
            if changes && event.node != Some(trace.calls[failed].node) {
                last = Some(index);
            }
        }
    }
    last
}
