//! Seven histories, each with as few calls as possible.
//!
//! A history looks like this: `vec![client(1).writes(X, 7, 0..=2), client(2).reads(X, 7, 1..=3)]`.

pub mod api;

#[allow(unused_imports)]
use api::{History, X, Y, client};

/// Keeps sequential consistency, and breaks linearizability.
pub fn not_linearizable() -> History {
    todo!("return the smallest history that is sequential, but not linearizable")
}

/// Breaks read your writes, and keeps the other three session guarantees.
pub fn not_read_your_writes() -> History {
    todo!("return the smallest history that breaks only read your writes")
}

/// Breaks monotonic reads, and keeps the other three session guarantees.
pub fn not_monotonic_reads() -> History {
    todo!("return the smallest history that breaks only monotonic reads")
}

/// Breaks monotonic writes, and keeps the other three session guarantees.
pub fn not_monotonic_writes() -> History {
    todo!("return the smallest history that breaks only monotonic writes")
}

/// Breaks writes follow reads, and keeps the other three session guarantees.
pub fn not_writes_follow_reads() -> History {
    todo!("return the smallest history that breaks only writes follow reads")
}

/// Keeps causal consistency, and breaks causal convergence.
pub fn not_convergent() -> History {
    todo!("return the smallest history that is causal, but not convergent")
}

/// Keeps causal consistency and causal convergence, and breaks sequential consistency.
pub fn not_sequential() -> History {
    todo!("return the smallest history that is causal and convergent, but not sequential")
}
