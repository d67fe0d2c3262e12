//! Links on which every message takes longer than usual, until the run is healed.

use crate::NodeId;

/// The slow links of a run. Times are in microseconds.
#[derive(Default)]
pub(crate) struct SlowLinks {
    links: Vec<(NodeId, NodeId, u64)>,
    /// The extra time that the contract does not count as a fault.
    pub tolerated: u64,
    /// Whether a script has changed a link. No list of faults has such a change.
    is_scripted: bool,
}

impl SlowLinks {
    pub fn add(&mut self, from: NodeId, to: NodeId, extra: u64) {
        self.links.push((from, to, extra));
    }

    /// Replaces a link's extra time. Zero makes the link ordinary again.
    pub fn set(&mut self, from: NodeId, to: NodeId, extra: u64) {
        self.is_scripted = true;
        self.links.retain(|link| (link.0, link.1) != (from, to));
        if extra > 0 {
            self.add(from, to, extra);
        }
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.links.is_empty()
    }

    pub fn clear(&mut self) {
        self.links.clear();
    }

    /// Returns the part of a message's extra time that a story must point out.
    #[inline]
    pub fn unexplained(&self, extra: u64) -> u64 {
        if self.is_scripted && extra > self.tolerated {
            extra
        } else {
            0
        }
    }

    /// Returns how much longer than usual a message takes.
    #[inline]
    pub fn extra(&self, from: NodeId, to: NodeId) -> u64 {
        let link = self.links.iter().find(|it| (it.0, it.1) == (from, to));
        link.map_or(0, |(.., extra)| *extra)
    }
}
