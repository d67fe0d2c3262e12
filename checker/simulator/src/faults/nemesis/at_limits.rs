//! Runs in which faults meet the largest counts, gaps and requests that a contract allows.

use super::clients::Wanted;
use super::{MS, Nemesis};
use crate::NodeId;
use crate::world::LATENCY;

/// The limits on the events of a run's calls, and on those of its gap.
const CALL_EVENTS: u64 = 20_000;
const GAP_EVENTS: u64 = 4_000;
/// The longest gap, which only quiet nodes can afford.
const GAP_SECONDS: u64 = 5_000;
/// How many of the contract's calls are left for after the recovery.
const LATE_CALLS: usize = 12;

impl Nemesis<'_> {
    /// Work piles up before and during long faults, which can overlap. More faults hit the recovery.
    pub fn backlog(&mut self) {
        let allowed = self.limits.requests.max(self.limits.backlog_requests);
        self.limits.requests = allowed;
        self.size = allowed;
        let most = allowed - LATE_CALLS.min(allowed / 4);
        let calls = self.random.at_any_scale(1, most as u64) as usize;
        let calls = *self.random.pick(&[calls, most]);
        let before = *self.random.pick(&[1, 1, calls / 2, calls]);
        self.call_at_full_speed(&self.nodes.clone(), before);

        let mut present = self.nodes.clone();
        for _ in 0..*self.random.pick(&[1, 1, 2]) {
            let node = self.any_node();
            self.begin_long_fault(node);
            present.retain(|other| *other != node);
        }
        if present.is_empty() || self.random.chance(0.3) {
            present.clone_from(&self.nodes);
        }
        self.call_any();
        self.call_at_full_speed(&present, calls);

        let seconds = *self.random.pick(&[0, 10, GAP_SECONDS, GAP_SECONDS]);
        self.wait_within_budget(seconds, GAP_EVENTS);
        self.recover_with_interruptions();

        for _ in 0..self.random.below(LATE_CALLS as u64 / 2) {
            self.call_any();
            self.wait_up_to(&[5 * MS, 50 * MS]);
        }
        if self.random.chance(0.5) {
            self.read_all();
        }
    }

    /// A node that can only send, or only receive, makes the others repeat their work.
    fn begin_long_fault(&mut self, node: NodeId) {
        let has_begun = match self.random.below(4) {
            0 => self.cut(vec![node], self.others(node), true),
            1 => self.cut(self.others(node), vec![node], true),
            2 => self.crash(node, None),
            _ => false,
        };
        if !has_begun {
            self.lose(node);
        }
    }

    /// Keeps as many calls waiting as the contract allows, until the run has this many, or the
    /// nodes have stopped answering.
    fn call_at_full_speed(&mut self, nodes: &[NodeId], calls: usize) {
        let mut pause = LATENCY;
        while pause < self.failover_time() && self.target.world().scheduler.events() < CALL_EVENTS {
            let before = self.target.world().calls().len();
            for _ in 0..self.limits.clients.unwrap_or(nodes.len()) {
                if self.target.world().calls().len() >= calls {
                    return;
                }
                let node = *self.random.pick(nodes);
                self.await_rate(node);
                self.call(node);
            }

            let has_called = self.target.world().calls().len() > before;
            pause = if has_called { 2 * LATENCY } else { 2 * pause };
            self.idle(pause);
        }
    }

    /// Waits until the contract's rates allow a typical request. Otherwise, the requests without a
    /// limit would use up the run's calls in the meantime.
    fn await_rate(&mut self, node: NodeId) {
        let Some(period) = self.limits.shortest_period else {
            return;
        };
        let Some(request) = self.draw_request(node, None) else {
            return;
        };
        while !self.target.is_within_rate(&*request)
            && self.target.world().scheduler.events() < CALL_EVENTS
        {
            self.idle(period);
        }
    }

    fn recover_with_interruptions(&mut self) {
        if self.random.chance(0.3) {
            let node = self.any_node();
            self.restart(node);
        }
        self.end_outages();

        for _ in 0..*self.random.pick(&[0, 0, 1, 2]) {
            let node = self.any_node();
            if self.random.chance(0.5) {
                self.crash_at_sync(node);
            }
            self.wait_up_to(&[10 * LATENCY, self.failover_time() / 4]);
            self.restart(node);
            self.end_outages();
        }
    }

    /// Faults interrupt the contract's largest requests at any point of their work, and others
    /// meet what is left of it.
    pub fn largest_requests(&mut self) {
        let nodes = self.nodes.clone();
        let before = self.target.world().scheduler.events();
        self.complete_call(&nodes, Wanted::Largest);
        let events = self.target.world().scheduler.events() - before;

        for _ in 0..self.random.within(1..3) {
            let victim = self.interrupt_largest_request(events);
            if self.random.chance(0.7) {
                self.end_outages();
            }
            let wanted = if self.random.chance(0.8) {
                Wanted::Largest
            } else {
                Wanted::Any
            };
            self.complete_call(&nodes, wanted);
            self.end_outages();

            // What a recovery has left on the disk shows only after the next restart.
            if self.random.chance(0.7) {
                self.restart(victim);
            }
            self.complete_call(&nodes, Wanted::Read);
        }
    }

    /// `events` is about how many such a request takes without faults. Returns the node that is hit.
    fn interrupt_largest_request(&mut self, events: u64) -> NodeId {
        let node = self.any_node();
        let victim = self.mostly(node);
        // Otherwise, the parts of a request that run concurrently would all be equally far along.
        let is_disturbed = self.random.chance(0.7) && self.disturb_messages();
        let is_at_sync = self.random.chance(if is_disturbed { 0.1 } else { 0.8 });
        if is_at_sync {
            self.crash_at_sync(victim);
        }

        let Some(call) = self.try_call(node, Wanted::Largest) else {
            return victim;
        };
        let last_event =
            self.target.world().scheduler.events() + self.random.below(events * 5 / 4 + 1);
        let end = self.now() + self.failover_time();
        while self.has_succeeded(call).is_none()
            && self.target.world().scheduler.events() < last_event
            && self.step_until(end)
        {}

        if !is_at_sync && (self.random.chance(0.3) || !self.crash(victim, None)) {
            self.strike(victim);
        }
        victim
    }
}
