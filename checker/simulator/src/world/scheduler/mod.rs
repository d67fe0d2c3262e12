//! Virtual time, and the events that have yet to happen.

mod detour;
mod fifo;
mod queue;

use std::panic::resume_unwind;

pub(crate) use detour::Leaving;
pub(crate) use queue::{Delivery, Event, LATEST, Line, MOST_EVENTS, Place, Queue, UNTRACED};

use self::detour::Detour;
use crate::Time;
use crate::node::store::Store;

/// How long a message takes without faults, in microseconds.
pub(crate) const LATENCY: u64 = 1_000;
/// How long a node's message to itself takes, in microseconds.
pub(crate) const LOOPBACK: u64 = 10;

/// The time of a run, its pending events, and the messages and timers that they refer to. Times are
/// in microseconds.
///
/// Invariant: [`Scheduler::next_event`] returns events in the order of their times, and events of
/// the same time in the order in which they were scheduled. Only an exploration overrides that.
pub(crate) struct Scheduler {
    now: u64,
    events: u64,
    pub(super) queue: Queue,
    /// Code that discards a message or a timer must drop it here, too.
    pub(super) store: Box<dyn Store>,
    detour: Option<Detour>,
    /// The time at which the run leaves its scenario, or `u64::MAX`.
    horizon: u64,
}

impl Scheduler {
    pub(super) fn new(queue: Queue, store: Box<dyn Store>) -> Scheduler {
        Scheduler {
            now: 0,
            events: 0,
            queue,
            store,
            detour: None,
            horizon: u64::MAX,
        }
    }

    #[inline(always)]
    pub fn now(&self) -> u64 {
        self.now
    }

    #[inline(always)]
    pub(super) fn time(&self) -> Time {
        Time::from_micros(self.now)
    }

    /// Returns the number of events so far.
    #[inline(always)]
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Moves the time forward to `at`, unless it is later already. No event happens.
    #[inline]
    pub fn advance_to(&mut self, at: u64) {
        self.now = self.now.max(at);
    }

    /// Removes the next event and moves to its time, if it happens no later than `until`.
    #[inline(always)]
    pub(super) fn next_event(&mut self, until: u64) -> Option<Event> {
        let Some((at, event)) = self.queue.pop(until.min(self.horizon)) else {
            if until > self.horizon {
                self.leave_scenario();
            }
            return None;
        };
        self.now = at;
        self.events += 1;
        Some(event)
    }

    /// Schedules an event for the present time, after those that are due already.
    #[inline]
    pub(super) fn push_now(&mut self, event: Event) {
        self.push_after(0, event);
    }

    #[inline]
    pub(super) fn push_after(&mut self, delay: u64, event: Event) {
        self.queue.push(self.now.saturating_add(delay), event);
    }

    /// Returns whether an event is due by this time.
    pub fn has_event_by(&self, at: u64) -> bool {
        self.queue.peek().is_some_and(|(next, _)| next <= at)
    }

    /// Postpones a pending event until `at`.
    pub fn postpone(&mut self, sequence: u64, at: u64) {
        if let Some((_, event)) = self.queue.take(sequence) {
            self.queue.push(at, event);
        }
    }

    /// Loses a message in flight.
    pub fn lose(&mut self, sequence: u64) {
        self.queue.take(sequence);
    }

    /// Duplicates a message in flight. Returns the number of the duplicate.
    pub fn double(&mut self, sequence: u64) -> Option<u64> {
        self.queue.double(sequence)
    }

    /// Goes back to an earlier time, at which these events were pending.
    pub(super) fn rewind(&mut self, now: u64, queue: &Queue) {
        self.queue.clone_from(queue);
        self.now = now;
    }

    pub(super) fn reset_event_count(&mut self) {
        self.events = 0;
    }

    /// Makes the run unwind with [`Leaving`] as soon as time would pass beyond `at`.
    pub fn leave_at(&mut self, at: u64) {
        self.horizon = at;
        self.detour = Some(Detour::after(at));
    }

    #[cold]
    fn leave_scenario(&mut self) -> ! {
        self.advance_to(self.horizon);
        resume_unwind(Box::new(Leaving))
    }

    /// Lets time pass again.
    pub fn begin_detour(&mut self) {
        self.horizon = u64::MAX;
    }

    pub(super) fn end_detour(&mut self) {
        self.detour = None;
    }

    /// Returns whether a detour is ahead, or in progress.
    #[inline(always)]
    pub(super) fn has_detour(&self) -> bool {
        self.detour.is_some()
    }

    pub(super) fn detour_mut(&mut self) -> Option<&mut Detour> {
        self.detour.as_mut()
    }

    /// Returns whether the run has left its scenario, and the last check has not begun.
    pub(super) fn is_on_detour(&self) -> bool {
        let detour = self.detour.as_ref();
        detour.is_some_and(|detour| detour.includes(self.now))
    }

    /// Returns when the last late message or timer of the detour is due.
    pub fn late_until(&self) -> u64 {
        self.detour.as_ref().map_or(0, Detour::late_until)
    }
}
