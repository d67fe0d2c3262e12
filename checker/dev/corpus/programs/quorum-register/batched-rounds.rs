//! ABD in batches: a node runs one round at a time, for all calls that were waiting when the round began.
//!
//! The calls of a round overlap, so they may take effect together: first the writes, of which only the last is stored, and
//! then the reads. A round of reads stores the newest version that it found, but counts the nodes that reported this
//! version as having stored it, which usually saves the second phase. Round numbers include how often the node has started.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// How long a node waits for answers before it asks again.
pub const PATIENCE: Duration = Duration::from_millis(20);

/// The messages between nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Which version do you have?
    Ask {
        /// The number of the sender's round.
        number: u64,
    },
    /// The answer to `Ask`: I have this version.
    Have {
        /// The number of the round that asked.
        number: u64,
        /// The version that the sender has.
        version: Version,
    },
    /// Store this version.
    Store {
        /// The number of the sender's round.
        number: u64,
        /// The version to store.
        version: Version,
    },
    /// The answer to `Store`: I have that version or a newer one, and will not lose it.
    Stored {
        /// The number of the round that asked.
        number: u64,
    },
}

/// A node's timers.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// It is time to ask again, if the round still needs answers.
    AskAgain {
        /// The number of the round.
        number: u64,
    },
}

/// A written value. A greater version is newer.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Version {
    counter: u64,
    writer: Option<NodeId>,
    value: u64,
}

/// A node.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    /// This node's copy, which is also on its disk.
    version: Version,
    /// The number of its latest round.
    number: u64,
    /// That round, unless it is over.
    round: Option<Round>,
    /// The calls for the next round.
    queue: Vec<(Call, Request)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
enum Phase {
    Query,
    Store,
}

#[derive(Clone, Debug, Hash)]
struct Round {
    calls: Vec<(Call, Request)>,
    phase: Phase,
    /// The newest version found so far, and later the one to store.
    version: Version,
    /// The nodes that have answered the query.
    answered: BTreeSet<NodeId>,
    /// The nodes that are known to have `version` or a newer one.
    holders: BTreeSet<NodeId>,
}

impl Round {
    /// The value of the last write in this round.
    fn written(&self) -> Option<u64> {
        self.calls
            .iter()
            .rev()
            .find_map(|(_, request)| match request {
                Request::Write(value) => Some(*value),
                Request::Read => None,
            })
    }

    /// The nodes that this phase needs nothing more from.
    fn done(&self) -> &BTreeSet<NodeId> {
        match self.phase {
            Phase::Query => &self.answered,
            Phase::Store => &self.holders,
        }
    }

    fn has_quorum(&self, ctx: &Context<Replica>) -> bool {
        let nodes = ctx.peers().len() + 1;
        self.done().len() > nodes / 2
    }
}

impl Replica {
    /// A node that has not read its disk yet.
    pub fn new(_: NodeId) -> Replica {
        Replica::default()
    }
}

/// Passes each event to the function that handles it.
impl Node for Replica {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.read_disk(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.begin(ctx, call, request);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Ask { number } => {
                let version = self.version;
                ctx.send(from, Message::Have { number, version });
            }
            Message::Have { number, version } => self.on_have(ctx, from, number, version),
            Message::Store { number, version } => self.on_store(ctx, from, number, version),
            Message::Stored { number } => self.on_stored(ctx, from, number),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        let Timer::AskAgain { number } = timer;
        self.on_ask_again(ctx, number);
    }
}

impl Replica {
    fn read_disk(&mut self, ctx: &mut Context<Self>) {
        self.version = ctx.disk().read("version").unwrap_or_default();
        let starts = ctx.disk().read::<u64>("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &starts);
        ctx.disk().sync();
        self.number = starts << 40;
    }

    /// Keeps this version if it is newer than the node's own.
    fn adopt(&mut self, ctx: &mut Context<Self>, version: Version) {
        if version > self.version {
            self.version = version;
            ctx.disk().write("version", &version);
            ctx.disk().sync();
        }
    }

    fn begin(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.queue.push((call, request));
        self.start_round(ctx);
    }

    fn start_round(&mut self, ctx: &mut Context<Self>) {
        if self.round.is_some() || self.queue.is_empty() {
            return;
        }
        self.number += 1;
        self.round = Some(Round {
            calls: std::mem::take(&mut self.queue),
            phase: Phase::Query,
            version: self.version,
            answered: BTreeSet::from([ctx.id()]),
            holders: BTreeSet::from([ctx.id()]),
        });
        self.ask(ctx, self.number);
    }

    /// The running round, if it has this number and is in this phase.
    fn running(&mut self, number: u64, phase: Phase) -> Option<&mut Round> {
        self.round
            .as_mut()
            .filter(|round| number == self.number && round.phase == phase)
    }

    /// If this round is running, sends the message of its phase to the nodes that it still waits for.
    fn ask(&self, ctx: &mut Context<Self>, number: u64) {
        let Some(round) = self.round.as_ref().filter(|_| number == self.number) else {
            return;
        };
        let version = round.version;
        let message = match round.phase {
            Phase::Query => Message::Ask { number },
            Phase::Store => Message::Store { number, version },
        };
        for peer in ctx.peers().iter() {
            if !round.done().contains(peer) {
                ctx.send(*peer, message.clone());
            }
        }
        ctx.set_timer(PATIENCE, Timer::AskAgain { number });
    }

    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        let Some(round) = self.running(number, Phase::Query) else {
            return;
        };
        round.answered.insert(from);
        if version > round.version {
            round.version = version;
            round.holders.clear();
        }
        if version == round.version {
            round.holders.insert(from);
        }
        if !round.has_quorum(ctx) {
            return;
        }
        if let Some(value) = round.written() {
            // The query began with this node's own copy, which is at least as new as all its earlier writes.
            round.version = Version {
                counter: round.version.counter + 1,
                writer: Some(ctx.id()),
                value,
            };
            round.holders.clear();
        }
        round.phase = Phase::Store;
        let chosen = round.version;
        self.adopt(ctx, chosen);
        self.on_stored(ctx, ctx.id(), number);
        self.ask(ctx, number);
    }

    fn on_store(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        self.adopt(ctx, version);
        ctx.send(from, Message::Stored { number });
    }

    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64) {
        let Some(round) = self.running(number, Phase::Store) else {
            return;
        };
        round.holders.insert(from);
        if !round.has_quorum(ctx) {
            return;
        }
        for (call, request) in &round.calls {
            let response = match request {
                Request::Write(_) => Response::Written,
                Request::Read => Response::Value(round.version.value),
            };
            ctx.reply(*call, response);
        }
        ctx.cancel_timer(Timer::AskAgain { number });
        self.round = None;
        self.start_round(ctx);
    }

    fn on_ask_again(&mut self, ctx: &mut Context<Self>, number: u64) {
        self.ask(ctx, number);
    }
}
