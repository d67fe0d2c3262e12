//! Runs a release's database as a server on this machine, and replaces one of its three nodes.

use std::fs;
use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use releases::{program_in, write};

use crate::Result;

/// Unlike an exported repository, a package in the clone reuses the libraries that are built there.
pub const PACKAGE: &str = "solutions/released/server";

const MANIFEST: &str = r#"
package = { name = "server", edition = "2024" }

[dependencies]
exercise = { package = "database-replacement-solution", path = "../../challenges/database-replacement" }
live = { path = "../../../checker/live", default-features = false }
serde.workspace = true
simulator.workspace = true
"#;

const MAIN: &str = r#"
use ::exercise;

#[path = "../../../../exercises/challenges/database-replacement/live.rs"]
mod contract;

fn main() -> std::process::ExitCode {
    live::standalone::<contract::Live>("database-replacement")
}
"#;

const PATIENCE: Duration = Duration::from_secs(120);

/// A running node, which is killed when this is dropped.
struct Node(Child);

impl Drop for Node {
    fn drop(&mut self) {
        // This fails only if the node has already ended.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

struct Cluster<'a> {
    program: PathBuf,
    addresses: Vec<SocketAddr>,
    data: &'a Path,
}

/// Writes the data folders `n0`, `n1` and `n2` into `data`. That of n1 belongs to a replacement.
pub fn write_data_folders(clone: &Path, data: &Path) -> Result {
    write(&clone.join(PACKAGE).join("Cargo.toml"), MANIFEST)?;
    write(&clone.join(PACKAGE).join("src/main.rs"), MAIN)?;
    let cluster = Cluster {
        program: program_in(clone, "server").get_program().into(),
        addresses: free_addresses(3)?,
        data,
    };

    let _originals = [cluster.start(0, &[])?, cluster.start(2, &[])?];
    let lost = cluster.start(1, &[])?;
    cluster.ask_until(&["INFO"], "can_lose_machine:yes")?;
    cluster.ask_until(&["SET", "greeting", "hello"], "+OK")?;

    drop(lost);
    cluster.ask_until(&["INFO"], "can_lose_machine:unknown")?;
    fs::remove_dir_all(data.join("n1"))?;
    let _replacement = cluster.start(1, &["--replace"])?;
    cluster.ask_until(&["INFO"], "can_lose_machine:yes")
}

fn free_addresses(count: usize) -> io::Result<Vec<SocketAddr>> {
    let listeners = (0..count).map(|_| TcpListener::bind("127.0.0.1:0"));
    let listeners: Vec<TcpListener> = listeners.collect::<io::Result<_>>()?;
    listeners.iter().map(TcpListener::local_addr).collect()
}

impl Cluster<'_> {
    /// Prepares a node's folder with these flags, and starts the node.
    fn start(&self, id: usize, flags: &[&str]) -> io::Result<Node> {
        let status = self.command("init", id).args(flags).status()?;
        if !status.success() {
            return Err(io::Error::other(format!("`init` failed: {status}")));
        }
        self.command("node", id).spawn().map(Node)
    }

    fn command(&self, name: &str, id: usize) -> Command {
        let peers = Vec::from_iter(self.addresses.iter().map(SocketAddr::to_string));
        let mut command = Command::new(&self.program);
        command.args([name, "--id", &id.to_string(), "--peers", &peers.join(",")]);
        command.arg("--data").arg(self.data.join(format!("n{id}")));
        command.stdin(Stdio::null());
        command
    }

    /// Repeats a Redis command at n0 until its reply contains `expected`.
    fn ask_until(&self, command: &[&str], expected: &str) -> Result {
        let deadline = Instant::now() + PATIENCE;
        loop {
            let reply = self.ask(command).unwrap_or_else(|error| error.to_string());
            if reply.contains(expected) {
                return Ok(());
            }
            if Instant::now() > deadline {
                return Err(
                    format!("expected `{expected}` from {command:?}, got:\n{reply}").into(),
                );
            }
            thread::sleep(Duration::from_millis(200));
        }
    }

    fn ask(&self, command: &[&str]) -> io::Result<String> {
        let mut request = format!("*{}\r\n", command.len());
        for word in command {
            request += &format!("${}\r\n{word}\r\n", word.len());
        }
        let mut connection = TcpStream::connect(self.addresses[0])?;
        connection.set_read_timeout(Some(PATIENCE))?;
        connection.write_all(request.as_bytes())?;

        // If a reply arrives in pieces, the caller asks again.
        let mut reply = vec![0; 1 << 16];
        let length = connection.read(&mut reply)?;
        Ok(String::from_utf8_lossy(&reply[..length]).into_owned())
    }
}
