//! A sharded database with leaders. A key's hash selects a group of three nodes, and each group
//! keeps a log with Raft.
//!
//! The called node forwards each call until it has a response. Every member of the group applies
//! the committed entries to its `Store`, in the same order and with the same results. A `Get` goes
//! through the log, too.
//!
//! **Stale reads** skip the log: any member answers from the committed entries that it has applied.
//! Raft already brings followers up to date, so this takes only two additions. Each node saves how
//! much of its log is committed, because it may restart alone. And a new leader commits the entries
//! that it inherits without waiting for a call.
//!
//! **A token** is a position in the group's log: the number of entries that had been applied when
//! it was issued. Committed entries are the same on all members, so any member that has applied as
//! many can serve the token.
//!
//! **Swaps and increments** are evaluated when their entries are applied, so nothing comes between
//! the read and the write. A retry can put a request into the log twice, and the store recognizes
//! it: see `retries`.
//!
//! **Snapshots** of the store replace the committed part of the log. A follower that needs a
//! discarded entry gets the leader's store instead, in pieces: see `transfer`.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};
use placement::{Group, Placement};
use raft::{Raft, Rpc};
use store::Store;

const RETRY_AFTER: Duration = ms(100);

/// Identifies a call. No two calls share an id, even across restarts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CallId {
    /// The index of the called node.
    node: usize,
    /// How often that node had started.
    start: u64,
    /// Counts the node's calls since that start.
    number: u64,
}

/// What a group's log holds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// Changes nothing, but commits the entries before it.
    Noop,
    /// Executes a client's request. The called node no longer waits for any call to this group
    /// before `oldest`.
    Call {
        id: CallId,
        request: Request,
        oldest: CallId,
    },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward(Command),
    ReadStale {
        id: CallId,
        key: String,
    },
    ReadAfter {
        id: CallId,
        key: String,
        position: u64,
    },
    Reply {
        id: CallId,
        response: Response,
    },
    Raft {
        term: u64,
        rpc: Rpc,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    Election,
    Heartbeat,
    SaveCommitted,
}

/// An unanswered call, and the message that asks its group for the response.
#[derive(Clone, Debug)]
struct WaitingCall {
    call: Call,
    group: Group,
    message: Message,
}

/// One node. A crash erases these fields, and leaves only the disk.
#[derive(Debug, Default)]
pub struct Database {
    placement: Placement,
    starts: u64,
    calls: u64,
    waiting: BTreeMap<CallId, WaitingCall>,

