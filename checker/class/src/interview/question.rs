//! A question and its answer. Values are never shortened, because any part may matter.

use formats::Time;
use formats::label::Value;
use formats::micros::micros_in_words;
use formats::trace::{EventKind, ListPart, Trace, Write};

use super::disk::Disk;
use super::source::Excerpt;
use super::steps::Step;

/// A question, with its answer.
pub struct Question {
    /// The exercise's id.
    pub exercise: String,
    /// The test and the seed that repeat the run.
    pub scenario: String,
    pub seed: u64,
    /// The names of all nodes, and the index of the one in question.
    pub cluster: Vec<String>,
    pub node: usize,
    pub at: Time,
    /// What the node's own clock says.
    pub clock: Time,
    /// The node before the callback. For a restart, the memory is that before the crash.
    pub before: State,
    /// What the node handles; `None` for a restart.
    pub input: Option<Phrase>,
    /// What has led up to the input, in sentences.
    pub situation: String,
    /// The answer: what the callback did, the changes to its fields, and the state that it left.
    pub actions: Vec<Phrase>,
    pub changes: Vec<String>,
    pub after: State,
    /// What the callback did not do.
    pub non_actions: Vec<&'static str>,
    pub sets_timer: bool,
    /// The student's lines that handled it.
    pub source: Vec<Excerpt>,
}

/// All that a node has stored.
pub struct State {
    /// The names and `Debug` texts of its fields.
    pub fields: Vec<(String, String)>,
    pub disk: Disk,
}

/// Some words, followed by a value from the run.
pub struct Phrase {
    pub words: String,
    pub value: String,
}

fn phrase(words: impl Into<String>, value: &str) -> Phrase {
    Phrase {
        words: words.into(),
        value: value.to_owned(),
    }
}

/// The fields in a `Debug` text. Anything but a struct is shown as a whole.
pub fn fields(state: &str) -> Vec<(String, String)> {
    let value = Value::shallow(state);
    let named = value
        .parts
        .iter()
        .map(|(name, part)| Some((name.as_ref()?.text.to_owned(), part.text.to_owned())));
    match named.collect::<Option<Vec<_>>>() {
        Some(fields) if !fields.is_empty() => fields,
        _ => vec![("self".to_owned(), state.to_owned())],
    }
}

/// What a step handles, as the rest of a sentence that begins with its node.
pub fn input(trace: &Trace, step: &Step<'_>) -> Option<Phrase> {
    Some(match &step.input.what {
        EventKind::Request { call } => phrase(
            "receives this request from a client",
            &trace.calls[*call].request,
        ),
        EventKind::Disconnect { peer } => phrase(
            "learns of a broken connection",
            &format!("disconnected from {peer}"),
        ),
        EventKind::Timer { timer } => phrase("handles this timer", timer),
        _ => {
            let message = step.received?;
            let sender = &trace.nodes[message.from];
            phrase(
                format!("receives this message from {sender}"),
                &message.contents,
            )
        }
    })
}

/// What a step does, grouped by kind: disk, replies, messages, timers.
pub fn actions(trace: &Trace, step: &Step<'_>) -> Vec<Phrase> {
    let on_disk = step.disk_events.iter().map(|event| disk_action(event));
    let mut actions = Vec::from_iter(on_disk);

    for call in step
        .callback
        .answered
        .iter()
        .map(|call| &trace.calls[*call])
    {
        let words = format!("Replies to the client's {} with", call.request);
        actions.push(phrase(words, call.response.as_deref().unwrap_or_default()));
    }
    for copies in step
        .sent
        .chunk_by(|one, other| one.contents == other.contents)
    {
        let receivers = Vec::from_iter(copies.iter().map(|copy| &*trace.nodes[copy.to]));
        actions.push(phrase(
            format!("Sends to {}:", receivers.join(", ")),
            &copies[0].contents,
        ));
    }
    for timer in &step.input.timers {
        let words = match timer.after {
            Some(after) => format!("Sets a timer ({} in this run):", micros_in_words(after)),
            None => "Cancels the timer".to_owned(),
        };
        actions.push(phrase(words, &timer.timer));
    }
    actions
}

/// What a step does not do. Both the trace and the recorded calls must lack the action.
pub fn non_actions(step: &Step<'_>) -> Vec<&'static str> {
    let syncs = step.disk_events.contains(&&EventKind::Sync);
    let kinds = [
        (step.writes(), "write", "Writes nothing to its disk"),
        (syncs, "sync", "Does not sync its disk"),
        (step.replies(), "reply", "Does not reply to a client"),
        (!step.sent.is_empty(), "send", "Sends nothing to any node"),
        (step.sets_timer(), "set_timer", "Sets no timer"),
    ];
    kinds
        .into_iter()
        .filter(|(is_traced, method, _)| !is_traced && !step.methods.contains(method))
        .map(|(_, _, words)| words)
        .collect()
}

fn disk_action(event: &EventKind) -> Phrase {
    let EventKind::Write(Write { key, part, value }) = event else {
        return phrase("Syncs its disk", "");
    };
    match (part, value) {
        (None, Some(value)) => phrase(format!("Writes {key:?} to its disk:"), value),
        (None, None) => phrase(format!("Removes {key:?} from its disk"), ""),
        (Some(_), Some(item)) => phrase(format!("Appends to {key:?} on its disk:"), item),
        (Some(ListPart::Entry(length) | ListPart::Tail(length)), None) => phrase(
            format!("Truncates {key:?} on its disk to length {length}"),
            "",
        ),
    }
}
