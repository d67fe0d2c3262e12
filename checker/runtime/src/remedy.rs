//! What an operator can do about a node whose data is lost.

use serde::{Deserialize, Serialize};

/// With fewer nodes, the others are not a majority.
pub const FEWEST_NODES_TO_REPLACE: usize = 3;

/// It decides what an error advises.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Remedy {
    /// The cluster cannot replace a node.
    Restore,
    /// The node runs by itself, and `init --replace` works.
    ReplaceByInit,
    /// The node runs under a dashboard, which can replace it.
    ReplaceByKey,
}

impl Remedy {
    /// Whether the cluster can replace a node.
    pub fn allows_replacement(self) -> bool {
        self != Remedy::Restore
    }

    /// The end of an error's advice.
    pub fn advice(self) -> &'static str {
        match self {
            Remedy::Restore => {
                "If its data is lost, keep this node down: it has forgotten what it promised.\n\
                 To restore a backup or start a new cluster, stop all nodes, and replace all\n\
                 their folders."
            }
            Remedy::ReplaceByInit => {
                "If its data is lost, run `init --replace` on an empty folder, and start the\n\
                 node there. It then rebuilds from the other nodes."
            }
            Remedy::ReplaceByKey => {
                "If its data is lost, move what is left of its folder aside. Then select the\n\
                 node on the dashboard, and press x to replace it."
            }
        }
    }
}
