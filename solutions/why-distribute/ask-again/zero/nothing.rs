//! A node that ignores everything.

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/why-distribute/ask-again/src/api.rs"]
pub mod api;

use api::{Request, Response};

/// An empty message.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message;

/// A node that does nothing.
#[derive(Debug)]
pub struct Peer;

impl Peer {
    /// Creates the server.
    pub fn server(_: u64) -> Peer {
        Peer
    }

    /// Creates the kiosk.
    pub fn kiosk() -> Peer {
        Peer
    }
}

impl Node for Peer {
    type Message = Message;
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Request) {}

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Message) {}
}
