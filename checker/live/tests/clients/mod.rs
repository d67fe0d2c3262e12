//! redis-py 5, 7 and 8, ioredis and node-redis, with their default settings.

mod bank;
mod redis_rs;

use std::io::{BufRead, BufReader, Lines, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdout, Command, Stdio};
use std::sync::Once;

use crate::support::{Owned, Run, eventually, root};
use crate::{STORE, finish, protocol::is_transient, solution};

/// A program that makes one call of its library for each line.
struct Client {
    /// Also its key. The braces put all of its keys into one slot, as a cluster client's pipeline needs.
    name: String,
    is_cluster: bool,
    process: Owned,
    answers: Lines<BufReader<ChildStdout>>,
}

impl Client {
    fn start(installed: &Path, library: &str, kind: &str, ports: &[u16]) -> Client {
        let (program, script) = if library.starts_with("redis-py") {
            (installed.join("python/bin/python"), "client.py")
        } else {
            ("node".into(), "client.cjs")
        };
        let mut child = Command::new(program)
            .arg(root().join("checker/live/tests/clients").join(script))
            .args([library, kind])
            .args(ports.iter().map(u16::to_string))
            // Only the earlier versions of redis-py have such a folder.
            .env("PYTHONPATH", installed.join(library))
            .env("NODE_PATH", installed.join("node_modules"))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        Client {
            name: format!("{{{library}-{kind}}}"),
            is_cluster: kind == "cluster",
            answers: BufReader::new(child.stdout.take().unwrap()).lines(),
            process: Owned(child),
        }
    }

    /// `@` stands for the client's name.
    fn send(&mut self, line: &str) {
        let input = self.process.0.stdin.as_mut().unwrap();
        writeln!(input, "{}", line.replace('@', &self.name)).unwrap();
    }

    /// `None` if the nodes were too slow, or if a cluster client has yet to find the new leader.
    fn answer(&mut self) -> Option<String> {
        let answer = self.answers.next().expect(&self.name).unwrap();
        let is_lost = self.is_cluster && answer.starts_with("error") && !answer.contains("atomic");
        (!is_lost && !is_transient(&answer)).then_some(answer)
    }

    #[track_caller]
    fn expect(&mut self, line: &str, expected: &[&str]) {
        let mut tries = 0;
        let answer = eventually(|| {
            tries += 1;
            self.send(line);
            self.answer()
        });
        // An attempt without an answer may have changed the value.
        let is_unclear = tries > 1 && !line.starts_with("get ");
        let is_right = expected.iter().any(|words| answer.contains(words));
        assert!(
            is_right || is_unclear,
            "{}: {line:.30}: {answer}",
            self.name
        );
    }

    fn try_everything(&mut self) {
        self.expect("get @", &["null"]);
        self.expect("create @ 0", &["true"]);
        self.expect("create @ 1", &["false"]);
        self.expect("get @", &["\"0\""]);
        self.expect("pipeline @a @b", &["2"]);
        self.expect("del @a", &["1"]);
        self.expect("transaction @c", &["1"]);
        self.expect("get @c", &["\"1\""]);
        self.expect("transaction @a @d", &["atomically"]);
        if !self.is_cluster {
            self.expect(&format!("set @a {}", "v".repeat(5 << 20)), &["too large"]);
        }
        self.expect("get @a", &["null"]);
        self.expect("get @d", &["null"]);
    }
}

/// Installs the libraries, and returns their folder.
fn installed() -> PathBuf {
    static INSTALL: Once = Once::new();
    let folder = root().join("target/redis-clients");
    INSTALL.call_once(|| {
        let install = root().join("checker/live/tests/clients/install");
        let (code, text) = finish(Command::new(install).arg(&folder));
        assert_eq!(code, 0, "this test needs Python's venv, and npm\n{text}");
    });
    folder
}

#[test]
#[ignore = "needs npm and Python's venv"]
fn three_libraries_write_read_and_survive_a_kill_of_the_leader() {
    const WRITES: usize = 30;
    let installed = installed();

    let mut run = Run::start(&mut solution(STORE));
    let follower = (run.leader() + 1) % 3;
    let ports = [0, 1, 2].map(|node| run.port + node);
    let mut clients = Vec::new();
    for library in ["redis-py", "ioredis", "node-redis"] {
        for (kind, ports) in [
            ("proxy", &[run.proxy][..]),
            ("follower", &[ports[follower]]),
            ("cluster", &ports),
        ] {
            clients.push(Client::start(&installed, library, kind, ports));
        }
    }
    for library in ["redis-py-5", "redis-py-7"] {
        assert!(installed.join(library).exists());
        for (node, port) in ports.into_iter().enumerate() {
            Client::start(&installed, library, &format!("n{node}"), &[port]).try_everything();
        }
    }
    clients.iter_mut().for_each(Client::try_everything);

    // While the leader is paused, writes pile up in it. They are in doubt when it dies.
    let leader = run.leader();
    run.press(&format!("{leader}p"), "is paused");
    for client in &mut clients {
        (1..=WRITES).for_each(|number| client.send(&format!("getset @ {number}")));
    }
    run.press("k", "was killed");
    // On a busy machine, the follower may have been elected by now. Its clients know no other port.
    let has_one_port_lost = leader == follower;
    if has_one_port_lost {
        run.press("r", "is up");
    }
    for mut client in clients {
        // Each write returns the one before it. Only a client that has lost its connection may send one twice.
        let may_repeat = client.is_cluster || has_one_port_lost && client.name.contains("follower");
        let (mut last, mut in_doubt) = (0, Vec::new());
        for number in 1..=WRITES {
            let Some(answer) = client.answer() else {
                in_doubt.push(number);
                continue;
            };
            let old = answer.trim_matches('"').parse::<usize>();
            let is_right = old.is_ok_and(|old| old == last || in_doubt.contains(&old));
            assert!(
                is_right || may_repeat,
                "{}: write {number} got {answer}",
                client.name
            );
            last = number;
        }
        client.expect("set @z done", &["OK", "true"]);
        client.expect("get @z", &["\"done\""]);
        client.expect("get @b", &["\"1\""]);
        client.process.0.stdin.take();
        let has_quit = client.process.0.wait().unwrap().success();
        assert!(has_quit, "{}", client.name);
    }
}
