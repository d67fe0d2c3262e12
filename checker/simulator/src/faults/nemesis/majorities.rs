//! Chooses majorities, cuts off the other nodes, and lets the majority complete calls.

use super::Nemesis;
use super::clients::Wanted;
use crate::NodeId;
use crate::plan::MessageKey;
use crate::world::{LATENCY, MessageFilter};

/// A larger cluster may keep each piece of data on only some of its nodes.
const LARGEST_GROUP: usize = 7;
/// A call that takes more messages than this, besides those for catching up, may be in a loop.
const MESSAGES_PER_NODE: u64 = 200;

impl Nemesis<'_> {
    /// Returns the nodes whose majorities matter: in a large cluster, those that a call makes write.
    pub(super) fn find_replicas(&mut self) -> Vec<NodeId> {
        let nodes = self.nodes.clone();
        if nodes.len() <= LARGEST_GROUP {
            return nodes;
        }

        for _ in 0..3 {
            let world = self.target.world();
            let before = Vec::from_iter(nodes.iter().map(|node| world.nodes[*node].writes()));
            self.complete_call(&nodes, Wanted::Any);

            let world = self.target.world();
            let mut writers = nodes.clone();
            writers.retain(|node| world.nodes[*node].writes() > before[node.index()]);
            if (3..LARGEST_GROUP).contains(&writers.len()) {
                return writers;
            }
        }
        nodes
    }

    /// Returns how many nodes can be cut off, so that the others can probably still serve.
    pub(super) fn spare_nodes(&self) -> usize {
        match self.nodes.len() {
            count @ ..=LARGEST_GROUP => (count - 1) / 2,
            _ => 1,
        }
    }

    /// Returns all nodes except these.
    pub(super) fn all_except(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let mut rest = self.nodes.clone();
        rest.retain(|node| !nodes.contains(node));
        rest
    }

    /// Returns whether the contract lets a [`MessageFilter`] stop messages.
    pub(super) fn may_filter(&mut self) -> bool {
        self.faults.loss > 0.0
            && !self.faults.are_short
            && !self.target.world().network.uses_connections()
    }

    /// Returns a filter that stops nothing yet, and holds the messages that the contract allows.
    pub(super) fn holding_filter(&self) -> MessageFilter {
        let mut filter = MessageFilter::default();
        filter.holds_stopped = self.faults.delay.is_some() && !self.faults.are_short;
        filter.holds_copies = self.faults.duplication > 0.0 && !self.faults.are_short;
        filter
    }

    /// Delivers a held message.
    pub(super) fn release(&mut self, message: MessageKey) {
        let now = self.next_free_moment();
        self.target.world().release(message);
        self.target.step(now);
    }

    pub(super) fn release_all(&mut self) {
        for message in self.target.world().network.held_messages() {
            self.release(message);
        }
    }

    /// Calls these nodes until one responds with a success, which may take a failover. Returns
    /// whether one did.
    pub(super) fn complete_call(&mut self, nodes: &[NodeId], wanted: Wanted) -> bool {
        let end = self.now() + self.failover_time();
        let world = self.target.world();
        let last_message = world.network.messages()
            + (MESSAGES_PER_NODE + world.calls().len() as u64) * self.nodes.len() as u64;
        let mut backoff = LATENCY;
        // Calls that only the leader accepts would otherwise be rejected most of the time.
        let server = self
            .server
            .filter(|server| nodes.contains(server) && self.random.chance(0.9));
        let mut node = server.unwrap_or_else(|| *self.random.pick(nodes));

        while self.now() < end.min(self.horizon) {
            // Some contracts have no reads.
            let call = self
                .try_call(node, wanted)
                .or_else(|| self.try_call(node, Wanted::Any));
            if let Some(call) = call {
                while self.has_succeeded(call).is_none() && self.step_until(end) {
                    if self.target.world().network.messages() > last_message {
                        return false;
                    }
                }
                if self.has_succeeded(call) == Some(true) {
                    self.server = Some(node);
                    return true;
                }
            }

            self.idle(backoff);
            backoff = (2 * backoff).min(self.failover_time() / 8);
            let next = nodes.iter().skip_while(|other| **other != node).nth(1);
            node = *next.unwrap_or(&nodes[0]);
        }
        false
    }

    /// Returns how long it is worth waiting for a majority to get to work.
    pub(super) fn failover_time(&self) -> u64 {
        self.limits.longest_deadline / 2
    }

    /// Lets time pass without any calls, and without looking at the callbacks.
    pub(super) fn idle(&mut self, length: u64) {
        let end = self.now() + length;
        while self.step_until(end) {}
    }

    /// Moves on to the next event. Returns `false` once time has reached `end` or the horizon.
    pub(super) fn step_until(&mut self, end: u64) -> bool {
        let end = end.min(self.horizon);
        let until = end.min(self.end_overdue_outages());
        if self.target.step(until) {
            return true;
        }
        self.target.world().scheduler.advance_to(until);
        self.now() < end
    }
}
