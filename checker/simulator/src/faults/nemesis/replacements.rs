//! Runs that lose a machine while quorums depend on it, and then disturb its rebuild.
//!
//! What the lost machine knew is missed only if its replacement later forms a majority with nodes
//! that never knew it. So each round leaves some nodes behind, and ends with reads at those.

use super::clients::Wanted;
use super::{MS, Nemesis};
use crate::NodeId;
use crate::world::{LATENCY, MessageFilter};

/// The parts that the replicas play in one round.
struct Roles {
    lost: NodeId,
    /// With the lost machine, these are a bare majority.
    informed: Vec<NodeId>,
    behind: Vec<NodeId>,
}

impl Nemesis<'_> {
    pub fn replacements(&mut self) {
        self.begin();
        let replicas = self.find_replicas();
        for _ in 0..self.random.within(1..4) {
            let roles = self.assign_roles(&replicas);
            self.leave_behind(&roles);
            if !self.replace(roles.lost) {
                return;
            }

            self.end_outages();
            self.disturb_rebuild(&roles);
            self.serve_without_the_informed(&roles);
            self.end_outages();
            self.await_rebuild(self.failover_time());
        }
        self.read_all();
    }

    fn assign_roles(&mut self, replicas: &[NodeId]) -> Roles {
        let mut informed = replicas.to_vec();
        self.random.shuffle(&mut informed);
        let lost = informed.remove(0);
        let behind = informed.split_off(replicas.len() / 2);
        Roles {
            lost,
            informed,
            behind,
        }
    }

    /// Lets a bare majority work. Its last call is usually still in flight when this returns.
    fn leave_behind(&mut self, roles: &Roles) {
        let working = self.all_except(&roles.behind);
        self.separate(&roles.behind, &working);
        for _ in 0..self.random.below(3) {
            self.complete_call(&working, Wanted::Any);
        }

        if self.random.chance(0.7) {
            let called = *self.random.pick(&working);
            self.call(called);
            self.wait_up_to(&[2 * LATENCY, 5 * LATENCY]);
        }
    }

    /// Stops the messages between two groups. Where the contract allows it, they can still arrive
    /// later.
    fn separate(&mut self, one: &[NodeId], other: &[NodeId]) {
        if self.may_filter() && self.random.chance(0.5) {
            let mut filter = self.holding_filter();
            filter.separate(one, other);
            self.target.world().network.filter_messages(filter);
        } else {
            self.cut(one.to_vec(), other.to_vec(), false);
        }
    }

    /// Lets the rebuild take some steps, and hits the replacement or one of its helpers.
    fn disturb_rebuild(&mut self, roles: &Roles) {
        if self.may_filter() {
            let filter = self.holding_filter();
            self.target.world().network.filter_messages(filter);
        }

        for _ in 0..self.random.below(3) {
            let longest = *self.random.pick(&[4 * LATENCY, 12 * LATENCY, 600 * MS]);
            let patience = self.random.below(longest);
            self.await_rebuild(patience);
            match self.random.below(6) {
                0 | 1 => _ = self.restart(roles.lost),
                2 => _ = self.replace(roles.lost),
                3 => self.call(roles.lost),
                4 => self.release_all(),
                _ => self.strike_any(),
            }
        }
        if self.random.chance(0.6) {
            self.end_outages();
            self.await_rebuild(self.failover_time() / 2);
        }
    }

    fn serve_without_the_informed(&mut self, roles: &Roles) {
        let rest = self.all_except(&roles.informed);
        self.end_outages();
        self.cut(roles.informed.clone(), rest.clone(), false);
        if self.random.chance(0.3) {
            self.restart(roles.lost);
        }
        if self.random.chance(0.5) {
            self.release_all();
        }

        self.await_rebuild(self.failover_time() / 4);
        for wanted in [Wanted::Read, Wanted::Any] {
            self.complete_call(&rest, wanted);
        }
        self.read(roles.lost);
        self.wait(5 * LATENCY);

        self.target
            .world()
            .network
            .filter_messages(MessageFilter::default());
        self.release_all();
    }

    /// Lets time pass until no node is rebuilding, but no longer than this.
    fn await_rebuild(&mut self, longest: u64) {
        let end = self.now() + longest;
        while self.target.world().nodes.rebuilding().is_some() && self.step_until(end) {}
    }
}
