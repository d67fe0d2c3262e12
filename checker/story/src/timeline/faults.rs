//! The faults of a run in few words, to stand above its table.

use formats::Time;
use formats::order::OrderBy;
use formats::trace::{Fate, TraceMessage, TraceSpan, TraceSpanKind};

use super::Timeline;
use super::cells::milliseconds;
use super::message_words::variant;
use super::steps::{Input, has_ended};
use crate::escape::visible;

/// If more messages than this have the same fate, they are only counted.
const NAMED_MESSAGES: usize = 2;

impl Timeline<'_> {
    /// The faults that began before the failure, in order.
    pub fn faults(&self) -> Vec<String> {
        let end = self.wrong.map_or(Time::MAX, |wrong| self.steps[wrong].at);
        let spans = self
            .trace
            .spans
            .iter()
            .enumerate()
            .filter(|(_, span)| span.from <= end);
        let mut faults = Vec::from_iter(
            spans.filter_map(|(index, span)| Some((span.from, self.span(index, span)?))),
        );

        for word in ["lost", "duplicated", "delayed"] {
            let messages = self.trace.messages.iter();
            let hit =
                Vec::from_iter(messages.filter(|it| it.sent <= end && fault(it) == Some(word)));
            if hit.len() > NAMED_MESSAGES {
                faults.push((hit[0].sent, format!("{} messages {word}", hit.len())));
                continue;
            }
            for message in hit {
                let name = match variant(&message.label) {
                    name if name.starts_with(char::is_uppercase) => name,
                    _ => "a message",
                };
                let (to, at) = (&self.trace.nodes[message.to], milliseconds(message.sent));
                faults.push((message.sent, format!("{name} to {to} {word} at {at} ms")));
            }
        }

        faults.order_by_key(|(at, _)| *at);
        faults.iter().map(|(_, words)| visible(words)).collect()
    }

    fn span(&self, index: usize, span: &TraceSpan) -> Option<String> {
        let step =
            super::beginning(&self.trace, &self.steps, index).map(|it| &self.steps[it].input);
        let what = match (&span.what, step) {
            (TraceSpanKind::Down { .. }, _) => "down",
            (TraceSpanKind::Cut { from, to, .. }, _) if from.is_empty() || to.is_empty() => {
                return None;
            }
            (_, Some(Input::Fault(words))) => words,
            _ => return None,
        };
        let node = span.what.node().map_or("", |node| &self.trace.nodes[node]);
        let (from, until) = (milliseconds(span.from), milliseconds(span.until));
        let period = if !has_ended(&self.trace, span) {
            format!("since {from} ms")
        } else if from == until {
            format!("at {from} ms")
        } else {
            format!("{from}–{until} ms")
        };
        Some(format!("{node} {what} ({period})").trim_start().to_owned())
    }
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
