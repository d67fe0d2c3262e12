//! A kiosk asks a server for the price of a ticket, over a network that loses messages.
//!
//! SOLUTION: The kiosk cannot tell why no answer comes, so it asks until one does.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/why-distribute/ask-again/src/api.rs"]
pub mod api;

use api::{Request, Response};

// BEGIN SOLUTION
// STUB: // This program works until a message is lost. Repair it at the three TODOs.
// STUB: // These are all the calls that you need:
// STUB: //
// STUB: //     ctx.send(SERVER, Message::Ask);             asks the server
// STUB: //     ctx.set_timer(PATIENCE, Timer::AskAgain);   runs on_silence later, once
// STUB: //     ctx.cancel_timer(Timer::AskAgain);          stops that timer
// END SOLUTION

impl Kiosk {
    /// The client calls: it wants to know the price.
    fn on_call(&mut self, ctx: &mut Context<Peer>, call: Call) {
        self.waiting = Some(call);
        ctx.send(SERVER, Message::Ask);
        // BEGIN SOLUTION
        // STUB: // TODO 1: Make sure that the kiosk notices if no answer comes.
        // Nobody reports a lost message. Only a timer can wake the kiosk up.
        ctx.set_timer(PATIENCE, Timer::AskAgain);
        // END SOLUTION
    }

    /// The timer has run out.
    fn on_silence(&mut self, ctx: &mut Context<Peer>) {
        // BEGIN SOLUTION
        // STUB: // TODO 2: No answer has come. Replace the next line, which does nothing.
        // STUB: let _ = ctx;
        ctx.send(SERVER, Message::Ask);
        // This attempt can be lost, too, and a timer fires only once.
        ctx.set_timer(PATIENCE, Timer::AskAgain);
        // END SOLUTION
    }

    /// The server's answer arrives.
    fn on_answer(&mut self, ctx: &mut Context<Peer>, price: u64) {
        if let Some(call) = self.waiting.take() {
            ctx.reply(call, Response::Price(price));
            // BEGIN SOLUTION
            // STUB: // TODO 3: The client has its answer, so stop asking.
            ctx.cancel_timer(Timer::AskAgain);
            // END SOLUTION
        }
    }
}

/// How long the kiosk waits for an answer. If nothing goes wrong, one takes 2 ms.
pub const PATIENCE: Duration = Duration::from_millis(20);

// You do not need to read or change anything below this line.

/// The node that knows the price.
pub const SERVER: NodeId = NodeId::new(0);

/// The messages between the kiosk and the server.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// From the kiosk: what is the price?
    Ask,
    /// From the server: this is the price.
    Answer(u64),
}

/// The kiosk's timer.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// No answer has arrived in time.
    AskAgain,
}

/// What the kiosk remembers.
#[derive(Debug, Default)]
pub struct Kiosk {
    /// The call that is waiting for an answer, if there is one.
    waiting: Option<Call>,
}

/// A node: the server, or the kiosk.
#[derive(Debug)]
pub enum Peer {
    /// Node 0.
    Server {
        /// The price of a ticket.
        price: u64,
    },
    /// Node 1.
    Kiosk(Kiosk),
}

impl Peer {
    /// Creates the server.
    pub fn server(price: u64) -> Peer {
        Peer::Server { price }
    }

    /// Creates the kiosk.
    pub fn kiosk() -> Peer {
        Peer::Kiosk(Kiosk::default())
    }
}

/// The simulator calls these functions. They pass each event on.
impl Node for Peer {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: Request) {
        if let Peer::Kiosk(kiosk) = self {
            kiosk.on_call(ctx, call);
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Peer::Server { price }, Message::Ask) => ctx.send(from, Message::Answer(*price)),
            (Peer::Kiosk(kiosk), Message::Answer(price)) => kiosk.on_answer(ctx, price),
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Timer) {
        if let Peer::Kiosk(kiosk) = self {
            kiosk.on_silence(ctx);
        }
    }
}
