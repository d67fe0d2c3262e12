//! The tables `[[failure]]` of `exercise.toml`: hints by the broken promise and the kind of failure.

use formats::evidence::FailureKind;

use super::form::{Form, Value, optional, required};
use super::table::Table;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};

const KINDS: [(&str, FailureKind); 4] = [
    ("wrong-answer", FailureKind::WrongAnswer),
    ("missed-deadline", FailureKind::MissedDeadline),
    ("wrong-step", FailureKind::WrongStep),
    ("no-progress", FailureKind::NoProgress),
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
        required(
            "hint",
            Value::Text,
            "A hint that helps with every bug that can fail in this way.",
        ),
    ],
};

/// A hint for every failure of some promises and kinds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FailureHint {
    /// The promises that it is for; empty for all.
    pub promises: Vec<String>,
    /// The kinds that it is for; empty for all.
    pub kinds: Vec<FailureKind>,
    /// The hint.
    pub hint: String,
}

impl FailureHint {
    /// Whether it is for this failure. One without evidence has no kind.
    pub fn matches(&self, promise: &str, kind: Option<FailureKind>) -> bool {
        (self.promises.is_empty() || self.promises.iter().any(|own| own == promise))
            && (self.kinds.is_empty() || kind.is_some_and(|kind| self.kinds.contains(&kind)))
    }
}

pub(super) fn read(table: &Table) -> Option<FailureHint> {
    let kinds = table
        .optional_texts("kinds")
        .into_iter()
        .filter_map(|(written, span)| {
            let known = KINDS.iter().find(|(name, _)| *name == written);
            if known.is_none() {
                let names = KINDS.map(|(name, _)| name);
                let problem = Problem::new(
                    Code::BadValue,
                    format!("unknown kind of failure `{}`", written.escape_debug()),
                );
                let advice = did_you_mean(&written, names)
                    .unwrap_or_else(|| format!("write one of `{}`", names.join("`, `")));
                table.report(problem.at(table.source(), span, "").help(advice));
            }
            known.map(|(_, kind)| *kind)
        });
    Some(FailureHint {
        kinds: kinds.collect(),
        promises: table
            .optional_texts("promises")
            .into_iter()
            .map(|(text, _)| text)
            .collect(),
        hint: table.text("hint")?.0,
    })
}
