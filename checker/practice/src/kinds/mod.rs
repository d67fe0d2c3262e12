//! The kinds of problems, one per file.
//!
//! To add a kind:
//!
//! 1. Write its file, and list its `KIND` here. Its function draws values from `Random`, and
//!    returns the statement, the answer, the worked answer, and the `Phrases` that a typed answer
//!    can contain. Texts are Markdown, as in a quiz.
//! 2. Draw the outcome first where you can, and then values that fit it. Otherwise, one answer
//!    tends to be far more common than the rest.
//! 3. Students can read the file, so do not compute the answer in the way that an exercise asks
//!    for. `verify` catches only copied lines.
//! 4. Add a solver that uses another method to `tests/keys/solvers.rs`, and the tempting shortcuts
//!    to `tests/keys/blind.rs`. Students get this folder, but not those tests.
//!
//! A test pins the exam of one seed, so a change to any statement fails until you update that
//! exam's version label.

mod availability;
mod hash_ring;
mod linearizability;
mod partition;
mod paxos;
mod quorum_read;
mod raft_commit;
mod raft_election;
mod retries;
mod tail_latency;
mod vector_clocks;

use crate::problem::{Kind, Problem};

/// Every kind of problem.
pub static KINDS: &[Kind] = &[
    availability::KIND,
    quorum_read::KIND,
    hash_ring::KIND,
    partition::KIND,
    linearizability::KIND,
    vector_clocks::KIND,
    paxos::KIND,
    raft_election::KIND,
    raft_commit::KIND,
    tail_latency::KIND,
    retries::KIND,
];

/// A statement as an exam's version label hashes it. Renaming events changes no answer, so a sheet
/// that release 0.1.6 printed must still match the key that its seed gives today.
pub(crate) fn hashed_statement(kind: &Kind, problem: &Problem) -> String {
    if kind.id == vector_clocks::KIND.id {
        vector_clocks::with_consecutive_letters(&problem.statement)
    } else {
        problem.statement.clone()
    }
}
