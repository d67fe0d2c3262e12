//! Causes outages, and keeps track of what the contract promises about each list at each moment.

use std::time::Duration;

use simulator::{NodeId, Simulation, Time, ms, secs};

use super::{
    DETECTED, FORGIVEN, HEALED, JOINED, Member, assert_few_messages, assert_listed,
    assert_unlisted, list, running,
};

/// A run in which only these methods cause faults.
pub struct Cluster<'s> {
    sim: &'s mut Simulation<Member>,
    /// For each node, when the lists must show whether it is running. Its own list must be complete by then, too.
    due: Vec<Time>,
    /// One side of the partition, and when the partition began.
    split: Option<(Vec<NodeId>, Time)>,
    paused: Option<NodeId>,
    /// Since when messages are counted, how many had been sent by then, and how many nodes were running.
    counted: (Time, u64, usize),
}

impl<'s> Cluster<'s> {
    /// Takes over a run in which all nodes are up. If the run has only just begun, nobody hears of the `absent` ones until
    /// they restart.
    pub fn of(sim: &'s mut Simulation<Member>, absent: &[NodeId]) -> Cluster<'s> {
        let (nodes, now) = (sim.nodes(), sim.now());
        let mut cluster = Cluster {
            due: vec![now; nodes.len()],
            split: None,
            paused: None,
            counted: (now, sim.messages(), nodes.len()),
            sim,
        };
        if !absent.is_empty() {
            cluster.sim.partition(absent, &cluster.others(absent));
            cluster.crash(absent);
            cluster.sim.run_for(ms(5));
            cluster.sim.mend();
        }
        if now == Time::ZERO {
            cluster.allow(&cluster.running(), JOINED);
        }
        cluster.count_anew();
        cluster
    }

    pub fn running(&self) -> Vec<NodeId> {
        running(self.sim)
    }

    pub fn crash(&mut self, nodes: &[NodeId]) {
        let now = self.sim.now();
        for &node in nodes {
            self.sim.crash_losing_unsynced(node);
            self.due[node.index()] = now + DETECTED;
        }
        // Nodes that are still searching for each other may now be few.
        let mut searching = self.running();
        searching.retain(|node| self.due[node.index()] > now && self.is_among_few(*node));
        self.allow(&searching, HEALED);
    }

    pub fn restart(&mut self, nodes: &[NodeId]) {
        let now = self.sim.now();
        for &node in nodes {
            self.sim.restart(node);
            self.due[node.index()] = now;
        }
        self.count_anew();
        self.allow(nodes, JOINED);
    }

    /// Separates these nodes from all others, until [`Cluster::mend`].
    pub fn partition(&mut self, side: &[NodeId]) {
        self.sim.partition(side, &self.others(side));
        self.split = Some((side.to_vec(), self.sim.now()));
    }

    pub fn mend(&mut self) {
        self.sim.mend();
        self.split = None;
        self.allow(&self.running(), HEALED);
    }

    /// Pauses a node for as long as the contract forgives.
    pub fn pause(&mut self, node: NodeId) {
        self.sim.pause(node);
        self.paused = Some(node);
        self.watch(FORGIVEN);
        self.sim.resume(node);
        self.paused = None;
    }

    /// Cuts a node off for as long as the contract forgives.
    pub fn cut_off(&mut self, node: NodeId) {
        self.sim.partition(&[node], &self.others(&[node]));
        self.watch(FORGIVEN);
        self.sim.mend();
    }

    /// Watches until all running nodes must have found each other.
    pub fn settle(&mut self) {
        let due = self
            .running()
            .into_iter()
            .map(|node| self.due[node.index()]);
        self.watch(due.fold(self.sim.now(), Time::max).since(self.sim.now()));
    }

    /// Lets time pass, and checks every promise meanwhile: often at first, and at every deadline.
    pub fn watch(&mut self, how_long: Duration) {
        let start = self.sim.now();
        let end = start + how_long;
        while self.sim.now() < end {
            let now = self.sim.now();
            let step = match now.since(start) < 2 * DETECTED {
                true => ms(250),
                false => secs(1),
            };
            let detected = self.split.iter().map(|(_, since)| *since + DETECTED);
            let deadlines = self
                .due
                .iter()
                .copied()
                .chain(detected)
                .chain([self.counted.0 + secs(1)]);
            let next = deadlines
                .filter(|due| *due > now)
                .fold(end.min(now + step), Time::min);
            self.sim.run_for(next.since(now));
            self.check_messages();
            self.check_lists();
        }
    }

    fn check_messages(&mut self) {
        let (since, before, nodes) = self.counted;
        if self.sim.now().since(since) >= secs(1) {
            assert_few_messages(self.sim, nodes, before, since);
            self.count_anew();
        }
    }

    /// Counts the next second, without its first instant: a burst once per second must not count twice.
    fn count_anew(&mut self) {
        self.sim.run_for(Duration::ZERO);
        self.counted = (self.sim.now(), self.sim.messages(), self.running().len());
    }

    fn check_lists(&mut self) {
        let now = self.sim.now();
        let is_split = (self.split.as_ref()).is_some_and(|(_, since)| *since + DETECTED <= now);
        let (nodes, running) = (self.sim.nodes(), self.running());
        for &node in running.iter().filter(|node| self.paused != Some(**node)) {
            let list = list(self.sim, node);
            let is_due = |node: NodeId| self.due[node.index()] <= now;
            for &other in &nodes {
                let (is_up, is_near) = (self.sim.is_up(other), self.is_near(node, other));
                if !is_up && is_due(other) || !is_near && is_split {
                    assert_unlisted(self.sim, node, &list, other);
                } else if is_up && is_near && is_due(node) && is_due(other) {
                    assert_listed(self.sim, node, &list, other);
                }
            }
        }
    }

    /// Gives these nodes time to find others and to be found.
    fn allow(&mut self, nodes: &[NodeId], time: Duration) {
        for &node in nodes {
            let time = time * if self.is_among_few(node) { 3 } else { 1 };
            let due = &mut self.due[node.index()];
            *due = (self.sim.now() + time).max(*due);
        }
    }

    /// Whether this node's group takes up at most half of the addresses.
    fn is_among_few(&self, node: NodeId) -> bool {
        let running = self.running().into_iter();
        2 * running.filter(|other| self.is_near(node, *other)).count() <= self.due.len()
    }

    /// Whether no partition is between these two.
    fn is_near(&self, one: NodeId, other: NodeId) -> bool {
        (self.split.as_ref()).is_none_or(|(side, _)| side.contains(&one) == side.contains(&other))
    }

    fn others(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let all = self.sim.nodes().into_iter();
        all.filter(|node| !nodes.contains(node)).collect()
    }
}
