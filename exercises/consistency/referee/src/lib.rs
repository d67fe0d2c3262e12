//! One scenario for ten registers: what clients do, what goes wrong, and what must hold anyway.

pub mod api;

// Import what you need: the exercise's page lists your tools.
use api::{History, Request};
use simulator::{Faults, Workload};

/// Returns the faults that may occur. The simulator decides where and when.
pub fn faults() -> Faults {
    todo!("declare what can go wrong; `Faults::none()` is a start")
}

/// Adds the requests of one run. It is called for every run, with other random numbers.
pub fn workload(w: &mut Workload<Request>) {
    let _ = w;
    todo!("send requests that give a wrong register the chance to show it")
}

/// Judges a run after its last call. To reject it, panic: with `assert!`, for example.
pub fn check(history: &History) {
    let _ = history;
    todo!("reject the history if it breaks the register's promise, and only then")
}
