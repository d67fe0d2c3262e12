//! Runs in which work is suspended halfway, and resumed after other nodes have moved on.
//!
//! A random delay seldom ends at the moment at which an old message does harm, and that moment depends on the design's
//! timeouts. These runs wait for what the nodes do instead, and only then decide that a message arrives.

use super::Nemesis;
use crate::NodeId;
use crate::world::LATENCY;

/// How likely each action is. They stay the same throughout a run, because a bug often needs one action several times, and
/// another not at all.
struct Chances {
    read: f64,
    hold: f64,
    restart: f64,
    release: f64,
    complete: f64,
    /// Of interrupting the nodes while one has unsynced writes.
    unsynced: f64,
}

impl Nemesis<'_> {
    pub(super) fn interleaved(&mut self, rounds: u64) {
        let now = self.now();
        self.target.world().sight_from(now);
        let chances = Chances {
            read: *self.random.pick(&[0.2, 0.5]),
            hold: *self.random.pick(&[0.0, 0.5, 1.0]),
            restart: *self.random.pick(&[0.0, 0.3, 0.7]),
            release: *self.random.pick(&[0.4, 0.9]),
            complete: *self.random.pick(&[0.2, 0.5, 0.9]),
            unsynced: *self.random.pick(&[0.0, 0.3, 0.8]),
        };

        let mut active = self.any_node();
        for _ in 0..rounds {
            let any = self.any_node();
            let suspended = *self.random.pick(&[active, any, any]);
            self.suspend(suspended, &chances);
            active = self.work_without(suspended, active, &chances);
            self.maybe_restart(active, &chances);
        }

        self.target.world().lose_held();
        self.read_all();
        self.wait(5 * LATENCY);
    }

    /// Lets the other nodes move on. Returns a node that is in the middle of its work, as `active` was before.
    fn work_without(&mut self, suspended: NodeId, active: NodeId, chances: &Chances) -> NodeId {
        let mut connected = self.others(suspended);
        if self.random.chance(chances.release) {
            self.release_among(&connected, chances);
        }

        for _ in 0..2 {
            if !connected.is_empty() && self.random.chance(chances.complete) {
                let node = self.preferring(active, &connected);
                if let Some(unsynced) = self.complete_a_call(node, chances) {
                    return unsynced;
                }
            }
        }

        if connected.is_empty() || self.random.chance(chances.release / 2.0) {
            connected.push(suspended);
            self.end_outages();
            self.release_among(&connected, chances);
        }
        let called = self.preferring(active, &connected);
        self.begin_work(called, chances)
    }

    fn preferring(&mut self, node: NodeId, among: &[NodeId]) -> NodeId {
        if among.contains(&node) && self.random.chance(0.5) {
            node
        } else {
            *self.random.pick(among)
        }
    }

    /// Sometimes returns a node that has unsynced writes.
    fn find_unsynced(&mut self, chances: &Chances) -> Option<NodeId> {
        let world = self.target.world();
        let node = self.nodes.iter().find(|node| world.has_unsynced(**node))?;
        self.random.chance(chances.unsynced).then_some(*node)
    }

    /// Calls a node, and lets the nodes take a few steps. Returns one that is in the middle of its work.
    fn begin_work(&mut self, called: NodeId, chances: &Chances) -> NodeId {
        if self.random.chance(chances.restart / 2.0) {
            let node = self.mostly(called);
            self.crash_at_sync(node);
        }
        self.take_rare_callback();
        for _ in 0..*self.random.pick(&[0, 1, 1, 1, 2]) {
            self.read_or_call(called, chances.read);
        }

        // If only the steps that are new in this run count, the wait passes over heartbeats and reaches an election.
        let mut patience = self.limits.longest_deadline / 4;
        if self.random.chance(0.7) {
            self.seen.clear();
            patience = 2 * LATENCY;
        }
        let mut active = called;
        for _ in 0..self.random.below(10) {
            match self.run_for(patience, 1.0) {
                Some(node) => active = node,
                None => break,
            }
            if let Some(unsynced) = self.find_unsynced(chances) {
                return unsynced;
            }
        }
        *self.random.pick(&[called, active])
    }

    fn maybe_restart(&mut self, active: NodeId, chances: &Chances) {
        for node in self.nodes.clone() {
            let chance = if self.target.world().has_unsynced(node) {
                chances.unsynced.max(chances.restart)
            } else if node == active {
                chances.restart
            } else {
                chances.restart / self.nodes.len() as f64
            };
            if self.random.chance(chance) {
                self.restart(node);
            }
        }
    }

    /// Cuts this node off instead of any other. The messages of its last round trip may be held.
    fn suspend(&mut self, node: NodeId, chances: &Chances) {
        let may_hold =
            self.faults.delay.is_some() && self.faults.loss > 0.0 && !self.faults.are_short;
        if may_hold && self.random.chance(chances.hold) {
            self.target.world().held.around = Some(node);
            self.wait(2 * LATENCY);
            self.target.world().held.around = None;
        }

        self.end_outages();
        self.cut(vec![node], self.others(node), false);
        // It does not know yet that it is alone.
        for _ in 0..*self.random.pick(&[0, 0, 0, 1, 2]) {
            self.read_or_call(node, chances.read);
        }
    }

    /// Delivers held messages between these nodes, often just after their receiver has begun new work.
    fn release_among(&mut self, nodes: &[NodeId], chances: &Chances) {
        let mut keys = self.target.world().held.keys();
        keys.retain(|key| nodes.contains(&key.from) && nodes.contains(&key.to));
        if keys.is_empty() {
            return;
        }

        let receiver = self.random.pick(&keys).to;
        if self.random.chance(chances.restart / 2.0) {
            self.restart(receiver);
        }
        if self.random.chance(0.6) {
            self.read_or_call(receiver, 0.5);
            self.wait_up_to(&[LATENCY, 4 * LATENCY]);
        }
        for key in keys {
            if key.to == receiver || self.random.chance(0.5) {
                let now = self.next_free_moment();
                self.target.world().release(key);
                self.target.step(now);
            }
        }
        self.wait_up_to(&[4 * LATENCY]);
    }

    /// Makes a call, and waits for its answer, which may take a failover. If it stops early at a node with unsynced writes, it
    /// returns that node.
    fn complete_a_call(&mut self, node: NodeId, chances: &Chances) -> Option<NodeId> {
        let end = self.now() + self.limits.longest_deadline / 2;
        // If all clients are waiting, one of their calls will do.
        self.read_or_call(node, chances.read);
        let calls = self.target.world().calls();
        let call = *self.waiting.iter().rfind(|it| calls[**it].node == node)?;

        while self.target.world().calls()[call].ended.is_none() {
            let until = end.min(self.end_overdue_outages());
            if !self.target.step(until) {
                break;
            }
            if let Some(unsynced) = self.find_unsynced(chances) {
                return Some(unsynced);
            }
        }
        None
    }

    fn read_or_call(&mut self, node: NodeId, chance_of_read: f64) {
        if self.random.chance(chance_of_read) {
            self.read(node);
        } else {
            self.call(node);
        }
    }
}
