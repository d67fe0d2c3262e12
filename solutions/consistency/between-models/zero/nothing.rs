//! Histories without calls, which keep every model.

#[path = "../../../../exercises/consistency/between-models/src/api.rs"]
pub mod api;

use api::History;

pub fn not_linearizable() -> History {
    vec![]
}

pub fn not_read_your_writes() -> History {
    vec![]
}

pub fn not_monotonic_reads() -> History {
    vec![]
}

pub fn not_monotonic_writes() -> History {
    vec![]
}

pub fn not_writes_follow_reads() -> History {
    vec![]
}

pub fn not_convergent() -> History {
    vec![]
}

pub fn not_sequential() -> History {
    vec![]
}
