//! Clients that leave data at a node, and then stall.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::thread;

use simulator::{ms, secs};

use super::cluster::{Cluster, Process};
use super::resources::{SECRET, start_alone};
use crate::protocol::is_transient;
use crate::support::eventually;

/// With the test's own connections, these reach the limit on clients.
const STALLED: usize = 995;
const VALUE: usize = 1 << 20;

/// A single node that may use 1 GiB, and has a large value.
fn start() -> (Process, Cluster) {
    runtime::system::raise_file_limit(8_192);
    let (node, cluster) = start_alone("ulimit -d 1048576 && exec");
    ask(&cluster, &format!("SET big {}", "v".repeat(VALUE)));
    (node, cluster)
}

fn ask(cluster: &Cluster, line: &str) -> String {
    cluster.ask(0, &format!("AUTH {SECRET}\n{line}"))["+OK\n".len()..].to_owned()
}

/// Sends as much of the text as the node takes, and reads nothing but the reply to `AUTH`.
fn stall(cluster: &Cluster, text: &str) -> BufReader<TcpStream> {
    let mut client = BufReader::new(TcpStream::connect(("127.0.0.1", cluster.port(0))).unwrap());
    writeln!(client.get_mut(), "AUTH {SECRET}").unwrap();
    client.skip_until(b'\n').unwrap();

    client.get_mut().set_write_timeout(Some(ms(5))).unwrap();
    let _ = client.get_mut().write_all(text.as_bytes());
    client
}

#[test]
#[ignore = "slow"]
fn a_thousand_stalled_clients_fit_in_a_gibibyte_and_starve_nobody() {
    let value = "v".repeat(VALUE);
    let word = format!("${VALUE}\r\n{value}\r\n");
    for text in [
        format!("*9\r\n$4\r\nMSET\r\n{word}{word}${VALUE}\r\n"),
        format!("SET x 1\nSET x {value}{value}"),
        format!("MULTI\n{}", format!("SET x {value:.60000}\n").repeat(8)),
        "GET big\n".repeat(20),
        "GETSTALE big\n".repeat(20),
        format!("*2\r\n$4\r\nECHO\r\n{word}").repeat(8),
    ] {
        println!("{text:.30?}");
        let (mut node, cluster) = start();
        let _clients = Vec::from_iter((0..STALLED).map(|_| stall(&cluster, &text)));

        assert_eq!(ask(&cluster, "SET small 1\nGET small"), "+OK\n1");
        let large = format!("SET other {value}\nGET other");
        eventually(|| (ask(&cluster, &large) == format!("+OK\n{value}")).then_some(()));
        assert!(node.is_running());
    }
}

#[test]
fn a_stalled_client_is_not_closed_while_a_write_of_its_pipeline_may_lack_its_reply() {
    let (_node, cluster) = start();
    let reads = "GETSTALE big\n".repeat(20);
    let writer = stall(&cluster, &format!("INCR n\n{reads}INCR n\n"));

    // These use up the budget, until the node closes some of them.
    let _others = Vec::from_iter((0..200).map(|_| stall(&cluster, &reads)));
    thread::sleep(secs(3));
    let large = "GETSTALE big";
    eventually(|| (ask(&cluster, large).len() == VALUE).then_some(()));

    let replies = writer.lines().map(Result::unwrap);
    let replies = Vec::from_iter(replies.filter(|line| !line.starts_with('$')).take(22));
    assert_eq!(replies.len(), 22);
    assert!(
        replies[21] == ":2" || is_transient(&replies[21]),
        "{:.99}",
        replies[21]
    );
}
