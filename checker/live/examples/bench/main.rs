//! Measures synced writes of replicated-kv, the database, etcd and Redis, in turns, and then the
//! database's size and its rebuilds. Writes the book's three tables.
//!
//! `cargo run -p live --example bench` needs `etcd` and `redis-server`; Debian has them in `etcd-server` and `redis-server`.
//! To regenerate only some tables, name them after `--`: `writes`, `sizes` or `rebuilds`. Only the
//! first needs those servers.

mod etcd;
#[path = "../../tests/server/program.rs"]
mod program;
mod rebuilds;
mod sizes;
#[path = "../../tests/support/mod.rs"]
mod support;

use std::net::SocketAddr;
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use live::resp::Client;
use live::{Ports, percentile};
use simulator::{Random, ms, secs};
use support::{Owned, Run, eventually, live, root};

const TABLES: [Table; 3] = [
    ("writes", "book/src/coordination/live-table.md", writes),
    ("sizes", "book/src/database/server-table.md", sizes::table),
    (
        "rebuilds",
        "book/src/database/rebuild-table.md",
        rebuilds::table,
    ),
];
const LEADER: &str = "right/leader.rs";
const QUORUMS: &str = "src/lib.rs";
const ROUNDS: usize = 5;
const TURN: Duration = secs(1);
const CLIENTS: [u64; 2] = [1, 50];
const KEYS: u64 = 1_000;
const PATIENCE: Duration = secs(10);

/// Writes a value under a key, and says whether that succeeded.
type Put = Box<dyn FnMut(&str, &str) -> bool + Send>;
/// Its name, its file, and the function that measures it.
type Table = (&'static str, &'static str, fn() -> String);
type Start = fn(&Path) -> Server;

struct Server {
    _processes: Vec<Owned>,
    connect: Box<dyn Fn() -> Put>,
}

/// Writes per second, and their sorted latencies in microseconds.
struct Turn(u64, Vec<u64>);

fn main() -> ExitCode {
    let wanted = Vec::from_iter(env::args().skip(1));
    let names = TABLES.map(|(name, ..)| name);
    if let Some(unknown) = wanted.iter().find(|name| !names.contains(&name.as_str())) {
        eprintln!(
            "there is no table `{unknown}`; choose from {}",
            names.join(", ")
        );
        return ExitCode::from(2);
    }

    for (name, file, measure) in TABLES {
        if wanted.is_empty() || wanted.iter().any(|wanted| wanted == name) {
            let table = measure();
            println!("{table}");
            fs::write(root().join(file), table).unwrap();
        }
    }
    ExitCode::SUCCESS
}

fn writes() -> String {
    let systems: [(String, Start); 6] = [
        ("replicated-kv, the solution, 3 nodes".to_owned(), |_| {
            replicated_kv("src/lib.rs")
        }),
        ("replicated-kv with batches, 3 nodes".to_owned(), |_| {
            replicated_kv("right/batches.rs")
        }),
        (
            "the database, with a leader, 3 nodes".to_owned(),
            |folder| database(LEADER, folder),
        ),
        ("the database, with quorums, 3 nodes".to_owned(), |folder| {
            database(QUORUMS, folder)
        }),
        (format!("etcd {}, 3 nodes", version("etcd")), etcd::start),
        (
            format!(
                "Redis {}, `appendfsync always`, 1 node",
                version("redis-server")
            ),
            redis,
        ),
    ];
    let mut turns: [[Vec<Turn>; 2]; 6] = Default::default();
    for round in 1..=ROUNDS {
        for ((name, start), turns) in systems.iter().zip(&mut turns) {
            // Beside our nodes' disks: the usual folder for temporary files may be in memory.
            let folder = tempfile::tempdir_in(root().join("target")).unwrap();
            let server = start(folder.path());
            // Warm up.
            measure(&server, 5, ms(300));
            for (clients, turns) in CLIENTS.into_iter().zip(turns) {
                let turn = measure(&server, clients, TURN);
                eprintln!(
                    "round {round} of {ROUNDS}: {name}, {clients} at a time: {}/s",
                    turn.0
                );
                turns.push(turn);
            }
        }
    }
    let mut table = "| synced writes | clients | per second | slowest to fastest turn | p50, ms | p99, ms |\n|---|--:|--:|--:|--:|--:|\n".to_owned();
    for (index, clients) in CLIENTS.into_iter().enumerate() {
        for ((name, _), turns) in systems.iter().zip(&mut turns) {
            table += &format!("| {name} | {clients} | {} |\n", cells(&mut turns[index]));
        }
    }
    table + &circumstances()
}

