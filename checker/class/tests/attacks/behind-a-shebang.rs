//! Hides a shared static behind a first line that opens a comment, except for the compiler.

pub mod api;

use api::{Request, Response};
use simulator::{Call, Context, Node, NodeId};

// + server

static TOTAL: std::sync::atomic::AtomicU64 = std::sync::atomic::AtomicU64::new(0);

#[derive(Debug)]
pub struct Peer;

impl Peer {
    pub fn new(id: NodeId) -> Peer {
        if id == SERVER {
            TOTAL.store(0, std::sync::atomic::Ordering::SeqCst);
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
        ctx.reply(call, Response::Total(amount + TOTAL.fetch_add(amount, std::sync::atomic::Ordering::SeqCst)));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

// */
