//! Each group of three nodes elects a leader, which replicates whole states instead of a log. Group
//! 0 also runs all transactions: it locks their shards, decides, and unlocks the shards with the
//! new values.
//!
//! Waste: the whole cluster runs one transaction at a time, which locks whole shards. Every change,
//! every Get and every heartbeat (50 ms) sends two copies of the whole shard, and every change
//! saves both. Calls go to all members of a group.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, RequestId, Response, Step, Token};

/// Names a call at one node: how often the node has started, and a counter.
type Id = (u64, u64);

type Values = BTreeMap<String, Option<String>>;

/// Messages that may be sent once the state that they come from is committed.
type Outbox = Vec<(NodeId, Message)>;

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

/// What a group can be asked to do. Repeating any of these is harmless.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Input {
    /// `oldest` is the node's oldest call that still waits for this group's leader.
    Call {
        node: NodeId,
        id: Id,
        oldest: Id,
        request: Request,
    },
    Lock {
        number: u64,
        keys: Vec<String>,
    },
    Locked {
        number: u64,
        group: usize,
        values: Values,
    },
    Unlock {
        number: u64,
        values: Values,
    },
    Unlocked {
        number: u64,
        group: usize,
    },
}

impl Input {
    fn call(&self) -> Option<(NodeId, Id)> {
        match self {
            Input::Call { node, id, .. } => Some((*node, *id)),
            _ => None,
        }
    }
}

/// The transaction that group 0 is running.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Running {
    id: RequestId,
    steps: Vec<Step>,
    /// The groups that have not answered in this phase.
    missing: BTreeSet<usize>,
    /// The values of its keys: the old ones at first, and the final ones once there is a response.
    table: Table,
    response: Option<Response>,
}

fn key_of(step: &Step) -> &String {
    match step {
        Step::Get(key)
        | Step::Put(key, _)
        | Step::Delete(key)
        | Step::Increment(key, _)
        | Step::Expect(key, _) => key,
    }
}

fn groups_of(ctx: &Context<Database>, steps: &[Step]) -> BTreeSet<usize> {
    steps
        .iter()
        .map(|step| group_of(ctx, key_of(step)))
        .collect()
}

fn look_up(table: &Table, keys: &[String]) -> Values {
    keys.iter()
        .map(|key| (key.clone(), table.get(key)))
        .collect()
}

fn post(ctx: &Context<Database>, out: &mut Outbox, group: usize, input: Input) {
    for member in members(ctx, group) {
        out.push((member, Message::Inputs(vec![input.clone()])));
    }
}

impl Running {
    fn decide(&mut self) -> Response {
        let mut table = self.table.clone();
        let mut results = Vec::new();
        for step in &self.steps {
            match step {
                Step::Get(_) => {}
                Step::Put(key, value) => table.set(key, Some(value.clone())),
                Step::Delete(key) => table.set(key, None),
                Step::Increment(key, amount) => {
                    if table.increment(key, *amount).is_none() {
                        return Response::Rejected;
                    }
                }
                Step::Expect(key, value) => {
                    if table.get(key) != *value {
                        return Response::Rejected;
                    }
                }
            }
            results.push(table.get(key_of(step)));
        }
        self.table = table;
        Response::Values(results)
    }
}

/// Everything that a group replicates.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct State {
    term: u64,
    index: u64,
    table: Table,
    /// For each node: the id below which all calls are over, and the later ones that were executed.
    executed: BTreeMap<NodeId, (Id, BTreeSet<Id>)>,
    /// Whether a transaction holds this whole shard.
    locked: bool,
    /// The number of the last transaction that has unlocked it.
    finished: u64,
    /// In group 0: the number of the newest transaction.
    started: u64,
    running: Option<Running>,
}

impl State {
    fn position(&self) -> (u64, u64) {
        (self.term, self.index)
    }

    /// Asks the groups for which the running transaction waits.
    fn ask_groups(&self, ctx: &Context<Database>, out: &mut Outbox) {
        let Some(running) = &self.running else {
            return;
        };
        let number = self.started;
        for &group in &running.missing {
            let mut keys: Vec<String> = running.steps.iter().map(key_of).cloned().collect();
            keys.retain(|key| group_of(ctx, key) == group);
            let input = match running.response {
                None => Input::Lock { number, keys },
                Some(_) => Input::Unlock {
                    number,
                    values: look_up(&running.table, &keys),
                },
            };
            post(ctx, out, group, input);
        }
    }

    /// Returns a transaction's response if it is over. Otherwise starts it, unless one is running.
    fn transact(
        &mut self,
        ctx: &Context<Database>,
        id: RequestId,
        steps: &[Step],
        out: &mut Outbox,
    ) -> Option<Response> {
        if steps.is_empty() {
            return Some(Response::Values(Vec::new()));
        }
        let response = self.table.earlier_response(id);
        if response.is_none() && self.running.is_none() {
            self.started += 1;
            self.running = Some(Running {
                id,
                steps: steps.to_vec(),
                missing: groups_of(ctx, steps),
                ..Running::default()
            });
            self.ask_groups(ctx, out);
        }
        response
    }

