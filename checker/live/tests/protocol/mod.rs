//! Commands and limits, as bytes on a connection.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Command;

use crate::support::{FOREVER, Run, eventually, root};
use crate::{STORE, finish, solution};

/// Whether an answer only says that the machine was busy. redis-py leaves out the first word.
pub fn is_transient(answer: &str) -> bool {
    let signs = [
        "no response in",
        "no node could",
        "are waiting",
        "has not started",
        "UNKNOWN",
    ];
    signs.iter().any(|sign| answer.contains(sign))
}

fn connect(port: u16) -> TcpStream {
    let stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    stream.set_read_timeout(Some(FOREVER)).unwrap();
    stream
}

/// Sends all lines before it reads. Returns the answers, without the lengths of strings.
pub fn talk(port: u16, lines: &str) -> Vec<String> {
    let mut stream = connect(port);
    write!(stream, "{lines}\nQUIT\nSET after quit\n").unwrap();
    let lines = BufReader::new(stream).lines().map(Result::unwrap);
    let mut answers: Vec<_> = lines
        .filter(|line| !line.starts_with('$') || line == "$-1")
        .collect();
    assert_eq!(answers.pop().unwrap(), "+OK");
    answers
}

/// The same, until the machine is quick enough. `@` is a new prefix in each attempt.
pub fn settled(port: u16, lines: &str) -> Vec<String> {
    let mut attempt = 0;
    eventually(|| {
        attempt += 1;
        let answers = talk(port, &lines.replace('@', &attempt.to_string()));
        (!answers.iter().any(|it| is_transient(it))).then_some(answers)
    })
}

#[test]
#[ignore = "needs redis-cli"]
fn commands_do_what_they_say_or_nothing() {
    let run = Run::start(&mut solution(STORE));
    let script = [
        ("PING x", "x"),
        ("SET @a 1 nx", "+OK"),
        ("SET @a 2 NX", "$-1"),
        ("SETNX @a 2", ":0"),
        ("SET @a 2 IFEQ 0", "$-1"),
        ("SET @a 2 IFEQ 1", "+OK"),
        ("SET @a 3 GET", "2"),
        (
            "SET @a 4 EX 10",
            "-ERR SET takes only one of NX, GET and IFEQ; keys cannot expire",
        ),
        (
            "DEL @a @b",
            "-ERR the nodes cannot do this to several keys atomically; send one command per key",
        ),
        ("EXISTS @a", ":1"),
        ("GETDEL @a", "3"),
        ("EXISTS @a", ":0"),
    ];
    let answers = settled(run.proxy, &script.map(|(line, _)| line).join("\n"));
    assert_eq!(answers, script.map(|(_, answer)| answer));

    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "SET piped 'a b'\nGET piped\n").unwrap();
    let piped = eventually(|| {
        let mut cli = Command::new("redis-cli");
        cli.args(["-p", &run.proxy.to_string(), "--pipe"]);
        Some(finish(cli.stdin(file.reopen().unwrap())).1).filter(|text| !is_transient(text))
    });
    assert!(piped.ends_with("errors: 0, replies: 2"), "{piped}");
    assert_eq!(settled(run.proxy, "GET piped\nGET after"), ["a b", "$-1"]);

    // A follower redirects a client that is not a library. Cluster clients are sent to the leader.
    eventually(|| {
        let leader = run.leader() as u16;
        let (port, follower) = (run.port + leader, run.port + (leader + 1) % 3);
        let answers = talk(follower, "GET x\nCLUSTER SLOTS");
        let named = answers.iter().skip_while(|it| *it != "127.0.0.1").nth(1);
        (answers[0] == format!("-MOVED 0 127.0.0.1:{port}") && named == Some(&format!(":{port}")))
            .then_some(())
    });
}

#[test]
fn a_library_without_hello_works_at_every_node() {
    let run = Run::start(&mut solution(STORE));
    for port in run.port..run.port + 3 {
        let lines = format!("CLIENT SETINFO LIB-NAME redis-py\nSET x {port}\nGET x");
        assert_eq!(settled(port, &lines), ["+OK", "+OK", &port.to_string()]);
    }
}

#[test]
fn too_many_clients_and_clients_that_never_read_harm_nobody_else() {
    let mut limited = Command::new("sh");
    limited.current_dir(root());
    limited.args(["-c", "ulimit -n 256 && exec \"$@\"", "sh", env!("CARGO")]);
    let mut run = Run::start(limited.args(solution(STORE).get_args()));
    let value = "v".repeat(16 << 10);
    assert_eq!(settled(run.proxy, &format!("SET big {value}")), ["+OK"]);
    let mut deaf = connect(run.proxy);
    deaf.write_all(&b"GET big\n".repeat(100_000)).unwrap();
    // More than the kernel buffers, in either direction.
    let echoes = format!("ECHO {value}\n").repeat(1600);
    assert_eq!(talk(run.port, &echoes).len(), 1600);

    let crowd = [0, 1, 2].map(|node| {
        let mut crowd: Vec<_> = (0..300).map(|_| connect(run.port + node)).collect();
        for mut surplus in crowd.split_off(128) {
            let mut refusal = String::new();
            surplus.read_to_string(&mut refusal).unwrap();
            assert_eq!(refusal, "-ERR max number of clients reached\r\n");
        }
        crowd
    });
    // A node that restarts must get through to the others, and they must be able to rewrite their disks.
    run.press("0kr", "n0 is up");
    run.press("1k", "n1 was killed");
    for _ in 0..80 {
        assert_eq!(settled(run.proxy, &format!("SET big {value}")), ["+OK"]);
    }
    drop(crowd);
}
