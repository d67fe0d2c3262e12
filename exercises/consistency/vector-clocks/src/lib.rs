//! Vector clocks: timestamps that tell which of two events happened before the other, or that neither did.
//!
//! Wall clocks cannot tell that, because no two of them agree. So every process keeps a different kind of clock, advances it
//! at each of its events, and sends it along with every message. The clock of an event is the clock of its process right
//! after the event.

pub mod api;

use api::{Causality, ProcessId};

/// The clock of a process, and the timestamp of an event. What it consists of is up to you.
///
/// A new clock, [`VectorClock::default()`], belongs to a process at which nothing has happened yet.
#[derive(Clone, Debug, Default)]
pub struct VectorClock {
    // What does it have to remember?
}

impl VectorClock {
    /// Records that `process`, whose clock this is, does something by itself.
    pub fn tick(&mut self, process: ProcessId) {
        let _ = process;
        todo!("record the event")
    }

    /// Records that `process`, whose clock this is, sends a message. Sending is an event too.
    ///
    /// Returns what the message carries. The process that receives the message passes it to [`VectorClock::receive`].
    pub fn send(&mut self, process: ProcessId) -> VectorClock {
        let _ = process;
        todo!("record the event, and return what the receiver has to know")
    }

    /// Records that `process`, whose clock this is, receives a message. The message carries the other clock. Receiving is an
    /// event too.
    pub fn receive(&mut self, process: ProcessId, message: &VectorClock) {
        let _ = (process, message);
        todo!("record the event")
    }

    /// Makes this clock know of every event that either clock knows of. Merging is not an event.
    pub fn merge(&mut self, other: &VectorClock) {
        let _ = other;
        todo!("combine what the two clocks know")
    }

    /// Returns how this clock relates to the other.
    pub fn compare(&self, other: &VectorClock) -> Causality {
        let _ = other;
        todo!("tell which event happened before the other, if either did")
    }
}
