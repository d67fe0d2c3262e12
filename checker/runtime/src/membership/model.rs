//! Takes three nodes through replacements and restores, and then starts one on a wrong folder.
//! The nodes make their real decisions, but have no processes, sockets or files.

use std::time::Instant;

use simulator::{NodeId, Random};

use super::conflict::Problem;
use super::{History, JOIN_TIME, Membership, Observation, Outcome, Phase, Rebuild};
use crate::members::Address;

const ALL: [usize; 3] = [0, 1, 2];
const SEEDS: u64 = 300;

#[derive(Clone, Default, PartialEq)]
struct Folder {
    history: History,
    revision: u64,
}

type Backup = [Folder; 3];

#[derive(Default)]
struct Cluster {
    folders: Backup,
    nodes: [Option<Membership>; 3],
    /// The nodes that have stopped by themselves.
    stopped: Vec<(usize, Problem)>,
}

impl Cluster {
    fn on(folders: &Backup) -> Cluster {
        Cluster {
            folders: folders.clone(),
            ..Cluster::default()
        }
    }

    fn spawn(&mut self, id: usize, rebuild: Rebuild) {
        let addresses = ["a", "b", "c"].map(|host| host.parse::<Address>().unwrap());
        let Folder { history, revision } = self.folders[id].clone();
        let mut node = Membership::new(NodeId::new(id), &addresses, history, revision);
        node.own.rebuild = rebuild;
        self.nodes[id] = Some(node);
    }

    /// Starts these nodes at the same time, and lets all nodes do what they can.
    fn start(&mut self, ids: &[usize]) {
        for &id in ids {
            self.spawn(id, Rebuild::Done);
        }
        self.settle();
    }

    fn kill(&mut self, id: usize) {
        if let Some(node) = self.nodes[id].take() {
            self.folders[id] = Folder {
                history: node.own.history,
                revision: node.own.revision,
            };
        }
        for other in ALL {
            self.probe(other, id);
        }
    }

    fn replace(&mut self, id: usize) {
        self.kill(id);
        self.folders[id] = Folder::default();
        self.spawn(id, Rebuild::Candidate);
        self.settle();
    }

    /// Stops a cluster in which these nodes have been serving.
    fn shut_down(mut self, serving: &[usize]) -> Backup {
        assert!(serving.iter().all(|id| self.is_confirmed(*id)));
        for id in ALL {
            self.kill(id);
        }
        self.folders
    }

    fn settle(&mut self) {
        for round in 0..6 {
            for id in ALL {
                for peer in ALL {
                    self.probe(id, peer);
                }
                if let Some(node) = &mut self.nodes[id] {
                    advance(node, round == 1);
                }
            }
        }
    }

    fn probe(&mut self, id: usize, peer: usize) {
        if id == peer || self.nodes[id].is_none() {
            return;
        }
        let asked = Instant::now();
        let outcome = match &mut self.nodes[peer] {
            Some(peer) => Outcome::Status(Box::new(peer.status().clone())),
            None => Outcome::Failed("it is down".to_owned()),
        };
        let observation = Observation {
            peer: NodeId::new(peer),
            asked,
            outcome,
        };
        if let Err(conflict) = self.nodes[id].as_mut().unwrap().observe(observation) {
            self.stopped.push((id, conflict.problem));
            self.kill(id);
        }
    }

    fn is_confirmed(&self, id: usize) -> bool {
        let node = self.nodes[id].as_ref();
        node.is_some_and(|node| node.own.phase == Phase::Confirmed)
    }

    fn is_waiting(&self, id: usize) -> bool {
        let node = self.nodes[id].as_ref();
        node.is_some_and(|node| node.own.phase == Phase::Joining)
    }

    fn accepts(&self, id: usize, peer: usize) -> bool {
        let node = self.nodes[id].as_ref();
        node.is_some_and(|node| node.accepted(NodeId::new(peer)).is_some())
    }
}

/// What a node's process does between probes.
fn advance(node: &mut Membership, has_waited: bool) {
    match node.own.phase {
        Phase::Joining if node.obstacle().is_none() => {
            if node.own.rebuild == Rebuild::Candidate {
                node.inherit();
                node.own.rebuild = Rebuild::Done;
            }
            node.start();
        }
        Phase::Joining if has_waited => {
            node.started -= JOIN_TIME;
            node.ready_since -= JOIN_TIME;
        }
        Phase::Joining => {}
        Phase::Running | Phase::Confirmed => node.own.revision += 1,
    }
}

