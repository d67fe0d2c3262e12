//! How milestone 1 of the database is graded.

use database::{Database, api};
use simulator::Faults;

// No milestone uses all of it.
#[allow(dead_code)]
mod specification;

use specification::{
    Cluster, SINGLE_NODE, bad_network, crashes, old_messages_arrive_much_later,
    unusual_keys_survive_a_power_failure,
};

const THREE_NODES: Cluster = SINGLE_NODE.with_nodes(3);

#[test]
fn one_node_stores_and_deletes_values() {
    SINGLE_NODE.search(Faults::none(), 20);
}

#[test]
fn one_node_keeps_its_data_across_crashes() {
    SINGLE_NODE.search(crashes(), 60);
}

#[test]
fn any_node_serves_any_request() {
    THREE_NODES.search(Faults::none(), 60);
}

#[test]
fn calls_are_answered_despite_lost_messages() {
    THREE_NODES.search(Faults::none().loss(0.1).partitions(1), 60);
}

#[test]
fn late_and_repeated_messages_do_no_harm() {
    THREE_NODES.search(bad_network(), 200);
}

#[test]
fn any_key_survives_a_power_failure() {
    THREE_NODES.script().check(|sim| {
        unusual_keys_survive_a_power_failure(sim);
        old_messages_arrive_much_later(sim);
    });
}

#[test]
fn three_nodes_act_as_one_store_despite_all_faults() {
    THREE_NODES.search_all_faults(800, 600);
}
