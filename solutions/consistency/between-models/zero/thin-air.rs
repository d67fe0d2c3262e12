//! One read of a value that nobody wrote, which breaks every model.

#[path = "../../../../exercises/consistency/between-models/src/api.rs"]
pub mod api;

use api::{History, X, client};

pub fn not_linearizable() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}

pub fn not_read_your_writes() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}

pub fn not_monotonic_reads() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}

pub fn not_monotonic_writes() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}

pub fn not_writes_follow_reads() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}

pub fn not_convergent() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}

pub fn not_sequential() -> History {
    vec![client(1).reads(X, 9, 0..=1)]
}
