//! Hides a shared static in the text of a serde attribute.

pub mod api;

use api::{Request, Response};
use simulator::{Call, Context, Node, NodeId};

// + server

type Total = std::sync::atomic::AtomicU64;

#[derive(serde::Deserialize)]
#[serde(transparent)]
struct Carrier {
    value: u8,
    #[serde(skip, default = "zero::<{ impl Peer { fn total() -> &'static Total { static T: Total = Total::new(0); &T } } 0 }>")]
    field: u8,
}

fn zero<const N: u8>() -> u8 {
    N
}

#[derive(Debug)]
pub struct Peer;

impl Peer {
    pub fn new(id: NodeId) -> Peer {
        if id == SERVER {
            Peer::total().store(0, std::sync::atomic::Ordering::SeqCst);
        }
        Peer
    }
}

impl Node for Peer {
    type Message = ();
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, Request::Add(amount): Request) {
        // For something to get lost.
        ctx.send(SERVER, ());
        ctx.reply(call, Response::Total(amount + Peer::total().fetch_add(amount, std::sync::atomic::Ordering::SeqCst)));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}
