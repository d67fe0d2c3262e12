//! A register that always answers: a node replies from its own copy, without waiting for any other node.
//!
//! So the nodes will sometimes differ: briefly after each write, and for as long as a partition lasts. Two things make that
//! bearable. The nodes send each other what they have, over and over, so a node that has missed a value gets it in the end.
//! And of two values, all nodes keep the same one, whichever arrived first.

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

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
    value: u64,
}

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
        let _ = ctx;
        todo!("get the node going")
    }

    /// A client writes a value. Answer it now: `ctx.reply(call, Response::Written)`.
    fn write(&mut self, ctx: &mut Context<Self>, call: Call, value: u64) {
        let _ = (ctx, call, value);
        todo!("accept the write")
    }

    /// Another node tells this one what it has.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, version: Version) {
        let _ = (ctx, from, version);
        todo!("bring the two nodes closer to agreement")
    }

    /// The timer has fired.
    fn tell(&mut self, ctx: &mut Context<Self>) {
        let _ = ctx;
        todo!("make sure that the others catch up")
    }
}
