//! Short runs in which one majority after another does a few steps of work.
//!
//! Two majorities in a row often share only one node, the *pivot*. Safety then rests on what that
//! node remembers, so it gets the restarts. Rounds end at steps of the nodes, and not after a time,
//! so these runs need not know a design's timeouts.

use super::clients::Wanted;
use super::{MS, Nemesis};
use crate::basics::random::combine;
use crate::world::LATENCY;
use crate::{NodeId, Random};

/// A run makes no calls beyond this many, because a long history is slow to check.
const MOST_CALLS: usize = 80;
/// How many calls may wait at one node. A node that is cut off must not use up all clients.
const CALLS_PER_NODE: usize = 2;

/// How likely each action is. They stay the same throughout a run, because a bug often needs one
/// action several times, and another not at all.
struct Chances {
    // Between two rounds:
    replace_majority: f64,
    call_before_cutoff: f64,
    restart_pivot: f64,
    restart_returning: f64,
    crash_at_sync: f64,
    pause_minority: f64,
    crash_minority: f64,
    pivot_hears_all: f64,
    release_held: f64,
    only_read: f64,
    read_in_minority: f64,

    // After a step:
    end_round: f64,
    pause_active: f64,
    call_active: f64,
    call_any: f64,
    release_to_active: f64,

    // For each request, or shape of message:
    read: f64,
    stop_shape: f64,
    pass_shape: f64,
    hold_copies: f64,
}

impl Chances {
    fn draw(random: &mut Random) -> Chances {
        Chances {
            replace_majority: *random.pick(&[0.6, 0.9]),
            call_before_cutoff: *random.pick(&[0.0, 0.8]),
            restart_pivot: *random.pick(&[0.0, 0.3, 0.8]),
            restart_returning: *random.pick(&[0.0, 0.5, 0.9]),
            crash_at_sync: *random.pick(&[0.0, 0.0, 0.3]),
            pause_minority: *random.pick(&[0.0, 1.0]),
            crash_minority: *random.pick(&[0.0, 0.0, 0.5]),
            pivot_hears_all: *random.pick(&[0.0, 0.0, 0.4]),
            release_held: *random.pick(&[0.0, 0.3, 0.9]),
            only_read: *random.pick(&[0.0, 0.8]),
            read_in_minority: *random.pick(&[0.0, 0.0, 0.7]),

            end_round: *random.pick(&[0.03, 0.1, 0.3]),
            pause_active: *random.pick(&[0.0, 0.0, 0.0, 0.15]),
            call_active: *random.pick(&[0.0, 0.15]),
            call_any: *random.pick(&[0.0, 0.0, 0.3]),
            release_to_active: *random.pick(&[0.0, 0.15, 0.5]),

            read: *random.pick(&[0.0, 0.5]),
            stop_shape: *random.pick(&[0.0, 0.15, 0.35]),
            pass_shape: *random.pick(&[0.0, 0.3, 0.8]),
            hold_copies: *random.pick(&[0.0, 1.0]),
        }
    }
}

/// A dense run in progress.
struct DenseRun<'a, 'b> {
    nemesis: &'a mut Nemesis<'b>,
    chances: Chances,
    majority: Vec<NodeId>,
    minority: Vec<NodeId>,
    /// The member of the majority that took the latest step.
    active: NodeId,
    round: Round,
}

/// What has happened since the majority changed.
#[derive(Default)]
struct Round {
    /// Whether it only reads, without interruption, to see what earlier rounds have left.
    only_reads: bool,
    has_served: bool,
    /// Whether nothing has happened since its latest call, so that another would fare the same.
    has_just_called: bool,
    kinds_of_steps: Vec<u64>,
    /// The callbacks that sent or received anything.
    callbacks: usize,
    /// The messages that have arrived since the latest step.
    repetitions: usize,
}

impl Nemesis<'_> {
    /// Makes a run of this many rounds, with the chances that are drawn from this seed.
    pub(super) fn dense(&mut self, rounds: u64, chances: u64) {
        let mut majority = self.find_replicas();
        self.random.shuffle(&mut majority);
        let minority = majority.split_off(majority.len() / 2 + 1);
        self.target.world().sight_all();

        let mut run = DenseRun {
            nemesis: self,
            chances: Chances::draw(&mut Random::from_seed(chances)),
            active: majority[0],
            majority,
            minority,
            round: Round::default(),
        };
        for _ in 0..rounds {
            let only_reads = run.round.has_served && run.chance(run.chances.only_read);
            run.next_round(only_reads);
        }
        for _ in 0..2 {
            run.next_round(true);
        }
    }
}

