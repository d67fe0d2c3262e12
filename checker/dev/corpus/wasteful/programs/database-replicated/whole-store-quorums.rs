//! Quorums without a leader. A call merges stores with a majority twice: first to learn the newest
//! version, and then to spread its result.
//!
//! Waste: every message carries the whole store, every change saves the whole store, and open calls
//! are broadcast again every 10 ms.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response};

/// Names a call at one node: how often the node has started, and a counter.
type Id = (u64, u64);

/// Orders the writes of a key: a number, then the writer's index and the two parts of its id.
type Version = [u64; 4];

/// A deleted key keeps its record, without a value.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Record {
    version: Version,
    value: Option<String>,
}

type Store = BTreeMap<String, Record>;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Phase {
    Collect,
    Spread,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// Merge my store into yours, for these calls.
    Offer(Vec<(Id, Phase)>, Store),
    /// I have done so, and this is the result.
    Merged(Vec<(Id, Phase)>, Store),
}

#[derive(Debug)]
struct Operation {
    call: Call,
    request: Request,
    phase: Phase,
    heard: BTreeSet<NodeId>,
    response: Response,
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    counter: u64,
    store: Store,
    open: BTreeMap<Id, Operation>,
}

fn is_majority(ctx: &Context<Database>, count: usize) -> bool {
    2 * count > ctx.peers().len() + 1
}

impl Database {
    fn merge(&mut self, ctx: &mut Context<Self>, other: Store) {
        let mut changed = false;
        for (key, record) in other {
            if self
                .store
                .get(&key)
                .is_none_or(|own| own.version < record.version)
            {
                self.store.insert(key, record);
                changed = true;
            }
        }
        if changed {
            ctx.disk().write("store", &self.store);
            ctx.disk().sync();
        }
    }

    fn offer(&self, ctx: &mut Context<Self>) {
        if self.open.is_empty() {
            return;
        }
        let calls = self.open.iter().map(|(id, op)| (*id, op.phase)).collect();
        let message = Message::Offer(calls, self.store.clone());
        ctx.broadcast(message.clone());
        ctx.send(ctx.id(), message);
        ctx.set_timer(ms(10), ());
    }

    fn write(&mut self, ctx: &mut Context<Self>, id: Id, key: String, value: Option<String>) {
        let number = self.store.get(&key).map_or(0, |record| record.version[0]);
        let version = [number + 1, ctx.id().index() as u64, id.0, id.1];
        self.merge(ctx, Store::from([(key, Record { version, value })]));
    }

    /// Counts an answer. Returns whether the call has entered its second phase.
    fn count(&mut self, ctx: &mut Context<Self>, from: NodeId, id: Id, phase: Phase) -> bool {
        let Some(op) = self.open.get_mut(&id).filter(|op| op.phase == phase) else {
            return false;
        };
        op.heard.insert(from);
        if !is_majority(ctx, op.heard.len()) {
            return false;
        }
        if phase == Phase::Spread {
            ctx.reply(op.call, op.response.clone());
            self.open.remove(&id);
            return false;
        }
        op.phase = Phase::Spread;
        op.heard.clear();
        match op.request.clone() {
            Request::Get(key) => {
                let value = self.store.get(&key).and_then(|record| record.value.clone());
                op.response = Response::Value(value);
            }
            Request::Put(key, value) => self.write(ctx, id, key, Some(value)),
            Request::Delete(key) => self.write(ctx, id, key, None),
            _ => op.response = Response::Rejected,
        }
        true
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
        self.store = ctx.disk().read("store").unwrap_or_default();
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        let op = Operation {
            call,
            request,
            phase: Phase::Collect,
            heard: BTreeSet::new(),
            response: Response::Done,
        };
        self.open.insert(id, op);
        self.offer(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Offer(calls, store) => {
                self.merge(ctx, store);
                ctx.send(from, Message::Merged(calls, self.store.clone()));
            }
            Message::Merged(calls, store) => {
                self.merge(ctx, store);
                let mut advanced = false;
                for (id, phase) in calls {
                    advanced |= self.count(ctx, from, id, phase);
                }
                if advanced {
                    self.offer(ctx);
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: ()) {
        self.offer(ctx);
    }
}
