//! The tables `[[failure]]` of `exercise.toml`: hints by the broken promise, the kind of failure,
//! the faults and the shape of the history.

use formats::Family;
use formats::evidence::FailureKind;

use super::form::{Form, Value, optional, required};
use super::table::Table;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};
use crate::model::{FailureHint, HistoryFact};

const KINDS: [(&str, FailureKind); 4] = [
    ("wrong-answer", FailureKind::WrongAnswer),
    ("missed-deadline", FailureKind::MissedDeadline),
    ("wrong-step", FailureKind::WrongStep),
    ("no-progress", FailureKind::NoProgress),
];

const FAULTS: [(&str, Family); 7] = [
    ("loss", Family::Loss),
    ("duplication", Family::Duplicate),
    ("delay", Family::Delay),
    ("partition", Family::Partition),
    ("crash", Family::Crash),
    ("pause", Family::Pause),
    ("clock", Family::Clock),
];

const FACTS: [(&str, HistoryFact); 8] = [
    ("single-call", HistoryFact::SingleCall),
    ("ignored-call", HistoryFact::IgnoredCall),
    ("local-answer", HistoryFact::LocalAnswer),
    ("changed-answer", HistoryFact::ChangedAnswer),
    ("concurrent-calls", HistoryFact::ConcurrentCalls),
    ("restart", HistoryFact::Restart),
    ("lost-write", HistoryFact::LostWrite),
    ("repeated-message", HistoryFact::RepeatedMessage),
];

pub(super) static FAILURE: Form = Form {
    keys: &[
        optional(
            "promises",
            Value::Texts,
            "The promises that it is for, in the words of the suite. Default: all.",
        ),
        optional(
            "kinds",
            Value::Texts,
            "The kinds of failure that it is for: `wrong-answer`, `missed-deadline`, `wrong-step` or `no-progress`. Default: all.",
        ),
        optional(
            "faults",
            Value::Texts,
            "The faults of which the story must have at least one: `loss`, `duplication`, `delay`, `partition`, `crash`, \
             `pause` or `clock`. Default: it needs none.",
        ),
        optional(
            "history",
            Value::Texts,
            "The facts that must all hold in the story: `single-call`, `ignored-call`, `local-answer`, `changed-answer`, \
             `concurrent-calls`, `restart`, `lost-write` or `repeated-message`. Default: none.",
        ),
        required(
            "hint",
            Value::Text,
            "A hint that helps with every bug that can fail in this way.",
        ),
    ],
};

pub(super) fn read(table: &Table) -> Option<FailureHint> {
    Some(FailureHint {
        kinds: named(table, "kinds", "kind of failure", &KINDS),
        faults: named(table, "faults", "fault", &FAULTS),
        history: named(table, "history", "fact", &FACTS),
        promises: table
            .optional_texts("promises")
            .into_iter()
            .map(|(text, _)| text)
            .collect(),
        hint: table.text("hint")?.0,
    })
}

/// The values whose names are listed under `key`. Unknown names are reported.
fn named<T: Copy>(table: &Table, key: &'static str, noun: &str, known: &[(&str, T)]) -> Vec<T> {
    let mut values = Vec::new();
    for (written, span) in table.optional_texts(key) {
        if let Some((_, value)) = known.iter().find(|(name, _)| *name == written) {
            values.push(*value);
            continue;
        }

        let names = Vec::from_iter(known.iter().map(|(name, _)| *name));
        let message = format!("unknown {noun} `{}`", written.escape_debug());
        let advice = did_you_mean(&written, names.iter().copied())
            .unwrap_or_else(|| format!("write one of `{}`", names.join("`, `")));
        let problem = Problem::new(Code::BadValue, message);
        table.report(problem.at(table.source(), span, "").help(advice));
    }
    values
}
