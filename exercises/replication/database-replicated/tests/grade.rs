//! How milestone 2 of the database is graded.

use database_replicated::{Database, api};
use simulator::Faults;

// No milestone uses all of it.
#[allow(dead_code)]
#[path = "../../../why-distribute/database/tests/specification/mod.rs"]
mod specification;

use specification::{
    Cluster, SINGLE_NODE, bad_network, crashes, lose_two_nodes_in_turn, partitions,
    unusual_keys_survive_a_power_failure,
};

const THREE_NODES: Cluster = Cluster {
    nodes: 3,
    tolerates_a_failure: true,
    ..SINGLE_NODE
};

#[test]
fn three_healthy_nodes_act_as_one_store() {
    THREE_NODES.search(Faults::none(), 40);
}

#[test]
fn any_one_node_may_be_unavailable() {
    THREE_NODES.random_script(40).check(lose_two_nodes_in_turn);
}

#[test]
fn late_and_repeated_messages_do_no_harm() {
    THREE_NODES.search(bad_network(), 160);
}

#[test]
fn partitions_and_pauses_cause_no_stale_reads() {
    THREE_NODES.search(partitions(), 200);
}

#[test]
fn any_key_survives_a_power_failure() {
    THREE_NODES
        .script()
        .check(unusual_keys_survive_a_power_failure);
}

#[test]
fn a_single_node_still_works() {
    SINGLE_NODE.search(crashes(), 30);
}

#[test]
fn three_nodes_act_as_one_store_despite_all_faults() {
    THREE_NODES.search_all_faults(1_000, 1_500);
}
