//! An operator's mistakes in a seeded order, among kills, replacements and restores, under load.
//!
//! `SEED` chooses the order of the mistakes, and their nodes.

use std::path::{Path, PathBuf};
use std::{env, fs};

use simulator::Random;

use super::cluster::{ALL, Cluster, Process, copy};
use super::load::Load;
use super::program::{self, REPLACEMENT};

#[derive(Clone, Copy, Debug)]
enum Folder {
    Mistyped,
    Emptied,
    Backup,
    /// It was copied while its node was running.
    LiveBackup,
    Foreign,
    /// It belongs to a cluster that had the same addresses.
    Predecessor,
    /// Its machine has been replaced.
    Retired,
    /// It was in use until a restore.
    BeforeRestore(Replaced),
}

/// Whose machine was replaced between the backup and the restore.
#[derive(Clone, Copy, Debug)]
enum Replaced {
    Nobody,
    TheNode,
    APeer,
}

/// What the other two nodes do meanwhile.
#[derive(Clone, Copy, Debug)]
enum Others {
    Run,
    OneIsDown,
    HaveRestarted,
    StartLater,
}

#[derive(Clone, Copy, Debug)]
enum Mistake {
    StartOn(Folder, Others),
    StartTwice,
    MoveFolderAway,
}

struct Operator {
    cluster: Cluster,
    foreign: Cluster,
    load: Load,
}

#[test]
#[ignore = "slow"]
fn the_leader_design_loses_no_write() {
    make_all_mistakes(&program::build_milestone(REPLACEMENT, "right/leader.rs"));
}

#[test]
#[ignore = "slow"]
fn the_quorum_design_loses_no_write() {
    make_all_mistakes(&program::build_milestone(REPLACEMENT, "src/lib.rs"));
}

fn make_all_mistakes(program: &Path) {
    use Folder::*;
    use Others::*;

    let mut mistakes = vec![
        Mistake::StartTwice,
        Mistake::MoveFolderAway,
        // These take longer, so the runtime's model tests the other combinations.
        Mistake::StartOn(Retired, HaveRestarted),
        Mistake::StartOn(BeforeRestore(Replaced::Nobody), OneIsDown),
        Mistake::StartOn(BeforeRestore(Replaced::TheNode), Run),
        Mistake::StartOn(BeforeRestore(Replaced::APeer), StartLater),
    ];
    for folder in [Mistyped, Emptied, Backup, LiveBackup, Foreign, Predecessor] {
        mistakes.extend(
            [Run, OneIsDown, HaveRestarted, StartLater]
                .map(|others| Mistake::StartOn(folder, others)),
        );
    }

    let seed = env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut random = Random::from_seed(seed);
    let mut operator = Operator::new(program);
    while !mistakes.is_empty() {
        let mistake = mistakes.swap_remove(random.below(mistakes.len() as u64) as usize);
        let (id, crashed) = (*random.pick(ALL), *random.pick(ALL));
        println!("seed {seed}: n{crashed} crashes, then at n{id}: {mistake:?}");

        operator.cluster.kill(&[crashed]);
        operator.recover();
        operator.make(mistake, id);
        operator.recover();
    }
    operator.load.read_back(&operator.cluster);
}

impl Operator {
    fn new(program: &Path) -> Operator {
        let [mut cluster, foreign] = [(); 2].map(|()| {
            let mut cluster = Cluster::running(program);
            cluster.ask(0, "MSET 0:1 foreign 1:1 foreign 2:1 foreign");
            cluster.kill(ALL);
            cluster
        });
        for &id in ALL {
            fs::rename(cluster.data(id), cluster.path(&format!("predecessor {id}"))).unwrap();
        }

        cluster.start(ALL);
        Operator {
            load: Load::start(&cluster),
            cluster,
            foreign,
        }
    }

    fn recover(&mut self) {
        self.cluster.start(ALL);
        self.cluster.settle();
        self.load.expect_writes(ALL);
        self.cluster.assert_none_has_stopped();
    }

