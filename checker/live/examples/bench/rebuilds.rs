//! The time, traffic and memory that the database needs to replace one of three nodes.

use std::io::{self, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{fs, thread};

use live::Ports;
use live::resp::Client;
use simulator::{ms, secs};

use crate::program::{self, REPLACEMENT};
use crate::support::{Owned, eventually, root};
use crate::{LEADER, PATIENCE, QUORUMS, local, machine};

/// The number of keys, and the bytes in each value.
const STORES: [(usize, usize); 4] = [
    (10_000, 16),
    (100_000, 16),
    (1_000_000, 16),
    (10_000, 10_000),
];
const LOADERS: usize = 48;
const WRITE_EVERY: Duration = ms(10);

struct Rebuild {
    time: Duration,
    /// Of all three nodes.
    cpu_time: Duration,
    sent_bytes: u64,
    /// The peak memory of the replacement, and of the larger of its peers.
    megabytes: [f64; 2],
    longest_pause: Duration,
}

pub fn table() -> String {
    let mut table = "| design | keys | values, MB | rebuild, s | CPU, s | sent, MB | peak memory, MB | at a peer, MB | longest pause, s |\n".to_owned();
    table += "|---|--:|--:|--:|--:|--:|--:|--:|--:|\n";

    for (name, design) in [("quorums", QUORUMS), ("leader", LEADER)] {
        let program = program::build_milestone(REPLACEMENT, design);
        for (keys, bytes) in STORES {
            let rebuild = measure(&program, keys, bytes);
            let values = (keys * bytes) as f64 / 1e6;
            let times = [rebuild.time, rebuild.cpu_time, rebuild.longest_pause];
            let [time, cpu, pause] = times.map(|time| time.as_secs_f64());
            let sent = rebuild.sent_bytes as f64 / 1e6;
            let [own, peer] = rebuild.megabytes;

            let row = format!(
                "| {name} | {keys} | {values:.1} | {time:.1} | {cpu:.2} | {sent:.1} | {own:.0} | {peer:.0} | {pause:.2} |\n"
            );
            eprint!("{row}");
            table += &row;
        }
    }

    format!(
        "{table}\nOne run each of milestone 8, on three nodes. n2 is killed and replaced while a client writes at n0, and waits {WRITE_EVERY:?} after\n\
         each write. The rebuild lasts from the start of the new process until its `INFO` shows `rebuilding:no`. The CPU time is that of all\n\
         three nodes during the rebuild, and the bytes are all that crossed the loopback interface. The memory is the peak of the resident\n\
         size, at the replacement and at the larger of its peers. The pause is the longest time without an acknowledged write, from the kill\n\
         until a second after the rebuild. {}\n",
        machine()
    )
}

fn measure(program: &Path, keys: usize, bytes: usize) -> Rebuild {
    let folder = tempfile::tempdir_in(root().join("target")).unwrap();
    let ports = Ports::take(None, 18_001).unwrap();
    let (first, replaced) = (ports.first, ports.first + 2);
    let start = |id, data: &str, flags: &[&str]| {
        let data = folder.path().join(data);
        program::init(program, id, &[first, first + 1, first + 2], &data, flags);
        let mut node = program::node(program, id, first, &data);
        Owned(node.stderr(Stdio::null()).spawn().unwrap())
    };

    let peers = [start(0, "0", &[]), start(1, "1", &[])];
    let old = start(2, "2", &[]);
    load(first, keys, bytes);
    peers.iter().for_each(forget_peak_memory);

    let is_over = AtomicBool::new(false);
    thread::scope(|scope| {
        let writer = scope.spawn(|| longest_pause(first, &is_over));
        drop(old);

        let peers_cpu_time = || peers.iter().map(cpu_time).sum::<Duration>();
        let (started, cpu_before, bytes_before) =
            (Instant::now(), peers_cpu_time(), loopback_bytes());
        let new = start(2, "new", &["--replace"]);
        eventually(|| {
            info(replaced)
                .ok()
                .filter(|info| info.contains("rebuilding:no"))
        });
        let time = started.elapsed();
        let cpu_time = peers_cpu_time() - cpu_before + cpu_time(&new);
        let sent_bytes = loopback_bytes() - bytes_before;
        let peer = peers.iter().map(peak_megabytes).fold(0.0, f64::max);
        let megabytes = [peak_megabytes(&new), peer];

        thread::sleep(secs(1));
        is_over.store(true, Ordering::Relaxed);
        let longest_pause = writer.join().unwrap();

        let last = keys - 1;
        let read = connect(replaced).ask(&["GETSTALE", &format!("key:{last}")]);
        assert!(read.unwrap() == value(last, bytes), "a key is missing");
        Rebuild {
            time,
            cpu_time,
            sent_bytes,
            megabytes,
            longest_pause,
        }
    })
}

fn load(first_port: u16, keys: usize, bytes: usize) {
    thread::scope(|scope| {
        for loader in 0..LOADERS {
            scope.spawn(move || {
                let port = first_port + (loader % 3) as u16;
                let mut client = connect(port);
                for key in (loader..keys).step_by(LOADERS) {
                    set(&mut client, port, &format!("key:{key}"), &value(key, bytes));
                }
            });
        }
    });
}

fn longest_pause(port: u16, is_over: &AtomicBool) -> Duration {
    let (mut client, mut last, mut longest) = (connect(port), Instant::now(), Duration::ZERO);
    while !is_over.load(Ordering::Relaxed) {
        thread::sleep(WRITE_EVERY);
        set(&mut client, port, "x", "1");
        longest = longest.max(last.elapsed());
        last = Instant::now();
    }
    longest
}

fn value(key: usize, bytes: usize) -> String {
    format!("{key:0bytes$}")
}

fn connect(port: u16) -> Client {
    eventually(|| Client::connect(local(port), PATIENCE).ok())
}

/// Repeats a write until it is acknowledged.
fn set(client: &mut Client, port: u16, key: &str, value: &str) {
    eventually(|| match client.ask(&["SET", key, value]) {
        Ok(reply) => (reply == "+OK").then_some(()),
        Err(_) => {
            *client = connect(port);
            None
        }
    });
}

fn info(port: u16) -> io::Result<String> {
    let mut stream = TcpStream::connect(local(port))?;
    stream.write_all(b"INFO replacement\r\nQUIT\r\n")?;
    io::read_to_string(stream)
}

/// Counts the threads that are still running, in nanoseconds. The process's total is too coarse.
fn cpu_time(node: &Owned) -> Duration {
    let threads = fs::read_dir(format!("/proc/{}/task", node.0.id())).unwrap();
    let times = threads.filter_map(|thread| {
        let statistics = fs::read_to_string(thread.ok()?.path().join("schedstat")).ok()?;
        statistics.split(' ').next()?.parse::<u64>().ok()
    });
    Duration::from_nanos(times.sum())
}

fn loopback_bytes() -> u64 {
    let interfaces = fs::read_to_string("/proc/net/dev").unwrap();
    let (_, counts) = interfaces.split_once(" lo:").unwrap();
    counts.split_whitespace().next().unwrap().parse().unwrap()
}

fn forget_peak_memory(node: &Owned) {
    let file = format!("/proc/{}/clear_refs", node.0.id());
    fs::write(file, "5").expect("only Linux can reset a process's peak memory");
}

fn peak_megabytes(node: &Owned) -> f64 {
    let status = fs::read_to_string(format!("/proc/{}/status", node.0.id())).unwrap();
    let (_, rest) = status.split_once("VmHWM:").unwrap();
    let kibibytes: f64 = rest.split_whitespace().next().unwrap().parse().unwrap();
    kibibytes * 1_024.0 / 1e6
}
