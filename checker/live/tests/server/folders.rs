//! Several wrong folders at a time, and the book's procedures for right ones.

use std::fs;
use std::path::PathBuf;

use rustix::process::Signal;

use super::cluster::{ALL, Cluster, Process, REPLACE, copy};
use super::replacement::PROBE;
use super::{PROGRAM, assert_fails, files};
use crate::support::eventually;

fn with_data() -> Cluster {
    let cluster = Cluster::running(&PROGRAM);
    assert_eq!(cluster.ask(0, "SET x old"), "+OK");
    cluster
}

/// The folders that n1 and n2 get if `init` is run for them a second time.
fn new_folders(cluster: &Cluster) -> [PathBuf; 2] {
    [1, 2].map(|id| {
        let folder = cluster.path(&format!("new {id}"));
        cluster.init(id, &folder, &[]);
        folder
    })
}

#[test]
fn no_node_starts_on_a_disk_that_is_not_mounted() {
    for size in [1, 3] {
        let mut cluster = Cluster::running_with(&PROGRAM, size);
        cluster.ask(0, "SET balance 100");
        cluster.kill(&cluster.ids());

        let (mount_point, typo) = (cluster.path("mount point"), cluster.path("typo"));
        fs::create_dir_all(mount_point.join("lost+found")).unwrap();
        for id in cluster.ids() {
            cluster.refuses(id, &mount_point, "it is empty or missing");
            cluster.refuses(id, &typo, "run `init` with the same options");
        }

        cluster.start(&cluster.ids());
        assert_eq!(cluster.ask(0, "GET balance"), "100");
    }
}

#[test]
fn init_never_touches_a_folder_that_it_has_prepared() {
    let mut cluster = Cluster::new(&PROBE);
    for has_run in [false, true] {
        if has_run {
            cluster.start(ALL);
            cluster.ask(0, "GET x");
            cluster.kill(ALL);
        }

        let before = files(&cluster.data(0));
        for flags in [&[][..], &[REPLACE]] {
            let mut command = cluster.subcommand("init", 0, &cluster.data(0));
            assert_fails(command.args(flags), 5, "it is already the folder of n0");
        }
        assert!(files(&cluster.data(0)) == before);
    }
}

#[test]
fn a_minority_answers_stale_reads_but_writes_nothing_until_a_majority_is_up() {
    let mut cluster = Cluster::running_with(&PROGRAM, 9);
    let keys = Vec::from_iter(0..20);
    let for_each_key = |command: &str| {
        let lines = keys
            .iter()
            .map(|key| command.replace('#', &key.to_string()));
        Vec::from_iter(lines).join("\n")
    };
    cluster.ask(0, &for_each_key("SET # old"));
    let disk = cluster.data(0).join("n0.disk");
    // The leader design saves a commit soon after it has learned of it.
    let has_key = |key: &&i32| {
        let text = fs::read_to_string(&disk).unwrap();
        text.contains(&format!(r#"["{key}","old"]"#))
    };
    let key = keys.iter().find(has_key).unwrap().to_string();

    // These three are a whole group, and could commit writes by themselves.
    let (group, others) = ([0, 1, 2], [3, 4]);
    let before = eventually(|| {
        cluster.kill(&cluster.ids());
        let before = group.map(|id| files(&cluster.data(id)));
        cluster.start(&group);
        if cluster.ask(0, &format!("GETSTALE {key}")) == "old" {
            return Some(before);
        }
        cluster.start(&cluster.ids());
        cluster.settle();
        None
    });
    let refusal = cluster.ask_once(0, &["SET", &key, "new"]);
    assert!(
        refusal.starts_with("-BUSY") && refusal.contains("majority"),
        "{refusal}"
    );
    assert!(group.map(|id| files(&cluster.data(id))) == before);

    cluster.start(&others);
    assert_eq!(
        cluster.ask(0, &format!("GET {key}\nSET {key} new")),
        "old\n+OK"
    );
}

#[test]
fn a_stopped_cluster_is_restored_as_a_whole_even_at_other_addresses() {
    let mut cluster = with_data();
    let backup = Cluster::unprepared(&PROGRAM);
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
fn two_new_folders_form_no_cluster_beside_a_paused_node() {
    let mut cluster = with_data();
    cluster.kill(&[1, 2]);
    cluster.node(0).signal(Signal::STOP);
    let [first, second] = new_folders(&cluster);
    let mut wrong = [cluster.spawn(1, &first), cluster.spawn(2, &second)];
    wrong[0].expect("listens on");
    assert!(
        cluster
            .ask_once(1, &["SET", "x", "new"])
            .contains("had no effect")
    );

    cluster.node(0).signal(Signal::CONT);
    for node in &mut wrong {
        node.expect_refusal("a folder without data");
    }
    cluster.start(ALL);
    assert_eq!(cluster.ask(1, "GET x"), "old");
}

#[test]
fn a_wrong_majority_does_not_stop_the_right_node() {
    let [mut cluster, mut foreign] = [with_data(), Cluster::running(&PROGRAM)];
    foreign.kill(ALL);

    for [first, second] in [new_folders(&cluster), [1, 2].map(|id| foreign.data(id))] {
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
