//! What a node says about itself, and where it must reply as Redis does.

use std::process::{Command, Stdio};

use rustix::process::Signal;

use super::PROGRAM;
use super::cluster::{Cluster, Process};
use crate::connect;
use crate::support::{Owned, eventually};

#[test]
fn info_and_cluster_show_missing_peers_and_failed_requests() {
    let mut cluster = Cluster::running(&PROGRAM);
    let info_with = |cluster: &Cluster, words: &str| {
        eventually(|| Some(cluster.ask(0, "CLUSTER INFO")).filter(|info| info.contains(words)))
    };

    cluster.kill(&[1]);
    assert!(info_with(&cluster, "reachable_nodes:2").contains("cluster_state:ok"));
    cluster.node(2).signal(Signal::STOP);
    let info = info_with(&cluster, "peer_n2_reason:it does not respond");
    assert!(info.contains("cluster_state:fail"), "{info}");
    assert_eq!(info.matches("state=unreachable,since=2").count(), 2);
    assert_eq!(cluster.ask(0, "CLUSTER NODES").matches("fail?").count(), 2);
    assert_eq!(
        cluster.ask(0, "CLUSTER SHARDS").matches("failed").count(),
        2
    );

    let number = |name: &str| -> u64 {
        let info = cluster.ask(0, "INFO");
        let rest = info.split_once(name).map(|(_, rest)| rest);
        rest.map_or(0, |rest| rest.lines().next().unwrap().parse().unwrap())
    };
    let counts = || {
        [
            "total_requests:",
            "total_error_replies:",
            "errorstat_TIMEOUT:count=",
        ]
        .map(number)
    };
    let [requests, errors, timeouts] = counts();
    for words in [&["SET", "x", "1"][..], &["GETSTALE", "x"], &["FLUSHALL"]] {
        cluster.ask_once(0, words);
    }
    assert_eq!(counts(), [requests + 2, errors + 2, timeouts + 1]);
    assert!(number("p100=") > 2_000_000);
    assert_eq!(cluster.ask(0, "INFO cluster"), format!("# Cluster\n{info}"));

    cluster.node(2).signal(Signal::CONT);
    info_with(&cluster, "cluster_state:ok");
}

#[test]
fn the_log_has_times_and_shows_elections_on_request() {
    let cluster = Cluster::new(&PROGRAM);
    for flags in [&[][..], &["--notes"]] {
        let mut nodes =
            [0, 1].map(|id| Process::spawn(cluster.command(id, &cluster.data(id)).args(flags)));
        nodes[0].expect("listens on");
        cluster.ask(0, "SET x 1");

        let log = nodes.map(|node| node.log()).concat();
        assert_eq!(
            log.contains("elected leader for term"),
            !flags.is_empty(),
            "{log}"
        );
        for line in log.replace(|c: char| c.is_ascii_digit(), "0").lines() {
            assert!(line.starts_with("0000-00-00T00:00:00.000Z n0: "), "{line}");
        }
    }
}

#[test]
#[ignore = "needs redis-server"]
fn these_replies_are_those_of_redis() {
    let mut cluster = Cluster::new(&PROGRAM);
    cluster.start(&[0, 1]);
    let place = Cluster::new(&PROGRAM);
    let mut command = Command::new("redis-server");
    command.args([
        "--bind",
        "127.0.0.1",
        "--save",
        "",
        "--port",
        &place.port(0).to_string(),
    ]);
    let _redis = Owned(command.stdout(Stdio::null()).spawn().unwrap());
    eventually(|| connect(place.port(0)).ok());

    for lines in [
        "*0\r\n*-1\r\nPING",
        r#"ECHO "a\t\x41\q\"\xZ\\""#,
        r"ECHO 'a\'\n'",
        r#"ECHO a"b c""#,
        "CONFIG GET none\nCONFIG GET sav* none",
        "INFO none",
        "MULTI\nPING\nSET a 1\nPING\nGET a\nEXEC",
    ] {
        assert_eq!(cluster.ask(0, lines), place.ask(0, lines), "{lines}");
    }

    let table = cluster.ask(0, "COMMAND");
    for name in ["get", "set", "del", "mget", "mset", "incrby", "watch"] {
        let theirs = place.ask(0, &format!("COMMAND INFO {name}"));
        let arity = theirs.lines().nth(3).unwrap();
        assert!(table.contains(&format!("\n{name}\n{arity}\n")), "{name}");
    }
}
