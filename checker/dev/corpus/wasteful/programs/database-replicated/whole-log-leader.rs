//! An elected leader orders all calls in a log. Each node answers its own calls once it finds them
//! committed.
//!
//! Waste: the leader sends its whole log every 15 ms and for every call. Open calls are broadcast
//! just as often. Every change saves the whole log, and every commit replays it from the start.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response};

/// Names a call at one node: how often the node has started, and a counter.
type Id = (u64, u64);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    term: u64,
    /// A leader's first entry has no call.
    call: Option<(NodeId, Id, Request)>,
}

/// The sender's term, and what it says.
type Message = (u64, Content);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Content {
    Calls(Vec<(Id, Request)>),
    RequestVote { last_term: u64, length: usize },
    Vote,
    Log { log: Vec<Entry>, committed: usize },
    Stored(usize),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Election,
    Tick,
}

#[derive(Debug, Default, PartialEq)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Saved {
    term: u64,
    voted_for: Option<NodeId>,
    log: Vec<Entry>,
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    counter: u64,
    saved: Saved,
    role: Role,
    votes: BTreeSet<NodeId>,
    stored: BTreeMap<NodeId, usize>,
    committed: usize,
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

fn is_majority(ctx: &Context<Database>, count: usize) -> bool {
    2 * count > ctx.peers().len() + 1
}

fn restart_election_timer(ctx: &mut Context<Database>) {
    let wait = ctx.random().within(200..450);
    ctx.set_timer(ms(wait), Timer::Election);
}

/// The last term and the length of a log.
fn end(log: &[Entry]) -> (u64, usize) {
    (log.last().map_or(0, |entry| entry.term), log.len())
}

impl Database {
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.disk().write("saved", &self.saved);
        ctx.disk().sync();
    }

    /// Sends this to all nodes, including this one.
    fn tell_all(&self, ctx: &mut Context<Self>, content: Content) {
        ctx.broadcast((self.saved.term, content.clone()));
        ctx.send(ctx.id(), (self.saved.term, content));
    }

    fn send_log(&self, ctx: &mut Context<Self>) {
        let log = self.saved.log.clone();
        let committed = self.committed;
        self.tell_all(ctx, Content::Log { log, committed });
    }

    fn send_open_calls(&self, ctx: &mut Context<Self>) {
        let calls = self
            .open
            .iter()
            .map(|(id, (_, request))| (*id, request.clone()))
            .collect();
        self.tell_all(ctx, Content::Calls(calls));
    }

    fn append(&mut self, ctx: &mut Context<Self>, from: NodeId, calls: Vec<(Id, Request)>) {
        let (term, length) = (self.saved.term, self.saved.log.len());
        for (id, request) in calls {
            let call = Some((from, id, request));
            if !self.saved.log.iter().any(|entry| entry.call == call) {
                self.saved.log.push(Entry { term, call });
            }
        }
        if self.saved.log.len() > length {
            self.save(ctx);
            self.send_log(ctx);
        }
    }

    /// Replays the committed entries, and answers this node's calls among them.
    fn commit(&mut self, ctx: &mut Context<Self>, committed: usize) {
        if committed <= self.committed {
            return;
        }
        self.committed = committed;
        let mut store = BTreeMap::new();
        for entry in self.saved.log.iter().take(committed) {
            let Some((node, id, request)) = &entry.call else {
                continue;
            };
            let response = execute(&mut store, request);
            if *node == ctx.id()
                && let Some((call, _)) = self.open.remove(id)
            {
                ctx.reply(call, response);
            }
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
        self.saved = ctx.disk().read("saved").unwrap_or_default();
        restart_election_timer(ctx);
        ctx.set_timer(ms(15), Timer::Tick);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        self.open.insert(id, (call, request));
        self.send_open_calls(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, (term, content): Message) {
        if term < self.saved.term {
            return;
        }
        if term > self.saved.term {
            self.saved.term = term;
            self.saved.voted_for = None;
            self.role = Role::Follower;
            self.save(ctx);
        }
        match content {
            Content::Calls(calls) if self.role == Role::Leader => self.append(ctx, from, calls),
            Content::RequestVote { last_term, length } => {
                let free = self.saved.voted_for.is_none_or(|node| node == from);
                if free && (last_term, length) >= end(&self.saved.log) {
                    self.saved.voted_for = Some(from);
                    self.save(ctx);
                    ctx.send(from, (term, Content::Vote));
                    restart_election_timer(ctx);
                }
            }
            Content::Vote if self.role == Role::Candidate => {
                self.votes.insert(from);
                if is_majority(ctx, self.votes.len()) {
                    self.role = Role::Leader;
                    self.stored.clear();
                    self.saved.log.push(Entry { term, call: None });
                    self.save(ctx);
                    self.send_log(ctx);
                }
            }
            Content::Log { log, committed } => {
                if from != ctx.id() {
                    self.role = Role::Follower;
                }
                restart_election_timer(ctx);
                // A leader's log always ends in its own term, so only a late message fails this test.
                if end(&log) > end(&self.saved.log) {
                    self.saved.log = log;
                    self.save(ctx);
                }
                ctx.send(from, (term, Content::Stored(self.saved.log.len())));
                self.commit(ctx, committed);
            }
            Content::Stored(length) if self.role == Role::Leader => {
                let stored = self.stored.entry(from).or_default();
                *stored = length.max(*stored);
                let count = self.stored.values().filter(|n| **n >= length).count();
                if is_majority(ctx, count) {
                    self.commit(ctx, length);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Tick => {
                if self.role == Role::Leader {
                    self.send_log(ctx);
                }
                if !self.open.is_empty() {
                    self.send_open_calls(ctx);
                }
                ctx.set_timer(ms(15), Timer::Tick);
            }
            Timer::Election => {
                restart_election_timer(ctx);
                if self.role != Role::Leader {
                    self.role = Role::Candidate;
                    self.votes.clear();
                    self.saved.term += 1;
                    self.saved.voted_for = Some(ctx.id());
                    self.save(ctx);
                    let (last_term, length) = end(&self.saved.log);
                    self.tell_all(ctx, Content::RequestVote { last_term, length });
                }
            }
        }
    }
}
