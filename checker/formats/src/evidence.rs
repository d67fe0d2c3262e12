//! What a check knew about a failure, as data.

use serde::{Deserialize, Serialize};

/// The calls and nodes that a failure is about. Stories choose their rows by it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The way in which the promise was broken.
    pub kind: FailureKind,
    /// Indexes into the trace's calls. If the failure is about an answer, that call comes first.
    pub calls: Vec<usize>,
    /// Indexes into the trace's nodes, beginning with the node that broke the promise.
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
}
