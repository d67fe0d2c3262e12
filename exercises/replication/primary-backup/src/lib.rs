//! Primary and backups: a write is acknowledged once every copy has it.
//!
//! Node 0 is the primary and takes all writes. All other nodes are backups. Each has a copy, so losing a machine loses no
//! data. The network between them can lose a message, deliver it twice, or deliver it late. A backup can crash and restart
//! with what is on its disk.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// The node that takes the writes.
pub const PRIMARY: NodeId = NodeId::new(0);

/// How long the primary waits for a backup before it sends the same write again.
pub const PATIENCE: Duration = Duration::from_millis(20);

/// The messages between the primary and its backups. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// From the primary: store this.
    Copy {
        /// The number of the write.
        number: u64,
        /// The key.
        key: String,
        /// The value.
        value: u64,
    },
    /// From a backup: I have this write, and will not lose it.
    Have {
        /// The number of the write.
        number: u64,
    },
}

/// The timers of the primary. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// Not every backup has acknowledged this write yet.
    CopyAgain {
        /// The number of the write.
        number: u64,
    },
}

/// A node: the primary, or a backup.
#[derive(Debug)]
pub enum Replica {
    /// Node 0.
    Primary(Primary),
    /// Every other node.
    Backup(Backup),
}

/// The primary: takes writes and passes them on. Add what it has to remember.
#[derive(Debug, Default)]
pub struct Primary {
    /// Its own copy. The primary does not crash, so memory is enough.
    copy: BTreeMap<String, u64>,
}

/// A backup: has a copy. Add what it has to remember.
#[derive(Debug, Default)]
pub struct Backup {
    // Its copy belongs here.
}

impl Replica {
    /// The node with this id, before it reads its disk.
    pub fn new(id: NodeId) -> Replica {
        if id == PRIMARY {
            Replica::Primary(Primary::default())
        } else {
            Replica::Backup(Backup::default())
        }
    }
}

/// The answer to a `Get`.
fn answer(value: Option<u64>) -> Response {
    value.map_or(Response::Nothing, Response::Value)
}

/// Passes each event to the primary or the backup. There is nothing to do here.
impl Node for Replica {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        if let Replica::Backup(backup) = self {
            backup.on_start(ctx);
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match (self, request) {
            (Replica::Primary(primary), Request::Put { key, value }) => {
                primary.on_put(ctx, call, key, value);
            }
            (Replica::Primary(primary), Request::Get { key }) => {
                ctx.reply(call, answer(primary.copy.get(&key).copied()));
            }
            (Replica::Backup(backup), Request::Get { key }) => backup.on_get(ctx, call, &key),
            // Never happens: clients send writes only to the primary.
            (Replica::Backup(_), Request::Put { .. }) => {}
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Replica::Backup(backup), Message::Copy { number, key, value }) => {
                backup.on_copy(ctx, number, key, value);
            }
            (Replica::Primary(primary), Message::Have { number }) => {
                primary.on_have(ctx, from, number);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Replica::Primary(primary), Timer::CopyAgain { number }) => {
                primary.on_copy_again(ctx, number);
            }
            (Replica::Backup(_), Timer::CopyAgain { .. }) => {}
        }
    }
}

impl Primary {
    /// A client writes. Sooner or later, answer with `ctx.reply(call, Response::Stored)`.
    fn on_put(&mut self, ctx: &mut Context<Replica>, call: Call, key: String, value: u64) {
        let _ = (ctx, call, key, value);
        todo!("get the write to every node")
    }

    /// A backup says that it has the write with this number.
    fn on_have(&mut self, ctx: &mut Context<Replica>, from: NodeId, number: u64) {
        let _ = (ctx, from, number);
        todo!("answer the client once its write is safe")
    }

    /// The timer for this write has fired.
    fn on_copy_again(&mut self, ctx: &mut Context<Replica>, number: u64) {
        let _ = (ctx, number);
        todo!("make sure that the write is answered in the end")
    }
}

impl Backup {
    /// The backup starts, for the first time or after a crash. Its memory is empty. Its disk has what was synced, which is
    /// nothing until you write something to it.
    fn on_start(&mut self, ctx: &mut Context<Replica>) {
        let _ = ctx;
    }

    /// A client reads from this backup.
    fn on_get(&self, ctx: &mut Context<Replica>, call: Call, key: &str) {
        let _ = (ctx, call, key);
        todo!("answer the read")
    }

    /// The primary sends a write.
    fn on_copy(&mut self, ctx: &mut Context<Replica>, number: u64, key: String, value: u64) {
        let _ = (ctx, number, key, value);
        todo!("do what a backup must do with a write")
    }
}
