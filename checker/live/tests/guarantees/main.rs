//! The guarantees of `book/src/node-reference.md`, each tested in the simulator and in `live`.
//!
//! When you give nodes something new to observe, add a test here.
#![cfg(target_os = "linux")]

mod probe;
mod runtimes;
#[allow(dead_code, reason = "other tests use the rest")]
#[path = "../support/mod.rs"]
mod support;

use std::collections::BTreeSet;

use probe::samples;
use runtimes::Cluster;
use simulator::NodeId;

macro_rules! in_both_runtimes {
    ($($test:ident,)*) => {
        $(mod $test {
            #[test]
            fn simulated() {
                crate::runtimes::in_the_simulator(super::$test);
            }

            #[test]
            fn live() {
                crate::runtimes::on_a_real_network(super::$test);
            }
        })*
    };
}

in_both_runtimes! {
    ids_and_peers_survive_a_crash,
    a_call_works_as_a_request_id_across_nodes_and_restarts,
    only_the_first_reply_of_the_called_node_counts,
    the_clock_starts_at_zero_and_never_goes_back,
    random_numbers_differ_across_nodes_and_restarts,
    timers_fire_once_and_never_early,
    messages_to_itself_arrive_later_and_in_order,
    messages_to_itself_do_not_block_other_events,
    values_arrive_unchanged,
    a_large_message_does_not_displace_the_next_one,
    values_survive_a_crash_unchanged,
    a_crash_keeps_what_was_synced_before_a_reply,
}

fn number(cluster: &mut dyn Cluster, node: usize, experiment: &str) -> u64 {
    cluster.ask(node, experiment).parse().unwrap()
}

/// A program can take the number from a call's `Debug` text, and expect it to fit in a `u32`.
fn call_number(cluster: &mut dyn Cluster, node: usize) -> u32 {
    let text = cluster.ask(node, "call");
    let digits = text.strip_prefix("Call(").unwrap().trim_end_matches(')');
    digits.parse().unwrap()
}

fn ids_and_peers_survive_a_crash(cluster: &mut dyn Cluster) {
    let expected = format!("{:?}", (NodeId::new(1), [0, 2].map(NodeId::new)));
    assert_eq!(cluster.ask(1, "ids"), expected);
    cluster.crash_and_restart(1);
    assert_eq!(cluster.ask(1, "ids"), expected);
}

fn a_call_works_as_a_request_id_across_nodes_and_restarts(cluster: &mut dyn Cluster) {
    // If each node merely counted up from its own starting point, their next calls would be equal.
    let highest = (0..3).map(|node| call_number(cluster, node)).max().unwrap();
    for node in 0..3 {
        while call_number(cluster, node) < highest {}
    }

    for restarted in [0, 2, 0, 1] {
        for node in [0, 1, 2].repeat(10) {
            assert_eq!(cluster.ask(node, "write-once"), "written");
        }
        cluster.crash_and_restart(restarted);
    }
    assert_eq!(cluster.ask(1, "write-once"), "written");
}

fn only_the_first_reply_of_the_called_node_counts(cluster: &mut dyn Cluster) {
    assert_eq!(cluster.ask(0, "reply-to-all"), "first");
    assert_eq!(cluster.ask(0, "reply-to-all"), "first");
    assert_eq!(cluster.ask(0, "reply-elsewhere"), "done");

    cluster.crash_and_restart(0);
    assert_eq!(cluster.ask(0, "reply-to-all"), "first");
}

fn the_clock_starts_at_zero_and_never_goes_back(cluster: &mut dyn Cluster) {
    assert_eq!(number(cluster, 0, "started"), 0);

    let waited = number(cluster, 0, "measure-timer");
    let before = number(cluster, 0, "now");
    cluster.crash_and_restart(0);
    let restarted = number(cluster, 0, "started");
    let after = number(cluster, 0, "now");

    let times = [waited, before, restarted, after];
    assert!(times.is_sorted(), "{times:?}");
}

fn random_numbers_differ_across_nodes_and_restarts(cluster: &mut dyn Cluster) {
    let mut seen = BTreeSet::new();
    for node in [0, 1, 2].repeat(3) {
        assert!(seen.insert(number(cluster, node, "random")));
        cluster.crash_and_restart(node);
    }
}

fn timers_fire_once_and_never_early(cluster: &mut dyn Cluster) {
    assert_eq!(cluster.ask(0, "timers"), "zero, a, b, restarted");
    assert!(number(cluster, 0, "measure-timer") >= 20_000);
}

fn messages_to_itself_arrive_later_and_in_order(cluster: &mut dyn Cluster) {
    cluster.cut_off(0);
    assert_eq!(
        cluster.ask(0, "send-to-itself"),
        "0 from n0 later, 1 from n0 later, 2 from n0 later"
    );
}

fn messages_to_itself_do_not_block_other_events(cluster: &mut dyn Cluster) {
    assert_eq!(cluster.ask(0, "poll"), "done");
}

fn values_arrive_unchanged(cluster: &mut dyn Cluster) {
    for (name, sample) in samples() {
        let arrived = cluster.ask(0, &format!("send {name}"));
        assert_eq!(arrived, format!("{sample:?}"), "{name}");
    }
}

fn a_large_message_does_not_displace_the_next_one(cluster: &mut dyn Cluster) {
    assert_eq!(cluster.ask(0, "send-large"), "done");
}

fn values_survive_a_crash_unchanged(cluster: &mut dyn Cluster) {
    for (name, sample) in samples() {
        assert_eq!(cluster.ask(0, &format!("store {name}")), "stored");
        cluster.crash_and_restart(0);

        let loaded = cluster.ask(0, &format!("load {name}"));
        assert_eq!(loaded, format!("{:?}", Some(sample)), "{name}");
    }
}

fn a_crash_keeps_what_was_synced_before_a_reply(cluster: &mut dyn Cluster) {
    assert_eq!(cluster.ask(0, "change-disk"), "changed");
    assert_eq!(cluster.ask(0, "disk"), "list,unsynced [1, 4, 5] jello!");
    assert_eq!(cluster.ask(1, "disk"), " [] ");

    // The second restart reads the log that the first one has rewritten.
    for _ in 0..2 {
        cluster.crash_and_restart(0);
        assert_eq!(cluster.ask(0, "disk"), "list [1, 4] jello");
    }
}

/// A suite stores few keys, so such a design stays far below the simulator's limit for a callback.
#[test]
fn a_live_node_can_send_one_message_per_key_of_a_large_store() {
    runtimes::on_a_real_network(|cluster| assert_eq!(cluster.ask(0, "send-many"), "done"));
}
