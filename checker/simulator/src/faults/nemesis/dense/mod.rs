//! Short runs in which one majority after another does a few steps of work.
//!
//! Two majorities in a row often share only one node, the *pivot*. Safety then rests on what that
//! node remembers, so it gets the restarts. Rounds end at steps of the nodes, and not after a time,
//! so these runs need not know a design's timeouts.
//!
//! Dense runs have three to five nodes if they can. In a cluster of more than seven, their
//! majorities are among the nodes that a call makes write. If loss is declared, the nemesis decides
//! each message's fate as it arrives, and the losses are merged into partitions before the plan is
//! judged. Over connections, it holds no messages. A story may come from a shorter run that fails
//! in another way.

mod chances;
mod steps;

use self::chances::Chances;
use super::clients::Wanted;
use super::pattern::DenseOutline;
use super::{MS, Nemesis};
use crate::basics::random::combine;
use crate::plan::MessageKey;
use crate::world::{LATENCY, MessageFilter};
use crate::{NodeId, Random};

/// A run makes no calls beyond this many, because a long history is slow to check.
const MOST_CALLS: usize = 80;
/// How many calls may wait at one node. A node that is cut off must not use up all clients.
const CALLS_PER_NODE: usize = 2;
/// How often nodes may try to reach each other while all messages are stopped.
const SILENT_ATTEMPTS: usize = 14;
/// How many reads each majority serves at the end of a run.
const FINAL_READS: usize = 2;
/// Enough time for a few messages from a node to itself, and for no others.
const MOMENT: u64 = LATENCY / 20;

/// A callback that wrote to the disk, or was the first of its kind in a round.
#[derive(Clone, Copy, PartialEq)]
enum Step {
    /// It sent several messages in response to one, which usually begins a new phase of a protocol.
    Broadcast,
    Other,
}

/// The places in a round that have random numbers of their own.
#[derive(Clone, Copy)]
enum Stage {
    Faults,
    Step,
    Broadcast,
    Reads,
}

/// A dense run in progress.
struct DenseRun<'a, 'b> {
    nemesis: &'a mut Nemesis<'b>,
    chances: Chances,
    majority: Vec<NodeId>,
    minority: Vec<NodeId>,
    /// The member of the majority that took the latest step.
    active: NodeId,
    /// The latest member to send several messages at once, such as a leader.
    coordinator: NodeId,
    round: Round,
}

/// What has happened since the majority changed.
#[derive(Default)]
struct Round {
    seed: u64,
    broadcasts: usize,
    filter: MessageFilter,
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
    pub(super) fn dense(&mut self, outline: DenseOutline) {
        let seed = self.random.below(u64::MAX);
        let mut majority = self.find_replicas();
        self.random.shuffle(&mut majority);
        let minority = majority.split_off(majority.len() / 2 + 1);
        self.target.world().sight_all();

        let mut run = DenseRun {
            nemesis: self,
            chances: Chances::draw(&mut Random::from_seed(seed), outline.omitted),
            active: majority[0],
            coordinator: majority[0],
            majority,
            minority,
            round: Round::default(),
        };
        for number in outline.rounds() {
            run.next_round(combine(seed, number.into()));
            if run.round.has_served && run.chance(run.chances.read_back) {
                run.read_back(1);
            }
        }
        run.nemesis.random = Random::from_seed(!seed);
        run.read_back_everywhere();
    }
}

impl DenseRun<'_, '_> {
    /// Reads in another majority, or sometimes in the same, before later writes can hide a loss.
    fn read_back(&mut self, reads: usize) {
        let was_cut_off = self.minority.clone();
        self.change_majority();
        self.separate(self.nemesis.holding_filter(), None);
        self.restart_some(&was_cut_off);
        self.release_in_majority();
        self.read_in_majority(reads);
    }

    /// Reads in one majority after another, because an up-to-date node hides what others have lost.
    fn read_back_everywhere(&mut self) {
        let further_majorities = if self.chance(self.chances.read_everywhere) {
            2
        } else {
            0
        };
        self.read_back(FINAL_READS);
        for _ in 0..further_majorities {
            let count = self.minority.len();
            self.majority[..count].swap_with_slice(&mut self.minority);
            self.majority.rotate_left(count);

            self.separate(MessageFilter::default(), None);
            self.read_in_majority(FINAL_READS);
        }
    }

    fn read_in_majority(&mut self, reads: usize) {
        for _ in 0..reads {
            self.nemesis.server = None;
            if !self.nemesis.complete_call(&self.majority, Wanted::Read) {
                break;
            }
        }
        self.take_step();
        self.active = self.coordinator;
    }

    fn next_round(&mut self, seed: u64) {
        self.nemesis.random = Random::from_seed(seed);
        let was_cut_off = self.minority.clone();
        let pivot = self.change_majority();
        self.round = Round {
            seed,
            ..Round::default()
        };
        self.reseed(Stage::Faults, 0);

        if self.chance(self.chances.time_out_together) {
            self.time_out_together();
        }
        let filter = self.draw_filter();
        let bridge = self.chance(self.chances.pivot_hears_all).then_some(pivot);
        self.separate(filter, bridge);
        if self.chance(self.chances.call_before_cutoff) {
            self.call(self.active, self.chances.read / 3.0);
            self.nemesis.idle(MOMENT);
        }
        self.restart_some(&was_cut_off);
        if self.chance(self.chances.crash_at_sync) {
            self.nemesis.crash_at_sync(pivot);
        }
        self.stop_minority();
        self.release_in_majority();

        let old_messages = self.nemesis.target.world().network.held_messages();
        self.reseed(Stage::Step, 0);
        self.work();

        self.reseed(Stage::Reads, 0);
        if self.round.has_served {
            self.active = self.coordinator;
        }
        if self.round.has_served && self.chance(self.chances.read_in_minority) {
            for node in self.minority.clone() {
                self.read_at_outdated(node, &old_messages);
            }
        }
    }

