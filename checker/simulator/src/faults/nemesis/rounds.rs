//! Runs in which one attempt after another is interrupted halfway, so that each has to deal with what the others left.

use super::{MS, Nemesis};
use crate::NodeId;
use crate::world::LATENCY;

impl Nemesis<'_> {
    /// Each round gives some nodes work, and ends a few steps later. Then other nodes, or a restarted one, take over.
    pub fn interrupted_rounds(&mut self) {
        let now = self.now();
        self.target.world().sight_from(now);
        // A run keeps its habits: a bug often needs the same kind of fault several times.
        let restarts = *self.random.pick(&[0.0, 0.2, 0.6]);
        let has_bad_links = self.random.chance(0.25);
        let mut last = self.any_node();
        for _ in 0..self.random.below(10) {
            let majority = self.regroup(last);
            if has_bad_links && self.random.chance(0.5) {
                self.disturb_messages();
            }
            if self.random.chance(0.3) {
                // It may not know yet that it has been left out.
                self.call(last);
            }
            last = self.work_briefly(&majority, restarts).unwrap_or(last);
            for node in majority {
                if self.random.chance(restarts) {
                    self.restart(node);
                }
            }
        }
        match self.random.below(3) {
            0 => self.lose_the_server(),
            1 => _ = self.regroup(last),
            _ => self.split_in_half(),
        }
        self.wait_up_to(&[self.limits.longest_deadline / 2]);
        self.call_all();
        self.wait(8 * LATENCY);
        self.read_all();
    }

    /// Replaces all faults with a partition into halves, and gives both work. Of an odd number, one node hears both.
    fn split_in_half(&mut self) {
        self.end_outages();
        let mut nodes = self.nodes.clone();
        self.random.shuffle(&mut nodes);
        self.cut(
            nodes[..nodes.len() / 2].to_vec(),
            nodes[nodes.len().div_ceil(2)..].to_vec(),
            false,
        );
        self.call_all();
        self.wait(self.limits.longest_deadline / 4);
    }

    /// Replaces all faults, usually so that this node is no longer in the majority. Returns the nodes that are to work.
    fn regroup(&mut self, last: NodeId) -> Vec<NodeId> {
        self.end_outages();
        let mut group = self.others(last);
        self.random.shuffle(&mut group);
        let place = if self.random.chance(0.7) {
            group.len()
        } else {
            0
        };
        group.insert(place, last);
        let size = match self.random.below(8) {
            0 => return group,
            1 => group.len().div_ceil(2),
            _ => group.len() / 2 + 1,
        };
        let rest = group.split_off(size);
        match self.random.below(6) {
            0 if rest.iter().all(|node| self.pause(*node)) => {}
            // One node hears both sides.
            1 if self.cut(group[1..].to_vec(), rest.clone(), false) => group.extend(rest),
            _ if self.cut(group.clone(), rest, false) => {}
            _ => self.lose(last),
        }
        group
    }

    /// Calls these nodes, and waits for a few steps or for a success. Returns the node that took the last step.
    fn work_briefly(&mut self, nodes: &[NodeId], restarts: f64) -> Option<NodeId> {
        self.collect_answers();
        self.take_rare_callback();
        self.seen.clear();
        self.server = None;
        let (eagerness, mut last) = (*self.random.pick(&[0.0, 0.3, 1.0]), None);
        let first = *self.random.pick(nodes);
        self.call(first);
        for _ in 0..self.random.within(1..4 * nodes.len() as u64 + 4) {
            if self.random.chance(restarts / 8.0) {
                let node = *self.random.pick(nodes);
                self.crash_at_sync(node);
            }
            let Some(node) = self.run_for(self.limits.longest_deadline / 4, 1.0) else {
                break;
            };
            last = Some(node);
            self.collect_answers();
            if self.server.is_some() && self.random.chance(0.7) {
                return self.server;
            }
            if self.random.chance(eagerness) {
                // The call and its refusal are not steps.
                self.call(node);
                self.take_rare_callback();
            }
        }
        last
    }

    /// A node crashes in the middle of its work. It is back in time for the replies, and gets new work.
    pub fn crash_and_start_over(&mut self) {
        self.begin();
        for _ in 0..self.random.within(1..4) {
            let node = self.any_node();
            self.crash_at_sync(node);
            let called = self.mostly(node);
            self.call(called);
            let limit = *self.random.pick(&[8, 8, 200]);
            for _ in 0..limit {
                if self.target.world().nodes.is_up(node) {
                    self.wait(LATENCY);
                }
            }
            self.wait_up_to(&[0, 2 * MS, 2 * MS, 2 * self.limits.longest_deadline]);
            self.end_outages();
            if self.random.chance(0.5) {
                self.keep_bare_majority(Some(node));
            }
            self.call(node);
            self.wait(5 * LATENCY);
            self.end_outages();
            self.read_all();
        }
    }
}
