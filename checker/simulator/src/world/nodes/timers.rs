//! The running timers of a node.

use formats::order::OrderBy;

use crate::NodeId;
use crate::basics::random::combine;
use crate::node::store::{Handle, Store};

/// A timer that is running.
#[derive(Clone, Copy)]
pub(crate) struct Running {
    pub id: u32,
    pub timer: Handle,
    /// The time from setting the timer until it fires, in microseconds on the node's clock.
    pub after: u64,
}

/// A timer that has neither fired nor been canceled. Times are in microseconds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct PendingTimer {
    pub due: u64,
    pub node: NodeId,
    /// Later timers have higher ids.
    pub id: u32,
    /// The time from setting it until it fires, on its node's clock.
    pub length: u64,
}

/// The running timers of a node, of which no two are equal. The event of a timer that was canceled
/// or replaced stays in the queue, and has no effect.
#[derive(Clone, Default)]
pub(crate) struct Timers(Vec<Running>);

impl Timers {
    pub fn iter(&self) -> impl Iterator<Item = &Running> {
        self.0.iter()
    }

    pub fn get(&self, id: u32) -> Option<&Running> {
        self.0.iter().find(|running| running.id == id)
    }

    /// Starts a timer, which replaces an equal one.
    #[inline(always)]
    pub fn start(&mut self, running: Running, store: &mut dyn Store) {
        self.cancel(running.timer, store);
        self.0.push(running);
    }

    /// Cancels the running timer that equals `timer`.
    #[inline(always)]
    pub fn cancel(&mut self, timer: Handle, store: &mut dyn Store) {
        self.0.retain(|running| {
            let same = store.is_same_timer(running.timer, timer);
            if same {
                store.drop_timer(running.timer);
            }
            !same
        });
    }

    pub(super) fn cancel_all(&mut self, store: &mut dyn Store) {
        for running in self.0.drain(..) {
            store.drop_timer(running.timer);
        }
    }

    /// Removes a timer that fires, if it is still running.
    #[inline(always)]
    pub fn take(&mut self, id: u32) -> Option<Handle> {
        let index = self.0.iter().position(|running| running.id == id)?;
        Some(self.0.swap_remove(index).timer)
    }

    /// Returns whether this timer can be the next one to fire. A timer that was set earlier, for the
    /// same time or less, fires earlier, however fast or slow the clock is.
    pub fn may_fire(&self, id: u32) -> bool {
        self.get(id).is_some_and(|this| {
            let mut others = self.iter();
            others.all(|other| other.id >= id || other.after > this.after)
        })
    }

    /// Returns how many timers were set before this one.
    pub fn count_before(&self, id: u32) -> u64 {
        self.iter().filter(|other| other.id < id).count() as u64
    }

    /// Hashes the timers in the order in which they were set, because it decides which can fire first.
    /// Equal timers have the same handle, because the store of an explored run keeps all values.
    pub(super) fn digest(&self) -> u64 {
        let mut timers: Vec<_> = self.iter().collect();
        timers.order_by_key(|timer| timer.id);
        timers.into_iter().fold(0, |digest, timer| {
            combine(digest, combine(timer.timer.number(), timer.after))
        })
    }
}
