//! The limits of a run, in events and messages. They never depend on real time, so they are the same on every machine.

use std::panic::panic_any;

use crate::node::storm::Storm;
use formats::micros::micros_in_words;

/// How much a run may do before it counts as a storm.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    /// The maximum number of events in a short run.
    pub events: u64,
    /// How many more events a run may have for every 256 microseconds.
    pub rate: u64,
    /// The maximum number of sends, timers, replies and notes in one callback.
    pub actions: u32,
    /// The maximum number of events in a trace before it is cut off.
    pub traced_events: usize,
    /// The trace goes on after this many events of the run.
    pub traced_from: u64,
    /// The only period in which callbacks are traced, in microseconds.
    pub traced_period: Option<(u64, u64)>,
}

impl Default for Limits {
    fn default() -> Limits {
        Limits {
            events: 50_000,
            rate: 1,
            actions: 5_000,
            traced_events: 2_000,
            traced_from: u64::MAX,
            traced_period: None,
        }
    }
}

impl Limits {
    /// Sets the lowest rate that allows this many events per second.
    pub fn allow_per_second(&mut self, events: u32) {
        self.rate = (u64::from(events) << 8).div_ceil(1_000_000).max(1);
    }

    /// Returns whether there have been too many events by now. Longer runs may have more, usually about 4,000 per second, so
    /// ten minutes of heartbeats are not a storm.
    #[inline]
    pub fn are_exceeded(&self, events: u64, now: u64) -> bool {
        events > self.events + self.rate * (now >> 8)
    }

    /// Ends the run because it had too many events.
    pub fn exceeded(&self, events: u64, now: u64, messages: u64) -> ! {
        panic_any(Storm(format!(
            "{events} events ({messages} messages) within {} of simulated time, and no end in sight",
            micros_in_words(now)
        )))
    }
}
