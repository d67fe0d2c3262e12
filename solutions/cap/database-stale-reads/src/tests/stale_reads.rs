//! A stale read needs no other node.

use simulator::secs;

use super::basics::{N0, N1, ask, put, simulate, value};
use super::*;

#[test]
fn a_node_catches_up_and_then_serves_stale_reads_alone() {
    simulate(3, |sim| {
        sim.crash(N1);
        ask(sim, N0, put("a"));
        sim.restart(N1);
        sim.run_for(secs(5));

        sim.isolate(N1);
        sim.reboot(N1);
        assert_eq!(ask(sim, N1, Request::GetStale("x".into())), value("a"));
    });
}
