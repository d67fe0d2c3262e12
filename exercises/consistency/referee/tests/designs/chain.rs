//! Chain replication, and eight ways to get it wrong. Writes enter at the head and travel down the chain. The tail
//! acknowledges them and answers all reads, so a write takes effect when it reaches the tail.

use referee::api::{NODES, Request, Response};
use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

use super::TIMEOUT;

const HEAD: NodeId = NODES[0];
const TAIL: NodeId = NODES[2];

/// The one thing that a wrong design does differently.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Bug {
    /// The head acknowledges a write, instead of the tail.
    Hasty,
    /// Every node answers reads from its own copy.
    Nearby,
    /// A node answers all its waiting reads with the first value that arrives.
    Generous,
    /// Nodes carry out every write that reaches them, without checking whether it is new.
    Eager,
    /// Nodes never sync their disks.
    Careless,
    /// A node that hears nothing answers `Refused`.
    Gloomy,
    /// A node acknowledges a write at once if its own copy already has that value.
    Thrifty,
    /// The version of a write is the time at the node that the client asked.
    Punctual,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Submit {
        value: u64,
        time: u64,
        call: Call,
    },
    Update {
        value: u64,
        version: u64,
        call: Call,
        origin: NodeId,
    },
    Fetch {
        call: Call,
    },
    Outcome {
        response: Response,
        call: Call,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    GiveUp(Call),
    Rested,
}

#[derive(Debug, Default)]
pub struct Link {
    bug: Option<Bug>,
    version: u64,
    value: u64,
    /// To limit the load on the chain, the head refuses writes for a moment after each one.
    is_resting: bool,
    /// The reads that will share the next value from the tail.
    sharing: Vec<Call>,
}

impl Link {
    pub fn new(bug: Option<Bug>) -> Link {
        Link {
            bug,
            ..Link::default()
        }
    }

    fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    fn sync(&self, ctx: &mut Context<Self>) {
        if !self.has(Bug::Careless) {
            ctx.disk().sync();
        }
    }

    /// At the head: gives a new write its version, or refuses it.
    fn admit(
        &mut self,
        ctx: &mut Context<Self>,
        origin: NodeId,
        call: Call,
        value: u64,
        time: u64,
    ) {
        if !self.has(Bug::Eager) {
            if ctx.disk().read_from::<Call>("calls", 0).contains(&call) {
                return;
            }
            ctx.disk().append("calls", &call);
        }
        if self.is_resting {
            self.sync(ctx);
            return tell(ctx, origin, call, Response::Refused);
        }
        self.is_resting = true;
        ctx.set_timer(ms(1), Timer::Rested);
        let version = match self.has(Bug::Punctual) {
            true => time + 1,
            false => self.version + 1,
        };
        self.update(ctx, origin, call, value, version);
    }

    /// Stores a write unless a newer one has replaced it, and passes it on.
    fn update(
        &mut self,
        ctx: &mut Context<Self>,
        origin: NodeId,
        call: Call,
        value: u64,
        version: u64,
    ) {
        if version > self.version || self.has(Bug::Eager) {
            (self.version, self.value) = (version, value);
            ctx.disk().write("copy", &(version, value));
        }
        self.sync(ctx);
        if let Some(&next) = NODES.get(ctx.id().index() + 1) {
            ctx.send(
                next,
                Message::Update {
                    value,
                    version,
                    call,
                    origin,
                },
            );
        }
        let acknowledger = if self.has(Bug::Hasty) { HEAD } else { TAIL };
        if ctx.id() == acknowledger {
            tell(ctx, origin, call, Response::Written);
        }
    }
}

/// Answers a call, through the node that the client asked.
fn tell(ctx: &mut Context<Link>, origin: NodeId, call: Call, response: Response) {
    if origin == ctx.id() {
        ctx.cancel_timer(Timer::GiveUp(call));
        ctx.reply(call, response);
    } else {
        ctx.send(origin, Message::Outcome { response, call });
    }
}

impl Node for Link {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        (self.version, self.value) = ctx.disk().read("copy").unwrap_or_default();
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let (me, time) = (ctx.id(), ctx.now().as_micros());
        ctx.set_timer(TIMEOUT, Timer::GiveUp(call));
        match request {
            Request::Read if me == TAIL || self.has(Bug::Nearby) => {
                tell(ctx, me, call, Response::Value(self.value))
            }
            Request::Read => {
                if self.has(Bug::Generous) {
                    self.sharing.push(call);
                }
                ctx.send(TAIL, Message::Fetch { call });
            }
            Request::Write(value) if value == self.value && self.has(Bug::Thrifty) => {
                tell(ctx, me, call, Response::Written)
            }
            Request::Write(value) if me == HEAD => self.admit(ctx, me, call, value, time),
            Request::Write(value) => ctx.send(HEAD, Message::Submit { value, time, call }),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Submit { value, time, call } => self.admit(ctx, from, call, value, time),
            Message::Update {
                value,
                version,
                call,
                origin,
            } => self.update(ctx, origin, call, value, version),
            Message::Fetch { call } => tell(ctx, from, call, Response::Value(self.value)),
            Message::Outcome { response, call } => {
                tell(ctx, ctx.id(), call, response);
                if let Response::Value(_) = response {
                    for read in self.sharing.drain(..) {
                        tell(ctx, ctx.id(), read, response);
                    }
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::GiveUp(call) if self.has(Bug::Gloomy) => ctx.reply(call, Response::Refused),
            Timer::GiveUp(call) => ctx.reply(call, Response::TimedOut),
            Timer::Rested => self.is_resting = false,
        }
    }
}
