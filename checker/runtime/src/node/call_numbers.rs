//! Numbers a node's calls, so that no two calls of a cluster are equal, even across restarts.
//!
//! A number's last digit is the node, and the other digits count that node's calls. The node
//! reserves each count in its log before using it, so it needs no clock and no other process.
//!
//! A replacement continues above the counts that its peers have heard of.
//!
//! In a storm, a call has its index in the plan instead.

use std::io;

use simulator::NodeId;

use crate::log::{Log, Reservation};

/// The most nodes that a cluster can have. Disks hold calls, so changing this would repeat numbers.
const MOST_NODES: usize = 10;
/// How many calls a node can number.
const MOST_CALLS: u32 = u32::MAX / MOST_NODES as u32;
/// How many calls one sync reserves. A restart skips those that are left.
const BLOCK: u32 = 4_096;

pub struct CallNumbers {
    node: NodeId,
    used: u32,
}

impl CallNumbers {
    pub fn new(node: NodeId, reserved: Reservation) -> CallNumbers {
        assert!(node.index() < MOST_NODES, "a node must be a single digit");
        CallNumbers {
            node,
            used: reserved.calls,
        }
    }

    /// Returns a new number, or `None` if the node has used all of its numbers. Without a log,
    /// nothing outlasts the process, so nothing has to be reserved.
    pub fn take(&mut self, log: Option<&mut Log>) -> io::Result<Option<u32>> {
        if self.used >= MOST_CALLS {
            return Ok(None);
        }
        if let Some(log) = log.filter(|log| self.used == log.reserved.calls) {
            let calls = self.used + BLOCK;
            log.reserve(Reservation {
                calls,
                ..log.reserved
            })?;
        }

        let number = self.used * MOST_NODES as u32 + self.node.index() as u32;
        self.used += 1;
        Ok(Some(number))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn open(path: std::path::PathBuf) -> Log {
        let state = crate::log::read(&path).unwrap().unwrap_or_default();
        Log::create(path, &state).unwrap()
    }

    #[test]
    fn no_number_repeats_wherever_a_restart_falls() {
        let folder = tempfile::tempdir().unwrap();
        let mut seen = BTreeSet::new();

        for node in [0, 9].map(NodeId::new) {
            for calls in [1, 0, 0, BLOCK - 1, BLOCK, BLOCK + 1, 1] {
                let mut log = open(folder.path().join(node.to_string()));
                let mut numbers = CallNumbers::new(node, log.reserved);
                for _ in 0..calls {
                    assert!(seen.insert(numbers.take(Some(&mut log)).unwrap().unwrap()));
                }
            }
        }
    }

    #[test]
    fn numbers_run_out_instead_of_wrapping_around() {
        let folder = tempfile::tempdir().unwrap();
        let mut log = open(folder.path().join("disk"));
        log.reserved.calls = MOST_CALLS - 1;

        let mut numbers = CallNumbers::new(NodeId::new(9), log.reserved);
        assert_eq!(numbers.take(Some(&mut log)).unwrap(), Some(4_294_967_289));
        assert_eq!(numbers.take(Some(&mut log)).unwrap(), None);

        let mut restarted = CallNumbers::new(NodeId::new(9), log.reserved);
        assert_eq!(restarted.take(Some(&mut log)).unwrap(), None);
    }
}
