//! Which nodes store a key.

use simulator::NodeId;

use super::api::Request;

const GROUP_SIZE: usize = 3;

/// A group's number. Group 0 has the first three nodes, and so on.
pub type Group = usize;

#[derive(Clone, Copy, Debug, Default)]
pub struct Placement {
    pub own_group: Group,
    nodes: usize,
}

impl Placement {
    pub fn new(me: NodeId, nodes: usize) -> Self {
        let own_group = me.index() / GROUP_SIZE;
        Placement { own_group, nodes }
    }

    pub fn members(self, group: Group) -> Vec<NodeId> {
        let indexes = group * GROUP_SIZE..self.nodes;
        indexes.take(GROUP_SIZE).map(NodeId::new).collect()
    }

    pub fn group_of(self, key: &str) -> Group {
        hash(key) as usize % self.nodes.div_ceil(GROUP_SIZE)
    }
}

/// Returns `None` for the requests of later milestones.
pub fn key_of(request: &Request) -> Option<&str> {
    match request {
        Request::Get(key)
        | Request::Put(key, _)
        | Request::Delete(key)
        | Request::GetStale(key) => Some(key),
        _ => None,
    }
}

/// FNV-1a. Placement needs a hash that stays the same on every node and with every compiler.
fn hash(key: &str) -> u32 {
    let step = |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    key.bytes().fold(0x811c_9dc5, step)
}
