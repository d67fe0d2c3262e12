//! `init --replace`, and the dashboard's key. The probe makes a rebuild last as long as a test needs.

use std::fs;
use std::io::Write;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use rustix::process::Signal;

use super::cluster::{ALL, Cluster, Process, REPLACE, copy};
use super::program::{self, REPLACEMENT};
use super::{PROGRAM, assert_fails, files};
use crate::protocol::settled;
use crate::support::{Run, eventually, root};
use crate::with_code;

pub static PROBE: LazyLock<PathBuf> =
    LazyLock::new(|| program::build_code(REPLACEMENT, include_str!("probe.rs")));

fn number(port: u16, key: &str) -> u64 {
    settled(port, &format!("GET {key}"))[0].parse().unwrap()
}

/// The call number and the time that a node shows after many calls.
fn call_and_time(port: u16) -> [u64; 2] {
    settled(port, &"GET call\n".repeat(5_000));
    ["call", "now"].map(|key| number(port, key))
}

#[track_caller]
fn assert_continues(port: u16, [call, time]: [u64; 2]) {
    assert!(number(port, "call") > call, "a call number is used again");
    assert!(number(port, "now") > time, "the clock has gone back");
}

pub fn finish_rebuild(cluster: &mut Cluster, id: u16) {
    cluster.ask(id, "GET finish");
    for &id in ALL {
        cluster.await_info(id, "can_lose_machine:yes");
    }
}

#[test]
fn incarnations_calls_and_the_clock_continue_until_no_original_is_left() {
    let mut cluster = Cluster::running(&PROBE);
    for (id, incarnation) in [(0, 1), (1, 1), (2, 1), (0, 2)] {
        let before = call_and_time(cluster.port(id));
        cluster.kill(ALL);
        cluster.start(&[(id + 1) % 3, (id + 2) % 3]);

        cluster.replace(id);
        assert_eq!(number(cluster.port(id), "incarnation"), incarnation);
        assert_continues(cluster.port(id), before);
        finish_rebuild(&mut cluster, id);
    }
}

#[test]
fn a_replacement_can_crash_or_be_lost() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.replace(1);
    assert_eq!(number(cluster.port(1), "incarnation"), 1);
    cluster.replace(1);
    assert_eq!(number(cluster.port(1), "incarnation"), 2);

    for rebuilding in ["yes", "no"] {
        if rebuilding == "no" {
            finish_rebuild(&mut cluster, 1);
        }
        cluster.kill(&[1]);
        cluster.start(&[1]);
        cluster.await_info(1, &format!("incarnation:2\nrebuilding:{rebuilding}"));
    }
    assert!(!cluster.node(1).has_printed("is rebuilding"));
}

#[test]
fn one_init_replaces_a_machine_once() {
    let mut cluster = Cluster::running(&PROBE);
    let [unmounted, snapshot] = ["unmounted", "snapshot"].map(|name| cluster.path(name));
    cluster.kill(&[1]);
    fs::remove_dir_all(cluster.data(1)).unwrap();
    cluster.init(1, &cluster.data(1), &[REPLACE]);
    copy(&cluster.data(1), &snapshot);
    cluster.start(&[1]);
    finish_rebuild(&mut cluster, 1);

    cluster.kill(&[1]);
    fs::create_dir(&unmounted).unwrap();
    cluster.refuses(1, &unmounted, "it is empty or missing");
    cluster.refuses(1, &snapshot, "has already seen replace this node");

    cluster.start(&[1]);
    assert_eq!(number(cluster.port(1), "incarnation"), 1);
}

#[test]
fn an_init_that_was_interrupted_can_be_run_again() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.kill(&[1]);
    fs::remove_dir_all(cluster.data(1)).unwrap();
    cluster.init(1, &cluster.data(1), &[REPLACE]);
    fs::write(cluster.data(1).join("node.json"), "").unwrap();

    cluster.refuses(1, &cluster.data(1), "run `init --replace` on an empty");
    cluster.init(1, &cluster.data(1), &[REPLACE]);
    cluster.start(&[1]);
    assert_eq!(number(cluster.port(1), "incarnation"), 1);
}

