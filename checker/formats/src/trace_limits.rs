//! Limits on the trace of a submission. The suite applies them to keep its record small, and the grader applies them again,
//! because a record can be forged. Some of the work on a table is quadratic, so every dimension has a limit.

use crate::trace::{Gap, Trace, TraceEvent, TraceEventKind};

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
    trace.events = Vec::new();
    trace.messages = Vec::new();
    trace.calls = Vec::new();
    // A chart stays, and must not call the promise kept.
    trace.violation.take_if(|_| trace.chart.is_none());
}

fn lists_fit(trace: &Trace) -> bool {
    let event_fits = |event: &TraceEvent| match &event.what {
        TraceEventKind::Crash { lost } if lost.len() > LIST => false,
        _ => event.timers.len() <= LIST,
    };
    trace.events.len() + trace.messages.len() + trace.calls.len() <= ITEMS
        && trace.nodes.len().max(trace.spans.len()) <= LIST
        && trace.spans.iter().all(|it| it.what.nodes().len() <= LIST)
        && trace.events.iter().all(event_fits)
}

fn texts_fit(trace: &Trace) -> bool {
    let mut texts: Vec<&String> = Vec::new();
    for event in &trace.events {
        texts.extend(&event.state);
        texts.extend(event.timers.iter().map(|it| &it.timer));
        if let Some(Gap::Before { state }) = &event.gap {
            texts.push(state);
        }
        match &event.what {
            TraceEventKind::Timer { timer: text }
            | TraceEventKind::Note { text }
            | TraceEventKind::Violation { text } => texts.push(text),
            TraceEventKind::Write { key, value } => texts.extend(value.iter().chain([key])),
            TraceEventKind::Crash { lost } => texts.extend(lost),
            _ => {}
        }
    }
    for message in &trace.messages {
        texts.extend([&message.label, &message.contents]);
    }
    for call in &trace.calls {
        texts.extend(call.response.iter().chain([&call.request]));
    }

    trace.nodes.iter().all(|name| name.len() <= NODE_NAME)
        && texts.iter().all(|text| text.len() <= TEXT)
        && texts.iter().map(|text| text.len()).sum::<usize>() <= ALL_TEXTS
}
