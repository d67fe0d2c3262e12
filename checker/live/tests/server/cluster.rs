//! The `node` processes of a cluster, as an operator handles them.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use live::Ports;
use rustix::process::Signal;

use super::{files, program};
use crate::protocol::settled;
use crate::support::{Owned, eventually};
use crate::{connect, signal};

/// The nodes of a cluster of the usual size.
pub const ALL: &[u16] = &[0, 1, 2];
pub const REPLACE: &str = "--replace";

pub struct Cluster {
    /// The program of the next start.
    pub program: PathBuf,
    nodes: Vec<Option<Process>>,
    /// One for every three nodes.
    ports: Vec<Ports>,
    folder: tempfile::TempDir,
}

pub struct Process {
    child: Owned,
    log: tempfile::NamedTempFile,
}

impl Process {
    pub fn spawn(command: &mut Command) -> Process {
        let log = tempfile::NamedTempFile::new().unwrap();
        let child = command.stderr(File::create(&log).unwrap()).spawn().unwrap();
        Process {
            child: Owned(child),
            log,
        }
    }

    pub fn id(&self) -> u32 {
        self.child.0.id()
    }

    pub fn log(&self) -> String {
        fs::read_to_string(&self.log).unwrap()
    }

    pub fn has_printed(&self, words: &str) -> bool {
        self.log().replace('\n', " ").contains(words)
    }

    pub fn signal(&self, kind: Signal) {
        signal(self.id() as i32, kind);
    }

    pub fn is_running(&mut self) -> bool {
        self.child.0.try_wait().unwrap().is_none()
    }

    #[track_caller]
    pub fn expect(&mut self, words: &str) {
        eventually(|| (!self.is_running() || self.has_printed(words)).then_some(()));
        assert!(self.is_running(), "it stopped");
    }

    pub fn exit_code(&mut self) -> Option<i32> {
        eventually(|| self.child.0.try_wait().unwrap()).code()
    }

    /// Waits until it stops, which must be before it has joined any peer.
    #[track_caller]
    pub fn expect_refusal(&mut self, words: &str) {
        eventually(|| (!self.is_running() || self.has_printed("connected to")).then_some(()));
        assert!(!self.has_printed("connected to"), "a wrong node has joined");
        self.expect_stop(words);
    }

    #[track_caller]
    pub fn expect_stop(&mut self, words: &str) {
        assert_eq!(self.exit_code(), Some(5));
        assert!(self.has_printed(words), "expected `{words}`");
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if thread::panicking() {
            println!("{}", self.log());
        }
    }
}

impl Cluster {
    /// Three nodes whose folders do not exist yet.
    pub fn unprepared(program: &Path) -> Cluster {
        Cluster::of_size(program, 3)
    }

    pub fn of_size(program: &Path, size: u16) -> Cluster {
        let ports = (0..size.div_ceil(3)).map(|_| Ports::take(None, 21_001).unwrap());
        Cluster {
            program: program.to_owned(),
            nodes: (0..size).map(|_| None).collect(),
            ports: ports.collect(),
            folder: tempfile::tempdir().unwrap(),
        }
    }

    /// Three nodes that have never run.
    pub fn new(program: &Path) -> Cluster {
        let cluster = Cluster::unprepared(program);
        cluster.init_all();
        cluster
    }

    pub fn running(program: &Path) -> Cluster {
        Cluster::running_with(program, 3)
    }

    pub fn running_with(program: &Path, size: u16) -> Cluster {
        let mut cluster = Cluster::of_size(program, size);
        cluster.init_all();
        cluster.start(&cluster.ids());
        cluster.settle();
        cluster
    }

    pub fn ids(&self) -> Vec<u16> {
        Vec::from_iter(0..self.nodes.len() as u16)
    }

