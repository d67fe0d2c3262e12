//! A leaderless database: the ABD algorithm, for each key.
//!
//! The called node asks a majority for their copies, and then stores the newest one, or a newer one, on a majority. Any two
//! majorities share a node, so each call sees all that finished before it. For a design with a leader, see `right/leader.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};

const RETRY_AFTER: Duration = ms(100);

/// Identifies a call: the index of its node, how often that node has started, and the call's number since then.
type Id = (usize, u64, u64);

/// A counter, and the id of the write to break ties.
type Version = (u64, Id);

/// A node's copy of a key. A deleted key keeps its version, or an older copy would bring back its value.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Entry {
    version: Version,
    value: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Query { id: Id, key: String },
    Found { id: Id, entry: Entry },
    Store { id: Id, key: String, entry: Entry },
    Stored { id: Id },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Retry(Id);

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

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    calls: u64,
    operations: BTreeMap<Id, Operation>,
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
        let id = (ctx.id().index(), self.starts, self.calls);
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
                let entry = load(ctx, &key);
                ctx.assert_monotonic("version", &key, entry.version);
                ctx.send(from, Message::Found { id, entry });
            }
            Message::Found { id, entry } => self.on_found(ctx, from, id, entry),
            Message::Store { id, key, entry } => {
                // No two writes to a key share a version.
                ctx.assert_agreed("value", (&key, entry.version), &entry.value);
                if entry.version > load(ctx, &key).version {
                    save(ctx, &key, &entry);
                }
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
    fn on_found(&mut self, ctx: &mut Context<Self>, from: NodeId, id: Id, entry: Entry) {
        let operation = self.operations.get_mut(&id);
        let Some(operation) = operation.filter(|it| it.phase == Phase::Query) else {
            return;
        };

        if entry.version > operation.newest.version {
            operation.newest = entry;
        }
        operation.heard.insert(from);
        if operation.heard.len() < majority(ctx) {
            return;
        }

        let version = (operation.newest.version.0 + 1, id);
        match &operation.request {
            // The value may come from an unfinished write. Storing it keeps later reads from missing it.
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

    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, id: Id) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };

        operation.heard.insert(from);
        if operation.heard.len() >= majority(ctx) {
            ctx.assert_quorum("stored", id, majority(ctx));
            self.finish(ctx, id);
        }
    }

    fn finish(&mut self, ctx: &mut Context<Self>, id: Id) {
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
    /// Sends this phase's message to the replicas that have not responded, which can include this node.
    fn send(&self, ctx: &mut Context<Database>, id: Id) {
        let (Request::Get(key) | Request::Put(key, _) | Request::Delete(key)) = &self.request
        else {
            return;
        };
        for replica in replicas(ctx) {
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

fn replicas(ctx: &Context<Database>) -> Vec<NodeId> {
    (0..=ctx.peers().len()).map(NodeId::new).collect()
}

fn majority(ctx: &Context<Database>) -> usize {
    let copies = ctx.peers().len() + 1;
    copies / 2 + 1
}

/// The prefix keeps the keys of clients apart from the node's own.
fn place_of(key: &str) -> String {
    format!("data/{key}")
}

fn load(ctx: &mut Context<Database>, key: &str) -> Entry {
    ctx.disk().read(&place_of(key)).unwrap_or_default()
}

fn save(ctx: &mut Context<Database>, key: &str, entry: &Entry) {
    ctx.disk().write(&place_of(key), entry);
    ctx.disk().sync();
}
