//! What a check knew about a failure, as data.

use serde::{Deserialize, Serialize};

use crate::Time;
use crate::event::EventKind;
use crate::trace::Trace;

/// The calls and nodes that a failure is about. Stories choose their rows by it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The way in which the promise was broken.
    pub kind: FailureKind,
    /// Indexes into [`Trace::calls`]. If the failure is about an answer, that call comes first.
    pub calls: Vec<usize>,
    /// Indexes into [`Trace::nodes`], beginning with the node that broke the promise.
    pub nodes: Vec<usize>,
    /// The peeks that the trace shows as calls, numbered among all calls and peeks of the run.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub peeks: Vec<usize>,
}

/// A transaction in a cycle, and why it must precede the next one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dependency {
    /// Its name in the text of the failure: `T1`.
    pub name: String,
    /// Its steps: `read x, append 1 to y`.
    pub operations: String,
    /// When it ran, and who sent it where: `1 ms – 5 ms, client 0 → n1`.
    pub call: String,
    /// The reason, as a sentence.
    pub reason: String,
}

/// The ways in which a promise can be broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FailureKind {
    /// A call got an answer that the contract rules out.
    WrongAnswer,
    /// A call was answered too late, or not at all.
    MissedDeadline,
    /// The last callback did something that the contract rules out.
    WrongStep,
    /// Something did not happen in time, such as an election.
    NoProgress,
}

impl Evidence {
    #[doc(hidden)]
    pub fn new(kind: FailureKind, calls: Vec<usize>, nodes: Vec<usize>) -> Evidence {
        Evidence {
            kind,
            calls,
            nodes,
            peeks: Vec::new(),
        }
    }

    /// Returns when the last of the cited calls was answered, if the failure is about a response.
    /// A check may go on after that, but no later call or fault can have caused the failure.
    #[doc(hidden)]
    pub fn complete_at(&self, trace: &Trace) -> Option<Time> {
        if !matches!(
            self.kind,
            FailureKind::WrongAnswer | FailureKind::MissedDeadline
        ) {
            return None;
        }
        let (failed, others) = self.calls.split_first()?;
        let answered = trace.calls.get(*failed)?.answered?;

        let others = others.iter().filter_map(|call| trace.calls.get(*call));
        let ends = others.map(|call| call.answered.unwrap_or(call.called));
        Some(ends.fold(answered, Time::max))
    }

    /// Returns the event that broke the promise, as an index into [`Trace::events`]. There is none if time ran out.
    pub fn event(&self, trace: &Trace) -> Option<usize> {
        trace
            .events
            .iter()
            .rposition(|event| match (self.kind, &event.what) {
                (
                    FailureKind::WrongAnswer | FailureKind::MissedDeadline,
                    EventKind::Reply { call },
                ) => self.calls.first() == Some(call),
                (FailureKind::WrongStep, _) => {
                    event.node.is_some() && Some(event.at) == trace.violation
                }
                _ => false,
            })
    }
}
