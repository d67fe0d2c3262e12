//! The steps against which there is evidence: a panic, or the statements of a broken assertion.
//!
//! No other step is marked. Whether a step is wrong depends on the design, which only its author knows.

use formats::analysis::CallSite;
use formats::assertion::{BrokenAssertion, Form, Statement};
use formats::trace::EventKind;

use super::Timeline;
use super::changes::plain;
use super::row::named;

/// A callback that panics, or breaks an assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Suspect {
    /// Its step.
    pub step: usize,
    /// The evidence, as a clause.
    pub reason: &'static str,
}

impl Timeline<'_> {
    /// The callback that panics, or breaks an assertion. Most runs have none.
    pub fn suspect(&self) -> Option<&Suspect> {
        self.suspect.as_ref().filter(|_| self.marks_suspect)
    }

    /// The same rows without marks, for when finding the mistake is the reader's task, or the code has none.
    #[must_use]
    pub fn without_suspect(mut self) -> Self {
        // The order of rows depends on the marks.
        if !self.marked().is_empty() {
            self.shown();
        }
        self.marks_suspect = false;
        self
    }

    pub(super) fn find_suspect(&self) -> Option<Suspect> {
        if let Some(assertion) = &self.assertion {
            return Some(Suspect {
                step: self.step_of(&assertion.last)?,
                reason: "it breaks an assertion",
            });
        }

        let step = self.wrong?;
        let mut later = self.trace.events.iter().skip(self.steps[step].event);
        let ends_inside = later
            .any(|event| event.node.is_some() && matches!(event.what, EventKind::Violation { .. }));
        ends_inside.then_some(Suspect {
            step,
            reason: "the run ends inside it",
        })
    }

    pub(super) fn is_suspect(&self, step: usize) -> bool {
        self.suspect().is_some_and(|suspect| suspect.step == step)
    }

    /// The steps with a mark, in order. Either of two conflicting statements may be the wrong one,
    /// but the records of a quorum conflict with nothing.
    pub fn marked(&self) -> Vec<usize> {
        let pair = self
            .assertion()
            .filter(|broken| !matches!(broken.form, Form::Quorum(_)));
        let first = pair.and_then(|broken| self.step_of(broken.earlier.first()?));
        let mut steps = Vec::from_iter(
            first
                .into_iter()
                .chain(self.suspect().map(|last| last.step)),
        );
        steps.dedup();
        steps
    }

    pub(super) fn is_marked(&self, step: usize) -> bool {
        self.marked().contains(&step)
    }

    fn assertion(&self) -> Option<&BrokenAssertion> {
        self.assertion.as_ref().filter(|_| self.marks_suspect)
    }

    /// The steps with the statements of the broken assertion.
    pub(super) fn assertion_steps(&self) -> Vec<usize> {
        let statements = self.assertion.iter().flat_map(BrokenAssertion::statements);
        statements
            .filter_map(|statement| self.step_of(statement))
            .collect()
    }

    pub(super) fn step_of(&self, statement: &Statement) -> Option<usize> {
        self.callbacks.get(statement.callback?).copied()
    }

    /// What a step says in the broken assertion.
    pub(super) fn statements(&self, step: usize) -> Vec<String> {
        let all = self
            .assertion()
            .into_iter()
            .flat_map(BrokenAssertion::in_words);
        all.filter(|(statement, _)| self.step_of(statement) == Some(step))
            .map(|(statement, words)| {
                named(
                    &self.trace,
                    &format!("line {} {}", statement.line, plain(&words)),
                )
            })
            .collect()
    }

    /// Where it says that.
    pub(super) fn statement_sites(&self, step: usize) -> impl Iterator<Item = CallSite> {
        let all = self
            .assertion()
            .into_iter()
            .flat_map(BrokenAssertion::statements);
        all.filter(move |statement| self.step_of(statement) == Some(step))
            .map(|statement| CallSite {
                callback: statement.callback.unwrap_or_default(),
                method: "assert".to_owned(),
                file: statement.file.clone(),
                line: statement.line,
            })
    }
}