fn run(folders: &Backup, ids: &[usize]) -> Backup {
    let mut cluster = Cluster::on(folders);
    cluster.start(ids);
    cluster.shut_down(ids)
}

fn run_and_replace(folders: &Backup, replaced: &[usize]) -> Backup {
    let mut cluster = Cluster::on(folders);
    cluster.start(&ALL);
    for &id in replaced {
        cluster.replace(id);
    }
    cluster.shut_down(&ALL)
}

/// The folders after each run of a cluster. A run may begin with a restore of any earlier one.
fn backups(random: &mut Random) -> Vec<Backup> {
    let mut backups = vec![run(&Backup::default(), &ALL)];
    for _ in 0..=random.below(5) {
        let last = backups.len() - 1;
        let earlier = random.below(backups.len() as u64) as usize;
        let from = *random.pick(&[last, earlier]);
        let replaced = Vec::from_iter((0..random.below(4)).map(|_| *random.pick(&ALL)));
        println!(
            "run {} on the folders of run {from} replaces {replaced:?}",
            last + 1
        );
        backups.push(run_and_replace(&backups[from], &replaced));
    }
    backups
}

/// Starts each group of nodes in turn. Only the node `wrong` may stop, and it must in the end.
fn check_order(folders: &Backup, wrong: usize, groups: &[&[usize]]) {
    println!("  they start in the order {groups:?}");
    let mut cluster = Cluster::on(folders);
    for group in groups {
        cluster.start(group);
        for id in ALL {
            assert!(!cluster.accepts(id, wrong) && !cluster.accepts(wrong, id));
        }
    }

    let stopped = Vec::from_iter(cluster.stopped.iter().map(|(id, _)| *id));
    assert_eq!(stopped, [wrong], "{:?}", cluster.stopped);
    assert!(
        ALL.iter()
            .all(|&id| id == wrong || cluster.is_confirmed(id))
    );
}

fn check_all_orders(folders: &Backup, wrong: usize) {
    let [first, second] = others(wrong);
    for groups in [
        &[&[wrong][..], &[first], &[second]][..],
        &[&[wrong], &[first, second]],
        &[&[second], &[wrong], &[first]],
        &[&[first, wrong], &[second]],
        &[&[first, second], &[wrong]],
        &[&ALL],
    ] {
        check_order(folders, wrong, groups);
    }
}

/// The others have been serving, and one of them is down when the node `wrong` starts.
fn start_beside_one(folders: &Backup, wrong: usize) -> Cluster {
    let [up, down] = others(wrong);
    let mut cluster = Cluster::on(folders);
    cluster.start(&[up, down]);
    cluster.kill(down);
    cluster.start(&[wrong]);
    assert!(cluster.is_confirmed(up) && !cluster.accepts(up, wrong));
    cluster
}

fn others(id: usize) -> [usize; 2] {
    [(id + 1) % 3, (id + 2) % 3]
}

fn with_folder(folders: &Backup, id: usize, from: &Backup) -> Backup {
    let mut folders = folders.clone();
    folders[id] = from[id].clone();
    folders
}

#[test]
fn a_wrong_folder_stops_only_its_own_node_after_any_replacements_and_restores() {
    let foreign = run_and_replace(&Backup::default(), &[0, 1, 2, 0]);
    for seed in 0..SEEDS {
        println!("seed {seed}");
        let mut random = Random::from_seed(seed);
        let mut sources = backups(&mut random);
        let current = sources.pop().unwrap();
        sources.extend([Backup::default(), foreign.clone()]);

        for (index, source) in sources.iter().enumerate() {
            let wrong = *random.pick(&ALL);
            println!("n{wrong} gets its folder from source {index}");
            let folders = with_folder(&current, wrong, source);
            check_all_orders(&folders, wrong);
            assert!(start_beside_one(&folders, wrong).nodes[wrong].is_none());
        }
    }
}

