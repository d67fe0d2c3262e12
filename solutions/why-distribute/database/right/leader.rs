//! One fixed leader has all the data. Every node forwards its calls to the leader, which applies
//! each write once.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};

const LEADER: NodeId = NodeId::new(0);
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

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward { id: CallId, request: Request },
    Reply { id: CallId, response: Response },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Retry(CallId);

/// One node. A crash erases these fields, and leaves only the disk.
#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    calls: u64,
    waiting: BTreeMap<CallId, (Call, Request)>,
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
        self.waiting.insert(id, (call, request));
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Forward { id, request } => {
                let response = match request {
                    Request::Get(key) => Response::Value(ctx.disk().read(&place_of(&key))),
                    Request::Put(key, value) => write_once(ctx, id, &key, Some(value)),
                    Request::Delete(key) => write_once(ctx, id, &key, None),
                    _ => return,
                };
                ctx.send(from, Message::Reply { id, response });
            }
            Message::Reply { id, response } => {
                if let Some((call, _)) = self.waiting.remove(&id) {
                    ctx.cancel_timer(Retry(id));
                    ctx.reply(call, response);
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, Retry(id): Retry) {
        self.forward(ctx, id);
    }
}

impl Database {
    fn forward(&self, ctx: &mut Context<Self>, id: CallId) {
        if let Some((_, request)) = self.waiting.get(&id) {
            let request = request.clone();
            ctx.send(LEADER, Message::Forward { id, request });
            ctx.set_timer(RETRY_AFTER, Retry(id));
        }
    }
}

/// The prefix keeps the keys of clients apart from the node's own.
fn place_of(key: &str) -> String {
    format!("data/{key}")
}

/// Where the disk records that a write has been applied.
fn receipt_of(id: CallId) -> String {
    format!("applied/{}.{}.{}", id.node, id.start, id.number)
}

fn write_once(
    ctx: &mut Context<Database>,
    id: CallId,
    key: &str,
    value: Option<String>,
) -> Response {
    let (disk, receipt) = (ctx.disk(), receipt_of(id));
    if disk.read::<bool>(&receipt).is_none() {
        match value {
            Some(value) => disk.write(&place_of(key), &value),
            None => disk.remove(&place_of(key)),
        }
        // One sync covers both, so a crash keeps the write and its receipt, or neither.
        disk.write(&receipt, &true);
        disk.sync();
    }
    Response::Done
}

#[cfg(test)]
#[path = "../src/tests.rs"]
mod tests;
