//! Snapshots, and their transfer to a follower.

use simulator::{Simulation, secs};

use super::basics::{N0, N1, ask, get, put, simulate, value};
use super::leadership::elect;
use super::*;

#[test]
fn a_follower_that_is_far_behind_gets_a_snapshot() {
    simulate(3, |sim| {
        sim.crash(N1);
        ask(sim, N0, put("a"));
        // Reads fill the log, too, so the others discard the write's entry.
        for _ in 0..150 {
            ask(sim, N0, get());
        }

        sim.restart(N1);
        sim.run_for(secs(2));
        assert_eq!(ask(sim, N1, Request::GetStale("x".into())), value("a"));
    });
}

#[test]
fn a_large_store_arrives_in_bounded_pieces() {
    let mut store = Store::default();
    store.data = BTreeMap::from_iter((0..500).map(|key| (key.to_string(), "a".repeat(1_000))));
    let mut outgoing = transfer::Outgoing::new(raft::LogEnd::default(), store.clone());
    let mut incoming = transfer::Incoming::default();

    let mut received = 0;
    for step in 0..100 {
        let piece = outgoing.piece_at(received);
        assert!(size::bytes_of(&piece) < size::BYTES_PER_MESSAGE + 2_000);
        if step == 3 {
            // The follower restarts.
            incoming = transfer::Incoming::default();
        }

        match piece {
            Rpc::Piece {
                end,
                offset,
                records,
                ..
            } => {
                // Each piece arrives twice.
                incoming.add(end, offset, records.clone());
                received = incoming.add(end, offset, records);
            }
            Rpc::Snapshot {
                end,
                offset,
                store: last,
            } => {
                let whole = incoming.finish(end, offset, *last);
                assert!(whole.is_some_and(|whole| whole.data == store.data));
                return;
            }
            other => panic!("expected a piece, got {other:?}"),
        }
    }
    panic!("the transfer never ended");
}

#[test]
fn a_transfer_ends_despite_restarts_and_further_writes() {
    simulate(3, |sim| {
        let (leader, follower) = elect(sim);
        let large = "a".repeat(40_000);
        let write = |key: u64| Request::Put(key.to_string(), large.clone());
        sim.crash(follower);
        for key in 0..30 {
            ask(sim, leader, write(key));
        }

        sim.restart(follower);
        for step in 0..100 {
            ask(sim, leader, write(0));
            sim.run_for(ms(5));
            if step < 50 && step % 2 == 0 {
                sim.reboot(follower);
            }
        }

        let data = |node| &sim.node(node).expect("it is up").raft.store.data;
        assert!(data(follower) == data(leader));
    });
}

#[test]
fn one_slow_transfer_is_enough_although_the_leader_compacts() {
    simulate(3, |sim| {
        let (leader, follower) = elect(sim);
        let write = |key: u64| Request::Put(key.to_string(), "a".repeat(40_000));
        sim.crash(follower);
        for key in 0..30 {
            ask(sim, leader, write(key));
        }

        sim.delay(leader, follower, ms(100));
        sim.restart(follower);
        let applied =
            |sim: &Simulation<Database>, node| sim.node(node).expect("it is up").raft.applied();
        let mut snapshots = 0;
        for _ in 0..80 {
            let before = applied(sim, follower);
            ask(sim, leader, write(0));
            sim.run_for(ms(100));
            // A batch has only two of these entries.
            if applied(sim, follower) > before + 10 {
                snapshots += 1;
            }
        }

        assert_eq!(snapshots, 1);
        assert!(applied(sim, follower) + 5 > applied(sim, leader));
    });
}

#[test]
fn a_large_value_that_keeps_changing_does_not_grow_the_log() {
    simulate(1, |sim| {
        for key in 0..200 {
            ask(sim, N0, Request::Put(key.to_string(), "a".into()));
        }

        for _ in 0..50 {
            ask(sim, N0, put(&"a".repeat(10_000)));
            let bytes: usize = sim.disk_usage(N0).iter().map(|(_, bytes)| bytes).sum();
            assert!(bytes < 40_000, "the disk holds {bytes} bytes");
        }
    });
}
