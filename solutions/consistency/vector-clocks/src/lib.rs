//! Vector clocks: timestamps that tell which of two events happened before the other, or that neither did.
//!
//! Wall clocks cannot tell that, because no two of them agree. So every process keeps a different kind of clock, advances it
//! at each of its events, and sends it along with every message. The clock of an event is the clock of its process right
//! after the event.
//!
//! SOLUTION: A process counts its own events, and remembers how many events of every other process it knows of. Those are
//! SOLUTION: always the first events of that process, without gaps, so one number is enough. Fidge and Mattern found this
//! SOLUTION: independently: C. J. Fidge, "Timestamps in message-passing systems that preserve the partial ordering", 1988;
//! SOLUTION: F. Mattern, "Virtual time and global states of distributed systems", 1989. "Happened before" is defined in
//! SOLUTION: L. Lamport, "Time, clocks, and the ordering of events in a distributed system", 1978. The single number
//! SOLUTION: used there cannot show that two events are concurrent.

// BEGIN SOLUTION
use std::collections::BTreeMap;
// END SOLUTION

#[path = "../../../../exercises/consistency/vector-clocks/src/api.rs"]
pub mod api;

use api::{Causality, ProcessId};

/// The clock of a process, and the timestamp of an event. What it consists of is up to you.
///
/// A new clock, [`VectorClock::default()`], belongs to a process at which nothing has happened yet.
#[derive(Clone, Debug, Default)]
pub struct VectorClock {
    // BEGIN SOLUTION
    // STUB: // What does it have to remember?
    /// How many events of each process this clock knows of. A process that is missing counts as zero, so the clock needs no
    /// list of all processes.
    events: BTreeMap<ProcessId, u64>,
    // END SOLUTION
}

impl VectorClock {
    /// Records that `process`, whose clock this is, does something by itself.
    pub fn tick(&mut self, process: ProcessId) {
        // BEGIN SOLUTION record the event
        // STUB: let _ = process;
        *self.events.entry(process).or_default() += 1;
        // END SOLUTION
    }

    /// Records that `process`, whose clock this is, sends a message. Sending is an event too.
    ///
    /// Returns what the message carries. The process that receives the message passes it to [`VectorClock::receive`].
    pub fn send(&mut self, process: ProcessId) -> VectorClock {
        // BEGIN SOLUTION record the event, and return what the receiver has to know
        // STUB: let _ = process;
        // Tick first: the receiver must know of the sending too.
        self.tick(process);
        self.clone()
        // END SOLUTION
    }

    /// Records that `process`, whose clock this is, receives a message. The message carries the other clock. Receiving is an
    /// event too.
    pub fn receive(&mut self, process: ProcessId, message: &VectorClock) {
        // BEGIN SOLUTION record the event
        // STUB: let _ = (process, message);
        // Without the tick, a receiver that knew nothing else would have the same timestamp as the sending.
        self.merge(message);
        self.tick(process);
        // END SOLUTION
    }

    /// Makes this clock know of every event that either clock knows of. Merging is not an event.
    pub fn merge(&mut self, other: &VectorClock) {
        // BEGIN SOLUTION combine what the two clocks know
        // STUB: let _ = other;
        // Each clock knows the first events of every process, and the larger number includes the smaller one. So keep the
        // maximum, not the latest number and not the sum. A maximum does not depend on order or repetition, so merging is
        // commutative, associative and idempotent.
        for (&process, &theirs) in &other.events {
            let ours = self.events.entry(process).or_default();
            *ours = theirs.max(*ours);
        }
        // END SOLUTION
    }

    /// Returns how this clock relates to the other.
    pub fn compare(&self, other: &VectorClock) -> Causality {
        // BEGIN SOLUTION tell which event happened before the other, if either did
        // STUB: let _ = other;
        // This is a partial order: a clock that is not before the other need not be after it.
        match (self.is_within(other), other.is_within(self)) {
            (true, true) => Causality::Equal,
            (true, false) => Causality::Before,
            (false, true) => Causality::After,
            (false, false) => Causality::Concurrent,
        }
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Whether the other clock knows of every event that this one knows of.
    fn is_within(&self, other: &VectorClock) -> bool {
        self.events
            .iter()
            .all(|(&process, &ours)| ours <= other.known_of(process))
    }

    /// How many events of the process this clock knows of.
    fn known_of(&self, process: ProcessId) -> u64 {
        self.events.get(&process).copied().unwrap_or(0)
    }
    // END SOLUTION
}
