//! Pre-vote and check quorum.

use simulator::{Simulation, secs};

use super::basics::{N0, ask, put, simulate};
use super::*;

/// Waits until three nodes have a leader and are idle. Returns the leader and a follower.
pub fn elect(sim: &mut Simulation<Database>) -> (NodeId, NodeId) {
    ask(sim, N0, put("a"));
    sim.run_for(secs(1));
    let leader = sim.nodes().into_iter().find(|node| leads(sim, *node));
    let leader = leader.expect("no leader");
    (leader, sim.others(leader)[0])
}

pub fn leads(sim: &Simulation<Database>, node: NodeId) -> bool {
    sim.node(node).is_some_and(|node| node.raft.is_leader())
}

#[test]
fn a_follower_that_cannot_receive_does_not_raise_the_term() {
    simulate(3, |sim| {
        let (leader, follower) = elect(sim);
        let writes = sim.disk_writes();
        sim.cut(&sim.others(follower), &[follower]);
        sim.run_for(secs(5));
        sim.mend();
        sim.run_for(secs(1));

        assert!(leads(sim, leader));
        assert_eq!(sim.disk_writes(), writes, "a node saved a new term");
    });
}

#[test]
fn a_leader_that_cannot_receive_is_replaced() {
    simulate(3, |sim| {
        let (leader, follower) = elect(sim);
        sim.cut(&sim.others(leader), &[leader]);

        assert_eq!(ask(sim, follower, put("b")), Response::Done);
        assert!(!leads(sim, leader));
    });
}
