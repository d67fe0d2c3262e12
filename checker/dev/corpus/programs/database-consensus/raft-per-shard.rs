//! One Raft log per fixed group of three nodes, with snapshots and read-index reads.
//!
//! The called node offers a request to the key's group until it has a response. Writes are evaluated when they are
//! applied, and the state machine recognizes repeated ones. A `Get` waits for a round of heartbeats instead of a log
//! entry. Any member serves stale reads from its applied state, and a token is a log position. Every 64 entries, a
//! snapshot replaces the applied part of the log.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, RequestId, Response};

const SNAPSHOT_EVERY: usize = 64;
const HEARTBEAT_MS: u64 = 100;
const ELECTION_MS: u64 = 350;
const RETRY_MS: u64 = 200;

type Ctx<'a> = Context<'a, Database>;
/// Names a call at one node: how often the node has started, and a number within that life.
type Ticket = (u64, u64);

fn group_count(ctx: &Ctx) -> usize {
    (ctx.peers().len() + 1).div_ceil(3)
}

fn group_of(ctx: &Ctx, key: &str) -> usize {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    (hasher.finish() % group_count(ctx) as u64) as usize
}

fn members(ctx: &Ctx, group: usize) -> Vec<NodeId> {
    let end = (3 * group + 3).min(ctx.peers().len() + 1);
    (3 * group..end).map(NodeId::new).collect()
}

/// The other members of this node's group. With any one of them, it is a majority.
fn partners(ctx: &Ctx) -> Vec<NodeId> {
    let mut nodes = members(ctx, ctx.id().index() / 3);
    nodes.retain(|node| *node != ctx.id());
    nodes
}

fn add(value: Option<&String>, amount: i64) -> Option<String> {
    let old: i64 = value.map_or(Some(0), |text| text.parse().ok())?;
    Some(old.checked_add(amount)?.to_string())
}

/// A request on its way through a group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Job {
    origin: NodeId,
    ticket: Ticket,
    /// The origin's calls to this group with lower tickets are over.
    floor: Ticket,
    request: Request,
}

/// Which writes of one origin must not run anymore.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Window {
    floor: Ticket,
    done: BTreeSet<Ticket>,
}

impl Window {
    fn admit(&mut self, job: &Job) -> bool {
        self.floor = self.floor.max(job.floor);
        self.done.retain(|ticket| *ticket >= self.floor);
        job.ticket >= self.floor && self.done.insert(job.ticket)
    }
}

#[derive(Debug)]
struct Pending {
    call: Call,
    group: usize,
    job: Job,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Machine {
    applied: usize,
    table: BTreeMap<String, String>,
    clients: BTreeMap<u64, (u64, Response)>,
    windows: BTreeMap<NodeId, Window>,
}

impl Machine {
    fn set(&mut self, key: &str, value: Option<String>) {
        match value {
            Some(value) => self.table.insert(key.to_owned(), value),
            None => self.table.remove(key),
        };
    }

    fn write(&mut self, job: &Job, key: &str, value: Option<String>) {
        if self.windows.entry(job.origin).or_default().admit(job) {
            self.set(key, value);
        }
    }

    fn recall(&self, (client, number): RequestId) -> Option<Response> {
        let (last, response) = self.clients.get(&client)?;
        if number == *last {
            return Some(response.clone());
        }
        (number < *last).then_some(Response::Expired)
    }

    fn once(&mut self, id: RequestId, run: impl FnOnce(&mut Self) -> Response) -> Response {
        self.recall(id).unwrap_or_else(|| {
            let response = run(self);
            self.clients.insert(id.0, (id.1, response.clone()));
            response
        })
    }

    /// Answers a stale read, if this copy is recent enough.
    fn read_stale(&self, request: &Request) -> Option<Response> {
        let position = self.applied as u64;
        match request {
            Request::GetStale(key) => Some(Response::Value(self.table.get(key).cloned())),
            Request::SessionRead(key, token) if token.iter().all(|seen| *seen <= position) => Some(
                Response::ValueAndToken(self.table.get(key).cloned(), vec![position]),
            ),
            _ => None,
        }
    }

