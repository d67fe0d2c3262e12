//! A hash assigns each key to a fixed group of three nodes. The called node reads versions from a
//! majority of the group, and writes to a majority.
//!
//! Waste: a node's whole shard is one value on its disk. It is loaded for every question, and saved
//! for every write, even one that changes nothing. Every read writes back, and retries also go to
//! nodes that have answered.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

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

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Question {
    Read(String),
    Write(String, Record),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    Found(Record),
    Written,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    Ask(Vec<(Id, Question)>),
    Tell(Vec<(Id, Answer)>),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry,
}

#[derive(Debug)]
struct Operation {
    call: Call,
    request: Request,
    key: String,
    /// Whether the call is in its second phase.
    writing: bool,
    heard: BTreeSet<NodeId>,
    newest: Record,
}

impl Operation {
    fn question(&self) -> Question {
        if self.writing {
            Question::Write(self.key.clone(), self.newest.clone())
        } else {
            Question::Read(self.key.clone())
        }
    }
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    counter: u64,
    open: BTreeMap<Id, Operation>,
}

/// The number of copies of a key.
fn copies(ctx: &Context<Database>) -> usize {
    (ctx.peers().len() + 1).min(3)
}

fn is_majority(ctx: &Context<Database>, count: usize) -> bool {
    2 * count > copies(ctx)
}

fn group_of(ctx: &Context<Database>, key: &str) -> usize {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    let groups = (ctx.peers().len() + 1) / copies(ctx);
    (hasher.finish() % groups as u64) as usize
}

/// Group 0 is n0 to n2, group 1 is n3 to n5, and so on.
fn members(ctx: &Context<Database>, group: usize) -> Vec<NodeId> {
    (0..copies(ctx))
        .map(|place| NodeId::new(3 * group + place))
        .collect()
}

fn send_to_group(ctx: &mut Context<Database>, group: usize, message: Message) {
    for member in members(ctx, group) {
        ctx.send(member, message.clone());
    }
}

impl Database {
    fn load(ctx: &mut Context<Self>) -> BTreeMap<String, Record> {
        ctx.disk().read("store").unwrap_or_default()
    }

    fn keep(&self, ctx: &mut Context<Self>, key: String, record: Record) {
        let mut store = Self::load(ctx);
        let own = store.entry(key).or_default();
        if record.version > own.version {
            *own = record;
        }
        ctx.disk().write("store", &store);
        ctx.disk().sync();
    }

    fn ask(ctx: &mut Context<Self>, id: Id, op: &Operation) {
        let group = group_of(ctx, &op.key);
        send_to_group(ctx, group, Message::Ask(vec![(id, op.question())]));
    }

    fn on_found(&mut self, ctx: &mut Context<Self>, from: NodeId, id: Id, record: Record) {
        let Some(op) = self.open.get_mut(&id).filter(|op| !op.writing) else {
            return;
        };
        if record.version > op.newest.version {
            op.newest = record;
        }
        op.heard.insert(from);
        if !is_majority(ctx, op.heard.len()) {
            return;
        }
        let writer = ctx.id().index() as u64;
        let version = [op.newest.version[0] + 1, writer, id.0, id.1];
        let record = |value| Record { version, value };
        match &op.request {
            Request::Put(_, value) => op.newest = record(Some(value.clone())),
            Request::Delete(_) => op.newest = record(None),
            // A read writes back what it has found.
            _ => {}
        }
        op.writing = true;
        op.heard.clear();
        Self::ask(ctx, id, op);
    }

    fn on_written(&mut self, ctx: &mut Context<Self>, from: NodeId, id: Id) {
        let Some(op) = self.open.get_mut(&id) else {
            return;
        };
        op.heard.insert(from);
        if is_majority(ctx, op.heard.len()) {
            let response = match op.request {
                Request::Get(_) => Response::Value(op.newest.value.clone()),
                _ => Response::Done,
            };
            ctx.reply(op.call, response);
            self.open.remove(&id);
        }
    }
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.starts = ctx.disk().read::<u64>("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();
        ctx.set_timer(ms(100), Timer::Retry);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        let key = match &request {
            Request::Get(key) | Request::Put(key, _) | Request::Delete(key) => key.clone(),
            _ => return,
        };
        let op = Operation {
            call,
            request,
            key,
            writing: false,
            heard: BTreeSet::new(),
            newest: Record::default(),
        };
        Self::ask(ctx, id, &op);
        self.open.insert(id, op);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Ask(questions) => {
                let mut answers = Vec::new();
                for (id, question) in questions {
                    let answer = match question {
                        Question::Read(key) => {
                            Answer::Found(Self::load(ctx).remove(&key).unwrap_or_default())
                        }
                        Question::Write(key, record) => {
                            self.keep(ctx, key, record);
                            Answer::Written
                        }
                    };
                    answers.push((id, answer));
                }
                ctx.send(from, Message::Tell(answers));
            }
            Message::Tell(answers) => {
                for (id, answer) in answers {
                    match answer {
                        Answer::Found(record) => self.on_found(ctx, from, id, record),
                        Answer::Written => self.on_written(ctx, from, id),
                    }
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry => {
                let mut by_group: BTreeMap<usize, Vec<(Id, Question)>> = BTreeMap::new();
                for (id, op) in &self.open {
                    let group = group_of(ctx, &op.key);
                    by_group
                        .entry(group)
                        .or_default()
                        .push((*id, op.question()));
                }
                for (group, questions) in by_group {
                    send_to_group(ctx, group, Message::Ask(questions));
                }
                ctx.set_timer(ms(100), Timer::Retry);
            }
        }
    }
}
