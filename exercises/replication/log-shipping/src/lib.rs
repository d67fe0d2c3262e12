//! Log shipping: a leader that waits for no follower, and followers that apply its log in order, some time later.
//!
//! Node 0 is the leader and takes all writes. It sends every change to the followers, and sends it again if necessary. The
//! network can lose a message, deliver it twice, or deliver it late. A follower can crash and restart with what is on its
//! disk.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Change, Request, Response};

/// The node that takes the writes.
pub const LEADER: NodeId = NodeId::new(0);

/// How often the leader checks whether a follower is behind.
pub const PERIOD: Duration = Duration::from_millis(20);

/// The messages between the leader and its followers. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// From the leader: a part of the log.
    Entries {
        /// The position of the first of these changes. The others follow it without a gap.
        first: u64,
        /// The changes.
        changes: Vec<Change>,
    },
    /// From a follower: I have applied the log up to this position, and will not lose it.
    Applied {
        /// The position of the last change that was applied.
        position: u64,
    },
}

/// The timers of the leader. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// It is time to check whether a follower is behind.
    CatchUp,
}

/// A node: the leader, or a follower.
#[derive(Debug)]
pub enum Replica {
    /// Node 0.
    Leader(Leader),
    /// Every other node.
    Follower(Follower),
}

/// The leader: takes writes, and makes sure that followers get them. Add what it has to remember.
#[derive(Debug, Default)]
pub struct Leader {
    /// All changes; the first one has position 1.
    log: Vec<Change>,
    /// The number after all of them.
    number: u64,
}

/// A follower: applies the leader's log. Add what it has to remember.
#[derive(Debug, Default)]
pub struct Follower {
    /// The waiting reads, by the position that they wait for.
    waiting: BTreeMap<u64, Vec<Call>>,
}

impl Replica {
    /// The node with this id, before it reads its disk.
    pub fn new(id: NodeId) -> Replica {
        if id == LEADER {
            Replica::Leader(Leader::default())
        } else {
            Replica::Follower(Follower::default())
        }
    }
}

/// Passes each event to the leader or the follower. There is nothing to do here.
impl Node for Replica {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        match self {
            Replica::Leader(_) => ctx.set_timer(PERIOD, Timer::CatchUp),
            Replica::Follower(follower) => follower.on_start(ctx),
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match (self, request) {
            (Replica::Leader(leader), Request::Write(change)) => leader.on_write(ctx, call, change),
            (Replica::Leader(leader), Request::Lag { follower }) => {
                leader.on_lag(ctx, call, follower);
            }
            // The leader has applied the whole log.
            (Replica::Leader(leader), Request::Read { .. }) => {
                let (number, position) = (leader.number, leader.log.len() as u64);
                ctx.reply(call, Response::Number { number, position });
            }
            (Replica::Follower(follower), Request::Read { at_least }) => {
                follower.on_read(ctx, call, at_least);
            }
            // Never happens: clients send these only to the leader.
            (Replica::Follower(_), Request::Write(_) | Request::Lag { .. }) => {}
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Replica::Follower(follower), Message::Entries { first, changes }) => {
                follower.on_entries(ctx, first, changes);
            }
            (Replica::Leader(leader), Message::Applied { position }) => {
                leader.on_applied(from, position);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Replica::Leader(leader), Timer::CatchUp) => {
                leader.catch_up(ctx);
                ctx.set_timer(PERIOD, Timer::CatchUp);
            }
            (Replica::Follower(_), Timer::CatchUp) => {}
        }
    }
}

impl Leader {
    /// A client writes. Answer it at once.
    fn on_write(&mut self, ctx: &mut Context<Replica>, call: Call, change: Change) {
        self.log.push(change);
        self.number = change.apply(self.number);
        let position = self.log.len() as u64;
        ctx.reply(call, Response::Written { position });
        todo!("send the change to the followers")
    }

    /// A follower reports its position.
    fn on_applied(&mut self, from: NodeId, position: u64) {
        let _ = (from, position);
        todo!("take the report into account")
    }

    /// It is time to check whether a follower is behind.
    fn catch_up(&mut self, ctx: &mut Context<Replica>) {
        let _ = ctx;
        todo!("make sure that every follower catches up")
    }

    /// A client asks how far behind a follower is. Answer it at once.
    fn on_lag(&self, ctx: &mut Context<Replica>, call: Call, follower: NodeId) {
        let _ = (ctx, call, follower);
        todo!("answer with the lag")
    }
}

impl Follower {
    /// The follower starts, for the first time or after a crash. Its memory is empty. Its disk has what was synced, which is
    /// nothing until you write something to it.
    fn on_start(&mut self, ctx: &mut Context<Replica>) {
        let _ = ctx;
    }

    /// A client reads from this follower, and wants the number at this position or a later one.
    fn on_read(&mut self, ctx: &mut Context<Replica>, call: Call, at_least: u64) {
        let _ = (ctx, call, at_least, &self.waiting);
        todo!("give the client a number that is recent enough")
    }

    /// The leader sends a part of the log.
    fn on_entries(&mut self, ctx: &mut Context<Replica>, first: u64, changes: Vec<Change>) {
        let _ = (ctx, first, changes);
        todo!("follow the log")
    }
}
