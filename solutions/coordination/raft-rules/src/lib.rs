//! Raft's rules for logs: which candidate gets a vote, what a follower does with new entries, and what is committed.
//!
//! SOLUTION: All three serve one goal: an entry that was committed is in the log of every later leader. A majority has the
//! SOLUTION: entry, a majority elects the leader, and two majorities share a node. That node still has the entry, because
//! SOLUTION: `append` removes nothing without need, and `votes_for` refuses a candidate without it. The rules are in D.
//! SOLUTION: Ongaro and J. Ousterhout, "In search of an understandable consensus algorithm", USENIX ATC 2014: sections
//! SOLUTION: 5.4.1, 5.3 and 5.4.2, in the order of the functions. Section 5.4.3 has the proof.

#[path = "../../../../exercises/coordination/raft-rules/src/api.rs"]
pub mod api;

use api::{EntryId, Term};

/// Returns whether a node with this log may vote for a candidate whose log ends with the entry `last`.
pub fn votes_for(log: &[Term], last: EntryId) -> bool {
    // BEGIN SOLUTION decide whether the candidate may have the vote
    // STUB: let _ = (log, last);
    // Tuples are compared from left to right, so the index matters only if the terms are the same.
    let own_term = log.last().copied().unwrap_or(0);
    (last.term, last.index) >= (own_term, log.len())
    // END SOLUTION
}

/// A follower with this log receives `entries`, which come right after the entry `previous` in the leader's log.
///
/// Returns the index up to which the two logs are now known to be the same, or `None` if the follower refuses the entries.
pub fn append(log: &mut Vec<Term>, previous: EntryId, entries: &[Term]) -> Option<usize> {
    // BEGIN SOLUTION refuse the entries, or bring the log in line with them
    // STUB: let _ = (log, previous, entries);
    if !has(log, previous) {
        return None;
    }
    for (place, &term) in (previous.index..).zip(entries) {
        // Messages can be late. Then the log may already have these entries and others after them, which the leader may have
        // counted. So only an entry that differs is a reason to remove anything.
        if log.get(place).is_some_and(|&own| own != term) {
            log.truncate(place);
        }
        if place == log.len() {
            log.push(term);
        }
    }
    // Not the length of the log: what comes after the message may be from a leader that is gone.
    Some(previous.index + entries.len())
    // END SOLUTION
}

/// Returns the index up to which the log is committed, according to the leader of this term, whose log it is.
///
/// It was `committed` so far. For each follower, `stored` has the index up to which its log is known to be the same as the
/// leader's.
pub fn committed(log: &[Term], term: Term, committed: usize, stored: &[usize]) -> usize {
    // BEGIN SOLUTION say how much of the log can no longer be lost
    // STUB: let _ = (log, term, committed, stored);
    let mut stored: Vec<usize> = stored.iter().copied().chain([log.len()]).collect();
    stored.sort_unstable();
    // Everything from here to the end is a majority: two of three nodes, three of four, three of five.
    let on_majority = stored[(stored.len() - 1) / 2];
    // An older entry can be on a majority and still be overwritten, by a leader whose last entry has a term in between.
    match on_majority > committed && log[on_majority - 1] == term {
        true => on_majority,
        false => committed,
    }
    // END SOLUTION
}
// BEGIN SOLUTION

/// Whether the log has this entry.
fn has(log: &[Term], entry: EntryId) -> bool {
    // Index 0 is what comes before the first entry.
    entry.index == 0 || log.get(entry.index - 1) == Some(&entry.term)
}
// END SOLUTION
