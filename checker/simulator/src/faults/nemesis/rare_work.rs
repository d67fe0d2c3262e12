//! Runs in which faults meet work that a design does only after many calls, such as compacting its
//! disk, or catching up.
//!
//! A *survey* makes many calls, often while a node is away. It is then repeated once for each
//! [`Interruption`] of its rare callbacks. Afterward, the interrupted node has to form a majority
//! with one partner after another, so that what it has lost cannot stay hidden.
//!
//! A callback is rare by its numbers of writes and syncs, or by the shape of its message. A failure
//! keeps most of its calls, and can take ten seconds to shrink.

use std::collections::HashMap;

use super::clients::Wanted;
use super::pattern::{Effect, Interruption};
use super::{MS, Nemesis};
use crate::basics::random::combine;
use crate::faults::Faults;
use crate::plan::Fault;
use crate::world::{Callback, LATENCY, MessageFilter, Sighting};
use crate::{NodeId, Random, Time};

/// The limits of a survey, which every interruption repeats.
const SURVEY_CALLS: usize = 1_200;
const SURVEY_EVENTS: u64 = 30_000;
/// How many of the contract's calls a survey leaves for what follows.
const RESERVED_CALLS: usize = 24;

/// A kind of callback is rare if at most one in this many callbacks is of that kind.
const RARITY: usize = 100;
/// Other runs reach what happens within this many first callbacks.
const EARLY_CALLBACKS: usize = 60;
/// Of a callback that syncs in a loop, only this many first syncs and as many last ones are tried.
const OUTER_SYNCS: u32 = 4;
/// Most rare messages only carry a rare request, so all of them together get this many interruptions.
const OTHER_INTERRUPTIONS: usize = 3;
/// How long an interrupted node stays down.
const DOWN: u64 = MS / 2;

impl Faults {
    /// Returns ways to interrupt the callbacks of a survey: all ways for rare work on the disk and
    /// for catching up, and a few for other rare messages.
    pub(crate) fn interruptions(
        &self,
        callbacks: &[Sighting],
        random: &mut Random,
    ) -> Vec<Interruption> {
        let is_request = |callback: &Sighting| {
            callback.from == callback.node && callback.input == Callback::Request as u64
        };
        let last_call = callbacks
            .iter()
            .rfind(|callback| is_request(callback))
            .map_or(0, |callback| callback.at);

        let disk_use = |callback: &Sighting| {
            // Batches of a few writes differ only by chance.
            let scale = callback.writes.checked_ilog(3)?;
            Some(combine(callback.syncs.len().min(9) as u64, scale.into()))
        };
        let message =
            |callback: &Sighting| (callback.from != callback.node).then_some(callback.input);

        let mut others = rare_examples(callbacks, &message, random);
        let catching_up = others.extract_if(.., |callback| {
            callback.at > last_call && callback.writes > 0
        });
        let mut chosen = Vec::from_iter(catching_up);
        for callback in rare_examples(callbacks, &disk_use, random) {
            if chosen.iter().all(|other| other.events != callback.events) {
                chosen.push(callback);
            }
        }

        let mut interruptions = self.interruptions_of(&chosen, random);
        interruptions.extend(
            self.interruptions_of(&others, random)
                .into_iter()
                .take(OTHER_INTERRUPTIONS),
        );
        interruptions
    }

    fn interruptions_of(&self, callbacks: &[&Sighting], random: &mut Random) -> Vec<Interruption> {
        let mut interruptions = Vec::new();
        for callback in callbacks {
            interruptions.extend(self.effects_on(callback).into_iter().map(|effect| {
                Interruption {
                    at: callback.at,
                    node: callback.node,
                    sender: callback.from,
                    effect,
                }
            }));
        }
        random.shuffle(&mut interruptions);
        interruptions
    }

    fn effects_on(&self, callback: &Sighting) -> Vec<Effect> {
        let may_hold = callback.from != callback.node && !self.are_short;
        let may_repeat = may_hold && self.duplication > 0.0;

        let mut effects = Vec::new();
        if self.may_crash(callback.node) && callback.writes > 0 {
            let syncs = &callback.syncs;
            let is_outer =
                |sync: &u32| sync - syncs.start < OUTER_SYNCS || syncs.end - sync <= OUTER_SYNCS;
            for sync in syncs.clone().filter(is_outer) {
                // The next crash in the list leaves the disk as this sync would have.
                let loses = self.lose_unsynced;
                let crash = |repeats| Effect::Crash {
                    sync,
                    loses,
                    repeats,
                };
                effects.push(crash(false));
                effects.extend((may_repeat && sync > syncs.start).then_some(crash(true)));
            }
            effects.push(Effect::Restart);
        }

        if may_hold {
            if may_repeat {
                effects.extend([1, 3].map(|calls| Effect::RepeatMessages { calls }));
            }
            effects.extend(
                self.delay
                    .is_some()
                    .then_some(Effect::DelayMessages { calls: 2 }),
            );
        }
        effects
    }
}

/// Returns one callback of each kind that is rare, and does not occur early.
fn rare_examples<'c>(
    callbacks: &'c [Sighting],
    kind_of: &dyn Fn(&Sighting) -> Option<u64>,
    random: &mut Random,
) -> Vec<&'c Sighting> {
    let mut kinds: Vec<Vec<usize>> = Vec::new();
    let mut positions: HashMap<u64, u64> = HashMap::new();
    for (index, callback) in callbacks.iter().enumerate() {
        let Some(kind) = kind_of(callback) else {
            continue;
        };
        let position = *positions.entry(kind).or_insert(kinds.len() as u64) as usize;
        kinds.resize(kinds.len().max(position + 1), Vec::new());
        kinds[position].push(index);
    }

    kinds.retain(|indices| {
        indices[0] >= EARLY_CALLBACKS && indices.len() <= 3.max(callbacks.len() / RARITY)
    });
    // The first few are cheap to reach, and usually belong to nodes with different roles.
    let examples = kinds
        .iter()
        .map(|indices| *random.pick(&indices[..indices.len().min(3)]));
    examples.map(|index| &callbacks[index]).collect()
}

