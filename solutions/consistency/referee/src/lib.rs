//! One scenario for ten registers: what clients do, what goes wrong, and what must hold anyway.
//!
//! SOLUTION: Nothing here aims at a particular bug. The scenario varies all that the contract leaves open, and checks exactly
//! SOLUTION: what it promises. That is why it would also catch a ninth design.

#[path = "../../../../exercises/consistency/referee/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: // Import what you need: the exercise's page lists your tools.
// STUB: use api::{History, Request};
// STUB: use simulator::{Faults, Workload};
use api::{History, NODES, Request, Response};
use simulator::history::register::{Answer, Operation};
use simulator::history::{Meaning, Register};
use simulator::{Faults, Workload, ms};
// END SOLUTION

/// Returns the faults that may occur. The simulator decides where and when.
pub fn faults() -> Faults {
    // BEGIN SOLUTION declare what can go wrong; `Faults::none()` is a start
    // Delays and outages are short, so that clients are still there to see the damage.
    Faults::none()
        .loss(0.08)
        .duplication(0.1)
        .delay(ms(1)..ms(30))
        .crashes(1)
        .down_for(ms(2)..ms(15))
        .lose_unsynced()
        .skew(ms(50))
    // END SOLUTION
}

/// Adds the requests of one run. It is called for every run, with other random numbers.
pub fn workload(w: &mut Workload<Request>) {
    // BEGIN SOLUTION send requests that give a wrong register the chance to show it
    // STUB: let _ = w;
    for _ in 0..w.size() {
        // Values must differ for a read to show which write it saw, and repeat for a shortcut to be taken.
        let value = w.random().below(4);
        let request = *w.random().pick(&[Request::Write(value), Request::Read]);
        let client = w.random().below(3) as usize;
        let node = *w.random().pick(&NODES);
        w.ask(client, node, request);
        // Short gaps make calls overlap. Long ones let late messages arrive and crashed nodes restart.
        let gap = *w.random().pick(&[0, 0, 1, 1, 5, 30]);
        w.wait(ms(gap));
    }
    // END SOLUTION
}

/// Judges a run after its last call. To reject it, panic: with `assert!`, for example.
pub fn check(history: &History) {
    // BEGIN SOLUTION reject the history if it breaks the register's promise, and only then
    // STUB: let _ = history;
    let translated = history.translate(
        |request| match *request {
            Request::Write(value) => Some(Operation::Write(value)),
            Request::Read => Some(Operation::Read),
        },
        |_, response| match *response {
            Response::Written => Meaning::Answered(Answer::Done),
            Response::Value(value) => Meaning::Answered(Answer::Value(value)),
            // A refusal is a promise, and can be broken. A timeout promises nothing.
            Response::Refused => Meaning::DidNotHappen,
            Response::TimedOut => Meaning::MayHaveHappened,
        },
    );
    translated.assert_linearizable(Register::starting_with(0));
    // END SOLUTION
}
