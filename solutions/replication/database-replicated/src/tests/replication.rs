//! Any majority has the data.

use super::basics::{N0, N1, ask, get, put, simulate, value};
use super::*;

pub fn call_id(number: u64) -> CallId {
    CallId {
        node: 0,
        start: 1_u32.into(),
        number,
    }
}

#[test]
fn a_node_that_missed_a_write_learns_it_from_the_majority() {
    simulate(3, |sim| {
        sim.crash(N1);
        ask(sim, N0, put("a"));

        sim.crash(N0);
        sim.restart(N1);
        assert_eq!(ask(sim, N1, get()), value("a"));
    });
}