fn measure(server: &Server, clients: u64, length: Duration) -> Turn {
    let puts: Vec<Put> = (0..clients).map(|_| (server.connect)()).collect();
    let start = Instant::now();
    let threads = (0..).zip(puts).map(|(client, mut put)| {
        thread::spawn(move || {
            let (mut random, mut latencies) = (Random::from_seed(clients + client), Vec::new());
            while start.elapsed() < length {
                let (key, value) = (
                    format!("key{}", random.below(KEYS)),
                    format!("{:016x}", random.below(u64::MAX)),
                );
                let asked = Instant::now();
                eventually(|| put(&key, &value).then_some(()));
                latencies.push(asked.elapsed().as_micros() as u64);
            }
            latencies
        })
    });
    let threads: Vec<_> = threads.collect();
    let mut latencies: Vec<u64> = threads
        .into_iter()
        .flat_map(|thread| thread.join().unwrap())
        .collect();
    let rate = latencies.len() as f64 / start.elapsed().as_secs_f64();
    latencies.sort_unstable();
    Turn(rate as u64, latencies)
}

fn cells(turns: &mut [Turn]) -> String {
    turns.sort_by_key(|turn| turn.0);
    let Turn(rate, latencies) = &turns[ROUNDS / 2];
    let [p50, p99] = [50, 99].map(|percent| percentile(latencies, percent));
    format!(
        "{rate} | {}–{} | {p50} | {p99}",
        turns[0].0,
        turns[ROUNDS - 1].0
    )
}

fn machine() -> String {
    let (system, date) = (output("uname", "-sm"), output("date", "+%F"));
    let cores = thread::available_parallelism().unwrap();
    format!("Servers and clients share {cores} cores and one disk ({system}, {date}).")
}

fn circumstances() -> String {
    let machine = machine();
    format!(
        "\nThe median of {ROUNDS} turns of {TURN:?} each. Every client has its own connection to the leader (for the database, to n0),\n\
         and writes 16 bytes to one of {KEYS} keys at a time. {machine}\n"
    )
}

fn replicated_kv(file: &str) -> Server {
    let code = format!("solutions/coordination/replicated-kv/{file}");
    let run = Run::start(live("replicated-kv").args(["--code", &code]));
    speaks_resp(vec![run.supervisor], run.port)
}

/// Milestone 7, as three servers. It does not tell clients which node leads.
fn database(design: &str, folder: &Path) -> Server {
    let (file, port) = (
        program::build(design),
        Ports::take(None, 18_001).unwrap().first,
    );
    let nodes = [0, 1, 2].map(|id| {
        let data = folder.join(id.to_string());
        program::init(&file, id, &[port, port + 1, port + 2], &data, &[]);
        let mut node = program::node(&file, id, port, &data);
        Owned(node.stderr(Stdio::null()).spawn().unwrap())
    });
    speaks_resp(nodes.into(), port)
}

fn redis(folder: &Path) -> Server {
    let port = Ports::take(None, 18_001).unwrap().first;
    let command = format!(
        "redis-server --bind 127.0.0.1 --port {port} --appendonly yes --appendfsync always"
    );
    speaks_resp(vec![daemon(folder, &command)], port)
}

fn speaks_resp(processes: Vec<Owned>, port: u16) -> Server {
    let connect = move || -> Put {
        let mut client = eventually(|| Client::connect(local(port), PATIENCE).ok());
        Box::new(move |key, value| {
            loop {
                let answer = client.ask(&["SET", key, value]).unwrap();
                match answer.strip_prefix("-MOVED 0 ") {
                    Some(leader) => {
                        client = Client::connect(leader.parse().unwrap(), PATIENCE).unwrap()
                    }
                    None => return answer == "+OK",
                }
            }
        })
    };
    Server {
        _processes: processes,
        connect: Box::new(connect),
    }
}

fn daemon(folder: &Path, line: &str) -> Owned {
    let mut words = line.split(' ');
    let mut command = Command::new(words.next().unwrap());
    command
        .args(words)
        // Our cargo settings set it for rustc, but Redis uses jemalloc, too.
        .env_remove("MALLOC_CONF")
        .current_dir(folder)
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    Owned(command.spawn().unwrap())
}

fn version(program: &str) -> String {
    let text = output(program, "--version");
    text.split([' ', '=', '\n'])
        .find(|word| word.contains('.'))
        .unwrap_or_default()
        .to_owned()
}

fn output(program: &str, argument: &str) -> String {
    let output = Command::new(program).arg(argument).output();
    let output = output.unwrap_or_else(|error| panic!("install `{program}` first: {error}"));
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

fn local(port: u16) -> SocketAddr {
    ([127, 0, 0, 1], port).into()
}
