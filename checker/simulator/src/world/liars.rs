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

use super::network::{bit, bits};
use super::{Caller, Route, Slot, UNSEEN, World};
use crate::fault::Fault;
use crate::node::context::Own;
use crate::node::payload::Payload;
use crate::node::store::Handle;
use crate::trace::TraceSpanKind;
use crate::{NodeId, Time};
use formats::event::EventKind;

/// Turns a request to a liar into the request that its second copy gets, if any.
pub(crate) type Lies = Rc<dyn Fn(&dyn Payload) -> Option<Rc<dyn Payload>>>;

#[derive(Clone, Copy)]
pub(super) struct Liar {
    id: NodeId,
    /// The slot of the second copy.
    twin: Option<NodeId>,
    /// The nodes that hear each copy, as bits.
    heard_by: [u64; 2],
}

impl World {
    fn liar(&self, id: NodeId) -> Option<Liar> {
        self.liars.iter().find(|liar| liar.id == id).copied()
    }

    fn twin(&self, id: NodeId) -> Option<NodeId> {
        self.liar(id)?.twin
    }

    pub fn is_liar(&self, id: NodeId) -> bool {
        self.liar(id).is_some()
    }

    /// Makes a node lie for a script.
    pub fn script_lie(
        &mut self,
        node: NodeId,
        first: &[NodeId],
        second: &[NodeId],
    ) -> Result<(), String> {
        if self.lies.is_none() {
            return Err("`Simulation::lie` needs a scenario with `lies`".to_owned());
        }
        let at = Time::from_micros(self.now);
        let fault = Fault::Lie {
            node,
            at,
            first: first.to_vec(),
            second: second.to_vec(),
        };
        if let Some(flaw) = fault.flaw_among(self.cluster) {
            return Err(flaw);
        }
        self.standing.scripted.push(fault);
        self.lie(node, first, second);
        Ok(())
    }

    /// Sets which nodes hear each copy of a node from now on.
    pub(super) fn lie(&mut self, id: NodeId, first: &[NodeId], second: &[NodeId]) {
        let old = self.twin(id);
        let new = (old.is_none() && !second.is_empty()).then(|| self.add_twin(id));
        let (twin, heard_by) = (old.or(new), [bits(first), bits(second)]);
        self.liars.retain(|liar| liar.id != id);
        self.liars.push(Liar { id, twin, heard_by });
        self.plain_receivers = 0;
        self.standing.kinds.add(super::Kinds::LIE);
        self.record_listeners(id, id, first);
        if let Some(twin) = twin {
            self.record_listeners(id, twin, second);
        }
        if let Some(twin) = new {
            self.boot(twin, EventKind::Start);
            // A copy that starts late contradicts what the first one has already said.
            for index in 0..self.calls().len() {
                let call = &self.calls()[index];
                if call.node == id && call.called.is_some() {
                    self.ask_twin(index);
                }
            }
        }
    }

    fn add_twin(&mut self, id: NodeId) -> NodeId {
        let twin = NodeId::new(self.slots.len());
        assert!(
            twin.index() < 64,
            "a simulation has at most 64 nodes, and a liar counts twice"
        );
        let name = format!("{}′", self.name(id));
        let own = Own::new(id, self.cluster, !self.random);
        self.slots.push(Slot::new(own, self.recorder.is_some()));
        self.network.pair(id, twin);
        if let Some(recorder) = &mut self.recorder {
            recorder.add_node(name.clone());
        }
        self.names = self.names.iter().cloned().chain([name]).collect();
        twin
    }

    fn record_listeners(&mut self, id: NodeId, copy: NodeId, listeners: &[NodeId]) {
        let Some(recorder) = &mut self.recorder else {
            return;
        };
        let now = Time::from_micros(self.now);
        recorder.close(
            now,
            |what| matches!(what, TraceSpanKind::Lying { node, .. } if *node == copy.index()),
        );
        let what = TraceSpanKind::Lying {
            node: copy.index(),
            id: id.index(),
            heard_by: listeners.iter().map(|node| node.index()).collect(),
        };
        recorder.open(now, what);
    }

    /// If this call went to a liar with a second copy, gives that copy its version of the request.
    #[cold]
    pub(super) fn ask_twin(&mut self, call: usize) {
        let call = &self.calls()[call];
        let Some(twin) = self.twin(call.node).filter(|_| call.client != UNSEEN) else {
            return;
        };
        let request = match &self.lies {
            Some(lies) => lies(&*call.request),
            None => Some(Rc::clone(&call.request)),
        };
        if let Some(request) = request {
            self.call_now(twin, request, Caller::Detour);
        }
    }

    /// Sends a message from the slot `from` to every copy of `to` that hears it.
    #[cold]
    #[inline(never)]
    pub(super) fn send_to_listeners(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: Handle,
        contents: u64,
    ) {
        let sender = self.slots[from.index()].own.id;
        for to in self.listeners(from, sender, to).into_iter().flatten() {
            let link = [from, to].map(|slot| self.in_keys(slot));
            let message = self.store.copy_message(message);
            self.transmit(
                Route {
                    from,
                    to,
                    sender,
                    link,
                },
                message,
                contents,
            );
        }
        self.store.drop_message(message);
    }

    fn listeners(&self, from: NodeId, sender: NodeId, to: NodeId) -> [Option<NodeId>; 2] {
        let (copies, side) = ([Some(to), self.twin(to)], usize::from(from != sender));
        match self.liar(sender) {
            _ if to.index() >= self.cluster => [None, None],
            _ if to == sender => [Some(from), None],
            Some(liar) if liar.heard_by[side] & bit(to) == 0 => [None, None],
            // Liars work together: their first copies tell one story, and their second copies another.
            Some(liar) if liar.twin.and(copies[1]).is_some() => [copies[side], None],
            _ => copies,
        }
    }

    /// Returns the number of a slot in the keys of messages. It stays the same if shrinking removes another liar.
    fn in_keys(&self, slot: NodeId) -> NodeId {
        match self.slots[slot.index()].own.id {
            id if id == slot => id,
            id => NodeId::new(self.cluster + id.index()),
        }
    }
}
