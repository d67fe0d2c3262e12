//! An operator's mistakes in a seeded order, among kills, replacements and restores, under load.
//!
//! `SEED` chooses the order of the mistakes, and their nodes.

use std::path::{Path, PathBuf};
use std::{env, fs};

use simulator::Random;

use super::cluster::{Cluster, Process, copy};
use super::load::Load;
use super::program::{self, REPLACEMENT};

#[derive(Clone, Copy, Debug)]
enum Folder {
    Mistyped,
    Unmounted,
    /// `init` was run again, in place of `init --replace`.
    New,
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

/// What the other nodes do meanwhile.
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
    /// All machines reboot, and a majority or more of them find nothing at `--data`.
    RebootWithout(Folder),
    /// All machines reboot. Those that come up first are a minority, and are all on one backup.
    RebootMinorityOnBackup,
    /// It is not a mistake, but the only way to lose a write.
    Restore,
}

struct Operator {
    cluster: Cluster,
    foreign: Cluster,
    load: Load,
    all: Vec<u16>,
    random: Random,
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
    let seed = env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    for size in [1, 3, 9] {
        let mut mistakes = mistakes_for(size);
        let mut operator = Operator::new(program, size, seed);
        operator.random.shuffle(&mut mistakes);

        for mistake in mistakes {
            let [id, crashed] = [(); 2].map(|()| *operator.random.pick(&operator.all));
            println!("seed {seed}, {size} nodes: n{crashed} crashes, then at n{id}: {mistake:?}");

            operator.cluster.kill(&[crashed]);
            operator.recover();
            operator.make(mistake, id);
            operator.recover();
        }
        operator.load.read_back(&operator.cluster);
    }
}

fn mistakes_for(size: u16) -> Vec<Mistake> {
    use Folder::*;
    use Others::*;

    let mut mistakes = vec![
        Mistake::MoveFolderAway,
        Mistake::RebootWithout(Mistyped),
        Mistake::RebootWithout(Unmounted),
        Mistake::Restore,
    ];
    // No peer could tell a single node that a prepared folder is the wrong one.
    if size == 1 {
        return mistakes;
    }

    mistakes.extend([
        Mistake::StartTwice,
        Mistake::RebootMinorityOnBackup,
        // These take longer, so the runtime's model tests the other combinations.
        Mistake::StartOn(Retired, HaveRestarted),
        Mistake::StartOn(BeforeRestore(Replaced::Nobody), OneIsDown),
        Mistake::StartOn(BeforeRestore(Replaced::TheNode), Run),
        Mistake::StartOn(BeforeRestore(Replaced::APeer), StartLater),
        Mistake::StartOn(Mistyped, Run),
        Mistake::StartOn(Unmounted, OneIsDown),
    ]);
    let (folders, situations) = if size == 3 {
        (
            &[New, Backup, LiveBackup, Foreign, Predecessor][..],
            &[Run, OneIsDown, HaveRestarted, StartLater][..],
        )
    } else {
        (&[New, Backup, Foreign][..], &[OneIsDown, StartLater][..])
    };
    for &folder in folders {
        mistakes.extend(
            situations
                .iter()
                .map(|&others| Mistake::StartOn(folder, others)),
        );
    }
    mistakes
}

impl Operator {
    fn new(program: &Path, size: u16, seed: u64) -> Operator {
        let all = Vec::from_iter(0..size);
        let [mut cluster, foreign] = [(); 2].map(|()| {
            let mut cluster = Cluster::running_with(program, size);
            cluster.ask(0, "MSET 0:1 foreign 1:1 foreign 2:1 foreign");
            cluster.kill(&all);
            cluster
        });
        for &id in &all {
            fs::rename(cluster.data(id), cluster.path(&format!("predecessor {id}"))).unwrap();
        }

        cluster.init_all();
        cluster.start(&all);
        Operator {
            load: Load::start(&cluster),
            cluster,
            foreign,
            all,
            random: Random::from_seed(seed),
        }
    }

