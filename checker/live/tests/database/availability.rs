//! Each milestone's promises about which calls are answered during which faults, with both designs
//! as processes that keep their data. A busy machine keeps no deadline, so these tests require a
//! response while the fault lasts.

use std::io::Write;
use std::net::TcpStream;
use std::thread;

use simulator::{ms, secs};

use super::{
    CONSENSUS, DESIGNS, FIRST, REPLICATED, SESSIONS, SHARDED, STALE_READS, TRANSACTIONS, design,
};
use crate::connect;
use crate::protocol::{settled, talk};
use crate::support::{Run, eventually};

/// The key that begins each fault and the one that ends it, with the dashboard's response.
const FAULTS: [[(&str, &str); 2]; 3] = [
    [("k", "was killed"), ("r", "is up")],
    [("p", "is paused"), ("p", "resumes")],
    [("c", "is cut off"), ("m", "all links work")],
];
/// On nine nodes, each node stores some of these.
const KEYS: [&str; 8] = ["a", "b", "c", "d", "e", "f", "g", "h"];

#[test]
#[ignore = "slow: builds every milestone"]
fn the_quorum_design_answers_whenever_it_must() {
    check_all_milestones(DESIGNS[0]);
}

#[test]
#[ignore = "slow: builds every milestone"]
fn the_leader_design_answers_whenever_it_must() {
    check_all_milestones(DESIGNS[1]);
}

fn check_all_milestones(file: &str) {
    let names = [
        FIRST,
        REPLICATED,
        SHARDED,
        STALE_READS,
        SESSIONS,
        CONSENSUS,
        TRANSACTIONS,
    ];
    for (milestone, name) in (1..).zip(names) {
        println!("{name}, {file}");
        let data = tempfile::tempdir().unwrap();
        let run = &mut Run::start(design(name, file).arg("--data").arg(data.path()));

        a_waiting_call_is_answered_once_the_faults_end(run);
        if milestone >= 2 {
            the_others_answer_without_one_node(run, milestone);
        }
        if milestone >= 4 {
            stale_reads_are_answered_without_two_nodes(run, milestone);
        }
    }
}

fn press(run: &mut Run, nodes: &[u16], (key, response): (&str, &str)) {
    for node in nodes {
        run.press(&format!("{node}{key}"), response);
    }
}

fn a_waiting_call_is_answered_once_the_faults_end(run: &mut Run) {
    let port = run.port + 2;
    for [begin, end] in FAULTS {
        eventually(|| {
            press(run, &[0, 1], begin);
            let clients = KEYS.map(|key| {
                thread::spawn(move || connect(port).unwrap().ask(&["SET", key, "0"]).unwrap())
            });
            press(run, &[0, 1], end);
            (clients.map(|client| client.join().unwrap()) == ["+OK"; 8]).then_some(())
        });
    }
}

fn the_others_answer_without_one_node(run: &mut Run, milestone: u8) {
    for (node, [begin, end]) in (0..).zip(FAULTS) {
        press(run, &[node], begin);
        let ports = (run.port..).take(run.pids.len());
        let ports = Vec::from_iter(ports.filter(|port| *port != run.port + node));
        thread::scope(|scope| {
            for (index, key) in KEYS.into_iter().enumerate() {
                let [port, other] = [index, index + 1].map(|index| ports[index % ports.len()]);
                scope.spawn(move || {
                    use_every_request(milestone, &format!("{key}{node}"), port, other)
                });
            }
        });
        press(run, &[node], end);
    }
}

fn use_every_request(milestone: u8, key: &str, port: u16, other: u16) {
    let ask = |port, lines: &str| settled(port, &lines.replace('#', key));
    assert_eq!(
        ask(port, "SET #@ 1\nGET #@\nDELETE #@"),
        ["+OK", "1", "+OK"]
    );
    if milestone >= 5 {
        let token = &ask(port, "SESSIONSET # 2")[0];
        assert_eq!(ask(other, &format!("SESSIONGET # {token}"))[1], "2");
    }
    if milestone >= 6 {
        assert_eq!(ask(port, "SETNX new#@ 1\nINCR new#@"), [":1", ":2"]);
        assert!(ask(port, "INCR shared")[0].starts_with(':'));
    }
    if milestone >= 7 {
        assert_eq!(ask(port, "MSET x # y # z #"), ["+OK"]);
        let values = ask(other, "MGET x y z");
        assert!(
            values[1] == values[2] && values[2] == values[3],
            "{values:?}"
        );
    }
}

fn stale_reads_are_answered_without_two_nodes(run: &mut Run, milestone: u8) {
    let port = run.port + 2;
    let mut reads = Vec::new();
    for key in KEYS {
        reads.push(format!("GETSTALE {key}"));
        if milestone >= 5 {
            let token = &settled(port, &format!("SESSIONSET {key} settled"))[0];
            reads.extend([
                format!("SESSIONGET {key}"),
                format!("SESSIONGET {key} {token}"),
            ]);
        } else {
            settled(port, &format!("SET {key} settled"));
        }
    }
    thread::sleep(secs(6));

    for [begin, end] in FAULTS {
        press(run, &[0, 1], begin);
        if begin.0 == "k" {
            run.press("2kr", "n2 is up");
        }
        for port in [port, run.proxy] {
            let _writers = start_writes(port);
            for read in &reads {
                expect_settled(port, read);
            }
        }
        press(run, &[0, 1], end);
    }
}

/// Sends more writes than a node or the proxy works on at a time, and does not wait for them.
fn start_writes(port: u16) -> Vec<TcpStream> {
    let sizes = [17_000; 4].into_iter().chain([1; 70]);
    let writers = sizes.enumerate().map(|(key, size)| {
        let mut stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
        writeln!(stream, "SET {key} {}", "v".repeat(size)).unwrap();
        stream
    });
    let writers = writers.collect();
    thread::sleep(ms(200));
    writers
}

/// A slow machine can cause a `TIMEOUT`, but only a queue can cause `BUSY`.
fn expect_settled(port: u16, read: &str) {
    let reply =
        eventually(|| Some(talk(port, read)).filter(|reply| !reply[0].starts_with("-TIMEOUT")));
    assert!(
        reply.iter().any(|line| line == "settled"),
        "{read}: {reply:?}"
    );
}
