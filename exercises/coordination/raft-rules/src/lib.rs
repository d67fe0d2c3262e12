//! Raft's rules for logs: which candidate gets a vote, what a follower does with new entries, and what is committed.

pub mod api;

use api::{EntryId, Term};

/// Returns whether a node with this log may vote for a candidate whose log ends with the entry `last`.
pub fn votes_for(log: &[Term], last: EntryId) -> bool {
    let _ = (log, last);
    todo!("decide whether the candidate may have the vote")
}

/// A follower with this log receives `entries`, which come right after the entry `previous` in the leader's log.
///
/// Returns the index up to which the two logs are now known to be the same, or `None` if the follower refuses the entries.
pub fn append(log: &mut Vec<Term>, previous: EntryId, entries: &[Term]) -> Option<usize> {
    let _ = (log, previous, entries);
    todo!("refuse the entries, or bring the log in line with them")
}

/// Returns the index up to which the log is committed, according to the leader of this term, whose log it is.
///
/// It was `committed` so far. For each follower, `stored` has the index up to which its log is known to be the same as the
/// leader's.
pub fn committed(log: &[Term], term: Term, committed: usize, stored: &[usize]) -> usize {
    let _ = (log, term, committed, stored);
    todo!("say how much of the log can no longer be lost")
}
