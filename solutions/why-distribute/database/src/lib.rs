//! Your database. Add any fields, types and modules that you need.
//!
//! SOLUTION: This design has no leader. Every node has a copy of every key, with a version. A call
//! SOLUTION: takes the called node's copy, or makes a newer one, and is answered once all nodes
//! SOLUTION: have it. Nodes keep only the newest version, so late and repeated messages do no harm.

// BEGIN SOLUTION
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
// END SOLUTION
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};

// BEGIN SOLUTION
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// Orders the writes to a key. Versions compare field by field, from the top.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version {
    counter: u64,
    /// The index of the writing node, which breaks ties.
    node: usize,
}

/// A node's copy of a key. A deleted key keeps its version, or a late message could bring back an
/// older value.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Entry {
    version: Version,
    value: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Store {
        key: String,
        entry: Entry,
    },
    /// The sender has this version or a newer one. That stays true, so the message needs no id.
    Stored {
        key: String,
        version: Version,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Retry(Call);

/// A call that waits until all nodes have its entry.
#[derive(Debug)]
struct Operation {
    key: String,
    entry: Entry,
    response: Response,
    missing: BTreeSet<NodeId>,
}
// END SOLUTION

/// One node. The checker creates it with `Database::default()`, even after a crash.
#[derive(Debug, Default)]
pub struct Database {
    // BEGIN SOLUTION
    operations: BTreeMap<Call, Operation>,
    // END SOLUTION
}

impl Node for Database {
    // BEGIN SOLUTION
    // STUB: type Message = ();
    // STUB: type Timer = ();
    type Message = Message;
    type Timer = Retry;
    // END SOLUTION
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        // BEGIN SOLUTION execute the request, and reply
        // STUB: let _ = (ctx, call, request);
        let (key, response) = match request {
            Request::Get(key) => {
                let value = load(ctx, &key).value;
                (key, Response::Value(value))
            }
            Request::Put(key, value) => {
                write(ctx, &key, Some(value));
                (key, Response::Done)
            }
            Request::Delete(key) => {
                write(ctx, &key, None);
                (key, Response::Done)
            }
            _ => return,
        };

        // Even a read waits for the other nodes, because its value may come from an unfinished
        // write.
        let operation = Operation {
            entry: load(ctx, &key),
            key,
            response,
            missing: ctx.peers().iter().copied().collect(),
        };
        operation.send(ctx, call);
        self.operations.insert(call, operation);
        self.answer_finished(ctx);
        // END SOLUTION
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Self::Message) {
        // BEGIN SOLUTION
        // STUB: let _ = (ctx, from, message);
        match message {
            Message::Store { key, entry } => {
                let version = entry.version;
                if version > load(ctx, &key).version {
                    save(ctx, &key, &entry);
                }
                ctx.send(from, Message::Stored { key, version });
            }
            Message::Stored { key, version } => {
                for operation in self.operations.values_mut() {
                    if operation.key == key && operation.entry.version <= version {
                        operation.missing.remove(&from);
                    }
                }
                self.answer_finished(ctx);
            }
        }
        // END SOLUTION
    }

    // BEGIN SOLUTION
    fn on_timer(&mut self, ctx: &mut Context<Self>, Retry(call): Retry) {
        if let Some(operation) = self.operations.get(&call) {
            operation.send(ctx, call);
        }
    }
    // END SOLUTION
}

// BEGIN SOLUTION
impl Database {
    fn answer_finished(&mut self, ctx: &mut Context<Self>) {
        self.operations.retain(|call, operation| {
            let is_finished = operation.missing.is_empty();
            if is_finished {
                ctx.cancel_timer(Retry(*call));
                ctx.reply(*call, operation.response.clone());
            }
            !is_finished
        });
    }
}

impl Operation {
    fn send(&self, ctx: &mut Context<Database>, call: Call) {
        for node in &self.missing {
            let (key, entry) = (self.key.clone(), self.entry.clone());
            ctx.send(*node, Message::Store { key, entry });
        }
        ctx.set_timer(RETRY_AFTER, Retry(call));
    }
}

/// Saves a new version. Every finished call has reached this node, so the version is newer than all
/// of theirs.
fn write(ctx: &mut Context<Database>, key: &str, value: Option<String>) {
    let version = Version {
        counter: load(ctx, key).version.counter + 1,
        node: ctx.id().index(),
    };
    save(ctx, key, &Entry { version, value });
}

fn load(ctx: &mut Context<Database>, key: &str) -> Entry {
    ctx.disk().read(key).unwrap_or_default()
}

fn save(ctx: &mut Context<Database>, key: &str, entry: &Entry) {
    ctx.assert_monotonic("version", key, entry.version);
    // No two writes to a key share a version.
    ctx.assert_agreed("value", (key, entry.version), &entry.value);
    ctx.disk().write(key, entry);
    ctx.disk().sync();
}

#[cfg(test)]
mod tests;
// END SOLUTION
