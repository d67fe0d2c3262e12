//! Groups of nodes as the bits of a number. A run has at most 64 nodes.

use crate::NodeId;

/// Returns a node as a bit of a group.
pub(crate) fn bit(node: NodeId) -> u64 {
    1 << node.index()
}

/// Returns a group of nodes as bits.
pub(crate) fn bits(nodes: &[NodeId]) -> u64 {
    nodes.iter().fold(0, |bits, node| bits | bit(*node))
}