    fn execute(&mut self, job: &Job) -> Response {
        match &job.request {
            Request::Get(key) => Response::Value(self.table.get(key).cloned()),
            Request::Put(key, value) => {
                self.write(job, key, Some(value.clone()));
                Response::Done
            }
            Request::Delete(key) => {
                self.write(job, key, None);
                Response::Done
            }
            Request::SessionWrite(key, value) => {
                self.write(job, key, value.clone());
                Response::Token(vec![self.applied as u64])
            }
            Request::Swap(id, key, old, new) => self.once(*id, |machine| {
                if machine.table.get(key) != old.as_ref() {
                    return Response::Rejected;
                }
                machine.set(key, Some(new.clone()));
                Response::Done
            }),
            Request::Increment(id, key, amount) => self.once(*id, |machine| {
                let Some(sum) = add(machine.table.get(key), *amount) else {
                    return Response::Rejected;
                };
                machine.set(key, Some(sum.clone()));
                Response::Value(Some(sum))
            }),
            _ => Response::Rejected,
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Entry {
    term: u64,
    job: Option<Job>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Submit(Job),
    Answer(Ticket, Response),
    Raft(u64, Raft),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Raft {
    Elect {
        last: (u64, usize),
    },
    Vote,
    Append {
        after: usize,
        after_term: u64,
        entries: Vec<Entry>,
        commit: usize,
        round: u64,
    },
    Snapshot {
        last_term: u64,
        machine: Machine,
        round: u64,
    },
    Matched {
        index: usize,
        round: u64,
    },
    Mismatch {
        commit: usize,
    },
    Outdated,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Election,
    Heartbeat,
    Retry(Ticket),
}

#[derive(Debug, Default)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader(Leader),
}

#[derive(Debug, Default)]
struct Leader {
    /// The last index sent to each follower.
    sent: BTreeMap<NodeId, usize>,
    /// The latest round of messages, and the latest that a follower has answered.
    round: u64,
    confirmed: u64,
    /// Reads, each with the round that it waits for.
    reads: Vec<(u64, Job)>,
}

#[derive(Debug, Default)]
pub struct Database {
    term: u64,
    vote: Option<NodeId>,
    role: Role,
    /// The index and term of the snapshot's last entry.
    base: usize,
    base_term: u64,
    log: Vec<Entry>,
    machine: Machine,
    ticket: Ticket,
    pending: BTreeMap<Ticket, Pending>,
}

/// The called node's part.
impl Database {
    fn begin_life(&mut self, ctx: &mut Ctx) {
        let life = ctx.disk().read::<u64>("life").unwrap_or(0) + 1;
        ctx.disk().write("life", &life);
        ctx.disk().sync();
        self.ticket = (life, 0);
    }

    fn open(&mut self, ctx: &mut Ctx, call: Call, group: usize, request: Request) {
        self.ticket.1 += 1;
        let ticket = self.ticket;
        let oldest = self.pending.values().find(|open| {
            open.group == group && !matches!(open.job.request, Request::SessionRead(..))
        });
        let floor = oldest.map_or(ticket, |open| open.job.ticket);
        let job = Job {
            origin: ctx.id(),
            ticket,
            floor,
            request,
        };
        self.pending.insert(ticket, Pending { call, group, job });
        self.submit(ctx, ticket);
    }

    /// Offers a call to every member of its group, beginning with this node.
    fn submit(&mut self, ctx: &mut Ctx, ticket: Ticket) {
        let Some(pending) = self.pending.get(&ticket) else {
            return;
        };
        let (nodes, job) = (members(ctx, pending.group), pending.job.clone());
        if nodes.contains(&ctx.id()) {
            self.serve(ctx, job.clone());
        }
        if self.pending.contains_key(&ticket) {
            for node in nodes {
                if node != ctx.id() {
                    ctx.send(node, Message::Submit(job.clone()));
                }
            }
            ctx.set_timer(ms(RETRY_MS), Timer::Retry(ticket));
        }
    }

    fn answer(&mut self, ctx: &mut Ctx, origin: NodeId, ticket: Ticket, response: Response) {
        if origin != ctx.id() {
            ctx.send(origin, Message::Answer(ticket, response));
        } else if let Some(pending) = self.pending.remove(&ticket) {
            ctx.cancel_timer(Timer::Retry(ticket));
            ctx.reply(pending.call, response);
        }
    }
}

/// A group member's part.
impl Database {
    fn end(&self) -> usize {
        self.base + self.log.len()
    }

    fn term_at(&self, index: usize) -> Option<u64> {
        match index.checked_sub(self.base)? {
            0 => Some(self.base_term),
            offset => self.log.get(offset - 1).map(|entry| entry.term),
        }
    }

    fn last(&self) -> (u64, usize) {
        let term = self.log.last().map_or(self.base_term, |entry| entry.term);
        (term, self.end())
    }

    fn send(&self, ctx: &mut Ctx, to: NodeId, message: Raft) {
        ctx.send(to, Message::Raft(self.term, message));
    }

    fn set_term(&mut self, ctx: &mut Ctx, term: u64, vote: Option<NodeId>) {
        (self.term, self.vote) = (term, vote);
        ctx.disk().write("term", &(term, vote));
        ctx.disk().sync();
    }

    fn postpone_election(ctx: &mut Ctx) {
        let wait = ELECTION_MS + ctx.random().below(ELECTION_MS);
        ctx.set_timer(ms(wait), Timer::Election);
    }

    fn campaign(&mut self, ctx: &mut Ctx) {
        self.set_term(ctx, self.term + 1, Some(ctx.id()));
        self.role = Role::Candidate;
        for node in partners(ctx) {
            self.send(ctx, node, Raft::Elect { last: self.last() });
        }
        if ctx.peers().is_empty() {
            self.lead(ctx);
        }
    }

    fn lead(&mut self, ctx: &mut Ctx) {
        let sent = partners(ctx)
            .into_iter()
            .map(|node| (node, self.end()))
            .collect();
        self.role = Role::Leader(Leader {
            sent,
            ..Leader::default()
        });
        ctx.set_timer(ms(HEARTBEAT_MS), Timer::Heartbeat);
        self.propose(ctx, None);
    }

    fn serve(&mut self, ctx: &mut Ctx, job: Job) {
        if let Some(response) = self.machine.read_stale(&job.request) {
            return self.answer(ctx, job.origin, job.ticket, response);
        }
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        match job.request {
            Request::SessionRead(..) => {}
            Request::Get(_) => {
                if leader.reads.iter().all(|(_, read)| *read != job) {
                    leader.reads.push((leader.round + 1, job));
                    self.start_round(ctx);
                }
            }
            _ => {
                let open = &self.log[self.machine.applied - self.base..];
                if open.iter().all(|entry| entry.job.as_ref() != Some(&job)) {
                    self.propose(ctx, Some(job));
                }
            }
        }
    }

    fn propose(&mut self, ctx: &mut Ctx, job: Option<Job>) {
        let entry = Entry {
            term: self.term,
            job,
        };
        ctx.disk().append("log", &entry);
        ctx.disk().sync();
        self.log.push(entry);
        self.start_round(ctx);
    }

    fn start_round(&mut self, ctx: &mut Ctx) {
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        leader.round += 1;
        let round = leader.round;
        for node in partners(ctx) {
            self.replicate(ctx, node);
        }
        if ctx.peers().is_empty() {
            self.on_matched(ctx, self.end(), round);
        }
    }

    fn replicate(&mut self, ctx: &mut Ctx, to: NodeId) {
        let (end, commit) = (self.end(), self.machine.applied);
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        let (after, round) = (leader.sent[&to], leader.round);
        leader
            .sent
            .insert(to, if after < self.base { commit } else { end });
        let message = match self.term_at(after) {
            Some(after_term) => Raft::Append {
                after,
                after_term,
                entries: self.log[after - self.base..].to_vec(),
                commit,
                round,
            },
            None => Raft::Snapshot {
                last_term: self.applied_term(),
                machine: self.machine.clone(),
                round,
            },
        };
        self.send(ctx, to, message);
    }

    fn applied_term(&self) -> u64 {
        self.term_at(self.machine.applied)
            .expect("the log reaches the last applied entry")
    }

    fn on_matched(&mut self, ctx: &mut Ctx, index: usize, round: u64) {
        if matches!(self.role, Role::Leader(_)) && self.term_at(index) == Some(self.term) {
            self.commit(ctx, index);
        }
        let current = self.applied_term() == self.term;
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        leader.confirmed = leader.confirmed.max(round);
        let reads = std::mem::take(&mut leader.reads).into_iter();
        let (ready, waiting) = reads.partition(|read| current && read.0 <= leader.confirmed);
        leader.reads = waiting;
        for (_, job) in ready {
            let response = self.machine.execute(&job);
            self.answer(ctx, job.origin, job.ticket, response);
        }
    }

    fn commit(&mut self, ctx: &mut Ctx, index: usize) {
        if index <= self.machine.applied {
            return;
        }
        // A node that restarts alone must know how much of its log stale reads may see.
        ctx.disk().write("commit", &index);
        ctx.disk().sync();
        while self.machine.applied < index {
            let job = self.log[self.machine.applied - self.base].job.clone();
            self.machine.applied += 1;
            let Some(job) = job else { continue };
            let response = self.machine.execute(&job);
            if matches!(self.role, Role::Leader(_)) {
                self.answer(ctx, job.origin, job.ticket, response);
            }
        }
        if index - self.base >= SNAPSHOT_EVERY {
            self.compact(ctx, self.applied_term());
        }
    }

    /// Makes the machine the new snapshot, and keeps the entries that continue it.
    fn compact(&mut self, ctx: &mut Ctx, last_term: u64) {
        let index = self.machine.applied;
        if self.term_at(index) == Some(last_term) {
            self.log.drain(..index - self.base);
        } else {
            self.log.clear();
        }
        (self.base, self.base_term) = (index, last_term);
        ctx.disk().write("snapshot", &(last_term, &self.machine));
        ctx.disk().write("commit", &index);
        ctx.disk().write("log", &self.log);
        ctx.disk().sync();
    }

    fn store(&mut self, ctx: &mut Ctx, after: usize, entries: Vec<Entry>) {
        let mut changed = false;
        for (index, entry) in (after + 1..).zip(entries) {
            if index > self.machine.applied && self.term_at(index) != Some(entry.term) {
                let kept = index - self.base - 1;
                ctx.disk().truncate("log", kept);
                ctx.disk().append("log", &entry);
                self.log.truncate(kept);
                self.log.push(entry);
                changed = true;
            }
        }
        if changed {
            ctx.disk().sync();
        }
    }

    fn on_raft(&mut self, ctx: &mut Ctx, from: NodeId, term: u64, message: Raft) {
        if term < self.term {
            return self.send(ctx, from, Raft::Outdated);
        }
        if term > self.term {
            self.set_term(ctx, term, None);
            self.role = Role::Follower;
        }
        match message {
            Raft::Elect { last } => {
                if self.vote.is_none_or(|node| node == from) && last >= self.last() {
                    self.set_term(ctx, term, Some(from));
                    Self::postpone_election(ctx);
                    self.send(ctx, from, Raft::Vote);
                }
            }
            Raft::Vote => {
                if matches!(self.role, Role::Candidate) {
                    self.lead(ctx);
                }
            }
            Raft::Append {
                after,
                after_term,
                entries,
                commit,
                round,
            } => {
                self.role = Role::Follower;
                Self::postpone_election(ctx);
                if after > self.base && self.term_at(after) != Some(after_term) {
                    let commit = self.machine.applied;
                    return self.send(ctx, from, Raft::Mismatch { commit });
                }
                let index = after + entries.len();
                self.store(ctx, after, entries);
                self.commit(ctx, commit.min(index));
                self.send(ctx, from, Raft::Matched { index, round });
            }
            Raft::Snapshot {
                last_term,
                machine,
                round,
            } => {
                self.role = Role::Follower;
                Self::postpone_election(ctx);
                let index = machine.applied;
                if index > self.machine.applied {
                    self.machine = machine;
                    self.compact(ctx, last_term);
                }
                self.send(ctx, from, Raft::Matched { index, round });
            }
            Raft::Matched { index, round } => self.on_matched(ctx, index, round),
            Raft::Mismatch { commit } => {
                if let Role::Leader(leader) = &mut self.role {
                    leader.sent.insert(from, commit);
                    self.replicate(ctx, from);
                }
            }
            Raft::Outdated => {}
        }
    }
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.begin_life(ctx);
        (self.term, self.vote) = ctx.disk().read("term").unwrap_or_default();
        (self.base_term, self.machine) = ctx.disk().read("snapshot").unwrap_or_default();
        self.base = self.machine.applied;
        self.log = ctx.disk().read_from("log", 0);
        let commit = ctx.disk().read("commit").unwrap_or(0);
        self.commit(ctx, commit);
        if ctx.peers().is_empty() {
            self.campaign(ctx);
        } else {
            Self::postpone_election(ctx);
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let group = match &request {
            Request::Get(key)
            | Request::Put(key, _)
            | Request::Delete(key)
            | Request::GetStale(key)
            | Request::SessionWrite(key, _)
            | Request::SessionRead(key, _)
            | Request::Swap(_, key, ..)
            | Request::Increment(_, key, _) => group_of(ctx, key),
            Request::Transaction(..) => return,
        };
        self.open(ctx, call, group, request);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Submit(job) => self.serve(ctx, job),
            Message::Answer(ticket, response) => self.answer(ctx, ctx.id(), ticket, response),
            Message::Raft(term, message) => self.on_raft(ctx, from, term, message),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        let leading = matches!(self.role, Role::Leader(_));
        match timer {
            Timer::Election => {
                Self::postpone_election(ctx);
                if !leading {
                    self.campaign(ctx);
                }
            }
            Timer::Heartbeat => {
                if leading {
                    ctx.set_timer(ms(HEARTBEAT_MS), Timer::Heartbeat);
                    self.start_round(ctx);
                }
            }
            Timer::Retry(ticket) => self.submit(ctx, ticket),
        }
    }
}
