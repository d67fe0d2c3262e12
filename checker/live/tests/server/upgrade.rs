//! A cluster gets a new program, under load.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;

use rustix::process::Signal;

use super::cluster::{ALL, Cluster};
use super::load::Load;
use super::{PROGRAM, assert_fails, program};
use crate::database::DESIGNS;
use crate::finish;
use crate::support::root;

/// A release's commit, and its last milestone.
type Release = (&'static str, &'static str);

/// The first release with `node`.
const RELEASE_0_1_5: Release = ("88bfe046", program::TRANSACTIONS);
/// The first release with `--replace`.
const RELEASE_0_1_6: Release = ("db54e465", program::REPLACEMENT);
/// The last release whose nodes send each other the secret.
const RELEASE_0_1_7: Release = ("3d876aac", program::REPLACEMENT);
const MANIFEST: &str = r#"
package = { name = "server", edition = "2024" }
[dependencies]
consistency.workspace = true
live = { path = "../../../checker/live", default-features = false }
serde.workspace = true
simulator.workspace = true
"#;

/// Builds the milestone entirely from the release's sources.
fn build_released(release: Release, design: &str) -> PathBuf {
    // All tests share one copy of those sources.
    static BUILT: Mutex<BTreeMap<(Release, String), PathBuf>> = Mutex::new(BTreeMap::new());
    let mut built = BUILT.lock().unwrap();
    let file = built.entry((release, design.to_owned()));
    file.or_insert_with(|| unpack_and_build(release, design))
        .clone()
}

fn unpack_and_build((commit, milestone): Release, design: &str) -> PathBuf {
    let course = Path::new(env!("CARGO_TARGET_TMPDIR")).join(commit);
    let package = course.join("solutions/released/server");
    let run = |command: &mut Command| {
        let (code, text) = finish(command);
        assert_eq!(code, 0, "{text}");
    };

    fs::create_dir_all(package.join("src")).unwrap();
    let unpack = format!("git archive {commit} | tar -x -C \"$0\"");
    run(Command::new("sh")
        .args(["-c", &unpack])
        .arg(&course)
        .current_dir(root()));

    let code = program::code_in(&course, milestone, design);
    let main = program::with_main(&code, &course.join("exercises/challenges").join(milestone));
    fs::write(package.join("src/main.rs"), main).unwrap();
    fs::write(package.join("Cargo.toml"), MANIFEST).unwrap();
    run(Command::new(env!("CARGO"))
        .args(["build", "--package=server", "--target-dir=target"])
        .current_dir(&course));

    let built = course.join(Path::new(design).file_stem().unwrap());
    fs::copy(course.join("target/debug/server"), &built).unwrap();
    built
}

/// Also checks that the node works with each peer, whichever program that runs.
fn restart(cluster: &mut Cluster, load: &Load, id: u16) {
    cluster.kill(&[id]);
    cluster.start(&[id]);
    for (paused, partner) in [((id + 1) % 3, (id + 2) % 3), ((id + 2) % 3, (id + 1) % 3)] {
        cluster.settle();
        cluster.node(paused).signal(Signal::STOP);
        load.expect_writes(&[id, partner]);
        cluster.node(paused).signal(Signal::CONT);
    }
}

/// A release has no `init`.
fn start_released(program: &Path) -> (Cluster, Load) {
    let mut cluster = Cluster::unprepared(program);
    cluster.start(ALL);
    cluster.settle();
    let load = Load::start(&cluster);
    load.expect_writes(ALL);
    (cluster, load)
}

#[test]
#[ignore = "slow: builds a release; needs git"]
fn a_cluster_of_0_1_5_is_stopped_and_upgraded() {
    for design in DESIGNS {
        let (mut cluster, load) = start_released(&build_released(RELEASE_0_1_5, design));
        cluster.back_up("backup");

        cluster.program = program::build(design);
        cluster.start(&[0, 1]);
        let new = cluster.path("new");
        cluster.init(2, &new, &[]);
        cluster.refuses(2, &new, "a folder without data");

        cluster.start(ALL);
        cluster.settle();
        load.expect_writes(ALL);
        cluster.kill(&[2]);
        cluster.refuses(2, &cluster.saved("backup", 2), "Nothing was changed");
        restart(&mut cluster, &load, 2);
        load.read_back(&cluster);
    }
}

