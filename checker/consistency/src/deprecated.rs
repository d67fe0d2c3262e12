//! Methods that have successors. They keep their behavior, because released suites use them.

use simulator::suite_is_at_fault;

use crate::{Accesses, Causality, ConsistencyError, Guarantee};

impl Accesses {
    /// Asserts that the reads and writes are causally consistent.
    ///
    /// # Panics
    /// If [`causal`](Accesses::causal) returns an error.
    #[deprecated(note = "use `causal`, and panic with its error")]
    #[track_caller]
    pub fn assert_causal(&self, kind: Causality) {
        assert_consistent(self.causal(kind));
    }

    /// Asserts that the reads and writes keep a session guarantee.
    ///
    /// # Panics
    /// If [`session`](Accesses::session) returns an error.
    #[deprecated(note = "use `session`, and panic with its error")]
    #[track_caller]
    pub fn assert_session(&self, guarantee: Guarantee) {
        assert_consistent(self.session(guarantee));
    }
}

#[track_caller]
fn assert_consistent(result: Result<(), ConsistencyError>) {
    match result {
        Ok(()) => {}
        Err(ConsistencyError::Violated(inconsistency)) => panic!("{inconsistency}"),
        Err(ConsistencyError::Unsuited(unsuited)) => suite_is_at_fault(&unsuited),
    }
}
