//! What waiting commands get when a cluster stalls. A command that got a deadline of its own would
//! show as a second `TIMEOUT`.

use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::thread;
use std::time::Instant;

use rustix::process::Signal;
use simulator::secs;

use super::PROGRAM;
use super::cluster::Cluster;
use super::replacement::PROBE;
use crate::database::TRANSACTIONS;
use crate::protocol::{settled, talk};
use crate::solution;
use crate::support::{Run, eventually};

/// How go-redis 9.21 introduces itself.
const GO_REDIS: &str = "hello 2\nclient setinfo LIB-NAME go-redis(,go1.26)";

fn count(port: u16, key: &str) -> usize {
    settled(port, &format!("GET {key}"))[0].parse().unwrap_or(0)
}

/// Checks the replies to increments that were sent during a stall. Returns how many may take effect.
#[track_caller]
fn in_doubt(replies: &[String]) -> usize {
    let (first, rest) = replies.split_first().unwrap();
    let has_no_effect = |reply: &String| reply.starts_with("-BUSY") && reply.ends_with("no effect");
    assert_eq!(rest.iter().find(|reply| !has_no_effect(reply)), None);
    assert!(
        first.starts_with("-TIMEOUT") || has_no_effect(first),
        "{first}"
    );
    usize::from(first.starts_with("-TIMEOUT"))
}

/// Sends a pipeline as go-redis does: again on a new connection, unless it has all replies within
/// three seconds. Returns the replies of the last attempt, and the number of attempts.
fn send_like_go_redis(port: u16, line: &str, copies: usize) -> (Vec<String>, usize) {
    let attempt = || -> io::Result<Vec<String>> {
        let mut stream = TcpStream::connect(("127.0.0.1", port))?;
        let mut lines = BufReader::new(stream.try_clone()?).lines();
        writeln!(stream, "{GO_REDIS}")?;
        lines.find(|line| line.as_ref().is_ok_and(|line| line == "+OK"));

        stream.write_all(format!("{line}\n").repeat(copies).as_bytes())?;
        let end = Instant::now() + secs(3);
        let mut read = || {
            stream.set_read_timeout(end.checked_duration_since(Instant::now()))?;
            lines.next().unwrap()
        };
        let replies = (0..copies).map(|_| read()).collect();
        if Instant::now() > end {
            return Err(io::ErrorKind::TimedOut.into());
        }
        replies
    };
    let mut attempts = (1..=4).map(|number| Some((attempt().ok()?, number)));
    attempts
        .find_map(|result| result)
        .unwrap_or((Vec::new(), 4))
}

#[test]
fn the_rest_of_a_pipeline_shares_the_deadline_of_a_stalled_command_and_has_no_effect() {
    let mut run = Run::start(&mut solution(TRANSACTIONS));
    for node in 1..9 {
        run.press(&format!("{node}p"), "is paused");
    }
    let pipeline = "INCR n\n".repeat(20_000);
    let replies = [run.port, run.proxy].map(|port| talk(port, &pipeline));
    assert_eq!(replies.each_ref().map(Vec::len), [20_000; 2]);
    let at_most: usize = replies.iter().map(|replies| in_doubt(replies)).sum();

    for node in 1..9 {
        run.press(&format!("{node}p"), "resumes");
    }
    assert!(count(run.port, "n") <= at_most);
}

#[test]
fn go_redis_need_not_send_anything_twice_whether_the_cluster_stalls_or_its_pipeline_is_long() {
    let mut cluster = Cluster::running(&PROGRAM);
    let port = cluster.port(0);
    let mut keys = (0..).map(|number| format!("n{number}"));

    for (is_stalled, copies) in [(true, 1), (true, 50), (false, 30_000)] {
        let paused = if is_stalled { &[1, 2][..] } else { &[] };
        // A busy machine can be late once, but a node without the deadline is late every time.
        let on_time = keys.by_ref().take(5).find_map(|key| {
            paused
                .iter()
                .for_each(|id| cluster.node(*id).signal(Signal::STOP));
            let (replies, attempts) = send_like_go_redis(port, &format!("INCR {key}"), copies);
            paused
                .iter()
                .for_each(|id| cluster.node(*id).signal(Signal::CONT));
            (attempts == 1).then_some((key, replies))
        });

        let (key, replies) = on_time.expect("every pipeline was sent twice");
        let with = |start| {
            replies
                .iter()
                .filter(|reply| reply.starts_with(start))
                .count()
        };
        assert_eq!(with(":") + with("-TIMEOUT") + with("-BUSY"), copies);
        assert!((with(":")..=with(":") + with("-TIMEOUT")).contains(&count(port, &key)));
    }
}

#[test]
fn a_long_pipeline_that_makes_progress_is_stored_whole() {
    let cluster = Cluster::running(&PROGRAM);
    // On a busy machine, the cluster can really stall.
    let is_whole = |attempt| {
        let replies = talk(
            cluster.port(0),
            &format!("INCR n{attempt}\n").repeat(20_000),
        );
        replies
            .into_iter()
            .eq((1..=20_000).map(|count| format!(":{count}")))
    };
    assert!((0..3).any(is_whole));
}

#[test]
fn a_write_that_arrives_while_its_node_is_frozen_has_no_effect() {
    let mut cluster = Cluster::running(&PROGRAM);
    let mut stream = TcpStream::connect(("127.0.0.1", cluster.port(0))).unwrap();
    cluster.ask(0, "PING");

    cluster.node(0).signal(Signal::STOP);
    eventually(|| {
        cluster
            .ask(1, "INFO")
            .contains("does not respond")
            .then_some(())
    });
    stream.write_all(b"INCR n\n").unwrap();
    thread::sleep(secs(1));
    cluster.node(0).signal(Signal::CONT);

    let reply = BufReader::new(stream).lines().next().unwrap().unwrap();
    assert!(reply.starts_with("-BUSY"), "{reply}");
    assert_eq!(count(cluster.port(0), "n"), 0);
}

#[test]
fn a_node_that_is_stuck_in_a_callback_keeps_its_deadlines_and_drops_the_late_response() {
    let cluster = Cluster::running(&PROBE);
    let mut client = crate::connect(cluster.port(0)).unwrap();
    assert!(
        client
            .ask(&["GET", "stall"])
            .unwrap()
            .starts_with("-TIMEOUT")
    );
    assert!(
        client
            .ask(&["GET", "incarnation"])
            .unwrap()
            .starts_with("-BUSY")
    );

    let reply = eventually(|| {
        let reply = client.ask(&["GET", "incarnation"]).unwrap();
        (!reply.starts_with('-')).then_some(reply)
    });
    assert_eq!(reply, "0");
}
