//! A row as reports in JSON have it. Scripts read these words, so they do not follow the terminal's.

use formats::Time;
use formats::label::shorten;
use formats::list::MOST_LISTED;
use formats::trace::{Fate, Trace, TraceMessage};
use serde::Serialize;

use super::changes::elide;
use super::focus::Focus;
use super::input_words::{input, node_name, printed, timers};
use super::rows::Row;
use super::steps::{Input, Step, Steps, Writes};
use super::words::{named, words};

/// A row of a timeline: a callback and what it did, or a fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct JsonRow {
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
    /// If it ends a loop: how often that repeats.
    pub again: Vec<String>,
    /// Whether it is a fault or its end.
    pub is_fault: bool,
    /// Whether it is where the promise broke.
    pub is_wrong: bool,
    /// Whether rows are left out before it.
    pub follows_gap: bool,
}

/// The most changes, sends and printed lines of a row.
const MOST: usize = MOST_LISTED;
/// The maximum length of a value on the disk.
const WRITTEN: usize = 40;
/// The maximum length of a printed line.
const LINE: usize = 200;

impl JsonRow {
    pub(super) fn of(steps: &Steps<'_>, focus: &Focus, row: &Row) -> JsonRow {
        let (trace, step) = (&steps.trace, &steps[row.step]);
        let repeats = row.in_loop.iter().filter_map(|own| own.repeats.as_ref());
        JsonRow {
            at: step.at,
            node: node_name(trace, step),
            input: named(trace, &input(trace, step)),
            changes: some(trace, changes(step), "changes"),
            effects: some(trace, effects(trace, step), "messages and answers"),
            timers: some(trace, timers(step), "timers"),
            printed: some(
                trace,
                printed(step).map(|line| shorten(line, LINE)),
                "lines",
            ),
            again: repeats.map(|words| format!("↻ {words}")).collect(),
            is_fault: step.is_fault(),
            is_wrong: focus.wrong == Some(row.step),
            follows_gap: row.gap.is_some(),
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
    if step.has_known_changes() && !step.is_fault() && step.input != Input::Start {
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