    raft: Raft,
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        // Messages from before a crash can still arrive, so ids must never repeat.
        self.starts = ctx.disk().read("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();

        self.placement = Placement::new(ctx.id(), ctx.peers().len() + 1);
        let group = self.placement.own_group;
        let mut peers = self.placement.members(group);
        peers.retain(|member| *member != ctx.id());
        let empty = Store::default();
        self.raft.start(ctx, group, peers, empty);
        self.apply_committed(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Some(key) = placement::key_of(&request) else {
            return;
        };

        let group = self.placement.group_of(key);
        self.calls += 1;
        let id = CallId {
            node: ctx.id().index(),
            start: self.starts,
            number: self.calls,
        };

        let message = match request {
            Request::GetStale(key) => Message::ReadStale { id, key },
            Request::SessionRead(key, token) => {
                let position = token.first().copied().unwrap_or(0);
                Message::ReadAfter { id, key, position }
            }
            request => {
                let oldest = self.oldest_call_to(group).unwrap_or(id);
                Message::Forward(Command::Call {
                    id,
                    request,
                    oldest,
                })
            }
        };
        let waiting = WaitingCall {
            call,
            group,
            message,
        };
        self.waiting.insert(id, waiting);
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        // The sender asks every member, and keeps asking until one can serve it.
        if !self.can_serve(&message) {
            return;
        }

        match message {
            Message::Forward(command) => self.propose(ctx, command),
            Message::ReadStale { id, key } => {
                let value = self.raft.store.get(&key);
                self.respond(ctx, id, Response::Value(value));
            }
            Message::ReadAfter { id, key, .. } => {
                // The value may be newer than the client's token, so the client needs a new one.
                let token = vec![self.position()];
                let value = self.raft.store.get(&key);
                self.respond(ctx, id, Response::ValueAndToken(value, token));
            }
            Message::Reply { id, response } => self.respond(ctx, id, response),
            Message::Raft { term, rpc } => {
                self.raft.on_message(ctx, from, term, rpc);
                self.apply_committed(ctx);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.forward(ctx, id),
            Timer::Election => {
                self.raft.on_election_timeout(ctx);
                self.apply_committed(ctx);
            }
            Timer::Heartbeat => self.raft.heartbeat(ctx),
            Timer::SaveCommitted => self.raft.save_committed(ctx),
        }
    }
}

impl Database {
    /// Stale reads and calls to other groups do not count, so a slow one does not make this group
    /// keep its receipts.
    fn oldest_call_to(&self, group: Group) -> Option<CallId> {
        let (id, _) = self.waiting.iter().find(|(_, waiting)| {
            waiting.group == group && matches!(waiting.message, Message::Forward(_))
        })?;
        Some(*id)
    }

    fn forward(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let Some(WaitingCall { group, message, .. }) = self.waiting.get(&id).cloned() else {
            return;
        };

        ctx.set_timer(RETRY_AFTER, Timer::Retry(id));
        if group == self.placement.own_group && self.can_serve(&message) {
            self.on_message(ctx, ctx.id(), message);
        } else {
            self.send_to_group(ctx, group, &message);
        }
    }

    /// Sends to all members, so this node need not know which of them leads, or is within reach.
    fn send_to_group(&self, ctx: &mut Context<Self>, group: Group, message: &Message) {
        for member in self.placement.members(group) {
            if member != ctx.id() {
                ctx.send(member, message.clone());
            }
        }
    }

    fn can_serve(&self, message: &Message) -> bool {
        match message {
            Message::Forward(_) => self.raft.is_leader(),
            Message::ReadAfter { position, .. } => self.position() >= *position,
            _ => true,
        }
    }

    /// How recent the store is. Uncommitted entries do not count: they are not applied, and may
    /// still be replaced.
    fn position(&self) -> u64 {
        self.raft.applied() as u64
    }

    fn propose(&mut self, ctx: &mut Context<Self>, command: Command) {
        self.raft.propose(ctx, command);
        self.apply_committed(ctx);
    }

    fn apply_committed(&mut self, ctx: &mut Context<Self>) {
        while let Some(entry) = self.raft.next_committed(ctx) {
            self.apply(ctx, entry.command);
        }

        self.raft.compact_if_due(ctx);
    }

    fn apply(&mut self, ctx: &mut Context<Self>, command: Command) {
        let Some((id, response)) = self.raft.store.apply(command, self.position()) else {
            return;
        };

        // Every member computes the same response, so only the leader sends it to another node.
        if self.raft.is_leader() || self.waiting.contains_key(&id) {
            self.respond(ctx, id, response);
        }
    }

    fn respond(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        let called = NodeId::new(id.node);
        if called != ctx.id() {
            ctx.send(called, Message::Reply { id, response });
        } else if let Some(waiting) = self.waiting.remove(&id) {
            ctx.cancel_timer(Timer::Retry(id));
            ctx.reply(waiting.call, response);
        }
    }
}

#[path = "leader/store.rs"]
mod store;

#[path = "leader/retries.rs"]
mod retries;

#[path = "leader/placement.rs"]
mod placement;

#[path = "leader/raft.rs"]
mod raft;

#[path = "leader/log.rs"]
mod log;

#[path = "leader/transfer.rs"]
mod transfer;

#[path = "../../../replication/database-replicated/right/leader/size.rs"]
mod size;

#[cfg(test)]
#[path = "leader/tests.rs"]
mod tests;
