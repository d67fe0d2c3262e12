//! A sharded database with leaders. A key's hash selects a group of three nodes, and each group
//! keeps a log with Raft.
//!
//! The called node forwards each call until it has a response. A retry can put a write into the log
//! twice, so the nodes remember which writes they have applied. Reads go through the log, too. The
//! log is never compacted.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};
use placement::Placement;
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

/// What the log holds: a client's request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Command {
    id: CallId,
    request: Request,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward { id: CallId, request: Request },
    Reply { id: CallId, response: Response },
    Raft { term: u64, rpc: Rpc },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    Election,
    Heartbeat,
}

/// One node. A crash erases these fields, and leaves only the disk.
#[derive(Debug, Default)]
pub struct Database {
    placement: Placement,
    starts: u64,
    calls: u64,
    waiting: BTreeMap<CallId, (Call, Request)>,

    raft: Raft,
    store: Store,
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
        self.raft.start(ctx, group, peers);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.calls += 1;
        let id = CallId {
            node: ctx.id().index(),
            start: self.starts,
            number: self.calls,
        };
        self.waiting.insert(id, (call, request));
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Forward { id, request } => self.propose(ctx, id, request),
            Message::Reply { id, response } => self.answer(ctx, id, response),
            Message::Raft { term, rpc } => {
                self.raft.on_message(ctx, from, term, rpc);
                self.apply_committed(ctx);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.forward(ctx, id),
            Timer::Election => self.raft.on_election_timeout(ctx),
            Timer::Heartbeat => self.raft.heartbeat(ctx),
        }
    }
}

impl Database {
    fn forward(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let Some((_, request)) = self.waiting.get(&id).cloned() else {
            return;
        };

        ctx.set_timer(RETRY_AFTER, Timer::Retry(id));
        let Some(key) = placement::key_of(&request) else {
            return;
        };
        let members = self.placement.members(self.placement.group_of(key));
        if self.raft.is_leader() && members.contains(&ctx.id()) {
            return self.propose(ctx, id, request);
        }

        // Only the leader acts on it, so this node need not know who leads.
        for member in members {
            let request = request.clone();
            ctx.send(member, Message::Forward { id, request });
        }
    }

    fn propose(&mut self, ctx: &mut Context<Self>, id: CallId, request: Request) {
        self.raft.propose(ctx, Command { id, request });
        self.apply_committed(ctx);
    }

    fn apply_committed(&mut self, ctx: &mut Context<Self>) {
        while let Some(entry) = self.raft.next_committed(ctx) {
            let Command { id, request } = entry.command;
            let response = self.store.execute(id, request);

            let called = NodeId::new(id.node);
            if called == ctx.id() {
                self.answer(ctx, id, response);
            } else if self.raft.is_leader() && entry.term == self.raft.term() {
                ctx.send(called, Message::Reply { id, response });
            }
        }
    }

    fn answer(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        if let Some((call, _)) = self.waiting.remove(&id) {
            ctx.cancel_timer(Timer::Retry(id));
            ctx.reply(call, response);
        }
    }
}

#[path = "../../../replication/database-replicated/right/leader/store.rs"]
mod store;

#[path = "leader/placement.rs"]
mod placement;

#[path = "leader/raft.rs"]
mod raft;

#[path = "../../../replication/database-replicated/right/leader/size.rs"]
mod size;

#[cfg(test)]
#[path = "leader/tests.rs"]
mod tests;