#[test]
#[ignore = "slow: builds a release; needs git"]
fn milestone_7_of_0_1_5_moves_to_milestone_8_even_after_it_has_lost_a_disk() {
    for design in DESIGNS {
        let old = build_released(RELEASE_0_1_5, design);
        let (mut cluster, load) = start_released(&old);
        cluster.back_up("backup");

        cluster.program = program::build_milestone(program::REPLACEMENT, design);
        cluster.replace(2);
        cluster.start(ALL);
        cluster.await_info(2, "can_lose_machine:yes");

        cluster.kill(&[2]);
        cluster.refuses(2, &cluster.saved("backup", 2), "Nothing was changed");
        let mut released = program::node(&old, 2, cluster.port(0), &cluster.data(2));
        assert_fails(&mut released, 5, "a newer release wrote it");
        cluster.start(&[2]);
        load.read_back(&cluster);
    }
}

/// The changelog says to stop all nodes. An operator who has not read it must lose nothing, either.
#[test]
#[ignore = "slow: builds two releases; needs git"]
fn a_running_cluster_with_a_replacement_loses_nothing_even_if_it_is_upgraded_node_by_node() {
    let [quorums, leader] = DESIGNS;
    for (release, design) in [
        (RELEASE_0_1_6, quorums),
        (RELEASE_0_1_7, quorums),
        (RELEASE_0_1_7, leader),
    ] {
        let (mut cluster, load) = start_released(&build_released(release, design));
        cluster.kill(&[2]);
        fs::remove_dir_all(cluster.data(2)).unwrap();
        cluster.start_with(2, &["--replace"]);
        cluster.await_info(2, "can_lose_machine:yes");

        cluster.program = program::build_milestone(program::REPLACEMENT, design);
        for (id, serving) in [(0, &[1, 2][..]), (1, &[0, 1]), (2, ALL)] {
            cluster.kill(&[id]);
            cluster.start(&[id]);
            if id < 2 {
                cluster.node(id).expect("runs release 0.1.7 or earlier");
            }
            load.expect_writes(serving);
        }

        cluster.replace(0);
        cluster.await_info(0, "can_lose_machine:yes");
        load.read_back(&cluster);
    }
}

#[test]
#[ignore = "slow: builds four programs"]
fn milestone_7_moves_to_milestone_8_node_by_node_and_replaces_every_machine() {
    for design in DESIGNS {
        let mut cluster = Cluster::running(&program::build(design));
        let load = Load::start(&cluster);
        load.expect_writes(ALL);

        cluster.program = program::build_milestone(program::REPLACEMENT, design);
        restart(&mut cluster, &load, 0);
        cluster.await_info(0, "n1 runs a program that cannot replace a node");
        restart(&mut cluster, &load, 1);
        restart(&mut cluster, &load, 2);

        for &id in ALL {
            cluster.replace(id);
            cluster.await_info(id, "can_lose_machine:yes");
            load.expect_writes(ALL);
        }
        load.read_back(&cluster);
    }
}

#[test]
#[ignore = "slow: builds two programs"]
fn a_stored_type_gets_a_field_as_the_error_advises() {
    let [without_default, with_default] =
        ["hits: u64", "#[serde(default)] hits: u64"].map(|field| {
            let code = program::code_of(program::TRANSACTIONS, "right/leader.rs");
            let with_field = format!("pub struct Store {{ {field},");
            let code = code.replace("pub struct Store {", &with_field);
            program::build_code(program::TRANSACTIONS, &code)
        });
    let mut cluster = Cluster::running(&PROGRAM);
    // This is enough for a snapshot.
    cluster.ask(0, &"SET x 1\n".repeat(200));
    let load = Load::start(&cluster);

    cluster.kill(&[0]);
    cluster.program = without_default;
    cluster
        .spawn(0, &cluster.data(0))
        .expect_stop("mark it with `#[serde(default)]`");

    cluster.program = with_default;
    for &id in ALL {
        restart(&mut cluster, &load, id);
    }
    load.read_back(&cluster);
}
