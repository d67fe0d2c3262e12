//! A register that always answers: a node replies from its own copy, without waiting for any other node.
//!
//! So the nodes will sometimes differ: briefly after each write, and for as long as a partition lasts. Two things make that
//! bearable. The nodes send each other what they have, over and over, so a node that has missed a value gets it in the end.
//! And of two values, all nodes keep the same one, whichever arrived first.

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/cap/ap-register/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: use api::{Request, Response};
use api::{INTERVAL, Request, Response};
// END SOLUTION

/// The messages between nodes. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The sender has this version.
    Have {
        /// The sender's copy.
        version: Version,
    },
}

/// The timers of a node. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// It is time to tell the other nodes what this one has.
    Tell,
}

/// A value that was written. Add what decides which of two versions is newer, so that all nodes decide alike.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Version {
    // BEGIN SOLUTION
    stamp: Stamp,
    // END SOLUTION
    value: u64,
}

// BEGIN SOLUTION
/// Decides which of two writes is newer: the one with the larger counter.
///
/// Nodes that cannot reach each other can choose the same counter. Then the larger node id wins. That does not make it the
/// better write, and the other one is lost, but all nodes keep the same one. The fields are compared in this order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Stamp {
    counter: u64,
    node: usize,
}

// END SOLUTION
/// A node. Add what it must remember.
#[derive(Debug, Default)]
pub struct Replica {
    /// This node's copy.
    version: Version,
}

impl Replica {
    /// A node that has not read its disk yet.
    pub fn new(_: NodeId) -> Replica {
        Replica::default()
    }
}

/// Passes each event to its function. You do not need to change anything here.
impl Node for Replica {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.start(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Write(value) => self.write(ctx, call, value),
            Request::Read => ctx.reply(call, Response::Value(self.version.value)),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        let Message::Have { version } = message;
        self.on_have(ctx, from, version);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        let Timer::Tell = timer;
        self.tell(ctx);
    }
}

impl Replica {
    /// The node starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which is
    /// nothing until you write to it.
    fn start(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION get the node going
        // STUB: let _ = ctx;
        self.version = ctx.disk().read("version").unwrap_or_default();
        // A crash clears timers, and this node may be the only one that has what it acknowledged before the crash.
        ctx.set_timer(INTERVAL, Timer::Tell);
        // END SOLUTION
    }

    /// A client writes a value. Answer it now: `ctx.reply(call, Response::Written)`.
    fn write(&mut self, ctx: &mut Context<Self>, call: Call, value: u64) {
        // BEGIN SOLUTION accept the write
        // STUB: let _ = (ctx, call, value);
        // Larger than every counter that this node has seen, whichever node chose it. This is Lamport's rule: it makes a
        // write win over all those that its client could know of. A timestamp would not do: another node's clock may be
        // ahead.
        let stamp = Stamp {
            counter: self.version.stamp.counter + 1,
            node: ctx.id().index(),
        };
        self.keep(ctx, Version { stamp, value });
        ctx.reply(call, Response::Written);
        // The timer would do this anyway, but why make the others wait?
        ctx.broadcast(Message::Have {
            version: self.version,
        });
        // END SOLUTION
    }

    /// Another node tells this one what it has.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, version: Version) {
        // BEGIN SOLUTION bring the two nodes closer to agreement
        // STUB: let _ = (ctx, from, version);
        let _ = from;
        self.keep(ctx, version);
        // END SOLUTION
    }

    /// The timer has fired.
    fn tell(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION make sure that the others catch up
        // STUB: let _ = ctx;
        // Do so even if nothing has changed: this node cannot know whether its last message reached everyone.
        ctx.broadcast(Message::Have {
            version: self.version,
        });
        ctx.set_timer(INTERVAL, Timer::Tell);
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Replaces this node's copy with `version` if that is newer. It does not matter in which order versions arrive, or
    /// how often: in the end, the node has the newest.
    fn keep(&mut self, ctx: &mut Context<Self>, version: Version) {
        if version.stamp > self.version.stamp {
            ctx.disk().write("version", &version);
            // Sync other nodes' writes too: once this node has shown one, a crash must not bring back an older value.
            ctx.disk().sync();
            self.version = version;
        }
    }
    // END SOLUTION
}
