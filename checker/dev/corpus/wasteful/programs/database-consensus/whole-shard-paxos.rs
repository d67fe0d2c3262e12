//! Each group of three nodes keeps its whole shard in one CASPaxos register, and the called node
//! proposes. Stale reads use the last shard that is known to be chosen, whose ballot is the token.
//!
//! Waste: every round, even for a Get, moves the whole shard nine times, and each member saves two
//! copies of it three times. Calls for different keys compete. The chosen shard is also gossiped
//! every 100 ms.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, RequestId, Response, Token};

/// Names a call at one node: how often the node has started, and a counter.
type Id = (u64, u64);

/// A number, the proposer's index, and how often the proposer has started.
type Ballot = [u64; 3];

/// The keys of one group, and each client's last request with an id.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Table {
    values: BTreeMap<String, String>,
    clients: BTreeMap<u64, (u64, Response)>,
}

impl Table {
    fn get(&self, key: &str) -> Option<String> {
        self.values.get(key).cloned()
    }

    fn set(&mut self, key: &str, value: Option<String>) {
        match value {
            Some(value) => self.values.insert(key.to_string(), value),
            None => self.values.remove(key),
        };
    }

    /// Returns the new value, unless the increment is rejected.
    fn increment(&mut self, key: &str, amount: i64) -> Option<String> {
        let old: i64 = match self.values.get(key) {
            Some(text) => text.parse().ok()?,
            None => 0,
        };
        self.set(key, Some(old.checked_add(amount)?.to_string()));
        self.get(key)
    }

    /// The response to this request, if it is a retry.
    fn earlier_response(&self, (client, number): RequestId) -> Option<Response> {
        match self.clients.get(&client) {
            Some((last, response)) if *last == number => Some(response.clone()),
            Some((last, _)) if *last > number => Some(Response::Expired),
            _ => None,
        }
    }

    fn once(&mut self, id: RequestId, run: impl FnOnce(&mut Table) -> Response) -> Response {
        if let Some(response) = self.earlier_response(id) {
            return response;
        }
        let response = run(self);
        self.clients.insert(id.0, (id.1, response.clone()));
        response
    }

    /// Executes a request for one key. A plain write has no effect unless its call `is_new`.
    fn execute(&mut self, request: &Request, is_new: bool, token: Token) -> Response {
        let (key, value, response) = match request {
            Request::Put(key, value) => (key, Some(value.clone()), Response::Done),
            Request::Delete(key) => (key, None, Response::Done),
            Request::SessionWrite(key, value) => (key, value.clone(), Response::Token(token)),
            Request::Get(key) => return Response::Value(self.get(key)),
            Request::Swap(id, key, old, new) => {
                return self.once(*id, |table| {
                    if table.get(key) != *old {
                        return Response::Rejected;
                    }
                    table.set(key, Some(new.clone()));
                    Response::Done
                });
            }
            Request::Increment(id, key, amount) => {
                return self.once(*id, |table| match table.increment(key, *amount) {
                    Some(sum) => Response::Value(Some(sum)),
                    None => Response::Rejected,
                });
            }
            _ => return Response::Rejected,
        };
        if is_new {
            self.set(key, value);
        }
        response
    }