impl DenseRun<'_, '_> {
    fn next_round(&mut self, only_reads: bool) {
        let was_cut_off = self.minority.clone();
        let pivot = self.change_majority();
        self.round = Round {
            only_reads,
            ..Round::default()
        };

        self.separate(pivot);
        if self.chance(self.chances.call_before_cutoff) {
            self.call(self.active, self.chances.read);
            self.nemesis.idle(LATENCY / 20);
        }
        self.restart_some(pivot, &was_cut_off);
        self.stop_minority();
        self.release_in_majority();

        self.work();
        if self.round.has_served && self.chance(self.chances.read_in_minority) {
            for node in self.minority.clone() {
                self.call(node, 1.0);
            }
            self.nemesis.idle(LATENCY / 20);
        }
    }

    /// Either the minority takes over with a pivot, or the active node gets a new partner. Returns
    /// the node that connects the two rounds.
    fn change_majority(&mut self) -> NodeId {
        let random = &mut self.nemesis.random;
        random.shuffle(&mut self.majority);
        random.shuffle(&mut self.minority);
        if let Some(index) = self.majority.iter().position(|node| *node == self.active) {
            self.majority.swap(0, index);
        }

        let last = self.majority.len() - 1;
        let chance = if self.round.has_served {
            self.chances.replace_majority
        } else {
            0.5
        };
        if self.minority.is_empty() || random.chance(chance) {
            self.majority[..self.minority.len()].swap_with_slice(&mut self.minority);
            self.majority[last]
        } else {
            std::mem::swap(&mut self.majority[last], &mut self.minority[0]);
            self.majority[0]
        }
    }

    /// Replaces the faults of the last round with a cut between the minority and the others.
    fn separate(&mut self, pivot: NodeId) {
        let mut others = self.nemesis.all_except(&self.minority);
        let mut filter = self.nemesis.holding_filter();
        filter.holds_copies &= self.chance(self.chances.hold_copies);
        if !self.round.only_reads && self.chance(self.chances.pivot_hears_all) {
            others.retain(|node| *node != pivot);
        }

        if !self.nemesis.may_filter() {
            self.nemesis.target.world().filter_messages(filter);
            self.nemesis.end_outages();
            self.nemesis.cut(self.minority.clone(), others, false);
            return;
        }

        filter.separate(&self.minority, &others);
        if !self.round.only_reads && self.chance(0.6) {
            filter.seed = self.nemesis.random.below(u64::MAX);
            filter.stopped_shapes = self.chances.stop_shape;
            filter.passing_shapes = self.chances.pass_shape;
        }
        self.nemesis.target.world().filter_messages(filter);
        self.nemesis.end_outages();
    }

    fn restart_some(&mut self, pivot: NodeId, was_cut_off: &[NodeId]) {
        for node in self.majority.clone() {
            let chance = if was_cut_off.contains(&node) {
                self.chances.restart_returning
            } else if node == self.active && !self.nemesis.target.world().has_unsynced(node) {
                self.chances.restart_pivot / 3.0
            } else {
                self.chances.restart_pivot
            };
            if self.chance(chance) {
                self.nemesis.restart(node);
            }
        }

        if !self.round.only_reads && self.chance(self.chances.crash_at_sync) {
            self.nemesis.crash_at_sync(pivot);
        }
    }

    /// A node that runs on alone times out, and then no longer acts on its old state.
    fn stop_minority(&mut self) {
        for node in self.minority.clone() {
            if self.chance(self.chances.crash_minority) {
                self.nemesis.crash(node, None);
            } else if self.chance(self.chances.pause_minority) {
                self.nemesis.pause(node);
            }
        }
    }

    fn release_in_majority(&mut self) {
        self.take_step();
        self.round.has_served = false;

        for message in self.nemesis.target.world().held_messages() {
            let is_inside =
                self.majority.contains(&message.from) && self.majority.contains(&message.to);
            if is_inside && self.chance(self.chances.release_held / 2.0) {
                self.nemesis.release(message);
            }
        }
    }

