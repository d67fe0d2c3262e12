//! Limits on the trace of a submission. The suite applies them to keep its record small, and the grader applies them again,
//! because a record can be forged. Some of the work on a table is quadratic, so every dimension has a limit.

use crate::assertion::BrokenAssertion;
use crate::trace::{EventKind, Failure, Gap, Trace, TraceEvent};

/// The most events, messages and calls together.
const ITEMS: usize = 12_000;
/// The most nodes, spans, nodes in a span, and timers or lost keys in an event.
const LIST: usize = 64;
/// The maximum size of a node's name, in bytes.
const NODE_NAME: usize = 32;
/// The maximum size of any other text.
const TEXT: usize = 4 * 1024;
/// The maximum size of all those texts together.
const ALL_TEXTS: usize = 2 * 1024 * 1024;

/// Whether a class report can show this trace as a table. A chart replaces the table.
pub fn fits(trace: &Trace) -> bool {
    trace.chart.is_none() && lists_fit(trace) && texts_fit(trace)
}

/// Removes all that only a table needs, so that the story falls back to its diagram or its chart.
pub fn strip(trace: &mut Trace) {
    trace.clear_events();
    // A chart stays, and must not call the promise kept.
    trace.violation.take_if(|_| trace.chart.is_none());
}

fn lists_fit(trace: &Trace) -> bool {
    let event_fits = |event: &TraceEvent| match &event.what {
        EventKind::Crash { lost } if lost.len() > LIST => false,
        _ => event.timers.len() <= LIST,
    };
    trace.events.len() + trace.messages.len() + trace.calls.len() <= ITEMS
        && trace.nodes.len().max(trace.spans.len()) <= LIST
        && trace.spans.iter().all(|it| it.what.nodes().len() <= LIST)
        && trace.events.iter().all(event_fits)
        && longest_list(&trace.failure) <= LIST
}

fn longest_list(failure: &Failure) -> usize {
    let mut lengths = vec![failure.cycle.len()];
    if let Some(evidence) = &failure.evidence {
        lengths.extend([
            evidence.calls.len(),
            evidence.nodes.len(),
            evidence.peeks.len(),
        ]);
    }
    lengths.extend(
        failure
            .assertion
            .as_ref()
            .map(|broken| broken.earlier.len()),
    );
    lengths.extend(failure.panic_site.as_ref().map(|site| site.functions.len()));
    lengths.into_iter().max().unwrap_or(0)
}

fn texts_of(failure: &Failure) -> Vec<&str> {
    let mut texts = Vec::from_iter(&failure.aside);
    for edge in &failure.cycle {
        texts.extend([&edge.name, &edge.operations, &edge.call, &edge.reason]);
    }
    if let Some(assertion) = &failure.assertion {
        texts.extend([&assertion.name, &assertion.key]);
    }
    for statement in failure
        .assertion
        .iter()
        .flat_map(BrokenAssertion::statements)
    {
        texts.extend([&statement.value, &statement.file]);
    }
    if let Some(site) = &failure.panic_site {
        texts.push(&site.state);
        texts.extend(&site.functions);
    }
    texts.into_iter().map(String::as_str).collect()
}

fn texts_fit(trace: &Trace) -> bool {
    let mut texts = texts_of(&trace.failure);
    for event in &trace.events {
        texts.extend(event.state.as_deref());
        texts.extend(event.timers.iter().map(|it| it.timer.as_str()));
        if let Some(Gap::Before { state }) = &event.gap {
            texts.push(state);
        }
        match &event.what {
            EventKind::Timer { timer: text }
            | EventKind::Disconnect { peer: text }
            | EventKind::Violation { text } => texts.push(text),
            EventKind::Note(note) => texts.push(note.text()),
            EventKind::Write(write) => {
                texts.push(&write.key);
                texts.extend(write.value.as_deref());
            }
            EventKind::Crash { lost } => texts.extend(lost.iter().map(String::as_str)),
            _ => {}
        }
    }
    for message in &trace.messages {
        texts.extend([&*message.label, &*message.contents]);
    }
    for call in &trace.calls {
        texts.extend(call.response.as_deref().into_iter().chain([&*call.request]));
    }

    trace.nodes.iter().all(|name| name.len() <= NODE_NAME)
        && texts.iter().all(|text| text.len() <= TEXT)
        && texts.iter().map(|text| text.len()).sum::<usize>() <= ALL_TEXTS
}
