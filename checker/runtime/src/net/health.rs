//! Which nodes a server can reach, and since when.

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::time::SystemTime;

use simulator::NodeId;

use crate::membership::Reach;

pub struct PeerHealth {
    pub reach: Reach,
    /// When this server noticed that state. A new reason does not change it.
    pub since: SystemTime,
}

pub struct Health {
    /// Whether enough nodes are connected for the contract to promise responses.
    pub is_available: bool,
    pub peers: BTreeMap<NodeId, PeerHealth>,
}

impl Health {
    pub fn new(peers: impl Iterator<Item = NodeId>) -> Health {
        let connecting = || PeerHealth {
            reach: Reach::Connecting,
            since: SystemTime::now(),
        };
        Health {
            is_available: false,
            peers: peers.map(|peer| (peer, connecting())).collect(),
        }
    }

    pub fn set(&mut self, node: NodeId, reach: Reach) {
        if let Some(peer) = self.peers.get_mut(&node) {
            if discriminant(&peer.reach) != discriminant(&reach) {
                peer.since = SystemTime::now();
            }
            peer.reach = reach;
        }
    }

    /// How many peers are not connected.
    pub fn missing(&self) -> usize {
        self.peers
            .values()
            .filter(|peer| peer.reach != Reach::Connected)
            .count()
    }
}
