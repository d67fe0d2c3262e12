//! The faults that a run has been told to have, apart from those of messages.

mod lateness;

use self::lateness::Lateness;
use crate::node::store::{Handle, Store};
use crate::plan::{Fault, TimerKey};
use crate::{NodeId, Time};

/// The faults that begin at a time of their own, and the timers that fire late.
///
/// Invariant: a fault keeps its index, by which events refer to it. Once the run is healed, no fault of
/// the plan begins or ends.
pub(crate) struct FaultPlan {
    timed: Vec<Fault>,
    lateness: Option<Lateness>,
    is_healed: bool,
}

impl FaultPlan {
    pub(super) fn new(timed: Vec<Fault>) -> FaultPlan {
        FaultPlan {
            lateness: Lateness::of(&timed),
            timed,
            is_healed: false,
        }
    }

    pub(super) fn faults(&self) -> &[Fault] {
        &self.timed
    }

    /// Adds a fault that was chosen during the run. Returns its index.
    pub(super) fn add(&mut self, fault: Fault) -> usize {
        self.timed.push(fault);
        self.timed.len() - 1
    }

    /// Returns the fault with this index, unless the run is healed.
    pub(super) fn active(&self, index: usize) -> Option<Fault> {
        (!self.is_healed).then(|| self.timed[index].clone())
    }

    /// Returns whether the crash of this node at this time loses its unsynced writes.
    pub(super) fn loses_unsynced(&self, node: NodeId, at: Time) -> bool {
        self.timed.contains(&Fault::LoseUnsynced { node, at })
    }

    #[inline]
    pub(super) fn is_healed(&self) -> bool {
        self.is_healed
    }

    pub(super) fn heal(&mut self) {
        self.is_healed = true;
    }

    /// Forgets the healing and the keys of timers, for an exploration that goes back.
    pub(super) fn reset(&mut self) {
        self.is_healed = false;
        self.lateness = None;
    }

    /// Starts to give keys to timers, which distinguish equal ones.
    pub fn name_timers(&mut self) {
        self.lateness.get_or_insert_default();
    }

    /// Returns the key of a timer that is being set, and how late it fires, if timers have keys.
    #[inline]
    pub(super) fn add_timer(
        &mut self,
        node: NodeId,
        id: u32,
        timer: Handle,
        store: &dyn Store,
    ) -> Option<(TimerKey, u64)> {
        Some(
            self.lateness
                .as_mut()?
                .of_timer(node, id, &store.show_timer(timer)),
        )
    }

    /// Returns the key of a timer, if timers have keys.
    pub fn timer_key(&self, id: u32) -> Option<TimerKey> {
        self.lateness.as_ref()?.keys.get(&id).copied()
    }
}
