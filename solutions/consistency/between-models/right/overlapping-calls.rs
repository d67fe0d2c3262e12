//! Calls overlap wherever they can, and are listed client by client. Only the first history depends on real time.

#[path = "../../../../exercises/consistency/between-models/src/api.rs"]
pub mod api;

use api::{History, X, Y, client};

pub fn not_linearizable() -> History {
    vec![client(0).reads(Y, 0, 6..=9), client(7).writes(Y, 5, 0..=5)]
}

pub fn not_read_your_writes() -> History {
    vec![client(0).writes(Y, 5, 0..=5), client(0).reads(Y, 0, 5..=9)]
}

pub fn not_monotonic_reads() -> History {
    vec![
        client(0).reads(Y, 5, 0..=2),
        client(0).reads(Y, 0, 2..=4),
        client(7).writes(Y, 5, 1..=9),
    ]
}

pub fn not_monotonic_writes() -> History {
    vec![
        client(0).reads(X, 6, 0..=5),
        client(0).reads(Y, 0, 5..=9),
        client(7).writes(Y, 5, 0..=2),
        client(7).writes(X, 6, 2..=9),
    ]
}

pub fn not_writes_follow_reads() -> History {
    vec![
        client(0).reads(X, 6, 0..=5),
        client(0).reads(Y, 0, 5..=9),
        client(3).reads(Y, 5, 0..=2),
        client(3).writes(X, 6, 2..=9),
        client(7).writes(Y, 5, 0..=9),
    ]
}

pub fn not_convergent() -> History {
    vec![
        client(0).writes(Y, 5, 0..=5),
        client(0).reads(Y, 6, 5..=9),
        client(7).writes(Y, 6, 0..=5),
        client(7).reads(Y, 5, 5..=9),
    ]
}

pub fn not_sequential() -> History {
    vec![
        client(0).writes(Y, 5, 0..=5),
        client(0).reads(X, 0, 5..=9),
        client(7).writes(X, 6, 0..=5),
        client(7).reads(Y, 0, 5..=9),
    ]
}
