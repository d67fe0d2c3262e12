//! Decides what a callback shows of a design, from the pattern of messages and writes alone.
//!
//! A topic is only a guess, so it ranks questions and is never printed.

use std::collections::BTreeSet;

use formats::trace::{EventKind, Fate, TraceMessage};

use super::steps::{Run, Step};

/// How many callbacks of a node may lie between two responses of the same round.
const ROUND: usize = 4;
/// A kind of message is a write if at least one in this many is stored. Few heartbeats are.
const STORED_ONE_IN: usize = 4;

/// Why a callback is worth a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// A node that has asked several others acts on a response, as it does at a majority.
    Decision,
    /// A node stores something, such as a value or its vote.
    Write,
    /// A node responds to a client.
    Completion,
    /// A write arrives for the second time.
    RepeatedWrite,
    /// A write arrives after a newer one, and is not stored.
    LateWrite,
    /// A node that has stored something restarts.
    Recovery,
    /// A timer resends a lost message.
    Retry,
    /// Any other callback that does something.
    Other,
}

/// Finds the topics of one run.
pub struct Topics<'a, 'r> {
    pub run: &'a Run<'r>,
    /// Whether the program keeps its data on disk. If not, a change in memory counts as a write.
    pub uses_disk: bool,
}

impl Topics<'_, '_> {
    /// The topic of a step, and sentences about what led up to it. `None` if nothing happens.
    pub fn of(&self, step: &Step<'_>) -> Option<(Topic, String)> {
        let after_fault = match step.input.what {
            EventKind::Start => return None,
            EventKind::Restart => return self.restart(step),
            EventKind::Timer { .. } | EventKind::Disconnect { .. } => self.retry(step),
            _ => self.repeated_write(step).or_else(|| self.late_write(step)),
        };
        if after_fault.is_some() {
            return after_fault;
        }

        let topic = if self.decides(step) {
            Topic::Decision
        } else if step.replies() && !step.writes() {
            Topic::Completion
        } else if self.stores(step) {
            Topic::Write
        } else if step.has_output() || step.changes_memory() {
            Topic::Other
        } else {
            return None;
        };
        Some((topic, String::new()))
    }

    fn stores(&self, step: &Step<'_>) -> bool {
        if self.uses_disk {
            step.writes()
        } else {
            step.changes_memory()
        }
    }

    fn decides(&self, step: &Step<'_>) -> bool {
        let acts = step.sends_to_several() || step.replies() || step.writes();
        acts && step.changes_memory() && (self.is_response(step) || self.follows_response(step))
    }

    /// Whether a step handles the immediate response to a message that its node sent to several.
    fn is_response(&self, step: &Step<'_>) -> bool {
        let Some(responder) = step.received.and(self.run.source(step)) else {
            return false;
        };
        let asker = responder.received.and(self.run.source(responder));
        !responder.sends_to_several()
            && asker.is_some_and(|asker| {
                asker.callback.node == step.callback.node && asker.sends_to_several()
            })
    }

    /// Whether the node has just counted such a message from another node, and kept waiting.
    fn follows_response(&self, step: &Step<'_>) -> bool {
        self.run.before(step).take(ROUND).any(|earlier| {
            let messages = earlier.received.zip(step.received);
            earlier.changes_memory()
                && !earlier.has_output()
                && messages
                    .is_some_and(|(one, other)| one.from != other.from && is_like(one, other))
        })
    }

    /// Whether a step stores a message of a kind that is meant to be stored.
    fn applies_write(&self, step: &Step<'_>) -> bool {
        let Some(message) = step.received else {
            return false;
        };
        if !self.stores(step) || step.is_cut_short || step.replies() || self.is_response(step) {
            return false;
        }

        let alike = Vec::from_iter(self.run.steps.iter().filter(|other| {
            other
                .received
                .is_some_and(|received| is_like(received, message))
        }));
        let stored = alike.iter().filter(|other| self.stores(other));
        stored.count() * STORED_ONE_IN >= alike.len()
    }

    fn repeated_write(&self, step: &Step<'_>) -> Option<(Topic, String)> {
        let message = step.received?;
        let is_same =
            |other: &TraceMessage| other.from == message.from && other.contents == message.contents;
        let copies = self
            .run
            .before(step)
            .filter(|earlier| earlier.received.is_some_and(is_same));
        let first = copies.last().filter(|first| self.applies_write(first))?;

        let (node, at) = (&self.run.trace.nodes[message.to], first.input.at);
        let words = format!("{node} already received the same message at {at}.");
        Some((Topic::RepeatedWrite, words))
    }

