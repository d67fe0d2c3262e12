//! Node n0 keeps a log of all calls, and every node forwards its calls there.
//!
//! Waste: reads are logged, too. For every message, n0 reads the whole log from its disk and
//! replays it, and for every new call it rewrites the log. All open calls are sent again every 5
//! ms.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response};

/// Names a call at one node: how often the node has started, and a counter.
type Id = (u64, u64);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    Execute(Vec<(Id, Request)>),
    Results(Vec<(Id, Response)>),
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    counter: u64,
    open: BTreeMap<Id, (Call, Request)>,
}

fn execute(store: &mut BTreeMap<String, String>, request: &Request) -> Response {
    match request {
        Request::Get(key) => Response::Value(store.get(key).cloned()),
        Request::Put(key, value) => {
            store.insert(key.clone(), value.clone());
            Response::Done
        }
        Request::Delete(key) => {
            store.remove(key);
            Response::Done
        }
        _ => Response::Rejected,
    }
}

impl Database {
    fn send_open_calls(&self, ctx: &mut Context<Self>) {
        if self.open.is_empty() {
            return;
        }
        let calls = self
            .open
            .iter()
            .map(|(id, (_, request))| (*id, request.clone()))
            .collect();
        ctx.send(NodeId::new(0), Message::Execute(calls));
        ctx.set_timer(ms(5), ());
    }

    /// Logs the calls that are new, and replays the log to find the results of all of them.
    fn serve(ctx: &mut Context<Self>, from: NodeId, calls: Vec<(Id, Request)>) {
        let mut log: Vec<(NodeId, Id, Request)> = ctx.disk().read("log").unwrap_or_default();
        let length = log.len();
        for (id, request) in &calls {
            if !log.iter().any(|(node, old, _)| *node == from && old == id) {
                log.push((from, *id, request.clone()));
            }
        }
        if log.len() > length {
            ctx.disk().write("log", &log);
            ctx.disk().sync();
        }
        let mut store = BTreeMap::new();
        let mut results = Vec::new();
        for (node, id, request) in log {
            let response = execute(&mut store, &request);
            if node == from && calls.iter().any(|(asked, _)| *asked == id) {
                results.push((id, response));
            }
        }
        ctx.send(from, Message::Results(results));
    }
}

impl Node for Database {
    type Message = Message;
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.starts = ctx.disk().read::<u64>("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        self.open.insert(id, (call, request));
        self.send_open_calls(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Execute(calls) => Self::serve(ctx, from, calls),
            Message::Results(results) => {
                for (id, response) in results {
                    if let Some((call, _)) = self.open.remove(&id) {
                        ctx.reply(call, response);
                    }
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: ()) {
        self.send_open_calls(ctx);
    }
}
