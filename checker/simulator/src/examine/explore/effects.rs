//! Remembers what steps do, so that independent steps are taken in only one order.
//!
//! The hash of a state is a sum of parts, and a step changes only the parts that it touches. So it adds the same amount
//! to the hash whatever the other nodes have done in the meantime. After it has been taken once, an addition shows where
//! it leads. If that state is known, as it is in the second order of two independent steps, no node has to run.

use std::collections::HashMap;

use super::progress::{Progress, STEP};
use super::steps::Step;
use crate::basics::random::combine;
use crate::history::FixedState;
use crate::world::{Pending, Place, State, World};

/// What a step does.
#[derive(Clone, Copy)]
pub(super) enum Effect {
    /// It delivers this message, which changes nothing.
    Nothing(u64),
    /// It adds this to the hash of the state.
    Adds(u64),
}

/// The effects of steps, by their cause: a hash of everything that an effect depends on.
#[derive(Default)]
pub(super) struct Effects {
    known: HashMap<u64, Effect, FixedState>,
    /// What all steps from the current state depend on: the calls and the budgets.
    common: u64,
    /// When the next client gives up. What a step does from then on depends on its time.
    deadline: u64,
}

impl Effects {
    /// Prepares for the steps from this state.
    pub fn begin(&mut self, world: &World, progress: &Progress) {
        self.common = progress.digest(world.clients.digest());
        let giving_up = world.next_giving_up(u64::MAX);
        self.deadline = giving_up.map_or(u64::MAX, |place| place.at);
    }

    /// Returns the cause of a step from the current state, unless the step must always be taken.
    pub fn cause(
        &self,
        world: &World,
        state: &State,
        step: Step,
        event: Option<(Place, Pending)>,
    ) -> Option<u64> {
        let (node, due, event) = match step {
            Step::Happen(_) => match event? {
                (
                    place,
                    Pending::Message {
                        from, to, contents, ..
                    },
                ) => (to, place.at, combine(contents, from.index() as u64)),
                (place, Pending::Timer { node, id }) => (
                    node,
                    place.at,
                    combine(1, world.nodes[node].timers.count_before(id)),
                ),
                // Which calls come before this one depends on its time.
                (_, Pending::Call { .. } | Pending::GivingUp) => return None,
            },
            Step::Crash { node, losing } => (node, 0, combine(2, losing.into())),
            Step::Restart(node) => (node, 0, 3),
            Step::Start
            | Step::Ticks(_)
            | Step::Lose(_)
            | Step::Double(_)
            | Step::CrashAtSync { .. } => {
                return None;
            }
        };
        let is_in_time = due.max(world.now() + STEP) < self.deadline;
        is_in_time.then(|| combine(combine(self.common, event), state.digest_of(node)))
    }

    pub fn of(&self, cause: Option<u64>) -> Option<Effect> {
        self.known.get(&cause?).copied()
    }

    pub fn remember(&mut self, cause: Option<u64>, effect: Effect) {
        self.known.extend(cause.map(|cause| (cause, effect)));
    }
}
