//! One fixed leader has all the data. Every node forwards its calls to the leader, which applies each write once.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};

const LEADER: NodeId = NodeId::new(0);
const RETRY_AFTER: Duration = ms(100);

/// Identifies a call: the index of its node, how often that node has started, and the call's number since then.
type Id = (usize, u64, u64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward { id: Id, request: Request },
    Reply { id: Id, response: Response },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Retry(Id);

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    calls: u64,
    waiting: BTreeMap<Id, (Call, Request)>,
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
    fn forward(&self, ctx: &mut Context<Self>, id: Id) {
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

fn write_once(ctx: &mut Context<Database>, id: Id, key: &str, value: Option<String>) -> Response {
    let (disk, receipt) = (ctx.disk(), format!("applied/{id:?}"));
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
