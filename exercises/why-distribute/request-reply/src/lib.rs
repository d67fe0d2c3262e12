//! Request and reply: a remote call that survives an unreliable network.
//!
//! Node 0 is the server, which keeps a total. Every other node is a stub: it stands in for the server on its client's
//! machine. The network between them can lose, duplicate and delay messages.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// The node that keeps the total.
pub const SERVER: NodeId = NodeId::new(0);

/// How long a stub waits for an answer before it sends the request again.
pub const PATIENCE: Duration = Duration::from_millis(20);

/// The messages between stubs and the server. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// From a stub: carry out this request.
    Ask {
        /// Which of the stub's calls this is.
        number: u64,
        /// The client's request.
        request: Request,
    },
    /// From the server: the request was carried out, with this result.
    Answer {
        /// Which of the stub's calls this answers.
        number: u64,
        /// The result.
        response: Response,
    },
}

/// The timers of a stub. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// No answer has arrived in time.
    AskAgain,
}

/// A node: the server, or a stub.
#[derive(Debug)]
pub enum Peer {
    /// Node 0.
    Server(Server),
    /// Every other node.
    Stub(Stub),
}

/// The server, which keeps the total. Add what it must remember.
#[derive(Debug, Default)]
pub struct Server {
    total: u64,
}

/// A stub, which stands in for the server. Add what it must remember.
#[derive(Debug, Default)]
pub struct Stub {
    /// The call that is waiting for an answer, with its number and its request.
    waiting: Option<(Call, u64, Request)>,
}

impl Peer {
    /// The node with this id.
    pub fn new(id: NodeId) -> Peer {
        if id == SERVER {
            Peer::Server(Server::default())
        } else {
            Peer::Stub(Stub::default())
        }
    }
}

/// Passes each event to the server or the stub. You do not need to change anything here.
impl Node for Peer {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        if let Peer::Stub(stub) = self {
            stub.on_call(ctx, call, request);
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Peer::Server(server), Message::Ask { number, request }) => {
                server.on_ask(ctx, from, number, request)
            }
            (Peer::Stub(stub), Message::Answer { number, response }) => {
                stub.on_answer(ctx, number, response)
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Peer::Stub(stub), Timer::AskAgain) => stub.on_ask_again(ctx),
            (Peer::Server(_), Timer::AskAgain) => {}
        }
    }
}

impl Stub {
    /// The client sends a request. Answer it, now or later, with `ctx.reply(call, response)`.
    fn on_call(&mut self, ctx: &mut Context<Peer>, call: Call, request: Request) {
        let _ = (ctx, call, request);
        todo!("get the request to the server")
    }

    /// An answer arrives from the server.
    fn on_answer(&mut self, ctx: &mut Context<Peer>, number: u64, response: Response) {
        let _ = (ctx, number, response, self.waiting);
        todo!("give the client its answer")
    }

    /// No answer came in time.
    fn on_ask_again(&mut self, ctx: &mut Context<Peer>) {
        let _ = ctx;
        todo!("make sure that the call is answered in the end")
    }
}

impl Server {
    /// A request arrives from a stub.
    fn on_ask(&mut self, ctx: &mut Context<Peer>, from: NodeId, number: u64, request: Request) {
        let _ = (ctx, from, number, request, self.total);
        todo!("serve the request; each call counts exactly once")
    }
}
