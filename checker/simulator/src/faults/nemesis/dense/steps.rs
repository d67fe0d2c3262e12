//! Lets the majority of a round work step by step, and disturbs the node that has just acted.

use super::{DenseRun, MS, Stage, Step};
use crate::basics::random::combine;

impl DenseRun<'_, '_> {
    /// Lets the majority work until it has served a call, is stuck, or is interrupted.
    pub(super) fn work(&mut self) {
        let end = self.nemesis.now() + self.nemesis.failover_time();
        let size = self.majority.len() + self.minority.len();

        while self.round.repetitions <= 4 * size && self.round.callbacks <= 25 * size {
            if self.needs_call() {
                self.call_majority();
            } else if !self.nemesis.step_until(end) {
                return;
            }

            let step = self.take_step();
            let world = self.nemesis.target.world();
            if self.round.has_served || !self.majority.iter().all(|node| world.nodes.is_up(*node)) {
                return;
            }
            let Some(step) = step else {
                continue;
            };
            let mut chance_of_end = self.chances.end_round * 3.0 / size as f64;
            if step == Step::Broadcast {
                chance_of_end += self.chances.end_round_at_broadcast;
                self.round.broadcasts += 1;
                self.reseed(Stage::Broadcast, self.round.broadcasts);
            } else {
                self.reseed(Stage::Step, self.round.kinds_of_steps.len());
            }
            if self.chance(chance_of_end) {
                return;
            }
            self.disturb_active();
        }
    }

    fn needs_call(&mut self) -> bool {
        if self.round.has_just_called
            || self.nemesis.target.world().network.has_messages_in_flight()
        {
            return false;
        }
        self.round.has_just_called = true;
        self.nemesis.calls_waiting_at(&self.majority) == 0 || self.chance(0.2)
    }

    /// Calls one node after another, until one of them does not respond immediately.
    fn call_majority(&mut self) {
        let mut nodes = self.majority.clone();
        self.nemesis.random.shuffle(&mut nodes);

        for node in nodes {
            self.call(node, self.chances.read);
            if self.nemesis.calls_waiting_at(&[node]) > 0 {
                return;
            }
        }
    }

    /// Looks at the majority's latest callbacks. Returns the last step among them.
    pub(super) fn take_step(&mut self) -> Option<Step> {
        let (world, round) = (self.nemesis.target.world(), &mut self.round);
        let mut step = None;
        for callback in world
            .observers
            .sightings
            .iter_mut()
            .flat_map(|seen| seen.callbacks.drain(..))
        {
            let is_message = callback.from != callback.node;
            let has_effect = is_message || callback.sends > 0 || callback.writes > 0;
            if !has_effect || !self.majority.contains(&callback.node) {
                continue;
            }
            if callback.sends > 1 {
                self.coordinator = callback.node;
            }
            round.callbacks += 1;
            round.repetitions += usize::from(is_message);

            let kind = combine(callback.signature, callback.node.index() as u64);
            if callback.writes > 0 || !round.kinds_of_steps.contains(&kind) {
                round.kinds_of_steps.push(kind);
                round.has_just_called &= !is_message;
                (self.active, round.repetitions) = (callback.node, 0);
                step = Some(if is_message && callback.sends > 1 {
                    Step::Broadcast
                } else {
                    Step::Other
                });
            }
        }

        self.nemesis.server = None;
        self.nemesis.collect_answers();
        self.round.has_served |= self.nemesis.server.is_some();
        step
    }

    /// Pauses the active node and stops its messages, so that its timers overtake its work.
    fn pause_active(&mut self) {
        if !self.nemesis.may_filter() || !self.nemesis.pause(self.active) {
            return;
        }
        let mut filter = self.round.filter;
        filter.stopped_shapes = 1.0;
        self.nemesis.target.world().network.filter_messages(filter);

        let longest = self.nemesis.failover_time() / 4;
        let length = self.nemesis.random.at_any_scale(40 * MS, longest);
        self.nemesis.idle(length);
        self.nemesis.resume(self.active);
        self.nemesis
            .target
            .world()
            .network
            .filter_messages(self.round.filter);
    }

    fn disturb_active(&mut self) {
        if self.chance(self.chances.pause_active) {
            self.pause_active();
        }
        if self.chance(self.chances.call_active) {
            self.call(self.active, self.chances.read);
        }
        if self.chance(self.chances.call_any) {
            let node = self.nemesis.any_node();
            self.call(node, self.chances.read);
        }
        if self.chance(self.chances.release_to_active) {
            let mut held = self.nemesis.target.world().network.held_messages();
            held.retain(|message| message.to == self.active);
            if !held.is_empty() {
                let message = *self.nemesis.random.pick(&held);
                self.nemesis.release(message);
            }
        }
    }
}