#[test]
fn info_and_the_logs_follow_a_rebuild() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.await_info(0, "incarnation:0\nrebuilding:no\ncan_lose_machine:yes");
    cluster.kill(&[1]);
    cluster.await_info(
        0,
        "machine:unknown\ncan_lose_machine_reason:n1 is not connected",
    );

    cluster.replace(1);
    cluster.node(1).expect("is rebuilding, as incarnation 1");
    cluster.node(0).expect("sees that n1 is rebuilding");
    for &id in ALL {
        cluster.await_info(id, "machine:no\ncan_lose_machine_reason:n1 is rebuilding");
    }

    // A node that is rebuilding counts as unavailable.
    cluster.kill(&[2]);
    cluster.await_info(0, "cluster_state:fail");
    cluster.start(&[2]);

    finish_rebuild(&mut cluster, 1);
    cluster.node(1).expect("has rebuilt in");
    cluster.node(0).expect("sees that n1 has rebuilt");
}

#[test]
fn a_rebuild_is_not_over_if_its_last_sync_fails() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.replace(1);
    let mut client = TcpStream::connect(("127.0.0.1", cluster.port(1))).unwrap();
    cluster.ask(1, "GET x");

    let mut node = cluster.take(1);
    node.signal(Signal::STOP);
    client.write_all(b"GET finish\n").unwrap();
    fs::remove_file(cluster.data(1).join("n1.disk")).unwrap();
    node.signal(Signal::CONT);
    node.expect_stop("run `init --replace` on an empty");
    assert!(!node.has_printed("has rebuilt"));
}

#[test]
fn an_old_machine_is_refused_even_after_every_peer_has_restarted_or_been_replaced() {
    let mut cluster = Cluster::running(&PROBE);
    let old = cluster.path("old");
    cluster.kill(&[0]);
    copy(&cluster.data(0), &old);

    for &id in ALL {
        cluster.replace(id);
        finish_rebuild(&mut cluster, id);

        cluster.kill(ALL);
        cluster.start(&[1, 2]);
        cluster.refuses(0, &old, "knows to have been replaced");
        cluster.start(&[0]);
    }
}

#[test]
fn a_replacement_waits_for_all_peers_and_for_an_earlier_rebuild() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.replace(0);
    cluster.ask(0, "GET x");
    cluster.kill(&[2]);

    cluster.replace(1);
    cluster.node(1).expect("n0 is still rebuilding");
    cluster.ask(0, "GET finish");
    cluster.node(1).expect("but cannot reach n2");
    cluster.await_info(1, "incarnation:unknown");

    cluster.start(&[2]);
    assert_eq!(number(cluster.port(1), "incarnation"), 1);
}

#[test]
fn the_flag_starts_no_new_cluster() {
    let mut cluster = Cluster::unprepared(&PROBE);
    for (id, flags) in [(0, &[REPLACE][..]), (1, &[REPLACE]), (2, &[])] {
        cluster.init(id, &cluster.data(id), flags);
    }
    cluster.start(ALL);
    cluster
        .node(0)
        .expect("for a new cluster, run `init` without that flag");
    cluster.node(2).expect("needs a majority");
}

#[test]
fn a_node_that_is_running_cannot_be_replaced_even_by_mistake() {
    let mut cluster = Cluster::running(&PROBE);
    let spare = cluster.path("spare");
    cluster.init(1, &spare, &[REPLACE]);
    let before = files(&spare);
    // First beside the original machine, and then beside its replacement.
    for incarnation in [0, 1] {
        let mut command = cluster.command(1, &spare);
        Process::spawn(command.args(["--listen", "127.0.0.2"]))
            .expect_refusal("To replace that node, stop it first");
        assert!(files(&spare) == before);
        assert_eq!(number(cluster.port(1), "incarnation"), incarnation);
        cluster.replace(1);
    }
}

