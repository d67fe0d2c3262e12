//! The milestones of the database: designs that expose nothing, on three nodes and on nine.

mod availability;
mod commands;

use std::fs;
use std::path::Path;
use std::process::Command;

use course::inlined::Inlined;

use crate::support::{Run, eventually, root};
use crate::{Tmux, connect, finish, solution, storm, with_code};

const FIRST: &str = "why-distribute/database";
const REPLICATED: &str = "replication/database-replicated";
const SHARDED: &str = "partitions/database-sharded";
const STALE_READS: &str = "cap/database-stale-reads";
const SESSIONS: &str = "consistency/database-sessions";
const CONSENSUS: &str = "coordination/database-consensus";
pub const TRANSACTIONS: &str = "challenges/database-transactions";

const LEADERLESS: &str = "src/lib.rs";
const LEADER: &str = "right/leader.rs";
pub const DESIGNS: [&str; 2] = [LEADERLESS, LEADER];

pub fn design(milestone: &str, file: &str) -> Command {
    with_code(
        milestone,
        &root().join("solutions").join(milestone).join(file),
    )
}

/// The design as a file that compiles in any folder.
fn single_file(milestone: &str, file: &str) -> String {
    let course = course::read(root()).unwrap();
    let exercise = course::select(&course, milestone.rsplit('/').next().unwrap()).unwrap();
    let design = Inlined::read(exercise, &exercise.solution.join(file)).unwrap();
    let code = design.source.text;
    code.replace("../../../..", root().to_str().unwrap())
}

#[test]
fn both_designs_of_the_first_three_milestones_weather_a_storm() {
    for (milestone, nodes) in [(FIRST, 3), (REPLICATED, 3), (SHARDED, 9)] {
        for file in DESIGNS {
            let (code, text) = storm(design(milestone, file), "1");
            println!("{text}");
            assert_eq!((code, text.matches("\n  n").count()), (0, nodes), "{file}");
        }
    }
}

/// Each design costs a build, and the last milestone's storm sends every kind of request.
#[test]
fn the_later_milestones_weather_a_storm() {
    for (milestone, file) in [
        (STALE_READS, LEADER),
        (SESSIONS, LEADERLESS),
        (TRANSACTIONS, LEADERLESS),
        (TRANSACTIONS, LEADER),
    ] {
        let (code, text) = storm(design(milestone, file), "1");
        println!("{text}");
        assert_eq!(code, 0, "{file}");
    }
}

#[test]
fn keys_survive_the_kill_of_each_of_nine_nodes() {
    let mut run = Run::start(&mut solution(SHARDED));
    let mut ask = run.client();
    let keys = ["x", "", "starts", "two words", "é/:"];

    for node in 0..9 {
        let value = node.to_string();
        for key in keys {
            assert_eq!(ask(&["SET", key, &value]), "+OK");
        }
        run.press(&format!("{node}k"), &format!("n{node} was killed"));
        for key in keys {
            assert_eq!(ask(&["GET", key]), value);
        }
        run.press("r", "is up");
    }

    run.supervisor.0.stdin.take();
    run.leaves_nothing();
}

#[test]
fn a_timeout_says_when_a_call_may_wait() {
    let mut run = Run::start(&mut solution(FIRST));
    run.press("2k", "n2 was killed");
    for port in [run.port, run.proxy] {
        let reply = eventually(|| {
            let reply = connect(port).unwrap().ask(&["SET", "x", "5"]).unwrap();
            (!reply.starts_with("-BUSY")).then_some(reply)
        });
        assert!(reply.contains("may wait while any node is down"), "{reply}");
    }
}

#[test]
fn a_missing_sync_on_nine_nodes_is_caught_and_replayed() {
    let code = single_file(SHARDED, LEADERLESS);
    let (before, after) = code.rsplit_once("disk.sync();").unwrap();
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("shards-forget-to-sync.rs");
    fs::write(&file, [before, after].concat()).unwrap();

    let (code, text) = storm(with_code(SHARDED, &file), "300");
    println!("{text}");
    assert!(code == 1 && text.contains("The simulator has replayed"));
    assert_eq!(finish(with_code(SHARDED, &file).arg("--replay")).0, 1);
    assert_eq!(finish(solution(SHARDED).arg("--replay")).0, 0);
}

#[test]
fn an_update_that_is_applied_twice_is_caught_and_replayed() {
    let code = single_file(CONSENSUS, LEADER);
    let (before, after) = code.split_once("Equal => Some(response.clone())").unwrap();
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("retries-are-applied-again.rs");
    fs::write(&file, [before, "Equal => None", after].concat()).unwrap();

    let (code, text) = storm(with_code(CONSENSUS, &file), "300");
    println!("{text}");
    assert!(code == 1 && text.contains("The simulator has replayed"));
    assert!(!text.contains("panicked"));
    assert_eq!(finish(with_code(CONSENSUS, &file).arg("--replay")).0, 1);
}

#[test]
fn a_port_that_leaves_no_room_for_nine_nodes_is_rejected() {
    let (code, text) = finish(solution(SHARDED).args(["--port", "65528"]));
    assert!(code == 2 && text.contains("at most 65527"), "{text}");
}

#[test]
#[ignore = "needs tmux"]
fn nine_nodes_fit_the_terminal() {
    let tmux = Tmux::start(&solution(SHARDED));
    tmux.screen_with("  up  ", 9);
    // There is no n9, so n8 stays selected.
    tmux.run(&["send-keys", "4k89c"]);

    let screen = tmux.screen_with("n8 is cut off", 1);
    println!("{screen}");
    assert!(screen.starts_with("database-sharded · live"));
    for words in [
        "> n8",
        "cut off from 8 nodes",
        "n4 was killed",
        "0-8 select",
    ] {
        assert!(screen.contains(words), "{words}");
    }
}
