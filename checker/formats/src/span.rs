//! The faults that last for a while, as a trace has them.

use serde::{Deserialize, Serialize};

use crate::Family;

/// The kinds of [`TraceSpan`](crate::trace::TraceSpan).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(
    deny_unknown_fields,
    tag = "kind",
    rename_all = "kebab-case",
    rename_all_fields = "kebab-case"
)]
pub enum TraceSpanKind {
    /// The node was down.
    Down {
        /// The index of the node.
        node: usize,
    },
    /// The node was paused: no message reached it, and its timers waited.
    Paused {
        /// The index of the node.
        node: usize,
    },
    /// Messages from one group did not reach the other.
    Cut {
        /// The indices of the nodes whose messages were lost.
        from: Vec<usize>,
        /// The indices of the nodes that they could not reach.
        to: Vec<usize>,
        /// Whether the partition was in both directions.
        both_ways: bool,
    },
    /// The node's clock was wrong.
    Skewed {
        /// The index of the node.
        node: usize,
        /// How far the clock was ahead, in microseconds; negative if it was behind.
        offset: i64,
        /// How much too fast the clock ran, in parts per million; negative if it was too slow.
        drift: i32,
    },
    /// The node was a copy of a liar. If its listeners change, another span follows.
    Lying {
        /// The index of the copy. Second copies come after the nodes of the cluster.
        node: usize,
        /// The index of the node under whose id it ran.
        id: usize,
        /// The indices of the nodes that heard it.
        heard_by: Vec<usize>,
    },
}

impl TraceSpanKind {
    /// Returns the index of the node that it affects, or `None` if it affects the network.
    pub fn node(&self) -> Option<usize> {
        match *self {
            TraceSpanKind::Down { node }
            | TraceSpanKind::Paused { node }
            | TraceSpanKind::Lying { node, .. }
            | TraceSpanKind::Skewed { node, .. } => Some(node),
            TraceSpanKind::Cut { .. } => None,
        }
    }

    /// Returns the indices of all nodes involved.
    pub fn nodes(&self) -> Vec<usize> {
        match self {
            TraceSpanKind::Cut { from, to, .. } => [from.as_slice(), to].concat(),
            TraceSpanKind::Lying { node, id, heard_by } => {
                [&[*node, *id], heard_by.as_slice()].concat()
            }
            _ => self.node().into_iter().collect(),
        }
    }

    /// Returns the family of the fault that causes it.
    #[doc(hidden)]
    pub fn family(&self) -> Family {
        match self {
            TraceSpanKind::Down { .. } => Family::Crash,
            TraceSpanKind::Paused { .. } => Family::Pause,
            TraceSpanKind::Cut { .. } => Family::Partition,
            TraceSpanKind::Skewed { .. } => Family::Clock,
            TraceSpanKind::Lying { .. } => Family::Lie,
        }
    }

    /// Returns whether it is a partition that stops the messages from one node to another.
    #[doc(hidden)]
    pub fn blocks(&self, sender: usize, receiver: usize) -> bool {
        let crosses =
            |from: &[usize], to: &[usize]| from.contains(&sender) && to.contains(&receiver);
        match self {
            TraceSpanKind::Cut {
                from,
                to,
                both_ways,
            } => crosses(from, to) || *both_ways && crosses(to, from),
            _ => false,
        }
    }
}