#[test]
fn at_a_new_address_a_replacement_says_which_peer_to_restart() {
    let [mut cluster, elsewhere] = [Cluster::running(&PROBE), Cluster::unprepared(&PROBE)];
    let ports = [cluster.port(0), cluster.port(1), elsewhere.port(0)];
    let start =
        |id, data: &Path| Process::spawn(&mut program::command(&PROBE, "node", id, &ports, data));

    // The old machine keeps running until the peers have turned away from it.
    cluster.node(2).signal(Signal::STOP);
    cluster.await_info(0, "n2 is not connected");
    cluster.await_info(1, "n2 is not connected");
    elsewhere.init(2, &elsewhere.data(2), &[REPLACE]);
    let mut new = start(2, &elsewhere.data(2));
    let _peers = [0, 1].map(|id| {
        new.expect(&format!("restart n{id} with the new `--peers`"));
        cluster.kill(&[id]);
        start(id, &cluster.data(id))
    });
    assert_eq!(number(ports[2], "incarnation"), 1);

    cluster.node(2).signal(Signal::CONT);
    cluster.take(2).expect_stop("Keep this machine down");
}

#[test]
fn the_flag_is_rejected_where_it_cannot_work() {
    for (cluster, words) in [
        (Cluster::of_size(&PROBE, 1), "at least two other nodes"),
        (Cluster::unprepared(&PROGRAM), "from milestone 8 on"),
    ] {
        let mut command = cluster.subcommand("init", 0, &cluster.data(0));
        assert_fails(command.arg(REPLACE), 2, words);
        assert!(!cluster.data(0).exists());
    }
}

#[test]
fn a_replacements_folder_keeps_its_incarnation() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.replace(0);
    cluster.ask(0, "GET x");
    cluster.kill(&[0]);
    let data = cluster.data(0);

    let mut earlier = program::node(&PROGRAM, 0, cluster.port(0), &data);
    assert_fails(&mut earlier, 5, "belongs to a replacement");

    let owner = data.join("node.json");
    let text = fs::read_to_string(&owner).unwrap();
    fs::write(
        owner,
        text.replace("\"incarnation\": 1", "\"incarnation\": 2"),
    )
    .unwrap();
    cluster.refuses(0, &data, "its incarnation does not fit");
}

#[test]
fn code_that_does_not_rebuild_stops_before_it_joins() {
    let mut cluster = Cluster::running(&PROBE);
    cluster.kill(&[0]);
    cluster.init(0, &cluster.path("spare"), &[REPLACE]);
    let mut command = cluster.command(0, &cluster.path("spare"));
    Process::spawn(command.env("NEVER_REBUILDS", "1"))
        .expect_stop("`is_rebuilding` returned false");
    assert!(!cluster.node(1).has_printed("has rebuilt"));
}

/// Replaces n1 twice, and returns its incarnation.
fn press_the_key(command: &mut Command) -> u64 {
    let mut run = Run::start(command);
    let port = run.port + 1;
    for _ in 0..2 {
        let before = call_and_time(port);
        run.press("1x", "n1 is up");
        assert_continues(port, before);
    }

    run.press("2x", "n1 is still rebuilding");
    settled(port, "GET finish");
    run.expect("n1: has rebuilt");
    let info = || settled(run.port, "INFO replacement").join("\n");
    eventually(|| info().contains("can_lose_machine:yes").then_some(()));
    number(port, "incarnation")
}

#[test]
fn the_dashboard_replaces_a_node_with_and_without_data_folders() {
    let folder = tempfile::tempdir().unwrap();
    let dashboard = || {
        let mut command = Command::new(&*PROBE);
        command
            .current_dir(&folder)
            .env_remove("CARGO_MANIFEST_DIR");
        command
    };
    let probe = root().join("checker/live/tests/server/probe.rs");
    assert_eq!(press_the_key(&mut with_code(REPLACEMENT, &probe)), 2);

    for incarnation in [2, 4] {
        assert_eq!(
            press_the_key(dashboard().args(["--data", "data"])),
            incarnation
        );
        // The nodes hold locks until they have noticed that the supervisor is gone.
        let owner = fs::File::open(folder.path().join("data/n1/node.json")).unwrap();
        owner.lock().unwrap();
    }
    assert!(folder.path().join("data/n1-lost-4/n1.disk").exists());

    fs::remove_dir_all(folder.path().join("data/n1")).unwrap();
    let mut run = Run::spawn(dashboard().args(["--data", "data"]));
    run.expect("press x to replace it");
    run.press("1x", "n1 is up");
    assert_eq!(number(run.port + 1, "incarnation"), 5);
}
