//! Rebuilds that wait for another node, and clusters that have lost two disks.

use super::cluster::{ALL, Cluster, copy};
use super::program::{self, REPLACEMENT};
use super::replacement::PROBE;
use crate::database::DESIGNS;

const KEYS: usize = 90;

fn await_whole(cluster: &Cluster) {
    for id in cluster.ids() {
        cluster.await_info(id, "can_lose_machine:yes");
    }
}

fn write(cluster: &Cluster, value: &str) {
    for key in 0..KEYS {
        cluster.ask(8, &format!("SET k{key} {value}"));
    }
}

#[track_caller]
fn assert_has(cluster: &Cluster, value: &str) {
    for key in 0..KEYS {
        assert_eq!(cluster.ask(0, &format!("GET k{key}")), value);
    }
}

#[test]
#[ignore = "slow: builds two programs"]
fn nine_nodes_repair_two_lost_disks_that_share_no_key_and_refuse_two_that_do() {
    for design in DESIGNS {
        let mut cluster = Cluster::running_with(&program::build_milestone(REPLACEMENT, design), 9);
        write(&cluster, "before");

        cluster.kill(&[0, 4]);
        cluster.replace(0);
        cluster.await_info(0, "rebuild_waits_for:n4\n");
        cluster.await_info(0, "replace it as well");
        cluster.replace(4);
        await_whole(&cluster);
        assert_has(&cluster, "before");

        // These writes have only two copies, and each replacement has some of them.
        cluster.kill(&[1, 5]);
        write(&cluster, "between");
        cluster.replace(5);
        cluster.replace(1);
        await_whole(&cluster);

        let recovered = cluster.path("recovered");
        cluster.kill(&[0, 2]);
        copy(&cluster.data(0), &recovered);
        cluster.replace(0);
        cluster.replace(2);
        cluster.await_info(8, "cannot rebuild n0 and n2 together so neither can start");

        cluster.kill(&[0]);
        copy(&recovered, &cluster.data(0));
        cluster.start(&[0]);
        await_whole(&cluster);
        assert_has(&cluster, "between");
    }
}

#[test]
fn a_program_that_says_nothing_about_its_keys_replaces_one_of_nine_at_a_time() {
    let mut cluster = Cluster::running_with(&PROBE, 9);
    cluster.kill(&[4]);
    cluster.replace(0);
    cluster.replace(4);
    for id in [0, 4, 8] {
        cluster.await_info(id, "so neither can start");
        cluster.await_info(id, "add `can_rebuild_together` to your code");
    }
}

#[test]
fn a_rebuild_that_needs_a_second_lost_disk_says_so_at_every_node() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.replace(1);
    cluster.await_info(1, "rebuild_progress:received");

    let old = cluster.path("old");
    cluster.kill(&[2]);
    copy(&cluster.data(2), &old);
    cluster.await_info(1, "peer_n2_reason");
    // The probe sends a message to each peer for this call.
    cluster.ask(1, "GET x");
    cluster.await_info(1, "rebuild_waits_for:n2\nrebuild_advice:Bring n2 back");
    cluster.node(1).expect("; it waits for n2");

    cluster.replace(2);
    for &id in ALL {
        cluster.await_info(id, "If the rebuild of n1 needs n2 it can never finish");
        cluster.node(id).expect(
            "bring n2 back on the folder that it last used. If that is lost, restore a backup.",
        );
    }
    cluster.await_info(2, "rebuild_progress:not started: n1 is still rebuilding");
    cluster.await_info(2, "rebuild_waits_for:n1\n");

    cluster.kill(&[2]);
    copy(&old, &cluster.data(2));
    cluster.start(&[2]);
    cluster.ask(1, "GET finish");
    for &id in ALL {
        cluster.await_info(id, "can_lose_machine:yes");
        assert!(!cluster.ask(id, "INFO").contains("rebuild_"));
    }
}
