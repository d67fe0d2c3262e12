//! Runs in which one attempt after another is interrupted halfway, so that each has to deal with what the others left.

use super::{MS, Nemesis};
use crate::NodeId;
use crate::world::LATENCY;

impl Nemesis<'_> {
    /// Each round gives some nodes work, and ends a few steps later. Then other nodes, or a restarted one, take over.
    pub(super) fn interrupted_rounds(&mut self) {
        let now = self.now();
        self.target.world().sight_from(now);
        // A run keeps its habits: a bug often needs the same kind of fault several times.
        let restarts = *self.random.pick(&[0.0, 0.3, 0.7]);
        let has_bad_links = self.random.chance(0.25);
        let mut last = self.any_node();
        for _ in 0..self.random.within(2..9) {
            let majority = self.regroup(last);
            if has_bad_links {
                self.disturb_messages();
            }
            if self.random.chance(restarts / 2.0) {
                let node = *self.random.pick(&majority);
                self.crash_at_sync(node);
            }
            last = self.work_briefly(&majority).unwrap_or(last);
            if self.random.chance(restarts) {
                let node = *self.random.pick(&majority);
                let node = *self.random.pick(&[last, node]);
                self.restart(node);
            }
        }
        self.lose_the_server();
        self.observe();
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
    fn work_briefly(&mut self, nodes: &[NodeId]) -> Option<NodeId> {
        self.collect_answers();
        self.take_rare_callback();
        self.seen.clear();
        self.server = None;
        let (eagerness, mut last) = (*self.random.pick(&[0.0, 0.5]), None);
        let first = *self.random.pick(nodes);
        self.call(first);
        for _ in 0..self.random.within(1..4 * nodes.len() as u64 + 2) {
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
    pub(super) fn crash_and_start_over(&mut self) {
        self.begin();
        for _ in 0..self.random.within(1..4) {
            let node = self.any_node();
            self.crash_at_sync(node);
            let called = self.mostly(node);
            self.call(called);
            let limit = *self.random.pick(&[8, 8, 200]);
            for _ in 0..limit {
                if self.target.world().is_up(node) {
                    self.wait(LATENCY);
                }
            }
            self.wait_up_to(&[0, 2 * MS]);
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