    /// Lets the majority work until it has served a call, is stuck, or is interrupted.
    fn work(&mut self) {
        let end = self.nemesis.now() + self.nemesis.failover_time();
        let size = self.majority.len() + self.minority.len();

        while self.round.repetitions <= 4 * size && self.round.callbacks <= 25 * size {
            if self.needs_call() {
                self.call_majority();
            } else if !self.nemesis.step_until(end) {
                return;
            }

            let has_stepped = self.take_step();
            let world = self.nemesis.target.world();
            if self.round.has_served || !self.majority.iter().all(|node| world.is_up(*node)) {
                return;
            }
            if has_stepped && !self.round.only_reads {
                if self.chance(self.chances.end_round * 3.0 / size as f64) {
                    return;
                }
                self.disturb_active();
            }
        }
    }

    fn needs_call(&mut self) -> bool {
        if self.round.has_just_called || self.nemesis.target.world().has_messages_in_flight() {
            return false;
        }
        self.round.has_just_called = true;
        self.nemesis.calls_waiting_at(&self.majority) == 0 || self.chance(0.2)
    }

    fn call_majority(&mut self) {
        let node = if self.majority.contains(&self.active) && self.chance(0.6) {
            self.active
        } else {
            *self.nemesis.random.pick(&self.majority)
        };
        self.call(
            node,
            if self.round.only_reads {
                1.0
            } else {
                self.chances.read
            },
        );
    }

    /// Looks at the majority's latest callbacks. Returns whether one was a *step*: it wrote to the
    /// disk, or was the first of its kind in this round.
    fn take_step(&mut self) -> bool {
        let (world, round) = (self.nemesis.target.world(), &mut self.round);
        let mut has_stepped = false;
        for callback in world
            .sightings
            .iter_mut()
            .flat_map(|seen| seen.callbacks.drain(..))
        {
            let is_message = callback.from != callback.node;
            let has_effect = is_message || callback.speaks || callback.writes > 0;
            if !has_effect || !self.majority.contains(&callback.node) {
                continue;
            }
            round.callbacks += 1;
            round.repetitions += usize::from(is_message);
            round.has_just_called &= !is_message;

            let kind = combine(callback.signature, callback.node.index() as u64);
            if callback.writes > 0 || !round.kinds_of_steps.contains(&kind) {
                round.kinds_of_steps.push(kind);
                (self.active, round.repetitions, has_stepped) = (callback.node, 0, true);
            }
        }

        self.nemesis.server = None;
        self.nemesis.collect_answers();
        self.round.has_served |= self.nemesis.server.is_some();
        has_stepped
    }

    fn disturb_active(&mut self) {
        if self.chance(self.chances.pause_active) && self.nemesis.pause(self.active) {
            let longest = self.nemesis.failover_time() / 2;
            let length = self.nemesis.random.at_any_scale(20 * MS, longest);
            self.nemesis.idle(length);
            self.nemesis.resume(self.active);
        }
        if self.chance(self.chances.call_active) {
            self.call(self.active, self.chances.read);
        }
        if self.chance(self.chances.call_any) {
            let node = self.nemesis.any_node();
            self.call(node, self.chances.read);
        }
        if self.chance(self.chances.release_to_active) {
            let mut held = self.nemesis.target.world().held_messages();
            held.retain(|message| message.to == self.active);
            if !held.is_empty() {
                let message = *self.nemesis.random.pick(&held);
                self.nemesis.release(message);
            }
        }
    }

    fn call(&mut self, node: NodeId, chance_of_read: f64) {
        if self.nemesis.calls_waiting_at(&[node]) >= CALLS_PER_NODE
            || self.nemesis.target.world().calls().len() >= MOST_CALLS
        {
            return;
        }

        // Some contracts have no reads.
        if !self.chance(chance_of_read) || self.nemesis.try_call(node, Wanted::Read).is_none() {
            self.nemesis.call(node);
        }
        // An immediate response is not the work of a majority.
        self.nemesis.collect_answers();
    }

    fn chance(&mut self, probability: f64) -> bool {
        self.nemesis.random.chance(probability)
    }
}
