//! Nodes that keep their data: started one by one, or by `live --data`.

mod cluster;
mod deadlines;
mod drill;
mod folders;
mod handshake;
mod held_up;
mod hosts;
mod load;
mod memory;
mod mistakes;
mod program;
mod replacement;
mod replacement_storms;
mod reports;
mod resources;
mod restores;
mod sizes;
mod tails;
mod upgrade;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use self::cluster::{Cluster, copy};
use crate::protocol::settled;
use crate::support::Run;
use crate::{STORE, finish, solution};

static PROGRAM: LazyLock<PathBuf> = LazyLock::new(|| program::build("right/leader.rs"));

fn files(folder: &Path) -> BTreeMap<PathBuf, Option<Vec<u8>>> {
    let paths = fs::read_dir(folder)
        .into_iter()
        .flatten()
        .map(|entry| entry.unwrap().path());
    paths
        .map(|path| (path.clone(), fs::read(path).ok()))
        .collect()
}

#[track_caller]
fn assert_fails(command: &mut Command, expected_code: i32, words: &str) {
    let (code, text) = finish(command);
    println!("{text}\n");
    assert!(
        code == expected_code && text.replace('\n', " ").contains(words),
        "{code}: {text}"
    );
}

#[test]
fn nodes_start_in_any_order_and_keep_their_data() {
    let mut cluster = Cluster::new(&PROGRAM);
    let port = cluster.port(0);
    cluster.start(&[2, 0]);
    assert_eq!(
        settled(port, &format!("MSET x 1 y {}", "v".repeat(5_000))),
        ["+OK"]
    );
    cluster.kill(&[2, 0]);

    cluster.start(&[1, 2]);
    assert_eq!(settled(port + 1, "GET x"), ["1"]);

    let info = settled(port + 2, "INFO").join("\n");
    let size = info
        .lines()
        .find_map(|line| line.strip_prefix("disk_bytes:"));
    assert!(size.unwrap().parse::<u32>().unwrap() > 5_000, "{info}");
}

