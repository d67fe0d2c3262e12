//! What a trace knows about the failure of its run, beyond the message.

use serde::{Deserialize, Serialize};

use crate::assertion::BrokenAssertion;
use crate::evidence::{Dependency, Evidence};

/// The facts of a failure. Default: none, as in a run that passes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Failure {
    /// The calls and nodes that the check blames, unless it gave only a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub evidence: Option<Evidence>,
    /// For an isolation anomaly: transactions that must each precede the next, while the last must
    /// precede the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cycle: Vec<Dependency>,
    /// The line of the check's message that only a full report shows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aside: Option<String>,
    /// The first assertion that the nodes broke.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub assertion: Option<BrokenAssertion>,
    /// Where a node panicked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub panic_site: Option<PanicSite>,
    /// Whether an invariant became false only in the run's last callback, after the response that it blames.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub outlasts_response: bool,
    /// Whether it breaks a safety promise. Only the suite of a submission finds that out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub breaks_safety: bool,
}

/// The stack and the state of a node that panicked.
///
/// The stack depends on the compiler and its settings. Only the story that a reader gets on their
/// own machine has this; recordings and the records of a class do not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PanicSite {
    /// The index of the node.
    pub node: usize,
    /// The names of the reader's functions that were running, innermost first. Those that the
    /// compiler has inlined may be missing.
    pub functions: Vec<String>,
    /// The node's fields at the panic, as `name=value`, with long collections shortened. It is
    /// empty if the node could not be printed.
    pub state: String,
}

impl Failure {
    /// Returns whether nothing is known.
    pub fn is_empty(&self) -> bool {
        *self == Failure::default()
    }
}
