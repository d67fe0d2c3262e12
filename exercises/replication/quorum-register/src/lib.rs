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
    value: u64,
}

/// A node. Add what it has to remember. To try every order of events, the checker copies and compares nodes, so derive
/// `Clone` and `Hash` for your own types too.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    /// This node's copy of the value.
    version: Version,
    /// The operations that clients are waiting for, by number.
    operations: BTreeMap<u64, Operation>,
}

/// A client's call that has no answer yet. Add what the node must know to answer it.
#[derive(Clone, Debug, Hash)]
struct Operation {
    call: Call,
    request: Request,
}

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
        let _ = (ctx, self.version.value);
    }

    /// A client has sent a request. Answer it, now or later, with `ctx.reply(call, response)`.
    fn begin(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let number = 1;
        let _ = ctx;
        self.operations.insert(number, Operation { call, request });
        todo!("stage 1: start the operation; the lines above are only a sketch")
    }

    /// A node has answered `Ask`.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        let _ = (ctx, from, version);
        let waits = self.operations.get(&number);
        let _ = waits.map(|operation| (operation.call, operation.request));
        todo!("stage 1: move the operation on once you know enough")
    }

    /// A node asks this one to store a version.
    fn on_store(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64, version: Version) {
        let _ = (ctx, from, number, version);
        todo!("stage 1: answer with a `Stored` that is true")
    }

    /// A node has answered `Store`.
    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64) {
        let _ = (ctx, from, number);
        todo!("stage 1: answer the client once that is safe")
    }

    /// Not enough nodes have answered in time. Are they down or slow, or were messages lost? This node cannot tell.
    fn on_ask_again(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = (ctx, number);
        todo!("stage 2: keep the operation going")
    }
}
