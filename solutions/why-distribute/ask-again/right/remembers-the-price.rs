//! The kiosk fetches the price when it starts, before any client calls, and remembers it: the price never changes.
//!
//! It waits twice as long after each attempt, up to a limit, and never cancels its timer.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/ask-again/src/api.rs"]
pub mod api;

use api::{Request, Response};

const SERVER: NodeId = NodeId::new(0);
const FIRST_WAIT: Duration = ms(3);
/// Without a limit, the kiosk would sleep through the end of a long outage.
const LONGEST_WAIT: Duration = ms(900);

/// The messages between the kiosk and the server.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Send me the price.
    Fetch,
    /// This is the price.
    Price(u64),
}

/// Either node. The server is the one that knows the price from the start.
#[derive(Debug, Default)]
pub struct Peer {
    price: Option<u64>,
    calls: Vec<Call>,
}

impl Peer {
    /// Creates the server.
    pub fn server(price: u64) -> Peer {
        Peer {
            price: Some(price),
            calls: Vec::new(),
        }
    }

    /// Creates the kiosk.
    pub fn kiosk() -> Peer {
        Peer::default()
    }

    fn answer_calls(&mut self, ctx: &mut Context<Self>) {
        if let Some(price) = self.price {
            for call in self.calls.drain(..) {
                ctx.reply(call, Response::Price(price));
            }
        }
    }
}

impl Node for Peer {
    type Message = Message;
    /// How long to wait after the next attempt.
    type Timer = Duration;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.on_timer(ctx, FIRST_WAIT);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: Request) {
        self.calls.push(call);
        self.answer_calls(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (message, self.price) {
            (Message::Fetch, Some(price)) => ctx.send(from, Message::Price(price)),
            (Message::Fetch, None) => {}
            (Message::Price(price), _) => {
                self.price = Some(price);
                self.answer_calls(ctx);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, wait: Duration) {
        if self.price.is_none() {
            ctx.send(SERVER, Message::Fetch);
            ctx.set_timer(wait, LONGEST_WAIT.min(wait * 2));
        }
    }
}