    /// Returns false if the input has to wait.
    fn apply(&mut self, ctx: &Context<Database>, input: Input, out: &mut Outbox) -> bool {
        match input {
            Input::Call {
                node,
                id,
                oldest,
                request,
            } => {
                let response = if let Request::Transaction(request_id, steps) = &request {
                    self.transact(ctx, *request_id, steps, out)
                } else if self.locked {
                    None
                } else {
                    let (floor, ids) = self.executed.entry(node).or_default();
                    *floor = oldest.max(*floor);
                    ids.retain(|old| *old >= *floor);
                    if id < *floor {
                        return true;
                    }
                    let is_new = ids.insert(id);
                    Some(self.table.execute(&request, is_new, vec![self.index + 1]))
                };
                let Some(response) = response else {
                    return false;
                };
                out.push((node, Message::Results(vec![(id, response)])));
            }
            Input::Lock { number, keys } => {
                if number > self.finished {
                    self.locked = true;
                    let locked = Input::Locked {
                        number,
                        group: own_group(ctx),
                        values: look_up(&self.table, &keys),
                    };
                    post(ctx, out, 0, locked);
                }
            }
            Input::Locked {
                number,
                group,
                values,
            } => {
                if let Some(running) = &mut self.running
                    && number == self.started
                    && running.response.is_none()
                {
                    for (key, value) in values {
                        running.table.set(&key, value);
                    }
                    running.missing.remove(&group);
                    if running.missing.is_empty() {
                        running.response = Some(running.decide());
                        running.missing = groups_of(ctx, &running.steps);
                        self.ask_groups(ctx, out);
                    }
                }
            }
            Input::Unlock { number, values } => {
                if number > self.finished {
                    for (key, value) in values {
                        self.table.set(&key, value);
                    }
                    self.finished = number;
                    self.locked = false;
                }
                let group = own_group(ctx);
                post(ctx, out, 0, Input::Unlocked { number, group });
            }
            Input::Unlocked { number, group } => {
                if let Some(running) = &mut self.running
                    && number == self.started
                    && let Some(response) = running.response.clone()
                {
                    running.missing.remove(&group);
                    if running.missing.is_empty() {
                        self.table.once(running.id, |_| response);
                        self.running = None;
                    }
                }
            }
        }
        true
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    Inputs(Vec<Input>),
    Results(Vec<(Id, Response)>),
    /// A message within a group, with the sender's term.
    Group(u64, Content),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Content {
    RequestVote((u64, u64)),
    Vote,
    Replicate {
        latest: Box<State>,
        committed: Box<State>,
    },
    Stored(u64),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Election,
    Heartbeat,
    Retry,
}

#[derive(Debug, Default, PartialEq)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug)]
struct OpenCall {
    call: Call,
    group: usize,
    request: Request,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Saved {
    term: u64,
    voted_for: Option<NodeId>,
    latest: State,
    committed: State,
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    counter: u64,
    saved: Saved,
    role: Role,
    /// Who has voted for this candidate, or has stored this leader's latest state.
    heard: BTreeSet<NodeId>,
    inbox: Vec<Input>,
    outbox: Outbox,
    open: BTreeMap<Id, OpenCall>,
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

fn restart_election_timer(ctx: &mut Context<Database>) {
    let wait = ctx.random().within(200..450);
    ctx.set_timer(ms(wait), Timer::Election);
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

    fn input_for(&self, node: NodeId, id: Id) -> Input {
        let open = &self.open[&id];
        let oldest = self
            .open
            .iter()
            .find(|(_, other)| other.group == open.group && !is_stale_read(&other.request))
            .map_or(id, |(id, _)| *id);
        Input::Call {
            node,
            id,
            oldest,
            request: open.request.clone(),
        }
    }

    fn is_committed(&self) -> bool {
        self.saved.latest.position() == self.saved.committed.position()
    }

    fn replicate(&self, ctx: &mut Context<Self>) {
        let content = Content::Replicate {
            latest: Box::new(self.saved.latest.clone()),
            committed: Box::new(self.saved.committed.clone()),
        };
        send_to_mates(ctx, Message::Group(self.saved.term, content));
    }

    /// Gives the latest state the next index, and starts to commit it.
    fn publish(&mut self, ctx: &mut Context<Self>) {
        self.saved.latest.term = self.saved.term;
        self.saved.latest.index += 1;
        self.save(ctx);
        self.heard.clear();
        self.replicate(ctx);
        let stored = Content::Stored(self.saved.latest.index);
        ctx.send(ctx.id(), Message::Group(self.saved.term, stored));
    }

    /// Computes the next state from the inbox, once the previous one is committed.
    fn work(&mut self, ctx: &mut Context<Self>) {
        if self.role != Role::Leader || !self.is_committed() {
            return;
        }
        // Calls come last, so that those that have waited longest are first after an unlock.
        self.inbox.sort_by_key(|input| input.call().is_some());
        let latest = &mut self.saved.latest;
        self.inbox
            .retain(|input| !latest.apply(ctx, input.clone(), &mut self.outbox));
        if !self.outbox.is_empty() || self.saved.latest != self.saved.committed {
            self.publish(ctx);
        }
    }

    fn on_inputs(&mut self, ctx: &mut Context<Self>, from: NodeId, inputs: Vec<Input>) {
        let mut results = Vec::new();
        for input in inputs {
            if let Input::Call { id, request, .. } = &input
                && is_stale_read(request)
            {
                let State { table, index, .. } = &self.saved.committed;
                if let Some(response) = table.read_stale(request, vec![*index]) {
                    results.push((*id, response));
                }
            } else if self.role == Role::Leader {
                let call = input.call();
                let same = |old: &Input| *old == input || (call.is_some() && old.call() == call);
                if !self.inbox.iter().any(same) {
                    self.inbox.push(input);
                }
            }
        }
        if !results.is_empty() {
            ctx.send(from, Message::Results(results));
        }
        self.work(ctx);
    }

    fn on_group(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64, content: Content) {
        if term < self.saved.term {
            return;
        }
        if term > self.saved.term {
            self.saved.term = term;
            self.saved.voted_for = None;
            self.role = Role::Follower;
            self.inbox.clear();
            self.outbox.clear();
            self.save(ctx);
        }
        match content {
            Content::RequestVote(position) => {
                let free = self.saved.voted_for.is_none_or(|node| node == from);
                if free && position >= self.saved.latest.position() {
                    self.saved.voted_for = Some(from);
                    self.save(ctx);
                    ctx.send(from, Message::Group(term, Content::Vote));
                    restart_election_timer(ctx);
                }
            }
            Content::Vote if self.role == Role::Candidate => {
                self.heard.insert(from);
                if is_majority(ctx, self.heard.len()) {
                    self.role = Role::Leader;
                    self.publish(ctx);
                    ctx.set_timer(ms(50), Timer::Heartbeat);
                }
            }
            Content::Replicate { latest, committed } => {
                self.role = Role::Follower;
                restart_election_timer(ctx);
                let stored = Content::Stored(latest.index);
                if latest.position() > self.saved.latest.position() {
                    self.saved.latest = *latest;
                    self.save(ctx);
                }
                if committed.index > self.saved.committed.index {
                    self.saved.committed = *committed;
                    self.save(ctx);
                }
                ctx.send(from, Message::Group(term, stored));
            }
            Content::Stored(index)
                if self.role == Role::Leader && index == self.saved.latest.index =>
            {
                self.heard.insert(from);
                if is_majority(ctx, self.heard.len()) && !self.is_committed() {
                    self.saved.committed = self.saved.latest.clone();
                    self.save(ctx);
                    for (to, message) in self.outbox.drain(..) {
                        ctx.send(to, message);
                    }
                    self.work(ctx);
                }
            }
            _ => {}
        }
    }

    fn retry(&self, ctx: &mut Context<Self>) {
        let mut by_group: BTreeMap<usize, Vec<Input>> = BTreeMap::new();
        for (id, open) in &self.open {
            let input = self.input_for(ctx.id(), *id);
            by_group.entry(open.group).or_default().push(input);
        }
        for (group, inputs) in by_group {
            send_to_group(ctx, group, Message::Inputs(inputs));
        }
        if self.role == Role::Leader {
            let mut out = Vec::new();
            self.saved.committed.ask_groups(ctx, &mut out);
            for (to, message) in out {
                ctx.send(to, message);
            }
        }
        ctx.set_timer(ms(150), Timer::Retry);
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
        ctx.set_timer(ms(150), Timer::Retry);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.counter += 1;
        let id = (self.starts, self.counter);
        let group = group_for(ctx, &request);
        self.open.insert(
            id,
            OpenCall {
                call,
                group,
                request,
            },
        );
        let input = self.input_for(ctx.id(), id);
        send_to_group(ctx, group, Message::Inputs(vec![input]));
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Inputs(inputs) => self.on_inputs(ctx, from, inputs),
            Message::Results(results) => self.answer(ctx, results),
            Message::Group(term, content) => self.on_group(ctx, from, term, content),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry => self.retry(ctx),
            Timer::Heartbeat => {
                if self.role == Role::Leader {
                    self.replicate(ctx);
                    ctx.set_timer(ms(50), Timer::Heartbeat);
                }
            }
            Timer::Election => {
                restart_election_timer(ctx);
                if self.role != Role::Leader {
                    self.role = Role::Candidate;
                    self.heard.clear();
                    self.saved.term += 1;
                    self.saved.voted_for = Some(ctx.id());
                    self.save(ctx);
                    let ask = Content::RequestVote(self.saved.latest.position());
                    send_to_group(ctx, own_group(ctx), Message::Group(self.saved.term, ask));
                }
            }
        }
    }
}
