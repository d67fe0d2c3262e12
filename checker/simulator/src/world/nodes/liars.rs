//! Nodes that lie. A liar runs as two copies under one id, and each copy is heard by some of the other nodes.
//!
//! A second copy has a slot of its own, after those of the cluster. It starts when a node first listens to it, so a liar that
//! only keeps silent has none.
//!
//! The second copy starts with empty state, and receives the liar's requests as altered by
//! `Scenario::lies`, including earlier ones. The history omits these calls.
//!
//! A message to a liar reaches both copies, except that when two liars have two copies each, only
//! matching copies talk to each other. Partitions affect both copies, whereas crashes, pauses and
//! clock faults affect only the first.

use std::rc::Rc;

use crate::NodeId;
use crate::node::payload::Payload;
use crate::world::bits::{bit, bits};

/// Turns a request to a liar into the request that its second copy gets, if any.
pub(crate) type Lies = Rc<dyn Fn(&dyn Payload) -> Option<Rc<dyn Payload>>>;

#[derive(Clone, Copy)]
struct Liar {
    id: NodeId,
    /// The slot of the second copy.
    twin: Option<NodeId>,
    /// The nodes that hear each copy, as bits.
    heard_by: [u64; 2],
}

/// The nodes that lie, each listed once.
#[derive(Default)]
pub(crate) struct Liars {
    liars: Vec<Liar>,
    /// How the scenario alters requests, if it says so.
    pub lies: Option<Lies>,
}

impl Liars {
    fn get(&self, id: NodeId) -> Option<Liar> {
        self.liars.iter().find(|liar| liar.id == id).copied()
    }

    pub fn contains(&self, id: NodeId) -> bool {
        self.get(id).is_some()
    }

    #[inline]
    pub fn count(&self) -> usize {
        self.liars.len()
    }

    /// Returns the slot of a node's second copy, if it has one.
    pub fn twin(&self, id: NodeId) -> Option<NodeId> {
        self.get(id)?.twin
    }

    /// Sets which nodes hear each copy of a node.
    pub(super) fn set(&mut self, id: NodeId, twin: Option<NodeId>, listeners: [&[NodeId]; 2]) {
        let heard_by = listeners.map(bits);
        self.liars.retain(|liar| liar.id != id);
        self.liars.push(Liar { id, twin, heard_by });
    }

    /// Returns a second copy's version of a request, if it gets one.
    pub fn alter(&self, request: &Rc<dyn Payload>) -> Option<Rc<dyn Payload>> {
        match &self.lies {
            Some(lies) => lies(&**request),
            None => Some(Rc::clone(request)),
        }
    }

    /// Returns the copies of `to` that hear the slot `from`, which has the id `sender`.
    pub fn listeners(&self, from: NodeId, sender: NodeId, to: NodeId) -> [Option<NodeId>; 2] {
        let (copies, side) = ([Some(to), self.twin(to)], usize::from(from != sender));
        match self.get(sender) {
            _ if to == sender => [Some(from), None],
            Some(liar) if liar.heard_by[side] & bit(to) == 0 => [None, None],
            // Liars work together: their first copies tell one story, and their second copies another.
            Some(liar) if liar.twin.and(copies[1]).is_some() => [copies[side], None],
            _ => copies,
        }
    }
}
