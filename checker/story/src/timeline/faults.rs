//! The faults of a run in few words, to stand above its table.

use formats::Time;
use formats::order::OrderBy;
use formats::trace::{Fate, TraceMessage, TraceSpan, TraceSpanKind};

use super::focus::Focus;
use super::steps::{Input, Steps};
use super::words::{milliseconds, variant};
use crate::escape::visible;

/// If more messages than this have the same fate, they are only counted.
const NAMED_MESSAGES: usize = 2;

pub fn in_brief(steps: &Steps<'_>, focus: &Focus) -> Vec<String> {
    let end = focus.last.map_or(Time::MAX, |last| steps[last].at);
    let spans = steps
        .trace
        .spans
        .iter()
        .enumerate()
        .filter(|(_, span)| span.from <= end);
    let mut faults = Vec::from_iter(
        spans.filter_map(|(index, span)| Some((span.from, lasting(steps, index, span)?))),
    );

    for word in ["lost", "duplicated", "delayed"] {
        let messages = steps.trace.messages.iter();
        let hit = Vec::from_iter(messages.filter(|it| it.sent <= end && fault(it) == Some(word)));
        if hit.len() > NAMED_MESSAGES {
            faults.push((hit[0].sent, format!("{} messages {word}", hit.len())));
            continue;
        }
        for message in hit {
            let name = match variant(&message.label) {
                name if name.starts_with(char::is_uppercase) => name,
                _ => "a message",
            };
            let (to, at) = (&steps.trace.nodes[message.to], milliseconds(message.sent));
            faults.push((message.sent, format!("{name} to {to} {word} at {at} ms")));
        }
    }

    faults.order_by_key(|(at, _)| *at);
    faults.iter().map(|(_, words)| visible(words)).collect()
}

fn lasting(steps: &Steps<'_>, index: usize, span: &TraceSpan) -> Option<String> {
    let step = steps.beginning(index).map(|it| &steps[it].input);
    let what = match (&span.what, step) {
        (TraceSpanKind::Down { .. }, _) => "down",
        (TraceSpanKind::Cut { from, to, .. }, _) if from.is_empty() || to.is_empty() => {
            return None;
        }
        (_, Some(Input::Fault(words))) => words,
        _ => return None,
    };
    let node = span.what.node().map_or("", |node| &steps.trace.nodes[node]);
    let (from, until) = (milliseconds(span.from), milliseconds(span.until));
    let period = if !steps.trace.has_ended(span) {
        format!("since {from} ms")
    } else if from == until {
        format!("at {from} ms")
    } else {
        format!("{from}–{until} ms")
    };
    Some(format!("{node} {what} ({period})").trim_start().to_owned())
}

/// What the network did to a message, apart from partitions and crashes.
fn fault(message: &TraceMessage) -> Option<&'static str> {
    match message {
        TraceMessage {
            fate: Fate::Lost, ..
        } => Some("lost"),
        TraceMessage {
            copy_of: Some(_), ..
        } => Some("duplicated"),
        TraceMessage {
            delayed: Some(_), ..
        } => Some("delayed"),
        _ => None,
    }
}
