//! Seven histories, each with as few calls as possible.
//!
//! A history looks like this: `vec![client(1).writes(X, 7, 0..=2), client(2).reads(X, 7, 1..=3)]`.

#[path = "../../../../exercises/consistency/between-models/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: #[allow(unused_imports)]
// END SOLUTION
use api::{History, X, Y, client};

/// Keeps sequential consistency, and breaks linearizability.
pub fn not_linearizable() -> History {
    // BEGIN SOLUTION return the smallest history that is sequential, but not linearizable
    // A stale read. Only real time says that the write came first, and sequential consistency ignores real time.
    vec![client(1).writes(X, 1, 0..=1), client(2).reads(X, 0, 2..=3)]
    // END SOLUTION
}

/// Breaks read your writes, and keeps the other three session guarantees.
pub fn not_read_your_writes() -> History {
    // BEGIN SOLUTION return the smallest history that breaks only read your writes
    // The same stale read, but by the writer, which needs no clock to know what came first.
    vec![client(1).writes(X, 1, 0..=1), client(1).reads(X, 0, 2..=3)]
    // END SOLUTION
}

/// Breaks monotonic reads, and keeps the other three session guarantees.
pub fn not_monotonic_reads() -> History {
    // BEGIN SOLUTION return the smallest history that breaks only monotonic reads
    // The reader moves to a replica that is further behind. If it were the writer, it would miss its own write, too.
    vec![
        client(1).writes(X, 1, 0..=1),
        client(2).reads(X, 1, 2..=3),
        client(2).reads(X, 0, 4..=5),
    ]
    // END SOLUTION
}

/// Breaks monotonic writes, and keeps the other three session guarantees.
pub fn not_monotonic_writes() -> History {
    // BEGIN SOLUTION return the smallest history that breaks only monotonic writes
    // The second write overtakes the first. With one key, the reader would also see that key go back in time.
    vec![
        client(1).writes(X, 1, 0..=1),
        client(1).writes(Y, 1, 2..=3),
        client(2).reads(Y, 1, 4..=5),
        client(2).reads(X, 0, 6..=7),
    ]
    // END SOLUTION
}

/// Breaks writes follow reads, and keeps the other three session guarantees.
pub fn not_writes_follow_reads() -> History {
    // BEGIN SOLUTION return the smallest history that breaks only writes follow reads
    // A question, its answer, and a bystander. A client that played two parts would lose another guarantee.
    vec![
        client(1).writes(X, 1, 0..=1),
        client(2).reads(X, 1, 2..=3),
        client(2).writes(Y, 1, 4..=5),
        client(3).reads(Y, 1, 6..=7),
        client(3).reads(X, 0, 8..=9),
    ]
    // END SOLUTION
}

/// Keeps causal consistency, and breaks causal convergence.
pub fn not_convergent() -> History {
    // BEGIN SOLUTION return the smallest history that is causal, but not convergent
    // Each replica applies its own write first and the other's second, so they swap values and disagree forever.
    vec![
        client(1).writes(X, 1, 0..=1),
        client(2).writes(X, 2, 2..=3),
        client(1).reads(X, 2, 4..=5),
        client(2).reads(X, 1, 6..=7),
    ]
    // END SOLUTION
}

/// Keeps causal consistency and causal convergence, and breaks sequential consistency.
pub fn not_sequential() -> History {
    // BEGIN SOLUTION return the smallest history that is causal and convergent, but not sequential
    // The two sides of a partition. In any single order, one write comes first, and the other client would see it.
    vec![
        client(1).writes(X, 1, 0..=1),
        client(2).writes(Y, 1, 2..=3),
        client(1).reads(Y, 0, 4..=5),
        client(2).reads(X, 0, 6..=7),
    ]
    // END SOLUTION
}
