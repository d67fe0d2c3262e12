//! A step in words, as reports in JSON have it.

use formats::Time;
use formats::label::{label, shorten};
use formats::micros::micros_in_words;
use formats::trace::{Fate, Trace, TraceMessage};
use serde::Serialize;

use super::changes::elide;
use super::message_words::words;
use super::steps::{Input, Step};
use super::writes::Writes;
use crate::escape::visible;

/// A row of a timeline: a callback and what it did, or a fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Row {
    /// When it happened, in microseconds.
    pub at: Time,
    /// The name of the node; empty for a fault of the network.
    pub node: String,
    /// What came in, or what the fault does.
    pub input: String,
    /// The fields that changed.
    pub changes: Vec<String>,
    /// What it wrote, synced, sent and answered.
    pub effects: Vec<String>,
    /// The timers that it set or canceled.
    pub timers: Vec<String>,
    /// What it printed or noted.
    pub printed: Vec<String>,
    /// The other nodes at which the same happened, and how often it happened again.
    pub again: Vec<String>,
    /// Whether it is a fault or its end.
    pub is_fault: bool,
    /// Whether it is where the promise broke.
    pub is_wrong: bool,
    /// Whether rows are left out before it.
    pub follows_gap: bool,
}

/// The most changes, sends and printed lines of a row.
const MOST: usize = 12;
/// The maximum length of a value on the disk.
const WRITTEN: usize = 40;
/// The maximum length of a printed line.
const LINE: usize = 200;

impl Row {
    pub(super) fn of(trace: &Trace, step: &Step) -> Row {
        let printed = step.notes.iter().flat_map(|note| note.lines());
        let timers = step.timers.iter().enumerate();
        let is_replaced = |index: usize| {
            step.timers[index + 1..]
                .iter()
                .any(|later| later.timer == step.timers[index].timer)
        };
        let timers = timers
            .filter(|(index, _)| !is_replaced(*index))
            .map(|(_, timer)| match timer.after {
                Some(after) => {
                    format!("sets {} in {}", label(&timer.timer), micros_in_words(after))
                }
                None => format!("cancels {}", label(&timer.timer)),
            });
        Row {
            at: step.at,
            node: step
                .node
                .map(|node| visible(&trace.nodes[node]))
                .unwrap_or_default(),
            input: named(trace, &input(trace, step)),
            changes: some(trace, changes(step), "changes"),
            effects: some(trace, effects(trace, step), "messages and answers"),
            timers: some(trace, timers, "timers"),
            printed: some(trace, printed.map(|line| shorten(line, LINE)), "lines"),
            again: Vec::new(),
            is_fault: step.is_fault(),
            is_wrong: false,
            follows_gap: step.follows_gap,
        }
    }
}

/// The changes in words. One that is in the same struct as the one before it leaves out the way there.
fn changes(step: &Step) -> impl Iterator<Item = String> {
    let mut last = None;
    // A tight row has room only for the first.
    let (back, others): (Vec<_>, Vec<_>) = step
        .changes
        .iter()
        .partition(|change| change.goes_back && change.after.is_some() && !step.is_fault());
    back.into_iter().chain(others).map(move |change| {
        let (words, parent) = (
            change.to_string(),
            change.path.rsplit_once('.').map(|(parent, _)| parent),
        );
        match std::mem::replace(&mut last, parent).filter(|last| Some(*last) == parent) {
            Some(parent) => words[parent.len()..].to_owned(),
            None => words,
        }
    })
}

/// Replaces ids like `n2` with the names that the scenario gives its nodes, and makes the text safe to print.
pub(super) fn named(trace: &Trace, text: &str) -> String {
    if trace.nodes.first().is_some_and(|name| name == "n0")
        && trace.nodes.iter().all(|name| name.starts_with('n'))
    {
        return visible(text);
    }
    let is_sign = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let pieces = text.split_inclusive(is_sign).flat_map(|piece| {
        let word = piece.trim_end_matches(is_sign);
        let index = word
            .strip_prefix('n')
            .and_then(|index| index.parse::<usize>().ok());
        let name = index
            .filter(|_| !trace.nodes.iter().any(|name| name == word))
            .and_then(|index| trace.nodes.get(index));
        [name.map_or(word, String::as_str), &piece[word.len()..]]
    });
    visible(&pieces.collect::<String>())
}

fn some(trace: &Trace, texts: impl IntoIterator<Item = String>, plural: &str) -> Vec<String> {
    let mut texts = texts.into_iter();
    let mut some: Vec<String> = texts
        .by_ref()
        .take(MOST)
        .map(|text| named(trace, &text))
        .collect();
    match texts.count() {
        0 => {}
        more => some.push(format!("({more} more {plural})")),
    }
    some
}

