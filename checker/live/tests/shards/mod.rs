//! The sharded store: shards move while clients use them.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::thread;

use crate::support::{Run, eventually, root};
use crate::{finish, solution, solution_file, storm, with_code};

pub const SHARDED: &str = "partitions/shard-migration";

/// Ends the writers even if the test fails.
struct Stop<'a>(&'a AtomicBool);

impl Drop for Stop<'_> {
    fn drop(&mut self) {
        self.0.store(true, SeqCst);
    }
}

/// Adds 1 to `a` with one `redis-cli` after another, and returns the totals. After a timeout it sends the same id again.
fn write(port: u16, first_id: usize, written: &AtomicUsize, is_over: &AtomicBool) -> Vec<usize> {
    let ids = (first_id..).take_while(|_| !is_over.load(SeqCst));
    ids.map(|id| {
        let line = format!("-c -p {port} INCRBY a 1 ID {id}");
        let total = eventually(|| {
            let (_, text) = finish(Command::new("redis-cli").args(line.split(' ')));
            let is_busy = ["TIMEOUT", "BUSY", "UNKNOWN"];
            let is_busy = is_busy.iter().any(|word| text.starts_with(word));
            (!is_busy).then(|| text.parse().expect(&text))
        });
        written.fetch_add(1, SeqCst);
        total
    })
    .collect()
}

#[test]
#[ignore = "needs redis-cli"]
fn every_write_of_redis_cli_counts_once_while_its_shard_moves() {
    let run = Run::start(&mut solution(SHARDED));
    let (written, is_over) = (&AtomicUsize::new(0), &AtomicBool::new(false));
    let mut totals: Vec<usize> = thread::scope(|scope| {
        let stop = Stop(is_over);
        let ports = [run.port, run.port + 1, run.port + 2, run.proxy];
        let writers: Vec<_> = (0..)
            .zip(ports)
            .map(|(index, port)| scope.spawn(move || write(port, index << 24, written, is_over)))
            .collect();
        for to in [1, 0, 1, 2, 1, 0, 2, 0].repeat(3) {
            assert_eq!(run.ask(to, &format!("MOVE a n{to}")), "OK");
            // Without `-c`, only the owner answers.
            assert!(!run.ask_once(to, "GET a").contains("MOVED"));
            let enough = written.load(SeqCst) + 2 * ports.len();
            let has_failed = || writers.iter().any(|writer| writer.is_finished());
            eventually(|| (written.load(SeqCst) >= enough || has_failed()).then_some(()));
        }
        drop(stop);
        let totals = writers.into_iter().map(|writer| writer.join().unwrap());
        totals.flatten().collect()
    });
    // A lost write would give one total twice, and a write that counted twice would skip one.
    totals.sort_unstable();
    assert_eq!(totals, Vec::from_iter(1..=totals.len()));
    assert_eq!(run.ask(1, "GET a"), format!("\"{}\"", totals.len()));
}

#[test]
#[ignore = "needs redis-cli"]
fn commands_reach_the_owner_and_bad_ones_are_refused() {
    let mut run = Run::start(&mut solution(SHARDED));
    assert_eq!(run.ask(0, "INCRBY a 5 ID 7"), "(integer) 5");
    assert_eq!(run.ask(0, "MOVE g n2"), "OK");
    let moved = format!("(error) MOVED 0 127.0.0.1:{}", run.port + 2);
    eventually(|| (run.ask_once(0, "GET a") == moved).then_some(()));
    run.press("0k", "n0 was killed");
    assert_eq!(run.ask(2, "INCRBY a 5 id 7"), "(integer) 5");
    assert_eq!(run.ask(2, "GET a"), "\"5\"");
    // Each gets an id of its own.
    assert_ne!(run.ask(2, "INCR a"), run.ask(2, "INCR a"));
    for bad in [
        "MOVE a n3",
        "INCRBY a -1",
        "INCRBY a 4294967296",
        "INCRBY a 1 ID x",
    ] {
        assert!(run.ask_once(2, bad).starts_with("(error) ERR"), "{bad}");
    }
}

/// Only a storm that moves shards and repeats ids can find this.
#[test]
fn a_storm_finds_ids_that_stay_behind() {
    let code = fs::read_to_string(solution_file(SHARDED))
        .unwrap()
        .replace("../../../..", root().to_str().unwrap())
        .replace("state.answers.clone()", "BTreeMap::new()");
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("leaves-the-ids-behind.rs");
    fs::write(&file, code).unwrap();
    let (code, text) = storm(with_code(SHARDED, &file), "120");
    println!("{text}");
    assert!(code == 1 && text.contains("Move shard="));
}
