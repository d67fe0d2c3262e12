//! Whether a node has room for more data. Asking it costs as much as a snapshot, so this mostly estimates.

use std::time::Duration;

use simulator::{Time, ms, secs};

/// The node is asked at most this often.
const REST: Duration = ms(100);
/// An older answer is not trusted: data also arrives from other nodes.
const TRUST: Duration = secs(1);
/// By how much the estimate may exceed the capacity, as a divisor. It counts a value that replaces another as new.
const SLACK: usize = 8;
/// What the estimate adds for the upkeep of each write, in bytes.
const UPKEEP: usize = 64;

#[derive(Debug, PartialEq)]
pub enum Room {
    Free,
    Full,
    /// Ask the node.
    Unknown,
    /// Try again soon.
    Later,
}

pub struct Gauge {
    at: Time,
    size: usize,
    /// At most this many bytes were added since.
    added: usize,
    /// Whether some may have been removed.
    is_changed: bool,
}

impl Gauge {
    pub fn new(at: Time, size: usize) -> Gauge {
        Gauge {
            at,
            size,
            added: 0,
            is_changed: false,
        }
    }

    pub fn add(&mut self, bytes: usize) {
        self.added += bytes + UPKEEP;
    }

    pub fn change(&mut self) {
        self.is_changed = true;
    }

    pub fn room(&self, now: Time, capacity: usize) -> Room {
        let (age, is_full) = (now - self.at, self.size >= capacity);
        match is_full {
            _ if age >= TRUST => Room::Unknown,
            true if !self.is_changed => Room::Full,
            false if self.size + self.added <= capacity + capacity / SLACK => Room::Free,
            _ if age >= REST => Room::Unknown,
            _ => Room::Later,
        }
    }
}