    /// Reads at a node that has missed this round. Old messages may tell it that nothing has changed.
    fn read_at_outdated(&mut self, node: NodeId, old_messages: &[MessageKey]) {
        self.nemesis.resume(node);
        let reads_first = self.chance(0.5);
        if reads_first {
            self.call(node, 1.0);
            self.nemesis.idle(MOMENT);
        }

        for message in old_messages.iter().filter(|message| message.to == node) {
            if self.chance(0.7) {
                self.nemesis.release(*message);
            }
        }
        if !reads_first {
            self.call(node, 1.0);
        }
        self.nemesis.idle(MOMENT);
    }

    /// Stops all messages until two nodes have written to their disks, as rival candidates do.
    fn time_out_together(&mut self) {
        if !self.nemesis.may_filter() {
            return;
        }
        let mut filter = self.nemesis.holding_filter();
        filter.stopped_shapes = 1.0;
        self.nemesis.target.world().network.filter_messages(filter);
        if self.chance(0.6) {
            self.nemesis.end_outages();
        }

        let end = self.nemesis.now() + self.nemesis.failover_time() / 2;
        let older = self.nemesis.target.world().network.held_messages();
        let (mut writers, mut attempts) = (Vec::new(), 0);
        self.take_step();
        while writers.len() < 2 && attempts < SILENT_ATTEMPTS && self.nemesis.step_until(end) {
            let sightings = self.nemesis.target.world().observers.sightings.iter_mut();
            for callback in sightings.flat_map(|seen| seen.callbacks.drain(..)) {
                attempts += usize::from(callback.sends > 0);
                if callback.writes > 0 && !writers.contains(&callback.node) {
                    writers.push(callback.node);
                }
            }
        }

        // Nodes that ask before they write become rivals only if all get their answers at once.
        if writers.is_empty() {
            filter.stopped_shapes = 0.0;
            self.nemesis.target.world().network.filter_messages(filter);
            for message in self.nemesis.target.world().network.held_messages() {
                if !older.contains(&message) {
                    self.nemesis.release(message);
                }
            }
            self.nemesis.idle(LATENCY);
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
            self.chances.replace_interrupted_majority
        };
        if self.minority.is_empty() || random.chance(self.chances.keep_majority) {
            self.majority[last]
        } else if random.chance(chance) {
            self.majority[..self.minority.len()].swap_with_slice(&mut self.minority);
            self.majority[last]
        } else {
            std::mem::swap(&mut self.majority[last], &mut self.minority[0]);
            self.majority[0]
        }
    }

    fn draw_filter(&mut self) -> MessageFilter {
        let mut filter = self.nemesis.holding_filter();
        filter.holds_copies &= self.chance(self.chances.hold_copies);
        if self.nemesis.may_filter() && self.chance(0.6) {
            filter.seed = self.nemesis.random.below(u64::MAX);
            filter.stopped_shapes = self.chances.stop_shape;
            filter.passing_shapes = self.chances.pass_shape;
        }
        filter
    }

    /// Replaces all faults with a cut between the minority and the others, except for the bridge.
    fn separate(&mut self, mut filter: MessageFilter, bridge: Option<NodeId>) {
        let mut others = self.nemesis.all_except(&self.minority);
        others.retain(|node| Some(*node) != bridge);

        let may_filter = self.nemesis.may_filter();
        if may_filter {
            filter.separate(&self.minority, &others);
        }
        self.round.filter = filter;
        self.nemesis.target.world().network.filter_messages(filter);

        self.nemesis.end_outages();
        if !may_filter {
            self.nemesis.cut(self.minority.clone(), others, false);
        }
    }

    fn restart_some(&mut self, was_cut_off: &[NodeId]) {
        let restarts_all =
            self.chance(self.chances.restart_majority) && !self.majority.contains(&self.active);
        for node in self.majority.clone() {
            let chance = if was_cut_off.contains(&node) {
                self.chances.restart_returning
            } else if node == self.active && !self.nemesis.target.world().nodes[node].has_unsynced()
            {
                self.chances.restart_pivot / 3.0
            } else {
                self.chances.restart_pivot
            };
            if self.chance(chance) || restarts_all {
                self.nemesis.restart(node);
            }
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

        for message in self.nemesis.target.world().network.held_messages() {
            let is_inside =
                self.majority.contains(&message.from) && self.majority.contains(&message.to);
            if is_inside && self.chance(self.chances.release_held) {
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

    /// Makes the next choices independent of earlier ones, so that a simpler outline keeps them.
    fn reseed(&mut self, stage: Stage, number: usize) {
        let of_stage = combine(self.round.seed, stage as u64);
        self.nemesis.random = Random::from_seed(combine(of_stage, number as u64));
    }

    fn chance(&mut self, probability: f64) -> bool {
        self.nemesis.random.chance(probability)
    }
}
