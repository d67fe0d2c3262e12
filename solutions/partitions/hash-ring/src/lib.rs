//! A hash ring: which machine owns a key, and which machines hold its copies.
//!
//! All results of the hash function lie on a circle: after the largest number comes zero. Every machine has many places
//! on it, its *virtual nodes*. A key belongs to the machine with the first place at or after the key's own.
//!
//! SOLUTION: Why so little moves: at each of its places, a new machine takes the part of the circle between that place
//! SOLUTION: and the one before it. Nothing else is touched. Why there are many places: the part before a single place
//! SOLUTION: may be tiny or huge, but the sum of a hundred such parts differs from its mean by about a tenth. See D.
//! SOLUTION: Karger et al., "Consistent hashing and random trees", STOC 1997. For virtual nodes and lists of holders,
//! SOLUTION: see G. DeCandia et al., "Dynamo: Amazon's highly available key-value store", SOSP 2007, 4.2 and 4.3.

// BEGIN SOLUTION
use std::collections::BTreeMap;

// END SOLUTION
#[path = "../../../../exercises/partitions/hash-ring/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: use api::MachineId;
use api::{MachineId, hash};

/// How many places a machine has for each unit of its capacity. With this many, a machine's share differs from its fair
/// share by about a twelfth: the relative standard deviation is close to one over the square root of this number.
const PLACES: u64 = 128;
// END SOLUTION

/// Knows which machines hold which key.
#[derive(Debug, Default)]
pub struct Ring {
    // BEGIN SOLUTION
    // STUB: // What is on the circle, and where?
    /// Every place on the circle, in order, and the machine that it belongs to.
    places: BTreeMap<u64, MachineId>,
    // END SOLUTION
}

impl Ring {
    /// Creates a ring without machines.
    pub fn new() -> Ring {
        Ring::default()
    }

    /// Adds a machine that is not a member. With capacity two, it takes twice as many keys as with capacity one.
    pub fn join(&mut self, machine: MachineId, capacity: u64) {
        // BEGIN SOLUTION give the machine its fair share of the keys
        // STUB: let _ = (machine, capacity);
        for number in 0..PLACES * capacity {
            self.places.insert(place(machine, number), machine);
        }
        // END SOLUTION
    }

    /// Removes a machine that is a member.
    pub fn leave(&mut self, machine: MachineId) {
        // BEGIN SOLUTION hand the machine's keys to the others
        // STUB: let _ = machine;
        // Find them by their machine. Computing them again would take its capacity, which is known only when it joins.
        self.places.retain(|_, whose| *whose != machine);
        // END SOLUTION
    }

    /// The machine that owns the key. `None` only if there are no members. You do not need to change this.
    pub fn owner(&self, key: &str) -> Option<MachineId> {
        self.holders(key, 1).first().copied()
    }

    /// The machines that hold this many copies of the key, the owner first.
    pub fn holders(&self, key: &str, copies: usize) -> Vec<MachineId> {
        // BEGIN SOLUTION list the holders of the key
        // STUB: let _ = (key, copies);
        let start = hash(key);
        // Once around: to the end, and then from the beginning to where the walk started. There are no other
        // machines to meet after that, so the walk also ends if there are fewer machines than copies.
        let around = self.places.range(start..).chain(self.places.range(..start));
        let mut holders = Vec::new();
        for (_, machine) in around {
            if holders.len() == copies {
                break;
            }
            // The next place can belong to any machine that the walk has already met, not only to the last one. Two copies
            // on one machine would be lost together.
            if !holders.contains(machine) {
                holders.push(*machine);
            }
        }
        holders
        // END SOLUTION
    }
}
// BEGIN SOLUTION

/// Where on the circle this place of the machine is. It depends only on the machine and the number, so every program
/// computes the same place.
fn place(machine: MachineId, number: u64) -> u64 {
    // Without the slash, place 12 of machine 1 would be the same as place 2 of machine 11.
    hash(&format!("{machine}/{number}"))
}
// END SOLUTION
