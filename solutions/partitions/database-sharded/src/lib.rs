//! A leaderless, sharded database: the ABD algorithm, among the three nodes that a key's hash
//! selects.
//!
//! The called node runs both phases itself, even if it does not store the key. No call is
//! forwarded, so no write can be executed twice.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};
use placement::{majority, replicas};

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

/// Orders the writes to a key. Versions compare field by field, from the top.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version {
    counter: u64,
    /// The call that wrote this version, which breaks ties.
    id: CallId,
}

/// A node's copy of a key. A deleted key keeps its version, or an older copy would bring back its
/// value.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Entry {
    version: Version,
    value: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Phase 1: asks for a replica's copy.
    Query { id: CallId, key: String },
    /// Responds to `Query`.
    Found { id: CallId, entry: Entry },
    /// Phase 2: asks a replica to keep this entry, unless it has a newer one.
    Store {
        id: CallId,
        key: String,
        entry: Entry,
    },
    /// Responds to `Store`.
    Stored { id: CallId },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Retry(CallId);

#[derive(Clone, Copy, Debug, PartialEq)]
enum Phase {
    Query,
    Store,
}

/// A call in progress.
#[derive(Debug)]
struct Operation {
    call: Call,
    request: Request,
    phase: Phase,
    newest: Entry,
    /// The replicas that have responded in this phase.
    heard: BTreeSet<NodeId>,
}

/// One node. A crash erases these fields, and leaves only the disk.
#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    calls: u64,
    operations: BTreeMap<CallId, Operation>,
}

impl Node for Database {
    type Message = Message;
    type Timer = Retry;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        // Messages from before a crash can still arrive, so ids must never repeat.
        self.starts = ctx.disk().read("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.calls += 1;
        let id = CallId {
            node: ctx.id().index(),
            start: self.starts,
            number: self.calls,
        };
        let operation = Operation {
            call,
            request,
            phase: Phase::Query,
            newest: Entry::default(),
            heard: BTreeSet::new(),
        };
        operation.send(ctx, id);
        self.operations.insert(id, operation);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Query { id, key } => {
                let entry = copies::load(ctx.disk(), &key);
                ctx.assert_monotonic("version", &key, entry.version);
                ctx.send(from, Message::Found { id, entry });
            }
            Message::Found { id, entry } => self.on_found(ctx, from, id, entry),
            Message::Store { id, key, entry } => {
                // No two writes to a key share a version.
                ctx.assert_agreed("value", (&key, entry.version), &entry.value);
                copies::save_if_newer(ctx.disk(), &key, &entry);
                ctx.record("stored", id);
                ctx.send(from, Message::Stored { id });
            }
            Message::Stored { id } => self.on_stored(ctx, from, id),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, Retry(id): Retry) {
        if let Some(operation) = self.operations.get(&id) {
            operation.send(ctx, id);
        }
    }
}

impl Database {
    fn on_found(&mut self, ctx: &mut Context<Self>, from: NodeId, id: CallId, entry: Entry) {
        let operation = self.operations.get_mut(&id);
        let Some(operation) = operation.filter(|operation| operation.phase == Phase::Query) else {
            return;
        };

        if entry.version > operation.newest.version {
            operation.newest = entry;
        }
        operation.heard.insert(from);
        if operation.heard.len() < majority(ctx) {
            return;
        }

        let version = Version {
            counter: operation.newest.version.counter + 1,
            id,
        };
        match &operation.request {
            // The value may come from an unfinished write. Storing it keeps later reads from
            // missing it.
            Request::Get(_) => {}
            Request::Put(_, value) => {
                let value = Some(value.clone());
                operation.newest = Entry { version, value };
            }
            Request::Delete(_) => {
                operation.newest = Entry {
                    version,
                    value: None,
                }
            }
            _ => return,
        }
        operation.phase = Phase::Store;
        operation.heard.clear();
        operation.send(ctx, id);
    }

    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, id: CallId) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };

        operation.heard.insert(from);
        if operation.heard.len() >= majority(ctx) {
            ctx.assert_quorum("stored", id, majority(ctx));
            self.finish(ctx, id);
        }
    }

    fn finish(&mut self, ctx: &mut Context<Self>, id: CallId) {
        if let Some(operation) = self.operations.remove(&id) {
            let response = match operation.request {
                Request::Get(_) => Response::Value(operation.newest.value),
                _ => Response::Done,
            };
            ctx.cancel_timer(Retry(id));
            ctx.reply(operation.call, response);
        }
    }
}

impl Operation {
    /// Sends this phase's message to the replicas that have not responded, which can include this
    /// node.
    fn send(&self, ctx: &mut Context<Database>, id: CallId) {
        let (Request::Get(key) | Request::Put(key, _) | Request::Delete(key)) = &self.request
        else {
            return;
        };
        for replica in replicas(ctx, key) {
            if self.heard.contains(&replica) {
                continue;
            }
            let (key, entry) = (key.clone(), self.newest.clone());
            match self.phase {
                Phase::Query => ctx.send(replica, Message::Query { id, key }),
                Phase::Store => ctx.send(replica, Message::Store { id, key, entry }),
            }
        }
        ctx.set_timer(RETRY_AFTER, Retry(id));
    }
}

mod placement;

#[path = "../../../replication/database-replicated/src/copies.rs"]
mod copies;

#[cfg(test)]
mod tests;
