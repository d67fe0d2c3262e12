//! Several wrong folders at a time, and the book's procedures for right ones.

use std::fs;

use rustix::process::Signal;

use super::PROGRAM;
use super::cluster::{ALL, Cluster, Process, copy};
use crate::support::eventually;

fn with_data() -> Cluster {
    let cluster = Cluster::running(&PROGRAM);
    assert_eq!(cluster.ask(0, "SET x old"), "+OK");
    cluster
}

#[test]
fn a_stopped_cluster_is_restored_as_a_whole_even_at_other_addresses() {
    let mut cluster = with_data();
    let backup = Cluster::new(&PROGRAM);
    cluster.kill(ALL);
    for &id in ALL {
        copy(&cluster.data(id), &backup.data(id));
    }
    cluster.start(ALL);
    cluster.settle();
    cluster.ask(0, "SET x new");

    cluster.kill(&[1]);
    cluster.refuses(1, &backup.data(1), "older folder");
    cluster.kill(ALL);
    for &id in ALL {
        copy(&backup.data(id), &cluster.data(id));
    }

    for mut restored in [cluster, backup] {
        restored.start(ALL);
        restored.settle();
        for &id in ALL {
            assert_eq!(
                restored.ask(id, &format!("GET x\nSET y {id}\nGET y")),
                format!("old\n+OK\n{id}")
            );
        }
    }
}

#[test]
fn two_empty_folders_form_no_cluster_beside_a_paused_node() {
    let mut cluster = with_data();
    cluster.kill(&[1, 2]);
    cluster.node(0).signal(Signal::STOP);
    let mut wrong = [1, 2].map(|id| cluster.spawn(id, &cluster.path(&format!("typo {id}"))));
    wrong[0].expect("listens on");
    assert!(
        cluster
            .ask_once(1, &["SET", "x", "new"])
            .contains("had no effect")
    );

    cluster.node(0).signal(Signal::CONT);
    for node in &mut wrong {
        node.expect_refusal("empty or missing");
    }
    cluster.start(ALL);
    assert_eq!(cluster.ask(1, "GET x"), "old");
}

#[test]
fn a_wrong_majority_does_not_stop_the_right_node() {
    let [mut cluster, mut foreign] = [with_data(), Cluster::running(&PROGRAM)];
    foreign.kill(ALL);
    let typos = [1, 2].map(|id| cluster.path(&format!("typo {id}")));

    for [first, second] in [typos, [1, 2].map(|id| foreign.data(id))] {
        cluster.kill(ALL);
        let mut wrong = [cluster.spawn(1, &first), cluster.spawn(2, &second)];
        wrong[0].expect("connected to n2");
        cluster.start(&[0]);
        wrong[0].expect("refuses n0");
        cluster.node(0).expect("refuses n1");

        drop(wrong);
        cluster.start(ALL);
        assert_eq!(cluster.ask(0, "GET x"), "old");
    }
}

#[test]
fn an_exact_copy_of_a_running_node_stops() {
    let mut cluster = with_data();
    let twin = cluster.path("twin");
    // The copy is merely older if the node has synced in the meantime.
    eventually(|| {
        copy(&cluster.data(1), &twin);
        let mut process = Process::spawn(cluster.command(1, &twin).args(["--listen", "127.0.0.2"]));
        process.expect_refusal("Nothing was changed");
        process
            .has_printed("already running as this node")
            .then_some(())
    });
    cluster.settle();
}

#[test]
fn a_node_acknowledges_nothing_once_its_folder_is_gone() {
    let mut cluster = with_data();
    cluster.kill(&[2]);
    assert_eq!(cluster.ask(0, "GET x"), "old");
    fs::remove_dir_all(cluster.data(1)).unwrap();
    assert_ne!(cluster.ask_once(0, &["SET", "x", "new"]), "+OK");
    cluster.take(1).expect_stop("deleted, moved or replaced");
}

#[test]
fn a_node_stops_if_a_backup_is_copied_over_its_log() {
    let mut cluster = with_data();
    let log = cluster.data(1).join("n1.disk");
    let backup = fs::read(&log).unwrap();
    cluster.kill(&[2]);
    assert_eq!(cluster.ask(0, "SET x newer"), "+OK");

    fs::write(&log, backup).unwrap();
    assert_ne!(cluster.ask_once(0, &["SET", "x", "newest"]), "+OK");
    cluster.take(1).expect_stop("deleted, moved or replaced");
}
