//! A register without a leader: every operation asks a majority, and any two majorities have a node in common.
//!
//! Each node holds a copy of one value. The node that gets a client's request does the work, with the help of a majority.
//! Meanwhile, a minority can be down, slow or cut off.
//!
//! Build it in four stages. The number before each scenario is its stage.
//!
//! 1. Two phases, with no timer and no disk: `begin`, `on_have`, `on_store` and `on_stored`.
//! 2. Lost messages: set a timer, and write `on_ask_again`.
//! 3. Crashes: save what must survive, and write `read_disk`.
//! 4. Unfinished writes: no new function. The stories show what is still missing.

use std::collections::BTreeMap;
// BEGIN SOLUTION
use std::collections::BTreeSet;
// END SOLUTION
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/replication/quorum-register/src/api.rs"]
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
    /// The answer to `Store`: I have that version or a newer one, and will not lose it.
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
}

/// A written value. Add what tells you which of two versions is newer.
#[derive(Clone, Copy, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Version {
    // BEGIN SOLUTION
    stamp: Stamp,
    // END SOLUTION
    value: u64,
}

// BEGIN SOLUTION
/// Tells which of two writes is newer: the one with the larger counter.
///
/// Two nodes that write at the same time can choose the same counter. Then the node's id decides. Any rule would do, but
/// all nodes must use the same one. Fields are compared in the order in which they are declared.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
struct Stamp {
    counter: u64,
    node: usize,
}

// END SOLUTION
/// A node. Add what it has to remember. To try every order of events, the checker copies and compares nodes, so derive
/// `Clone` and `Hash` for your own types too.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    /// This node's copy of the value.
    version: Version,
    // BEGIN SOLUTION
    // The number of operations so far. Like `version`, it is also on the disk, and synced.
    started: u64,
    // END SOLUTION
    /// The operations that clients are waiting for, by number.
    operations: BTreeMap<u64, Operation>,
}

/// A client's call that has no answer yet. Add what the node must know to answer it.
#[derive(Clone, Debug, Hash)]
struct Operation {
    call: Call,
    request: Request,
    // BEGIN SOLUTION
    phase: Phase,
    /// While asking, the newest version found so far; while storing, the version to store.
    version: Version,
    /// The nodes that have answered in this phase, this one included. A set, not a count: a duplicate answer adds nothing.
    heard: BTreeSet<NodeId>,
    // END SOLUTION
}

// BEGIN SOLUTION
/// The phase of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// The node asks which versions there are.
    Asking,
    /// The node has a majority store the result.
    Storing,
}

/// How many nodes are a majority. Any two majorities have a node in common, so at least one of the nodes that an operation
/// asks has what an earlier operation stored.
fn majority(ctx: &Context<Replica>) -> usize {
    let nodes = ctx.peers().len() + 1;
    nodes / 2 + 1
}

// END SOLUTION
impl Replica {
    /// A node that has not read its disk yet.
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
    /// The node starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which is
    /// nothing until you write to it. Leave this for stage 3.
    fn read_disk(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION
        // STUB: let _ = (ctx, self.version.value);
        self.version = ctx.disk().read("version").unwrap_or_default();
        self.started = ctx.disk().read("started").unwrap_or_default();
        ctx.assert_monotonic("stamp", (), self.version.stamp);
        // END SOLUTION
    }

    /// A client has sent a request. Answer it, now or later, with `ctx.reply(call, response)`.
    fn begin(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        // BEGIN SOLUTION stage 1: start the operation; the lines above are only a sketch
        // STUB: let number = 1;
        // STUB: let _ = ctx;
        // STUB: self.operations.insert(number, Operation { call, request });
        self.started += 1;
        // The number must be new even after a crash: late answers to operations from before the crash must not count for
        // this one.
        ctx.disk().write("started", &self.started);
        ctx.disk().sync();
        let operation = Operation {
            call,
            request,
            phase: Phase::Asking,
            version: self.version,
            heard: BTreeSet::from([ctx.id()]),
        };
        self.operations.insert(self.started, operation);
        self.ask(ctx, self.started);
        // END SOLUTION
    }

