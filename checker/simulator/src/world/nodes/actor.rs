//! A node without its type.

use std::any::Any;
use std::rc::Rc;

use crate::node::context::Own;
use crate::node::payload::{Payload, unwrap};
use crate::node::store::{Handle, Store, Typed};
use crate::{Call, Context, Node, NodeId};

/// The callbacks of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Callback {
    Start,
    Request,
    Message,
    Timer,
    Disconnect,
}

impl Callback {
    pub fn name(self) -> &'static str {
        match self {
            Callback::Start => "on_start",
            Callback::Request => "on_request",
            Callback::Message => "on_message",
            Callback::Timer => "on_timer",
            Callback::Disconnect => "on_disconnect",
        }
    }
}

/// The callbacks of a [`Node`], for an event loop that does not know its types.
pub(crate) trait Actor: Any {
    fn start(&mut self, own: &mut Own, store: &mut dyn Store);
    fn request(
        &mut self,
        own: &mut Own,
        store: &mut dyn Store,
        call: Call,
        request: Rc<dyn Payload>,
    );
    fn message(&mut self, own: &mut Own, store: &mut dyn Store, from: NodeId, message: Handle);
    fn timer(&mut self, own: &mut Own, store: &mut dyn Store, timer: Handle);
    fn disconnect(&mut self, own: &mut Own, store: &mut dyn Store, peer: NodeId);
    fn is_rebuilding(&self) -> bool;
    fn debug(&self) -> String;
    fn node(&self) -> &dyn Any;
}

/// Restores the types of a node. This thin layer is the only part of the simulator that is compiled with a learner's
/// crate.
pub(crate) struct Shell<N>(pub N);

impl<N: Node> Actor for Shell<N> {
    fn start(&mut self, own: &mut Own, store: &mut dyn Store) {
        self.0.on_start(&mut Context::new(own, Typed::of(store)));
    }

    fn request(
        &mut self,
        own: &mut Own,
        store: &mut dyn Store,
        call: Call,
        request: Rc<dyn Payload>,
    ) {
        let mut context = Context::new(own, Typed::of(store));
        self.0.on_request(&mut context, call, unwrap(request));
    }

    fn message(&mut self, own: &mut Own, store: &mut dyn Store, from: NodeId, message: Handle) {
        let store = Typed::of(store);
        let message = store.messages.take(message);
        self.0
            .on_message(&mut Context::new(own, store), from, message);
    }

    fn timer(&mut self, own: &mut Own, store: &mut dyn Store, timer: Handle) {
        let store = Typed::of(store);
        let timer = store.timers.take(timer);
        self.0.on_timer(&mut Context::new(own, store), timer);
    }

    fn disconnect(&mut self, own: &mut Own, store: &mut dyn Store, peer: NodeId) {
        let mut context = Context::new(own, Typed::of(store));
        self.0.on_disconnect(&mut context, peer);
    }

    fn is_rebuilding(&self) -> bool {
        self.0.is_rebuilding()
    }

    fn debug(&self) -> String {
        format!("{:?}", self.0)
    }

    fn node(&self) -> &dyn Any {
        &self.0
    }
}