impl Interruption {
    /// Returns the faults to plan before the run. The nemesis cannot act in the middle of a callback.
    pub(crate) fn planned_faults(self) -> Vec<Fault> {
        let Effect::Crash { sync, loses, .. } = self.effect else {
            return Vec::new();
        };
        let (node, at) = (self.node, Time::from_micros(self.at));
        let mut faults = vec![Fault::Crash {
            node,
            at,
            down: Some(DOWN),
            sync: Some(sync),
        }];
        faults.extend(loses.then_some(Fault::LoseUnsynced { node, at }));
        faults
    }
}

impl Nemesis<'_> {
    pub(super) fn survey(&mut self) {
        self.target.world().sight_all();
        self.make_many_calls();
    }

    /// Repeats the survey up to the interruption, and then tests the interrupted node.
    pub(super) fn interrupted_survey(&mut self, interruption: Interruption) {
        let Interruption {
            at,
            node,
            sender,
            effect,
        } = interruption;
        self.horizon = if sender == node { at } else { at - 1 };
        self.make_many_calls();
        self.horizon = u64::MAX;

        let mut filter = self.holding_filter();
        if matches!(effect, Effect::DelayMessages { .. }) && self.may_filter() {
            filter.separate(&[node], &[sender]);
        }
        self.target.world().network.filter_messages(filter);
        while self.step_until(at + 1) {}

        match effect {
            Effect::Crash { repeats, .. } => {
                self.idle(DOWN + 1);
                if repeats {
                    self.release_all();
                }
                self.target.world().lose_held();
            }
            Effect::Restart => _ = self.restart(node),
            // The replies are held, too.
            Effect::RepeatMessages { .. } | Effect::DelayMessages { .. } => self.idle(LATENCY),
        }
        self.target
            .world()
            .network
            .filter_messages(MessageFilter::default());

        self.random = Random::from_seed(self.target.world().observers.fingerprint());

        let calls = match effect {
            Effect::RepeatMessages { calls } | Effect::DelayMessages { calls } => calls,
            Effect::Crash { .. } | Effect::Restart => self.random.below(4) as u32,
        };
        self.rely_on(node, sender, calls);
    }

    fn make_many_calls(&mut self) {
        self.target
            .world()
            .network
            .filter_messages(MessageFilter::default());
        let allowed = self.limits.requests.min(SURVEY_CALLS);
        let most = allowed - RESERVED_CALLS.min(allowed / 2);
        let calls = most / *self.random.pick(&[1, 1, 2, 2, 4]);
        self.size = *self.random.pick(&[self.size, allowed]);

        let nodes = self.nodes.clone();
        let anywhere = self.random.below(calls as u64 + 1) as usize;
        let before_absence = *self.random.pick(&[2, 2, anywhere, calls]);
        self.call_until(&nodes, before_absence);
        if self.has_reached_horizon() || before_absence >= calls {
            return self.idle(self.failover_time() / 8);
        }

        let absent = self.any_node();
        self.begin_absence(absent);
        let present = if self.outages.is_empty() {
            nodes.clone()
        } else {
            self.others(absent)
        };
        self.call_until(&present, calls);
        if self.has_reached_horizon() {
            return;
        }

        self.end_outages();
        self.idle(self.failover_time() / 4);
    }

    fn begin_absence(&mut self, node: NodeId) {
        // The contract must leave room for the crash of an interruption.
        let may_crash = self.faults.crashes > 1 && self.nodes.len() > 1;
        let prefers_crash = self.faults.partitions == 0 || self.random.chance(0.5);
        if may_crash && prefers_crash && self.crash(node, None) {
            return;
        }

        self.cut(vec![node], self.others(node), false);
        // What it does alone may conflict with what it learns later.
        for _ in 0..self.random.below(3) {
            self.call(node);
        }
    }

    /// Makes one call after another until the run has this many, or the nodes stop serving.
    fn call_until(&mut self, nodes: &[NodeId], calls: usize) {
        while self.target.world().calls().len() < calls
            && self.target.world().scheduler.events() < SURVEY_EVENTS
        {
            if !self.complete_call(nodes, Wanted::Any) {
                return;
            }
        }
    }

    fn has_reached_horizon(&mut self) -> bool {
        self.now() >= self.horizon
    }

    /// Makes writes that only a majority with this node has, and reads them in another majority.
    fn rely_on(&mut self, node: NodeId, sender: NodeId, calls: u32) {
        self.end_outages();
        let mut others = self.others(node);
        self.random.shuffle(&mut others);
        if let Some(index) = others.iter().position(|other| *other == sender) {
            others.swap(0, index);
        }
        let spare = self.spare_nodes();
        let minorities = [&others[others.len() - spare..], &others[..spare]];

        let first = self.all_except(minorities[0]);
        self.cut(minorities[0].to_vec(), first.clone(), false);
        for _ in 0..calls {
            self.complete_call(&first, Wanted::Any);
        }
        self.release_all();

        self.end_outages();
        let second = self.all_except(minorities[1]);
        self.cut(minorities[1].to_vec(), second.clone(), false);
        if self.random.chance(0.3) {
            self.restart(node);
        }
        for _ in 0..4 {
            self.read(node);
            if !self.complete_call(&second, Wanted::Read) {
                break;
            }
        }
    }
}