    fn late_write(&self, step: &Step<'_>) -> Option<(Topic, String)> {
        let late = step.received.filter(|_| !self.stores(step))?;
        let is_newer = |other: &TraceMessage| other.sent > late.sent && is_like(other, late);
        let mut earlier = self.run.before(step).filter(|earlier| self.stores(earlier));
        let newer = earlier.find(|earlier| earlier.received.is_some_and(is_newer))?;

        let words = format!(
            "This message was sent at {}. {} has already received a message of the same kind \
             that was sent after this one.",
            late.sent, self.run.trace.nodes[late.to]
        );
        self.applies_write(newer)
            .then_some((Topic::LateWrite, words))
    }

    /// The lost message must come from the callback that set this timer, or it could belong to
    /// another call.
    fn retry(&self, step: &Step<'_>) -> Option<(Topic, String)> {
        let lost = self.run.source(step)?.sent.iter().find(|first| {
            let is_resent =
                |again: &&TraceMessage| again.to == first.to && again.contents == first.contents;
            matches!(first.fate, Fate::Lost | Fate::Cut(_) | Fate::NodeDown(_))
                && step.sent.iter().any(is_resent)
        })?;

        let nodes = &self.run.trace.nodes;
        let words = format!(
            "{} set this timer at {}, when it sent {} a message that never arrived.",
            nodes[lost.from], lost.sent, nodes[lost.to]
        );
        Some((Topic::Retry, words))
    }

    fn restart(&self, step: &Step<'_>) -> Option<(Topic, String)> {
        // A crash inside a callback leaves a state that no step has recorded.
        if self.run.before(step).next()?.is_cut_short {
            return None;
        }
        let has_data = self
            .run
            .before(step)
            .any(|earlier| !earlier.is_start() && earlier.writes());
        let topic = if has_data {
            Topic::Recovery
        } else {
            Topic::Other
        };
        Some((topic, String::new()))
    }
}

/// Whether two messages have the same types and variants, however deeply those are nested.
fn is_like(one: &TraceMessage, other: &TraceMessage) -> bool {
    fn names(message: &TraceMessage) -> impl Iterator<Item = &str> {
        let words = message
            .contents
            .split(|letter: char| !letter.is_alphanumeric());
        words.filter(|word| word.starts_with(char::is_uppercase))
    }
    names(one).next() == names(other).next()
        && BTreeSet::from_iter(names(one)) == BTreeSet::from_iter(names(other))
}

#[cfg(test)]
mod tests {
    use formats::sample::SampledRun;
    use serde_json::{Value, json};

    use super::*;

    /// A message from n0 to n1, sent by the callback that begins with the event `cause`.
    fn message(contents: &str, cause: usize, fate: &str) -> Value {
        json!({
            "from": 0, "to": 1, "sent": cause, "cause": cause, "fate": {"kind": fate},
            "label": contents, "contents": contents,
        })
    }

    fn last_topic(events: &[Value], messages: &[Value]) -> Option<Topic> {
        let trace = json!({
            "format": 3, "nodes": ["n0", "n1"], "calls": [], "spans": [], "end": 9,
            "events": events, "messages": messages,
        });
        let sampled = SampledRun::new(serde_json::from_value(trace).unwrap(), Vec::new());
        let run = &Run::of(&sampled);
        let topics = Topics {
            run,
            uses_disk: true,
        };
        Some(topics.of(run.steps.last()?)?.0)
    }

    #[test]
    fn a_retry_is_only_about_the_call_whose_message_was_lost() {
        let timer = |name: &str| {
            json!({
                "at": 0, "node": 0, "what": {"kind": "timer", "timer": name},
                "timers": [{"timer": name, "after": 1}],
            })
        };
        let retry_of = |call: u32| {
            last_topic(
                &[
                    timer("Retry(1)"),
                    timer("Retry(2)"),
                    timer(&format!("Retry({call})")),
                ],
                &[
                    message("Forward(1)", 0, "in-flight"),
                    message("Forward(2)", 1, "lost"),
                    message(&format!("Forward({call})"), 2, "in-flight"),
                ],
            )
        };
        assert_eq!(retry_of(1), Some(Topic::Other));
        assert_eq!(retry_of(2), Some(Topic::Retry));
    }

    #[test]
    fn a_duplicate_is_worth_a_question_only_if_it_is_a_write() {
        let event = |what: Value| json!({"at": 0, "node": 1, "what": what});
        let deliver = |index: usize| event(json!({"kind": "deliver", "message": index}));
        let write = event(json!({"kind": "write", "key": "a", "value": "1"}));
        let copies = [
            message("Put", 9, "in-flight"),
            message("Put", 9, "in-flight"),
        ];

        assert_eq!(last_topic(&[deliver(0), deliver(1)], &copies), None);
        assert_eq!(
            last_topic(&[deliver(0), write, deliver(1)], &copies),
            Some(Topic::RepeatedWrite)
        );
    }
}
