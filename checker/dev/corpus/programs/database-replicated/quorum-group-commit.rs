//! Majority quorums without a leader (ABD), with group commit.
//!
//! The called node asks a majority for its copies, and then stores a copy at a majority: a new one for a write, the
//! newest one for a read. A read skips the second phase if the majority agrees. Deletions leave tombstones. Replicas
//! sync in batches, and hold their responses back until then.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response};

const FLUSH_MS: u64 = 10;
const RESEND_MS: u64 = 100;

type Ctx<'a> = Context<'a, Database>;
/// How often the node has started, and a number within that life.
type OperationId = (u64, u64);

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Record {
    /// A logical time, and the writer.
    version: (u64, usize),
    value: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Query(OperationId, String),
    Found(OperationId, Record),
    Store(OperationId, String, Record),
    Stored(OperationId),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Flush,
    Resend(OperationId),
}

#[derive(Debug)]
enum Kind {
    Read,
    Write(Option<String>),
}

#[derive(Debug)]
enum Phase {
    Query(BTreeMap<NodeId, Record>),
    Store(Record, BTreeSet<NodeId>),
}

#[derive(Debug)]
struct Operation {
    call: Call,
    key: String,
    kind: Kind,
    phase: Phase,
}

#[derive(Debug, Default)]
pub struct Database {
    last_id: OperationId,
    /// The highest logical time that this node has given to a write.
    clock: u64,
    operations: BTreeMap<OperationId, Operation>,
    dirty: bool,
    /// Responses that wait for the next flush.
    held: Vec<(NodeId, Message)>,
}

fn is_majority(ctx: &Ctx, count: usize) -> bool {
    2 * count > ctx.peers().len() + 1
}

fn load(ctx: &mut Ctx, key: &str) -> Record {
    ctx.disk().read(&format!("data/{key}")).unwrap_or_default()
}

impl Database {
    fn respond(&mut self, ctx: &mut Ctx, to: NodeId, message: Message) {
        if self.dirty {
            self.held.push((to, message));
        } else {
            ctx.send(to, message);
        }
    }

    /// Sends the current phase to the replicas that have not answered it.
    fn transmit(&self, ctx: &mut Ctx, id: OperationId) {
        let Some(Operation { key, phase, .. }) = self.operations.get(&id) else {
            return;
        };
        for node in (0..=ctx.peers().len()).map(NodeId::new) {
            match phase {
                Phase::Query(found) if !found.contains_key(&node) => {
                    ctx.send(node, Message::Query(id, key.clone()));
                }
                Phase::Store(record, stored) if !stored.contains(&node) => {
                    ctx.send(node, Message::Store(id, key.clone(), record.clone()));
                }
                _ => {}
            }
        }
        ctx.set_timer(ms(RESEND_MS), Timer::Resend(id));
    }

    fn begin(&mut self, ctx: &mut Ctx, call: Call, key: String, kind: Kind) {
        self.last_id.1 += 1;
        let phase = Phase::Query(BTreeMap::new());
        self.operations.insert(
            self.last_id,
            Operation {
                call,
                key,
                kind,
                phase,
            },
        );
        self.transmit(ctx, self.last_id);
    }

    fn on_found(&mut self, ctx: &mut Ctx, from: NodeId, id: OperationId, record: Record) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let Phase::Query(found) = &mut operation.phase else {
            return;
        };
        found.insert(from, record);
        if !is_majority(ctx, found.len()) {
            return;
        }
        let newest = found.values().max_by_key(|record| record.version);
        let newest = newest.cloned().unwrap_or_default();
        let agreed = found.values().all(|copy| copy.version == newest.version);
        let record = match &operation.kind {
            Kind::Read if agreed => return self.finish(ctx, id, newest.value),
            Kind::Read => newest,
            Kind::Write(value) => {
                self.clock = self.clock.max(newest.version.0) + 1;
                ctx.disk().write("clock", &self.clock);
                ctx.disk().sync();
                Record {
                    version: (self.clock, ctx.id().index()),
                    value: value.clone(),
                }
            }
        };
        operation.phase = Phase::Store(record, BTreeSet::new());
        self.transmit(ctx, id);
    }

    fn on_stored(&mut self, ctx: &mut Ctx, from: NodeId, id: OperationId) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let Phase::Store(record, stored) = &mut operation.phase else {
            return;
        };
        stored.insert(from);
        if is_majority(ctx, stored.len()) {
            let value = record.value.take();
            self.finish(ctx, id, value);
        }
    }

    fn finish(&mut self, ctx: &mut Ctx, id: OperationId, value: Option<String>) {
        let Some(operation) = self.operations.remove(&id) else {
            return;
        };
        ctx.cancel_timer(Timer::Resend(id));
        let response = match operation.kind {
            Kind::Read => Response::Value(value),
            Kind::Write(_) => Response::Done,
        };
        ctx.reply(operation.call, response);
    }
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.clock = ctx.disk().read("clock").unwrap_or(0);
        let life = ctx.disk().read::<u64>("life").unwrap_or(0) + 1;
        ctx.disk().write("life", &life);
        ctx.disk().sync();
        self.last_id = (life, 0);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Get(key) => self.begin(ctx, call, key, Kind::Read),
            Request::Put(key, value) => self.begin(ctx, call, key, Kind::Write(Some(value))),
            Request::Delete(key) => self.begin(ctx, call, key, Kind::Write(None)),
            _ => {}
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Query(id, key) => {
                let record = load(ctx, &key);
                self.respond(ctx, from, Message::Found(id, record));
            }
            Message::Store(id, key, record) => {
                if record.version > load(ctx, &key).version {
                    ctx.disk().write(&format!("data/{key}"), &record);
                    if !self.dirty {
                        self.dirty = true;
                        ctx.set_timer(ms(FLUSH_MS), Timer::Flush);
                    }
                }
                self.respond(ctx, from, Message::Stored(id));
            }
            Message::Found(id, record) => self.on_found(ctx, from, id, record),
            Message::Stored(id) => self.on_stored(ctx, from, id),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Flush => {
                ctx.disk().sync();
                self.dirty = false;
                for (to, message) in self.held.drain(..) {
                    ctx.send(to, message);
                }
            }
            Timer::Resend(id) => self.transmit(ctx, id),
        }
    }
}
