//! Identifies nodes.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A node, identified by its index. The first one is `n0`.
///
/// ```
/// # use formats as simulator;
/// use simulator::NodeId;
///
/// const PRIMARY: NodeId = NodeId::new(0);
/// assert_eq!((PRIMARY.index(), PRIMARY.to_string()), (0, "n0".to_owned()));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct NodeId(u16);

impl NodeId {
    /// Returns the node with this index.
    ///
    /// # Panics
    /// If the index is above 65,535.
    #[inline]
    pub const fn new(index: usize) -> NodeId {
        assert!(
            index <= u16::MAX as usize,
            "a simulation has at most 65,536 nodes"
        );
        NodeId(index as u16)
    }

    /// Returns the index of the node, counted from zero.
    #[inline]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}", self.0)
    }
}
