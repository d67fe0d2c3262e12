//! A hash ring: which machine owns a key, and which machines hold its copies.
//!
//! All results of the hash function lie on a circle: after the largest number comes zero. Every machine has many places
//! on it, its *virtual nodes*. A key belongs to the machine with the first place at or after the key's own.

pub mod api;

use api::MachineId;

/// Knows which machines hold which key.
#[derive(Debug, Default)]
pub struct Ring {
    // What is on the circle, and where?
}

impl Ring {
    /// Creates a ring without machines.
    pub fn new() -> Ring {
        Ring::default()
    }

    /// Adds a machine that is not a member. With capacity two, it takes twice as many keys as with capacity one.
    pub fn join(&mut self, machine: MachineId, capacity: u64) {
        let _ = (machine, capacity);
        todo!("give the machine its fair share of the keys")
    }

    /// Removes a machine that is a member.
    pub fn leave(&mut self, machine: MachineId) {
        let _ = machine;
        todo!("hand the machine's keys to the others")
    }

    /// The machine that owns the key. `None` only if there are no members. You do not need to change this.
    pub fn owner(&self, key: &str) -> Option<MachineId> {
        self.holders(key, 1).first().copied()
    }

    /// The machines that hold this many copies of the key, the owner first.
    pub fn holders(&self, key: &str, copies: usize) -> Vec<MachineId> {
        let _ = (key, copies);
        todo!("list the holders of the key")
    }
}
