use simulator::{Disk, Simulation, scenario, secs};

use super::*;
use basics::{DEADLINE, N0, N1, ask, get, put, simulate, value};
use replication::call_id;

#[path = "../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../partitions/database-sharded/src/tests/sharding.rs"]
mod sharding;

#[path = "../../../cap/database-stale-reads/src/tests/stale_reads.rs"]
mod stale_reads;

#[path = "../../../consistency/database-sessions/src/tests/tokens.rs"]
mod tokens;

#[path = "../../../coordination/database-consensus/src/tests/exactly_once.rs"]
mod exactly_once;

#[path = "../../../coordination/database-consensus/src/tests/promises.rs"]
mod promises;

#[path = "../../../challenges/database-transactions/src/tests/transactions.rs"]
mod transactions;

#[test]
fn a_repeated_write_does_not_undo_a_later_one() {
    let mut register = Register::default();
    let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
    for (id, request) in [first.clone(), second, first] {
        register.apply("x", &Command::Execute { id, request });
    }
    assert_eq!(register.entry.value, Some("b".into()));
}

fn replace_and_rebuild(sim: &mut Simulation<Database>, node: NodeId) {
    sim.replace(node);
    let is_done = |sim: &Simulation<Database>| sim.rebuilding().is_none();
    sim.run_until(is_done, DEADLINE).expect("no rebuild");
}

#[test]
fn a_write_outlives_every_machine() {
    simulate(3, |sim| {
        ask(sim, N1, put("a"));
        for node in sim.nodes() {
            replace_and_rebuild(sim, node);
        }
        assert_eq!(ask(sim, N0, get()), value("a"));
    });
}

#[test]
fn a_rebuild_reads_every_page_of_keys() {
    let key = |number: usize| format!("{number}{}", ".".repeat(50_000));
    let cluster = scenario(|_| Database::default()).nodes(3);
    cluster.check(move |sim| {
        for number in 0..8 {
            ask(sim, N1, Request::Put(key(number), "a".into()));
        }
        replace_and_rebuild(sim, N0);

        sim.isolate(N0);
        for number in 0..8 {
            assert_eq!(ask(sim, N0, Request::GetStale(key(number))), value("a"));
        }
    });
}

#[test]
fn a_page_of_keys_is_limited() {
    let mut disk = Disk::new();
    let ballot = Ballot {
        counter: 1,
        ..Ballot::default()
    };
    for number in 0..8 {
        acceptor::prepare(&mut disk, format!("{number}{}", ".".repeat(50_000)), ballot);
    }

    let first = listing::page_after(&disk, None);
    let second = listing::page_after(&disk, first.last().map(|(key, ..)| key.as_str()));
    assert_eq!(first.len(), 3);
    assert!(second[0].0.starts_with('3'));
}

#[test]
fn a_key_is_settled_only_with_its_copy_and_without_a_higher_promise() {
    let ballot = |counter| Ballot {
        counter,
        ..Ballot::default()
    };
    let (mut disk, mut register) = (Disk::new(), Register::default());
    let (id, request) = (call_id(1), put("a"));
    register.apply("x", &Command::Execute { id, request });
    let is_settled = |disk: &Disk| listing::is_settled(disk, "x", ballot(1), &register);

    acceptor::accept(&mut disk, "x".into(), ballot(1), register.clone());
    assert!(!is_settled(&disk));
    copies::save_if_newer(&mut disk, "x", &register.entry);
    assert!(is_settled(&disk));
    acceptor::prepare(&mut disk, "x".into(), ballot(2));
    assert!(!is_settled(&disk));
}

#[test]
fn settled_keys_cost_no_round_however_many_machines_are_replaced() {
    simulate(3, |sim| {
        for number in 0..100 {
            ask(sim, N1, Request::Put(number.to_string(), "a".into()));
        }
        sim.run_for(secs(1));

        for node in sim.nodes() {
            let before = sim.messages();
            replace_and_rebuild(sim, node);
            assert!(sim.messages() - before < 20);
        }
        assert_eq!(ask(sim, N0, Request::Get("99".into())), value("a"));
    });
}

#[test]
fn a_replacement_asks_a_silent_peer_less_and_less_often() {
    simulate(3, |sim| {
        sim.pause(N1);
        sim.replace(N0);
        sim.run_for(secs(60));
        assert!(sim.messages() < 30);

        sim.resume(N1);
        sim.run_for(secs(1));
        assert_eq!(sim.rebuilding(), None);
    });
}

#[test]
fn only_nodes_that_share_no_key_can_rebuild_together() {
    let partners_of_n0 = |nodes| {
        let can = |other: &usize| Database::can_rebuild_together(N0, NodeId::new(*other), nodes);
        Vec::from_iter((1..nodes).filter(can))
    };
    assert_eq!(partners_of_n0(9), [3, 4, 5, 6]);
    assert!(partners_of_n0(3).is_empty());
}

/// In the tests of earlier milestones, a start is a plain number.
impl From<u32> for Start {
    fn from(count: u32) -> Start {
        Start(count.into())
    }
}