    fn replace(&mut self, id: u16) {
        self.cluster.replace(id);
        self.cluster.await_info(id, "can_lose_machine:yes");
        self.recover();
    }

    /// Takes a backup, goes on for a while, and restores it. Returns the folder that `id` had.
    fn restore_after(&mut self, replaced: Replaced, id: u16) -> PathBuf {
        self.cluster.back_up("backup");
        let counts = self.load.counts();
        self.recover();
        match replaced {
            Replaced::Nobody => {}
            Replaced::TheNode => self.replace(id),
            Replaced::APeer => self.replace((id + 1) % 3),
        }

        self.cluster.back_up("before restore");
        self.cluster.restore("backup");
        self.load.forget_since(counts);
        self.recover();
        self.cluster.saved("before restore", id)
    }

    fn make(&mut self, mistake: Mistake, id: u16) {
        let rest = [(id + 1) % 3, (id + 2) % 3];
        let (own, spare) = (self.cluster.data(id), self.cluster.path("spare"));
        let _ = fs::remove_dir_all(&spare);

        match mistake {
            Mistake::StartOn(folder, others) => {
                let (data, words) = self.prepare(folder, id, spare);
                self.start_on(id, &data, words, others, rest);
            }
            Mistake::StartTwice => {
                copy(&own, &spare);
                let mut command = self.cluster.command(id, &spare);
                Process::spawn(command.args(["--listen", "127.0.0.2"]))
                    .expect_refusal("Nothing was changed");
            }
            Mistake::MoveFolderAway => {
                fs::rename(&own, &spare).unwrap();
                self.cluster.take(id).expect_stop("data folder");
                fs::rename(&spare, &own).unwrap();
            }
        }
        self.cluster.assert_none_has_stopped();
        self.cluster.start(&rest);
        self.load.expect_writes(&rest);
    }

    /// Returns a wrong folder, and what a node says about it.
    fn prepare(&mut self, folder: Folder, id: u16, spare: PathBuf) -> (PathBuf, &'static str) {
        match folder {
            Folder::Mistyped => (spare, "empty or missing"),
            Folder::Emptied => {
                fs::create_dir(&spare).unwrap();
                (spare, "empty or missing")
            }
            Folder::Backup => {
                self.cluster.kill(&[id]);
                copy(&self.cluster.data(id), &spare);
                self.recover();
                (spare, "older folder")
            }
            Folder::LiveBackup => {
                copy(&self.cluster.data(id), &spare);
                // The node that stays up must depend on this one for a write.
                self.cluster.kill(&[(id + 1) % 3]);
                self.load.expect_writes(&[(id + 2) % 3]);
                self.recover();
                (spare, "older folder")
            }
            Folder::Foreign => (self.foreign.data(id), "different clusters"),
            Folder::Predecessor => (
                self.cluster.path(&format!("predecessor {id}")),
                "different clusters",
            ),
            Folder::Retired => {
                self.cluster.kill(&[id]);
                copy(&self.cluster.data(id), &spare);
                self.replace(id);
                (spare, "have been replaced")
            }
            Folder::BeforeRestore(replaced) => {
                (self.restore_after(replaced, id), "different copies")
            }
        }
    }

    fn start_on(&mut self, id: u16, data: &Path, words: &str, others: Others, rest: [u16; 2]) {
        self.cluster.kill(&[id]);
        match others {
            Others::Run => {}
            Others::OneIsDown => self.cluster.kill(&rest[..1]),
            Others::HaveRestarted => {
                self.cluster.kill(&rest);
                self.cluster.start(&rest);
                self.load.expect_writes(&rest);
            }
            Others::StartLater => {
                self.cluster.kill(&rest);
                let mut wrong = self.cluster.spawn(id, data);
                wrong.expect("listens on");
                assert_ne!(self.cluster.ask_once(id, &["SET", "x", "alone"]), "+OK");
                self.cluster.start(&rest);
                return wrong.expect_refusal(words);
            }
        }
        self.cluster.refuses(id, data, words);
    }
}