#[test]
fn a_restored_majority_outvotes_the_node_that_was_not_restored() {
    for seed in 0..SEEDS {
        println!("seed {seed}");
        let mut random = Random::from_seed(seed);
        let mut backups = backups(&mut random);
        let latest = backups.pop().unwrap();
        let absent = *random.pick(&ALL);
        let restored = run(random.pick(&backups), &others(absent));

        let folders = with_folder(&restored, absent, &latest);
        check_all_orders(&folders, absent);
        let beside_one = start_beside_one(&folders, absent);
        assert!(beside_one.nodes[absent].is_none() || beside_one.is_waiting(absent));

        // The absent node has the right folder, and relies on a peer that has run since.
        let [wrong, right] = others(absent);
        let folders = with_folder(&restored, wrong, &latest);
        check_order(&folders, wrong, &[&[wrong], &[absent, right]]);
        check_order(&folders, wrong, &[&[wrong], &[right], &[absent]]);
    }
}

#[test]
fn an_old_copy_stops_even_if_it_has_formed_a_majority_with_a_peer_that_was_away() {
    let backup = run(&Backup::default(), &ALL);
    let current = run(&backup, &[0, 2]);

    let mut cluster = Cluster::on(&with_folder(&current, 0, &backup));
    cluster.start(&[0, 1]);
    assert!(cluster.is_confirmed(0));
    cluster.start(&[2]);
    assert_eq!(cluster.stopped, [(0, Problem::Older)]);
    assert!(cluster.is_confirmed(1) && cluster.is_confirmed(2));
}

#[test]
fn two_old_copies_stop_beside_a_node_that_has_been_serving() {
    let backup = run(&Backup::default(), &ALL);
    let mut cluster = Cluster::on(&backup);
    cluster.start(&ALL);
    for id in [0, 1] {
        cluster.kill(id);
    }

    cluster.folders = backup;
    cluster.start(&[0, 1]);
    assert_eq!(cluster.stopped, [(0, Problem::Older), (1, Problem::Older)]);
}

#[test]
fn a_restored_majority_that_has_never_run_waits_until_the_later_folder_is_gone() {
    let backup = run(&Backup::default(), &ALL);
    for replaced in [&[][..], &[0], &[2], &ALL] {
        let latest = run_and_replace(&backup, replaced);
        let mut cluster = Cluster::on(&with_folder(&backup, 2, &latest));
        cluster.start(&[2]);
        cluster.start(&[0, 1]);
        assert!(cluster.is_waiting(0) && cluster.is_waiting(1));

        cluster.kill(2);
        cluster.folders[2] = backup[2].clone();
        cluster.start(&[2]);
        assert!(ALL.iter().all(|id| cluster.is_confirmed(*id)));
    }
}

#[test]
fn a_running_majority_survives_a_folder_whose_times_are_in_the_future() {
    let backup = run(&Backup::default(), &ALL);
    let mut ahead = backup.clone();
    for folder in &mut ahead {
        let mut json = serde_json::to_value(&folder.history).unwrap();
        json["started_at"] = (u64::MAX / 2).into();
        folder.history = serde_json::from_value(json).unwrap();
    }

    let abandoned = run_and_replace(&ahead, &[2]);
    let folders = with_folder(&run(&backup, &ALL), 2, &abandoned);
    check_order(&folders, 2, &[&[0, 1], &[2]]);
}

/// The folder as release 0.1.6 would have written it.
fn without_times(folder: &Folder) -> Folder {
    let mut json = serde_json::to_value(&folder.history).unwrap();
    let fields = json.as_object_mut().unwrap();
    fields.retain(|name, _| !name.ends_with("_at"));
    for kind in ["seen", "reported"] {
        for position in fields[kind].as_object_mut().unwrap().values_mut() {
            position.as_object_mut().unwrap().remove("started_at");
        }
    }
    Folder {
        history: serde_json::from_value(json).unwrap(),
        revision: folder.revision,
    }
}

#[test]
fn a_wrong_folder_of_release_0_1_6_stops_only_its_own_node() {
    for seed in 0..SEEDS / 3 {
        println!("seed {seed}");
        let mut random = Random::from_seed(seed);
        let backups = backups(&mut random).into_iter();
        let backups = Vec::from_iter(backups.map(|backup| backup.each_ref().map(without_times)));
        let current = run(random.pick(&backups), &ALL);

        for source in &backups {
            let wrong = *random.pick(&ALL);
            check_all_orders(&with_folder(&current, wrong, source), wrong);
        }
    }
}
