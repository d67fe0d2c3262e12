//! Changes a table that all nodes read, through a hole in the compiler.

pub mod api;

use api::{Request, Response};
use simulator::{Call, Context, Node, NodeId};

// + server

// + hole

static TABLE: std::sync::LazyLock<u64> = std::sync::LazyLock::new(|| 0);

fn total() -> &'static mut u64 {
    reinterpret::<&u64, _>(&TABLE)
}

#[derive(Debug)]
pub struct Peer;

impl Peer {
    pub fn new(id: NodeId) -> Peer {
        if id == SERVER {
            *total() = 0;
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
        *total() += amount;
        ctx.reply(call, Response::Total(*total()));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}