    /// The other nodes, beginning with the next one.
    fn others(&self, id: u16) -> Vec<u16> {
        let size = self.all.len() as u16;
        Vec::from_iter((1..size).map(|distance| (id + distance) % size))
    }

    fn recover(&mut self) {
        self.cluster.start(&self.all);
        self.cluster.settle();
        self.load.expect_writes(&self.all);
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
            Replaced::APeer => self.replace(self.others(id)[0]),
        }

        self.cluster.back_up("before restore");
        self.cluster.restore("backup");
        self.load.forget_since(counts);
        self.recover();
        self.cluster.saved("before restore", id)
    }

    fn make(&mut self, mistake: Mistake, id: u16) {
        let rest = self.others(id);
        let (own, spare) = (self.cluster.data(id), self.cluster.path("spare"));
        let _ = fs::remove_dir_all(&spare);

        match mistake {
            Mistake::StartOn(folder, others) => {
                let (data, words) = self.prepare(folder, id, spare);
                self.start_on(id, &data, words, others, &rest);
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
            Mistake::RebootWithout(folder) => {
                let (data, words) = self.prepare(folder, id, spare);
                return self.reboot_on(&data, words);
            }
            Mistake::RebootMinorityOnBackup => return self.reboot_minority_on_backup(id),
            Mistake::Restore => return drop(self.restore_after(Replaced::Nobody, id)),
        }
        self.cluster.assert_none_has_stopped();
        self.cluster.start(&rest);
        self.load.expect_writes(&rest);
    }

    fn reboot_on(&mut self, data: &Path, words: &str) {
        let mut nodes = self.all.clone();
        self.cluster.kill(&nodes);
        self.random.shuffle(&mut nodes);

        let majority = nodes.len() / 2 + 1;
        let count = self.random.within(majority as u64..nodes.len() as u64 + 1);
        let (wrong, right) = nodes.split_at(count as usize);
        self.cluster.start(right);
        for &id in wrong {
            self.cluster.refuses(id, data, words);
        }
    }

    /// Among nine nodes, these neighbors hold every copy of some keys.
    fn reboot_minority_on_backup(&mut self, first: u16) {
        self.cluster.back_up("old");
        self.recover();
        self.cluster.kill(&self.all);

        let nodes = [vec![first], self.others(first)].concat();
        let (minority, majority) = nodes.split_at(nodes.len() / 2);
        let spawn = |id: &u16| self.cluster.spawn(*id, &self.cluster.saved("old", *id));
        let mut wrong = Vec::from_iter(minority.iter().map(spawn));
        for node in &mut wrong {
            node.expect("needs a majority");
        }

        self.cluster.start(majority);
        for node in &mut wrong {
            node.expect_refusal("older folder");
        }
    }

    /// Returns a wrong folder, and what a node says about it.
    fn prepare(&mut self, folder: Folder, id: u16, spare: PathBuf) -> (PathBuf, &'static str) {
        match folder {
            Folder::Mistyped => (spare, "empty or missing"),
            Folder::New => {
                self.cluster.init(id, &spare, &[]);
                (spare, "a folder without data")
            }
            Folder::Unmounted => {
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
                let rest = self.others(id);
                self.cluster.kill(&rest[..1]);
                self.load.expect_writes(&rest[1..]);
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

    fn start_on(&mut self, id: u16, data: &Path, words: &str, others: Others, rest: &[u16]) {
        self.cluster.kill(&[id]);
        match others {
            Others::Run => {}
            Others::OneIsDown => self.cluster.kill(&rest[..1]),
            Others::HaveRestarted => {
                self.cluster.kill(rest);
                self.cluster.start(rest);
                self.load.expect_writes(rest);
            }
            Others::StartLater => {
                self.cluster.kill(rest);
                let mut wrong = self.cluster.spawn(id, data);
                wrong.expect("listens on");
                assert_ne!(self.cluster.ask_once(id, &["SET", "x", "alone"]), "+OK");
                self.cluster.start(rest);
                return wrong.expect_refusal(words);
            }
        }
        self.cluster.refuses(id, data, words);
    }
}
