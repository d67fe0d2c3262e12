//! A register that refuses and works in rounds. A node sends the newest version that it knows to all others. Each of
//! them adopts it if it is newer, and answers with the version that it then has. A read needs a second round only if the
//! answers to its first one differ.
//!
//! There is one kind of request between nodes, and one timer per operation, which counts how often the node has asked.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/cap/cp-register/src/api.rs"]
pub mod api;

use api::{DEADLINE, Request, Response};

/// How many times an operation asks.
const TIMES: u32 = 20;

/// A value: the counter of its write, the node that wrote it, and the value itself. A newer version is larger.
type Version = (u64, u16, u64);

/// The messages between nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Adopt this version if it is newer than yours.
    Take {
        /// The sender's round.
        round: u64,
        /// The version that the sender has.
        version: Version,
    },
    /// The answer to `Take`: now I have this version.
    Took {
        /// The round that asked.
        round: u64,
        /// The version that the sender has now.
        version: Version,
    },
}

/// One of the `TIMES` parts of this call's time is over.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick(Call);

/// A client's call that has no answer yet.
#[derive(Clone, Debug, Hash)]
struct Operation {
    call: Call,
    request: Request,
    round: u64,
    proposed: Version,
    answers: BTreeMap<NodeId, Version>,
    /// Whether this is a write that has its version.
    written: bool,
    /// Whether this is a read in its second round, which spreads the newest version that the first one found.
    is_repairing: bool,
    ticks: u32,
}

/// A node.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    version: Version,
    rounds: u64,
    operations: Vec<Operation>,
}

impl Replica {
    /// The node with this id.
    pub fn new(_: NodeId) -> Replica {
        Replica::default()
    }

    fn begin_round(&mut self, ctx: &mut Context<Self>, mut operation: Operation) {
        self.rounds += 1;
        operation.round = self.rounds;
        operation.proposed = self.version;
        operation.answers = BTreeMap::from([(ctx.id(), self.version)]);
        ask(ctx, &operation);
        self.operations.push(operation);
    }

    fn end_round(&mut self, ctx: &mut Context<Self>, place: usize) {
        let mut operation = self.operations.remove(place);
        let agreed = operation
            .answers
            .values()
            .all(|have| *have == operation.proposed);
        let response = match operation.request {
            Request::Write(value) if !operation.written => {
                self.version = (self.version.0 + 1, ctx.id().index() as u16, value);
                operation.written = true;
                return self.begin_round(ctx, operation);
            }
            // Even if another node had a newer version: that one was written later.
            Request::Write(_) => Response::Written,
            // Under a steady stream of writes, the answers may never agree.
            Request::Read if agreed || operation.is_repairing => {
                Response::Value(operation.proposed.2)
            }
            Request::Read => {
                operation.is_repairing = true;
                return self.begin_round(ctx, operation);
            }
        };
        ctx.reply(operation.call, response);
        ctx.cancel_timer(Tick(operation.call));
    }
}

fn ask(ctx: &mut Context<Replica>, operation: &Operation) {
    let (round, version) = (operation.round, operation.proposed);
    for &peer in ctx.peers().iter() {
        if !operation.answers.contains_key(&peer) {
            ctx.send(peer, Message::Take { round, version });
        }
    }
}

fn tick() -> Duration {
    DEADLINE / TIMES
}

impl Node for Replica {
    type Message = Message;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        ctx.set_timer(tick(), Tick(call));
        let operation = Operation {
            call,
            request,
            round: 0,
            proposed: self.version,
            answers: BTreeMap::new(),
            written: false,
            is_repairing: false,
            ticks: 0,
        };
        self.begin_round(ctx, operation);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Take { round, version } => {
                self.version = self.version.max(version);
                let version = self.version;
                ctx.send(from, Message::Took { round, version });
            }
            Message::Took { round, version } => {
                self.version = self.version.max(version);
                let found = self.operations.iter().position(|op| op.round == round);
                if let Some(place) = found {
                    let answers = &mut self.operations[place].answers;
                    answers.insert(from, version);
                    if 2 * answers.len() > ctx.peers().len() + 1 {
                        self.end_round(ctx, place);
                    }
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, Tick(call): Tick) {
        let found = self.operations.iter().position(|op| op.call == call);
        let Some(place) = found else {
            return;
        };
        let operation = &mut self.operations[place];
        operation.ticks += 1;
        if operation.ticks < TIMES {
            ask(ctx, operation);
            ctx.set_timer(tick(), Tick(call));
            return;
        }
        let written = self.operations.remove(place).written;
        let response = match written {
            true => Response::Unknown,
            false => Response::Refused,
        };
        ctx.reply(call, response);
    }
}