#[test]
fn a_folder_that_is_in_use_damaged_or_foreign_is_rejected_and_stays_untouched() {
    let mut cluster = Cluster::running(&PROGRAM);
    let data = &cluster.data(0);

    assert_fails(
        &mut cluster.command(0, data),
        5,
        "another process is using it",
    );
    cluster.kill(&[0, 1, 2]);

    let rejects = |id, data: &Path, words| {
        let before = files(data);
        assert_fails(&mut cluster.command(id, data), 5, words);
        assert!(files(data) == before, "{words}");
    };
    rejects(1, data, "it belongs to n0 of 3");
    rejects(0, data.parent().unwrap(), "it holds something else");

    let [log, owner] = ["n0.disk", "node.json"].map(|name| data.join(name));
    let [log_text, owner_text] = [&log, &owner].map(|file| fs::read_to_string(file).unwrap());
    let [history, watermark] = ["n0.history", "n0.watermark"].map(|name| data.join(name));
    let zeroed_from = |end: usize| log_text[..end].to_owned() + &"\0".repeat(log_text.len() - end);
    let first_line_end = log_text.find('\n').unwrap() + 1;
    let other_log = fs::read_to_string(cluster.data(1).join("n1.disk")).unwrap();
    for (file, damaged, words) in [
        (
            &log,
            Some(&*log_text.replace("starts", "starch")),
            "is damaged",
        ),
        (
            &log,
            Some(&log_text[..200]),
            "the end of the file is missing",
        ),
        (
            &log,
            Some(&zeroed_from(first_line_end)),
            "lacks data that had been synced",
        ),
        (
            &log,
            Some(&zeroed_from(first_line_end + 20)),
            "line 2 is damaged, and had been synced",
        ),
        (&log, Some(&other_log), "comes from another data folder"),
        (&history, None, "`n0.history` cannot be read: it is missing"),
        (&history, Some("{}"), "it is damaged"),
        (
            &watermark,
            None,
            "`n0.watermark` cannot be read: it is missing",
        ),
        (&log, Some(""), "line 1 is damaged"),
        (&log, None, "it is missing"),
        (
            &owner,
            Some(&owner_text[..20]),
            "`node.json` cannot be read",
        ),
        (&owner, Some(&owner_text.replace(": 3,", ": 9,")), "n0 of 9"),
        (&owner, Some(r#"{"format": 4}"#), "a newer release"),
        (&owner, Some(""), "missing or empty"),
        (&owner, None, "missing or empty"),
    ] {
        let original = fs::read(file).unwrap();
        match damaged {
            Some(text) => fs::write(file, text).unwrap(),
            None => fs::remove_file(file).unwrap(),
        }
        rejects(0, data, words);
        fs::write(file, original).unwrap();
    }
    cluster.start(&[0, 1]);
    cluster.ask(0, "GET x");
}

#[test]
fn a_wrong_command_line_creates_nothing() {
    let folder = tempfile::tempdir().unwrap();
    for (arguments, words) in [
        (
            "--id 0 --peers localhost --listen 0.0.0.0",
            "needs a secret",
        ),
        (
            "--id 0 --peers localhost --secret-file none",
            "cannot read `none`",
        ),
        (
            "--id 0 --peers localhost --secret-file /dev/null",
            "must hold one line",
        ),
        ("--id 1 --peers localhost", "there is no node 1"),
        ("--id 0 --peers 0.0.0.0", "not the address of a machine"),
        (
            "--id 0 --peers localhost:7002,localhost:7003",
            "`--peers` lists 2",
        ),
        (
            "--id 0 --peers localhost,localhost:7002,localhost:7001",
            "twice",
        ),
        ("--id 0 --peers localhost --storm", "unexpected argument"),
    ] {
        for name in ["init", "node"] {
            let mut command = Command::new(&*PROGRAM);
            command.current_dir(&folder).args([name, "--data", "data"]);
            assert_fails(command.args(arguments.split(' ')), 2, words);
        }
    }
    assert!(files(folder.path()).is_empty());
}

#[test]
fn live_keeps_its_data_only_in_a_folder_that_is_complete() {
    let folder = tempfile::tempdir().unwrap();
    let with_data = |exercise| {
        let mut command = solution(exercise);
        command.arg("--data").arg(folder.path());
        command
    };

    for (words, reply) in [(&["SET", "x", "5"][..], "+OK"), (&["GET", "x"], "5")] {
        let mut run = Run::start(&mut with_data(STORE));
        assert_eq!(run.client()(words), reply);
        run.press("0k1k2k", "n2 was killed");
        assert_fails(&mut with_data(STORE), 5, "another process is using it");
    }

    assert_fails(
        &mut with_data(crate::REGISTER),
        5,
        "in `replicated-kv`, but",
    );
    assert_fails(&mut with_data("cap/cp-register"), 2, "cannot restart");
    fs::remove_dir_all(folder.path().join("n1")).unwrap();
    assert_fails(&mut with_data(STORE), 5, "the data of n1 is missing");
}

#[test]
fn a_plain_run_of_the_exported_program_keeps_its_data() {
    let folder = tempfile::tempdir().unwrap();
    for (words, reply) in [(&["SET", "x", "5"][..], "+OK"), (&["GET", "x"], "5")] {
        let mut command = Command::new(&*PROGRAM);
        command.env("CARGO_MANIFEST_DIR", folder.path().join("checker/cluster"));
        let mut run = Run::start(&mut command);
        assert_eq!(run.client()(words), reply);

        run.supervisor.0.stdin.take();
        run.leaves_nothing();
    }
    assert!(folder.path().join("data/n0/n0.disk").exists());
}

#[test]
fn the_dashboard_shows_that_a_node_has_an_old_folder() {
    let folder = tempfile::tempdir().unwrap();
    let [data, backup] = ["data", "backup"].map(|name| folder.path().join(name));

    let mut run = Run::start(solution(STORE).arg("--data").arg(&data));
    run.press("1k", "n1 was killed");
    copy(&data.join("n1"), &backup);
    run.press("r", "n1 is up");
    run.press("2k", "n2 was killed");
    assert_eq!(run.client()(&["SET", "x", "5"]), "+OK");

    run.press("1k", "n1 was killed");
    copy(&backup, &data.join("n1"));
    run.press("r", "this node has an older folder than n0 remembers");
}
