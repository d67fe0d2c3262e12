use super::*;
use basics::{DEADLINE, N0, N1, ask, get, put, simulate, value};
use leadership::{elect, leads};
use replication::call_id;

#[path = "../../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../../replication/database-replicated/right/leader/tests/leadership.rs"]
mod leadership;

#[path = "../../../../partitions/database-sharded/src/tests/sharding.rs"]
mod sharding;

#[path = "../../../../cap/database-stale-reads/src/tests/stale_reads.rs"]
mod stale_reads;

#[path = "../../../../consistency/database-sessions/src/tests/tokens.rs"]
mod tokens;

#[path = "../../../../coordination/database-consensus/src/tests/exactly_once.rs"]
mod exactly_once;

#[path = "../../../../coordination/database-consensus/right/leader/tests/compaction.rs"]
mod compaction;

#[path = "../../../../challenges/database-transactions/src/tests/transactions.rs"]
mod transactions;

#[test]
fn a_write_outlives_every_machine() {
    simulate(3, |sim| {
        ask(sim, N1, put("a"));
        for node in sim.nodes() {
            sim.replace(node);
            let rebuilt = sim.run_until(|sim| sim.rebuilding().is_none(), DEADLINE);
            assert!(rebuilt.is_ok());
        }
        assert_eq!(ask(sim, N0, get()), value("a"));

        ask(sim, N1, put("b"));
        assert_eq!(ask(sim, N0, get()), value("b"));
    });
}

#[test]
fn replacing_a_follower_needs_no_election_timeout() {
    simulate(3, |sim| {
        let (leader, follower) = elect(sim);
        sim.replace(follower);
        sim.run_for(ms(240));

        assert!(leads(sim, leader));
        assert_eq!(sim.rebuilding(), None);
    });
}

#[test]
fn a_replacement_does_not_help_to_elect_a_node_that_is_behind() {
    simulate(3, |sim| {
        let (leader, _) = elect(sim);
        let [lost, behind] = sim.others(leader)[..] else {
            panic!("expected two followers");
        };
        sim.cut(&[leader], &[behind]);
        ask(sim, leader, put("b"));

        // The replacement learns both terms, and then the only copy of the write is cut off.
        sim.replace(lost);
        sim.run_for(ms(3));
        sim.isolate(leader);
        assert!(sim.ask(behind, get(), DEADLINE).is_err());

        sim.mend();
        assert_eq!(ask(sim, behind, get()), value("b"));
    });
}

#[test]
fn a_repeated_write_does_not_undo_a_later_one() {
    let mut store = Store::new(Placement::new(N0, 3));
    let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
    for (position, (id, request)) in (1..).zip([first.clone(), second, first]) {
        let command = Command::Call {
            id,
            request,
            oldest: id,
        };
        store.apply(command, position);
    }
    assert_eq!(store.get("x"), Some("b".into()));
}