pub(super) fn input(trace: &Trace, step: &Step) -> String {
    if let Some(words) = &step.broken_assumption {
        return format!("crashes ({words})");
    }
    match &step.input {
        Input::Start => "starts".to_owned(),
        Input::Restart if step.changes_machine => "is replaced, with an empty disk".to_owned(),
        Input::Crash(_) if step.changes_machine => "loses its machine".to_owned(),
        Input::Restart if step.changes.is_empty() => "restarts as it was".to_owned(),
        Input::Restart => "restarts".to_owned(),
        Input::Call(call) => format!("call {}", trace.calls[*call].request),
        Input::Disconnect(peer) => format!("disconnected from {peer}"),
        Input::Timer(timer) => format!("timer {timer}"),
        Input::Crash(lost) if lost.is_empty() => "crashes".to_owned(),
        Input::Crash(lost) => format!("crashes, and loses its unsynced {}", keys(lost)),
        Input::Fault(words) => words.clone(),
        Input::Message(index) => {
            let message = &trace.messages[*index];
            let remark = match (message.copy_of, message.delayed) {
                (Some(_), _) => format!(" (a duplicate; sent at {})", message.sent),
                (None, Some(_)) => format!(" (late; sent at {})", message.sent),
                (None, None) => String::new(),
            };
            let since = match has_crashed_since(trace, message, step) {
                true => " (which has crashed since)",
                false => "",
            };
            format!(
                "{} from {}{since}{remark}",
                words(message),
                trace.nodes[message.from]
            )
        }
    }
}

fn has_crashed_since(trace: &Trace, message: &TraceMessage, step: &Step) -> bool {
    let between = message
        .cause
        .and_then(|cause| trace.events.get(cause..step.event));
    between
        .unwrap_or_default()
        .iter()
        .any(|event| event.node == Some(message.from) && event.what.takes_down())
}

/// Keys of a disk, in words.
pub(super) fn keys(keys: &[impl AsRef<str>]) -> String {
    let all: Vec<&str> = keys.iter().map(AsRef::as_ref).collect();
    shorten(&format!("`{}`", all.join("`, `")), 60)
}

fn effects(trace: &Trace, step: &Step) -> Vec<String> {
    let keys = |keys: &[String], writes: &Writes| {
        let value = |key: &String| match writes.value(key) {
            Some(value) => format!("`{key}`={}", elide(&value.replace('"', ""), WRITTEN)),
            None => format!("`{key}`"),
        };
        shorten(
            &Vec::from_iter(keys.iter().map(value)).join(", "),
            3 * WRITTEN,
        )
    };
    let mut effects = Vec::new();
    if !step.synced.is_empty() {
        effects.push(format!("syncs {}", keys(&step.synced, &step.synced_writes)));
    }
    if !step.unsynced.is_empty() {
        effects.push(format!(
            "writes {} (no sync)",
            keys(&step.unsynced, &step.unsynced_writes)
        ));
    }
    for call in step.answered.iter().map(|call| &trace.calls[*call]) {
        let response = call.response.as_deref().unwrap_or_default();
        effects.push(match step.input {
            Input::Call(own) if std::ptr::eq(&trace.calls[own], call) => {
                format!("answers {response}")
            }
            _ => format!("answers {} with {response}", call.request),
        });
    }
    effects.dedup();
    let mut sends: Vec<(String, Vec<String>)> = Vec::new();
    for index in &step.sent {
        let message = &trace.messages[*index];
        let (words, to) = (
            words(message),
            format!("{}{}", trace.nodes[message.to], fate(message)),
        );
        match sends
            .iter_mut()
            .rev()
            .take(MOST)
            .find(|(other, _)| *other == words)
        {
            Some((_, receivers)) => receivers.push(to),
            None => sends.push((words, vec![to])),
        }
    }
    let sends = sends
        .iter()
        .map(|(words, to)| format!("sends {words} to {}", shorten(&to.join(", "), 60)));
    effects.extend(sends);
    if step.is_whole && !step.is_fault() && step.input != Input::Start {
        match (step.has_changed(), step.has_spoken()) {
            (false, false) => effects.push("no change, sends nothing".to_owned()),
            (false, true) => effects.insert(0, "no change".to_owned()),
            (true, _) => {}
        }
    }
    effects
}

fn fate(message: &TraceMessage) -> &'static str {
    match message.fate {
        Fate::Lost => " ✕ lost",
        Fate::Cut(_) => " ✕ cut off",
        Fate::NodeDown(_) => " ✕ down",
        _ if message.delayed.is_some() => " (delayed)",
        Fate::Delivered(_) | Fate::InFlight => "",
    }
}
