//! The memory, connections, permissions and signals of a single node.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use rustix::process::Signal;

use super::cluster::{Cluster, Process};
use super::{PROGRAM, files};
use crate::support::eventually;
use crate::{connect, signal};

pub const SECRET: &str = "0123456789abcdef";

/// Starts a cluster of one node, as the argument of this shell command.
pub fn start_alone(launcher: &str) -> (Process, Cluster) {
    let cluster = Cluster::of_size(&PROGRAM, 1);
    fs::write(cluster.path("secret"), SECRET).unwrap();
    fs::set_permissions(cluster.path("secret"), fs::Permissions::from_mode(0o644)).unwrap();
    let port = cluster.port(0);
    let options = format!("--id 0 --peers localhost:{port} --data data --secret-file secret");
    let script =
        format!("(umask 0; \"$0\" init {options} > /dev/null) && {launcher} \"$0\" node {options}");

    let mut command = Command::new("sh");
    command
        .args(["-c", &script])
        .arg(&*PROGRAM)
        .current_dir(cluster.path(""));
    let mut node = Process::spawn(&mut command);
    node.expect("listens on");
    cluster.ask(0, &format!("AUTH {SECRET}\nGET x"));
    (node, cluster)
}

#[test]
fn a_thousand_idle_connections_that_have_read_a_megabyte_fit_in_512_mib() {
    runtime::system::raise_file_limit(4_096);
    let (_node, cluster) = start_alone("ulimit -d 524288 && exec");
    let value = "v".repeat(1_000_000);
    cluster.ask(0, &format!("AUTH {SECRET}\nSET big {value}"));

    let mut clients = Vec::new();
    for _ in 0..1_000 {
        let mut client = connect(cluster.port(0)).unwrap();
        assert_eq!(client.ask(&["AUTH", SECRET]).unwrap(), "+OK");
        assert!(client.ask(&["GETSTALE", "big"]).unwrap() == value);
        clients.push(client);
    }
}

#[test]
fn connections_without_the_secret_take_no_place_from_those_with_it() {
    runtime::system::raise_file_limit(4_096);
    let (_node, cluster) = start_alone("ulimit -n 256 && exec");
    let (mut crowd, mut clients) = (Vec::new(), Vec::new());
    for _ in 0..128 {
        for _ in 0..3 {
            let mut stranger = connect(cluster.port(0)).unwrap();
            assert!(stranger.ask(&["PING"]).unwrap().starts_with('-'));
            crowd.push(stranger);
        }
        let mut client = connect(cluster.port(0)).unwrap();
        assert_eq!(client.ask(&["AUTH", SECRET]).unwrap(), "+OK");
        clients.push(client);
    }

    assert!(
        cluster
            .ask_once(0, &["AUTH", SECRET])
            .contains("max number of clients")
    );
    for client in &mut clients {
        assert_eq!(client.ask(&["PING"]).unwrap(), "+PONG");
    }
}

#[test]
fn a_node_without_a_majority_stops_collecting_writes_but_serves_stale_reads() {
    let mut cluster = Cluster::running(&PROGRAM);
    cluster.ask(0, "SET x 1");
    eventually(|| (cluster.ask(0, "GETSTALE x") == "1").then_some(()));
    cluster.kill(&[1, 2]);

    assert!(
        cluster
            .ask_once(0, &["SET", "y", &"v".repeat(1 << 20)])
            .starts_with("-TIMEOUT")
    );
    assert!(cluster.ask_once(0, &["SET", "x", "2"]).starts_with("-BUSY"));
    assert_eq!(cluster.ask_once(0, &["GETSTALE", "x"]), "1");

    cluster.start(&[1]);
    assert_eq!(cluster.ask(0, "GET x"), "1");
}

#[test]
fn only_the_owner_can_read_the_data() {
    let (node, cluster) = start_alone("umask 0 && exec");
    assert!(node.has_printed("other users can read `secret`"));
    let data = cluster.path("data");
    let paths = files(&data).into_keys().chain([data]);
    let modes = paths.map(|path| path.metadata().unwrap().permissions().mode() & 0o777);
    assert_eq!(Vec::from_iter(modes), [0o600, 0o600, 0o600, 0o600, 0o700]);
}

#[test]
#[ignore = "needs user namespaces"]
fn as_process_one_a_node_obeys_signals() {
    for kind in [Signal::TERM, Signal::INT] {
        let (mut unshare, _cluster) =
            start_alone("exec unshare --map-root-user --pid --kill-child");
        let (_, child) =
            crate::finish(Command::new("pgrep").args(["-P", &unshare.id().to_string()]));
        signal(child.parse().unwrap(), kind);
        assert_eq!(unshare.exit_code(), Some(0));
    }
}
