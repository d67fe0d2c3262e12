//! Links on which every message takes longer than usual, from the start of a run until it is healed.
//!
//! A plan has no kind of fault for that. It lists such a link as the delay of a message whose key no real message has.

use crate::NodeId;
use crate::plan::{Fault, MessageKey};

/// The `copy` of the key that stands for every message on its link.
const EVERY_COPY: u32 = u32::MAX;

/// Returns the fault that adds this many microseconds to every message on a link.
pub(crate) fn slow_link(from: NodeId, to: NodeId, extra: u64) -> Fault {
    let message = MessageKey {
        from,
        to,
        contents: 0,
        copy: EVERY_COPY,
    };
    Fault::Delay { message, extra }
}

/// Returns whether a key stands for every message on its link.
pub(crate) fn is_every_message(key: MessageKey) -> bool {
    key.copy == EVERY_COPY
}

/// The slow links of a run. Times are in microseconds.
#[derive(Default)]
pub(crate) struct SlowLinks {
    links: Vec<(NodeId, NodeId, u64)>,
    /// The extra time that the contract does not count as a fault.
    pub tolerated: u64,
}

impl SlowLinks {
    pub fn add(&mut self, key: MessageKey, extra: u64) {
        self.links.push((key.from, key.to, extra));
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
