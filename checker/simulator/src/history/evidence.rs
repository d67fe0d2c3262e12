//! What a search has found out about a history that no order explains.

/// The promise that the history was checked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Promise {
    Linearizability,
    SequentialConsistency,
}

/// The result of the search, in terms of the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Evidence {
    pub(super) promise: Promise,
    /// The part of the object, if there are several.
    pub(super) key: Option<String>,
    /// How many calls concerned this part.
    pub(super) calls: usize,
    pub(super) unexplained: usize,
    /// The model's answer to the unexplained call, unless it was only acknowledged.
    pub(super) answer: Option<String>,
    pub(super) possible: Vec<String>,
    pub(super) enough: Vec<usize>,
    pub(super) happened_after_all: Option<usize>,
    pub(super) steps: u64,
    pub(super) explanation_steps: u64,
}
