//! Links on which every message takes longer than usual, from the start of a run until it is healed.

use crate::NodeId;

/// The slow links of a run. Times are in microseconds.
#[derive(Default)]
pub(crate) struct SlowLinks {
    links: Vec<(NodeId, NodeId, u64)>,
    /// The extra time that the contract does not count as a fault.
    pub tolerated: u64,
}

impl SlowLinks {
    pub fn add(&mut self, from: NodeId, to: NodeId, extra: u64) {
        self.links.push((from, to, extra));
    }

    pub fn clear(&mut self) {
        self.links.clear();
    }

    /// Returns how much longer than usual a message takes.
    #[inline]
    pub fn extra(&self, from: NodeId, to: NodeId) -> u64 {
        let link = self.links.iter().find(|it| (it.0, it.1) == (from, to));
        link.map_or(0, |(.., extra)| *extra)
    }
}