    /// A node has answered `Ask`.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        // BEGIN SOLUTION stage 1: move the operation on once you know enough
        // STUB: let _ = (ctx, from, version);
        // STUB: let waits = self.operations.get(&number);
        // STUB: let _ = waits.map(|operation| (operation.call, operation.request));
        let majority = majority(ctx);
        let Some(operation) = self.operations.get_mut(&number) else {
            return;
        };
        // A late answer to `Ask` does not say that its sender has stored anything.
        if operation.phase != Phase::Asking {
            return;
        }
        if version.stamp > operation.version.stamp {
            operation.version = version;
        }
        operation.heard.insert(from);
        if operation.heard.len() < majority {
            return;
        }
        if let Request::Write(value) = operation.request {
            // Newer than everything that a majority had, and newer than this node's copy: this node may have chosen a
            // stamp for another client's write in the meantime, and it must not use a stamp twice.
            let newest = operation.version.stamp.max(self.version.stamp);
            let stamp = Stamp {
                counter: newest.counter + 1,
                node: ctx.id().index(),
            };
            operation.version = Version { stamp, value };
        }
        // A read stores the version that it found, unchanged: perhaps only a minority has it so far, and the next read
        // might ask the other nodes and find an older value.
        operation.phase = Phase::Storing;
        operation.heard = BTreeSet::from([ctx.id()]);
        let version = operation.version;
        // Store it here first: if this node crashes, it must not choose the same stamp again.
        self.keep(ctx, version);
        ctx.record("stored", (ctx.id(), number));
        self.ask(ctx, number);
        // END SOLUTION
    }

    /// A node asks this one to store a version.
    fn on_store(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        // BEGIN SOLUTION stage 1: answer with a `Stored` that is true
        // STUB: let _ = (ctx, from, number, version);
        self.keep(ctx, version);
        ctx.record("stored", (from, number));
        // Confirm even if the version here is newer: an operation that asks this node will find that one, which is just
        // as good.
        ctx.send(from, Message::Stored { number });
        // END SOLUTION
    }

    /// A node has answered `Store`.
    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64) {
        // BEGIN SOLUTION stage 1: answer the client once that is safe
        // STUB: let _ = (ctx, from, number);
        let majority = majority(ctx);
        let Some(operation) = self.operations.get_mut(&number) else {
            return;
        };
        operation.heard.insert(from);
        if operation.heard.len() < majority {
            return;
        }
        ctx.assert_quorum("stored", (ctx.id(), number), majority);
        let response = match operation.request {
            Request::Write(_) => Response::Written,
            Request::Read => Response::Value(operation.version.value),
        };
        ctx.reply(operation.call, response);
        ctx.cancel_timer(Timer::AskAgain { number });
        self.operations.remove(&number);
        // END SOLUTION
    }

    /// Not enough nodes have answered in time. Are they down or slow, or were messages lost? This node cannot tell.
    fn on_ask_again(&mut self, ctx: &mut Context<Self>, number: u64) {
        // BEGIN SOLUTION stage 2: keep the operation going
        // STUB: let _ = (ctx, number);
        self.ask(ctx, number);
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Asks the nodes that have not answered in the operation's current phase, for the first time or again.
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
        ctx.set_timer(PATIENCE, Timer::AskAgain { number });
    }

    /// Replaces this node's copy with `version` if that is newer.
    fn keep(&mut self, ctx: &mut Context<Self>, version: Version) {
        // No two writes share a stamp.
        ctx.assert_agreed("value", version.stamp, version.value);
        if version.stamp > self.version.stamp {
            ctx.disk().write("version", &version);
            // Sync before answering: once another node relies on this copy, a crash must not undo it.
            ctx.disk().sync();
            self.version = version;
            ctx.assert_monotonic("stamp", (), self.version.stamp);
        }
    }
    // END SOLUTION
}