    /// Answers a stale read, if this table, whose token is `own`, is new enough.
    fn read_stale(&self, request: &Request, own: Token) -> Option<Response> {
        match request {
            Request::GetStale(key) => Some(Response::Value(self.get(key))),
            Request::SessionRead(key, token) if own >= *token => {
                Some(Response::ValueAndToken(self.get(key), own))
            }
            _ => None,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Shard {
    ballot: Ballot,
    table: Table,
    /// Each node's last executed call. A node always proposes all its open calls, in order.
    executed: BTreeMap<NodeId, Id>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, Shard),
    Accept(Shard),
    Accepted(Ballot),
    Refused { ballot: Ballot, promised: Ballot },
    Chosen(Shard),
    ReadStale(Vec<(Id, Request)>),
    Results(Vec<(Id, Response)>),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Tick,
    /// Start another round for this group.
    Propose(usize),
}

#[derive(Debug)]
struct OpenCall {
    call: Call,
    group: usize,
    request: Request,
}

#[derive(Debug, Default)]
struct Round {
    ballot: Ballot,
    accepting: bool,
    heard: BTreeSet<NodeId>,
    shard: Shard,
    results: Vec<(Id, Response)>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Saved {
    promised: Ballot,
    accepted: Shard,
    chosen: Shard,
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    counter: u64,
    saved: Saved,
    open: BTreeMap<Id, OpenCall>,
    /// The highest ballot number that this node has used or seen.
    highest: u64,
    /// For each group at which this node is proposing, how often it has been refused.
    refusals: BTreeMap<usize, u64>,
    rounds: BTreeMap<usize, Round>,
    /// For how many ticks this node has not learned whether its accepted shard was chosen.
    unsure: u64,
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

fn is_stale_read(request: &Request) -> bool {
    matches!(request, Request::GetStale(_) | Request::SessionRead(..))
}

fn group_for(ctx: &Context<Database>, request: &Request) -> usize {
    match request {
        Request::Get(key)
        | Request::Put(key, _)
        | Request::Delete(key)
        | Request::GetStale(key)
        | Request::SessionWrite(key, _)
        | Request::SessionRead(key, _)
        | Request::Swap(_, key, ..)
        | Request::Increment(_, key, _) => group_of(ctx, key),
        Request::Transaction(..) => 0,
    }
}

impl Database {
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.disk().write("saved", &self.saved);
        ctx.disk().sync();
    }

    fn answer(&mut self, ctx: &mut Context<Self>, results: Vec<(Id, Response)>) {
        for (id, response) in results {
            if let Some(open) = self.open.remove(&id) {
                ctx.reply(open.call, response);
            }
        }
    }

    /// The open calls for a group: either the stale reads, or all others.
    fn calls(&self, group: usize, stale: bool) -> Vec<(Id, Request)> {
        self.open
            .iter()
            .filter(|(_, open)| open.group == group && is_stale_read(&open.request) == stale)
            .map(|(id, open)| (*id, open.request.clone()))
            .collect()
    }

    fn propose_if_idle(&mut self, ctx: &mut Context<Self>, group: usize) {
        if !self.refusals.contains_key(&group) {
            self.propose(ctx, group);
        }
    }

    fn propose(&mut self, ctx: &mut Context<Self>, group: usize) {
        // A node that has lost often takes larger steps, so that it gets its turn.
        let refusals = *self.refusals.entry(group).or_default();
        self.highest = self.highest.max(self.saved.promised[0]) + 1 + refusals;
        let ballot = [self.highest, ctx.id().index() as u64, self.starts];
        let round = Round {
            ballot,
            ..Round::default()
        };
        self.rounds.insert(group, round);
        send_to_group(ctx, group, Message::Prepare(ballot));
        let wait = ctx.random().within(250..400);
        ctx.set_timer(ms(wait), Timer::Propose(group));
    }

    fn on_promise(&mut self, ctx: &mut Context<Self>, from: NodeId, ballot: Ballot, shard: Shard) {
        let group = from.index() / 3;
        let calls = self.calls(group, false);
        let Some(round) = self.rounds.get_mut(&group) else {
            return;
        };
        if round.ballot != ballot || round.accepting {
            return;
        }
        if shard.ballot > round.shard.ballot {
            round.shard = shard;
        }
        round.heard.insert(from);
        if !is_majority(ctx, round.heard.len()) {
            return;
        }
        for (id, request) in calls {
            let last = round.shard.executed.entry(ctx.id()).or_default();
            let is_new = id > *last;
            *last = id.max(*last);
            let response = round.shard.table.execute(&request, is_new, ballot.to_vec());
            round.results.push((id, response));
        }
        round.shard.ballot = ballot;
        round.accepting = true;
        round.heard.clear();
        send_to_group(ctx, group, Message::Accept(round.shard.clone()));
    }

    fn on_accepted(&mut self, ctx: &mut Context<Self>, from: NodeId, ballot: Ballot) {
        let group = from.index() / 3;
        let Some(round) = self.rounds.get_mut(&group).filter(|r| r.ballot == ballot) else {
            return;
        };
        round.heard.insert(from);
        if !is_majority(ctx, round.heard.len()) {
            return;
        }
        let round = self.rounds.remove(&group).unwrap();
        self.refusals.remove(&group);
        ctx.cancel_timer(Timer::Propose(group));
        send_to_group(ctx, group, Message::Chosen(round.shard));
        self.answer(ctx, round.results);
        if !self.calls(group, false).is_empty() {
            self.propose(ctx, group);
        }
    }

    fn on_refused(&mut self, ctx: &mut Context<Self>, from: NodeId, ballot: Ballot) {
        let group = from.index() / 3;
        if self.rounds.get(&group).is_none_or(|r| r.ballot != ballot) {
            return;
        }
        self.rounds.remove(&group);
        let refusals = self.refusals.entry(group).or_default();
        *refusals += 1;
        // One refusal may only mean that the ballot was old. A second one means competition.
        let wait = if *refusals % 2 == 1 {
            1
        } else {
            ctx.random().within(5..(*refusals * 60).min(1000))
        };
        ctx.set_timer(ms(wait), Timer::Propose(group));
    }

    fn on_tick(&mut self, ctx: &mut Context<Self>) {
        send_to_mates(ctx, Message::Chosen(self.saved.chosen.clone()));
        let groups: BTreeSet<usize> = self.open.values().map(|open| open.group).collect();
        for group in groups {
            let reads = self.calls(group, true);
            if !reads.is_empty() {
                send_to_group(ctx, group, Message::ReadStale(reads));
            }
        }
        // The proposer may have crashed after its reply. A round without calls settles the matter.
        if self.saved.accepted.ballot > self.saved.chosen.ballot {
            self.unsure += 1;
            if self.unsure > 5 {
                self.propose_if_idle(ctx, own_group(ctx));
            }
        }
        ctx.set_timer(ms(100), Timer::Tick);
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
        ctx.set_timer(ms(100), Timer::Tick);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        let group = group_for(ctx, &request);
        if is_stale_read(&request) {
            send_to_group(ctx, group, Message::ReadStale(vec![(id, request.clone())]));
        } else {
            self.propose_if_idle(ctx, group);
        }
        self.open.insert(
            id,
            OpenCall {
                call,
                group,
                request,
            },
        );
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        let promised = self.saved.promised;
        match message {
            Message::Prepare(ballot) | Message::Accept(Shard { ballot, .. })
                if ballot < promised =>
            {
                ctx.send(from, Message::Refused { ballot, promised });
            }
            Message::Prepare(ballot) => {
                self.saved.promised = ballot;
                self.save(ctx);
                ctx.send(from, Message::Promise(ballot, self.saved.accepted.clone()));
            }
            Message::Accept(shard) => {
                self.saved.promised = shard.ballot;
                self.saved.accepted = shard;
                self.save(ctx);
                ctx.send(from, Message::Accepted(self.saved.promised));
            }
            Message::Promise(ballot, shard) => self.on_promise(ctx, from, ballot, shard),
            Message::Accepted(ballot) => self.on_accepted(ctx, from, ballot),
            Message::Refused { ballot, promised } => {
                self.highest = self.highest.max(promised[0]);
                self.on_refused(ctx, from, ballot);
            }
            Message::Chosen(shard) => {
                if shard.ballot > self.saved.chosen.ballot {
                    self.saved.chosen = shard;
                    self.unsure = 0;
                    self.save(ctx);
                }
            }
            Message::ReadStale(reads) => {
                let Shard { ballot, table, .. } = &self.saved.chosen;
                let mut results = Vec::new();
                for (id, request) in reads {
                    if let Some(response) = table.read_stale(&request, ballot.to_vec()) {
                        results.push((id, response));
                    }
                }
                ctx.send(from, Message::Results(results));
            }
            Message::Results(results) => self.answer(ctx, results),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Tick => self.on_tick(ctx),
            Timer::Propose(group) => self.propose(ctx, group),
        }
    }
}
