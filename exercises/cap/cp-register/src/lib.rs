//! A register that refuses: every call is answered in time, with the right answer or with one that says that there is none.
//!
//! You know from `quorum-register` how a node asks a majority and has it store something. Here, that is given. You write
//! what a node does with a call from beginning to end.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// How long a node waits for answers before it asks again.
pub const PATIENCE: Duration = Duration::from_millis(20);

/// The messages between nodes. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Which version do you have?
    Ask {
        /// The number of the sender's operation.
        number: u64,
    },
    /// The answer to `Ask`: I have this version.
    Have {
        /// The number of the operation that asked.
        number: u64,
        /// The version that the sender has.
        version: Version,
    },
    /// Store this version.
    Store {
        /// The number of the sender's operation.
        number: u64,
        /// The version to store.
        version: Version,
    },
    /// The answer to `Store`: I have that version or a newer one.
    Stored {
        /// The number of the operation that asked.
        number: u64,
    },
}

/// A node's timers. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// It is time to ask again, if the operation still needs answers.
    AskAgain {
        /// The number of the operation.
        number: u64,
    },
    /// The deadline has come: the node must answer the client now.
    TimeIsUp {
        /// The number of the operation.
        number: u64,
    },
}

/// A written value, with a stamp that tells which of two versions is newer.
#[derive(Clone, Copy, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Version {
    stamp: Stamp,
    value: u64,
}

/// Tells which of two writes is newer: the one with the larger counter or, if the counters are equal, the larger node.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
struct Stamp {
    counter: u64,
    node: usize,
}

/// A node. To try every order of events, the checker copies and compares nodes, so derive `Clone` and `Hash` for your own
/// types too, and do not store times in a node.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    /// This node's copy of the value.
    version: Version,
    /// The number of operations so far, which is also the number of the latest one.
    started: u64,
    /// The operations that clients are waiting for, by number.
    operations: BTreeMap<u64, Operation>,
}

/// A client's call that has no answer yet.
#[derive(Clone, Debug, Hash)]
struct Operation {
    call: Call,
    request: Request,
    phase: Phase,
    /// While asking, the newest version found so far; while storing, the version to store.
    version: Version,
    /// The nodes that have answered in this phase, this one included.
    heard: BTreeSet<NodeId>,
}

/// The phase of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// The node asks which versions a majority has.
    Asking,
    /// The node asks a majority to store the result.
    #[allow(dead_code, reason = "unused until you write your part")]
    Storing,
}

/// How many nodes are a majority: more than half of all nodes, whether or not they can be reached.
fn majority(ctx: &Context<Replica>) -> usize {
    let nodes = ctx.peers().len() + 1;
    nodes / 2 + 1
}

impl Replica {
    /// A node that has just started.
    pub fn new(_: NodeId) -> Replica {
        Replica::default()
    }
}

/// Passes each event to the function that handles it. There is nothing for you to do here.
impl Node for Replica {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.started += 1;
        let operation = Operation {
            call,
            request,
            phase: Phase::Asking,
            version: self.version,
            heard: BTreeSet::from([ctx.id()]),
        };
        self.operations.insert(self.started, operation);
        self.begin(ctx, self.started);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Ask { number } => {
                let version = self.version;
                ctx.send(from, Message::Have { number, version });
            }
            Message::Have { number, version } => self.on_have(ctx, from, number, version),
            Message::Store { number, version } => {
                self.keep(version);
                ctx.send(from, Message::Stored { number });
            }
            Message::Stored { number } => self.on_stored(ctx, from, number),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::AskAgain { number } => self.ask_again(ctx, number),
            Timer::TimeIsUp { number } => self.time_is_up(ctx, number),
        }
    }
}

/// How a node works with majorities. There is nothing for you to do here.
impl Replica {
    /// Replaces this node's copy with `version` if that is newer.
    fn keep(&mut self, version: Version) {
        if version.stamp > self.version.stamp {
            self.version = version;
        }
    }

    /// Asks the nodes that have not answered in the operation's current phase, for the first time or again.
    #[allow(dead_code, reason = "unused until you write your part")]
    fn ask(&self, ctx: &mut Context<Self>, number: u64) {
        let Some(operation) = self.operations.get(&number) else {
            return;
        };
        let message = match operation.phase {
            Phase::Asking => Message::Ask { number },
            Phase::Storing => Message::Store {
                number,
                version: operation.version,
            },
        };
        for &peer in ctx.peers().iter() {
            if !operation.heard.contains(&peer) {
                ctx.send(peer, message.clone());
            }
        }
    }

    /// A node has answered `Ask`. This counts if the operation is still in its first phase.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        let majority = majority(ctx);
        let Some(operation) = self.operations.get_mut(&number) else {
            return;
        };
        if operation.phase != Phase::Asking {
            return;
        }
        if version.stamp > operation.version.stamp {
            operation.version = version;
        }
        operation.heard.insert(from);
        if operation.heard.len() >= majority {
            self.majority_has_answered(ctx, number);
        }
    }

    /// A node has answered `Store`. This counts if the operation is not over.
    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64) {
        let majority = majority(ctx);
        let Some(operation) = self.operations.get_mut(&number) else {
            return;
        };
        operation.heard.insert(from);
        if operation.heard.len() >= majority {
            self.majority_has_stored(ctx, number);
        }
    }
}

/// The life of an operation. `number` is always that of an operation in `self.operations`, except when a timer fires.
impl Replica {
    /// A client has sent a request. Its operation is in `self.operations`, in the first phase; only this node has answered.
    fn begin(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = (ctx, number);
        todo!("start the operation; its client needs an answer by the deadline")
    }

    /// A majority has answered `Ask`. The newest version that it has is in the operation's `version`.
    fn majority_has_answered(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = ctx;
        let found = self.operations.get(&number);
        let _ = found.map(|operation| (operation.request, operation.version.value));
        todo!("move on to the second phase")
    }

    /// A majority has stored the operation's `version`.
    fn majority_has_stored(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = ctx;
        let done = self.operations.get(&number);
        let _ = done.map(|operation| (operation.call, operation.version.value));
        todo!("finish the operation")
    }

    /// Some time has passed since this node last asked the others.
    fn ask_again(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = (ctx, number);
        todo!("keep the operation going")
    }

    /// The deadline has come, and the operation is not over.
    fn time_is_up(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = ctx;
        let late = self.operations.get(&number);
        let _ = late.map(|operation| operation.phase);
        todo!("give the client a true answer")
    }
}