    pub fn port(&self, id: u16) -> u16 {
        self.ports[usize::from(id / 3)].first + id % 3
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub fn data(&self, id: u16) -> PathBuf {
        self.path(&format!("é data/{id}"))
    }

    pub fn command(&self, id: u16, data: &Path) -> Command {
        self.subcommand("node", id, data)
    }

    pub fn subcommand(&self, name: &str, id: u16, data: &Path) -> Command {
        program::command(&self.program, name, id, &self.all_ports(), data)
    }

    fn all_ports(&self) -> Vec<u16> {
        self.ids().into_iter().map(|id| self.port(id)).collect()
    }

    pub fn init(&self, id: u16, data: &Path, flags: &[&str]) {
        program::init(&self.program, id, &self.all_ports(), data, flags);
    }

    pub fn init_all(&self) {
        for id in self.ids() {
            self.init(id, &self.data(id), &[]);
        }
    }

    /// Starts a process that is not part of this cluster's nodes.
    pub fn spawn(&self, id: u16, data: &Path) -> Process {
        Process::spawn(&mut self.command(id, data))
    }

    /// Starts those of these nodes that are down, on their own folders.
    pub fn start(&mut self, ids: &[u16]) {
        for &id in ids {
            if self.nodes[id as usize].is_none() {
                self.nodes[id as usize] = Some(self.spawn(id, &self.data(id)));
            }
        }
        for &id in ids {
            self.node(id).expect("listens on");
        }
    }

    /// Starts a node that is down, with further flags.
    pub fn start_with(&mut self, id: u16, flags: &[&str]) {
        let node = Process::spawn(self.command(id, &self.data(id)).args(flags));
        self.nodes[id as usize].insert(node).expect("listens on");
    }

    /// Destroys a node and its folder, and starts a replacement.
    pub fn replace(&mut self, id: u16) {
        self.kill(&[id]);
        fs::remove_dir_all(self.data(id)).unwrap();
        self.init(id, &self.data(id), &[REPLACE]);
        self.start(&[id]);
    }

    /// Stops all nodes, and copies their folders to where [`Cluster::saved`] finds them.
    pub fn back_up(&mut self, name: &str) {
        self.kill(&self.ids());
        for id in self.ids() {
            copy(&self.data(id), &self.saved(name, id));
        }
    }

    /// Stops all nodes, and gives them the folders of a backup.
    pub fn restore(&mut self, name: &str) {
        self.kill(&self.ids());
        for id in self.ids() {
            copy(&self.saved(name, id), &self.data(id));
        }
    }

    pub fn saved(&self, backup: &str, id: u16) -> PathBuf {
        self.path(&format!("{backup} {id}"))
    }

    #[track_caller]
    pub fn await_info(&self, id: u16, words: &str) {
        eventually(|| self.ask(id, "INFO").contains(words).then_some(()));
    }

    pub fn kill(&mut self, ids: &[u16]) {
        for &id in ids {
            if let Some(mut node) = self.nodes[id as usize].take() {
                assert!(node.is_running(), "n{id} stopped by itself");
            }
        }
    }

    #[track_caller]
    pub fn assert_none_has_stopped(&mut self) {
        for (id, node) in self.nodes.iter_mut().enumerate() {
            let has_stopped = node.as_mut().is_some_and(|node| !node.is_running());
            assert!(!has_stopped, "n{id} stopped by itself");
        }
    }

    pub fn node(&mut self, id: u16) -> &mut Process {
        self.nodes[id as usize].as_mut().unwrap()
    }

    pub fn take(&mut self, id: u16) -> Process {
        self.nodes[id as usize].take().unwrap()
    }

    /// Waits until all nodes serve, and report no missing peer.
    pub fn settle(&mut self) {
        for id in self.ids() {
            self.ask(id, "GET x");
            eventually(|| (!self.ask(id, "CLUSTER NODES").contains("disconnected")).then_some(()));
        }
    }

    /// Repeats a command until it is answered.
    pub fn ask(&self, id: u16, command: &str) -> String {
        settled(self.port(id), command).join("\n")
    }

    pub fn ask_once(&self, id: u16, words: &[&str]) -> String {
        connect(self.port(id)).unwrap().ask(words).unwrap()
    }

    /// Starts a node on a wrong folder, which must stay as it is.
    #[track_caller]
    pub fn refuses(&self, id: u16, data: &Path, words: &str) {
        let before = (data.exists(), files(data));
        self.spawn(id, data).expect_refusal(words);
        assert!(
            (data.exists(), files(data)) == before,
            "the folder has changed"
        );
    }
}

/// Replaces a folder with a copy of another.
pub fn copy(from: &Path, to: &Path) {
    let _ = fs::remove_dir_all(to);
    fs::create_dir_all(to).unwrap();
    // Starting with the last name copies a running node's watermark before its log, so that the
    // copy is whole.
    for path in files(from).into_keys().rev() {
        if path.extension().is_some_and(|extension| extension != "new") {
            fs::copy(&path, to.join(path.file_name().unwrap())).unwrap();
        }
    }
}
