//! A hash assigns each key to a fixed group of three nodes. The called node reads versions from a
//! majority of the group, and writes to a majority. A token is a version, and a session read takes
//! the first answer that is new enough. Gossip repairs the copies.
//!
//! Waste: a node keeps every version that it has ever stored, scans all of them for each lookup,
//! and saves all of them for each change. It sends this history to its group every 200 ms, where
//! every entry is looked up again.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response, Token};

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
    Gossip(Vec<(String, Record)>),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry,
    Gossip,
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
    /// Every record that this node has ever stored, from the oldest.
    history: Vec<(String, Record)>,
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

fn own_group(ctx: &Context<Database>) -> usize {
    ctx.id().index() / 3
}

/// Sends this to the other members of this node's group.
fn send_to_mates(ctx: &mut Context<Database>, message: Message) {
    for member in members(ctx, own_group(ctx)) {
        if member != ctx.id() {
            ctx.send(member, message.clone());
        }
    }
}

impl Database {
    fn find(&self, key: &str) -> Record {
        let mut found = Record::default();
        for (written, record) in &self.history {
            if written == key {
                found = record.clone();
            }
        }
        found
    }

    fn keep(&mut self, ctx: &mut Context<Self>, key: String, record: Record) {
        if record.version > self.find(&key).version {
            self.history.push((key, record));
            ctx.disk().write("history", &self.history);
            ctx.disk().sync();
        }
    }

    fn ask(ctx: &mut Context<Self>, id: Id, op: &Operation) {
        let group = group_of(ctx, &op.key);
        send_to_group(ctx, group, Message::Ask(vec![(id, op.question())]));
    }

    fn on_found(&mut self, ctx: &mut Context<Self>, from: NodeId, id: Id, record: Record) {
        let Some(op) = self.open.get_mut(&id).filter(|op| !op.writing) else {
            return;
        };
        if let Request::GetStale(_) = op.request {
            ctx.reply(op.call, Response::Value(record.value));
            self.open.remove(&id);
            return;
        }
        if let Request::SessionRead(_, token) = &op.request {
            let found: Token = record.version.to_vec();
            if found >= *token {
                ctx.reply(op.call, Response::ValueAndToken(record.value, found));
                self.open.remove(&id);
            }
            return;
        }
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
            Request::SessionWrite(_, value) => op.newest = record(value.clone()),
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
                Request::SessionWrite(..) => Response::Token(op.newest.version.to_vec()),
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
        self.history = ctx.disk().read("history").unwrap_or_default();
        ctx.set_timer(ms(200), Timer::Gossip);
        ctx.set_timer(ms(100), Timer::Retry);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        let key = match &request {
            Request::Get(key)
            | Request::Put(key, _)
            | Request::Delete(key)
            | Request::GetStale(key)
            | Request::SessionWrite(key, _)
            | Request::SessionRead(key, _) => key.clone(),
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
                        Question::Read(key) => Answer::Found(self.find(&key)),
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
            Message::Gossip(records) => {
                for (key, record) in records {
                    self.keep(ctx, key, record);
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
            Timer::Gossip => {
                send_to_mates(ctx, Message::Gossip(self.history.clone()));
                ctx.set_timer(ms(200), Timer::Gossip);
            }
        }
    }
}
