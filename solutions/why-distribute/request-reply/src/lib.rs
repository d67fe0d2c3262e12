//! Request and reply: a remote call that survives an unreliable network.
//!
//! Node 0 is the server, which keeps a total. Every other node is a stub: it stands in for the server on its client's
//! machine. The network between them can lose, duplicate and delay messages.

// BEGIN SOLUTION
use std::collections::BTreeMap;
// END SOLUTION
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/why-distribute/request-reply/src/api.rs"]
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
    // BEGIN SOLUTION
    /// For each stub, the last request that was carried out: its number and the answer. One per stub is enough,
    /// because a stub makes no new call before the previous one is answered.
    last: BTreeMap<NodeId, (u64, Response)>,
    // END SOLUTION
}

/// A stub, which stands in for the server. Add what it must remember.
#[derive(Debug, Default)]
pub struct Stub {
    // BEGIN SOLUTION
    /// The number of calls so far.
    calls: u64,
    // END SOLUTION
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
        // BEGIN SOLUTION get the request to the server
        // STUB: let _ = (ctx, call, request);
        self.calls += 1;
        self.waiting = Some((call, self.calls, request));
        self.ask(ctx);
        // END SOLUTION
    }

    /// An answer arrives from the server.
    fn on_answer(&mut self, ctx: &mut Context<Peer>, number: u64, response: Response) {
        // BEGIN SOLUTION give the client its answer
        // STUB: let _ = (ctx, number, response, self.waiting);
        // Compare the numbers: a late answer to an earlier call must not be mistaken for the answer to this one.
        if let Some((call, waiting, _)) = self.waiting
            && waiting == number
        {
            ctx.reply(call, response);
            ctx.cancel_timer(Timer::AskAgain);
            self.waiting = None;
        }
        // END SOLUTION
    }

    /// No answer came in time.
    fn on_ask_again(&mut self, ctx: &mut Context<Peer>) {
        // BEGIN SOLUTION make sure that the call is answered in the end
        // STUB: let _ = ctx;
        // It is the same call, so it keeps its number. That is how the server recognizes it.
        self.ask(ctx);
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Sends the waiting call's request to the server, for the first time or again.
    fn ask(&self, ctx: &mut Context<Peer>) {
        if let Some((_, number, request)) = self.waiting {
            ctx.send(SERVER, Message::Ask { number, request });
            ctx.set_timer(PATIENCE, Timer::AskAgain);
        }
    }
    // END SOLUTION
}

impl Server {
    /// A request arrives from a stub.
    fn on_ask(&mut self, ctx: &mut Context<Peer>, from: NodeId, number: u64, request: Request) {
        // BEGIN SOLUTION serve the request; each call counts exactly once
        // STUB: let _ = (ctx, from, number, request, self.total);
        let response = match self.last.get(&from) {
            // A late duplicate: the stub has made a newer call since, so it no longer waits for this answer.
            Some((last, _)) if number < *last => return,
            // A repeated request: the first answer may have been lost, so send it again, and add nothing. The current
            // total would be the wrong answer, because other stubs may have added to it since.
            Some((last, response)) if number == *last => *response,
            _ => {
                let Request::Add(amount) = request;
                self.total += amount;
                let response = Response::Total(self.total);
                self.last.insert(from, (number, response));
                response
            }
        };
        ctx.send(from, Message::Answer { number, response });
        // END SOLUTION
    }
}
