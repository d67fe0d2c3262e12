//! A sharded database with leaders. A key's hash selects a group of three nodes, and each group keeps a log with Raft.
//!
//! The called node forwards each call until it has a response. A retry can put a write into the log twice, so the nodes
//! remember which writes they have applied. Reads go through the log, too. The log is never compacted.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};

const GROUP_SIZE: usize = 3;
const RETRY_AFTER: Duration = ms(100);
const HEARTBEAT: Duration = ms(100);
const ELECTION_MS: Range<u64> = 250..500;
const ENTRIES_PER_MESSAGE: usize = 64;

/// Identifies a call: the index of its node, how often that node has started, and the call's number since then.
type Id = (usize, u64, u64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Entry {
    term: u64,
    id: Id,
    request: Request,
}

/// The end of a log: the term of its last entry, and its length. A greater one is more up to date.
type LogEnd = (u64, usize);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward { id: Id, request: Request },
    Reply { id: Id, response: Response },
    Raft(u64, Raft),
}

/// The messages that carry their sender's term.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Raft {
    RequestVote(LogEnd),
    Vote,
    Append {
        after: LogEnd,
        entries: Vec<Entry>,
        committed: usize,
    },
    Accepted {
        length: usize,
    },
    Rejected {
        retry_from: usize,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(Id),
    Election,
    Heartbeat,
}

#[derive(Debug, Default)]
enum Role {
    #[default]
    Follower,
    Candidate(BTreeSet<NodeId>),
    Leader(BTreeMap<NodeId, Progress>),
}

/// How many entries a leader has sent to a follower, and how many the follower has accepted.
#[derive(Clone, Copy, Debug)]
struct Progress {
    sent: usize,
    accepted: usize,
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    calls: u64,
    waiting: BTreeMap<Id, (Call, Request)>,

    /// The other nodes that keep this node's log.
    peers: Vec<NodeId>,
    role: Role,
    term: u64,
    vote: Option<NodeId>,
    log: Vec<Entry>,
    committed: usize,

    data: BTreeMap<String, String>,
    applied_writes: BTreeSet<Id>,
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        // Messages from before a crash can still arrive, so ids must never repeat.
        self.starts = ctx.disk().read("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();

        self.peers = group(ctx, ctx.id().index() / GROUP_SIZE);
        self.peers.retain(|member| *member != ctx.id());
        (self.term, self.vote) = ctx.disk().read("term").unwrap_or_default();
        ctx.assert_monotonic("term", (), self.term);
        self.log = ctx.disk().read_from("log", 0);
        reset_election_timer(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.calls += 1;
        let id = (ctx.id().index(), self.starts, self.calls);
        self.waiting.insert(id, (call, request));
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Forward { id, request } => self.propose(ctx, id, request),
            Message::Reply { id, response } => self.answer(ctx, id, response),
            Message::Raft(term, message) => self.on_raft(ctx, from, term, message),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.forward(ctx, id),
            Timer::Election => self.campaign(ctx),
            Timer::Heartbeat => self.heartbeat(ctx),
        }
    }
}

/// Calls.
impl Database {
    fn forward(&mut self, ctx: &mut Context<Self>, id: Id) {
        let Some((_, request)) = self.waiting.get(&id).cloned() else {
            return;
        };

        ctx.set_timer(RETRY_AFTER, Timer::Retry(id));
        let (Request::Get(key) | Request::Put(key, _) | Request::Delete(key)) = &request else {
            return;
        };
        let members = group(ctx, hash(key) as usize);
        if self.is_leader() && members.contains(&ctx.id()) {
            return self.propose(ctx, id, request);
        }

        // Only the leader acts on it, so this node need not know who leads.
        for member in members {
            let request = request.clone();
            ctx.send(member, Message::Forward { id, request });
        }
    }

    fn propose(&mut self, ctx: &mut Context<Self>, id: Id, request: Request) {
        // An entry of an earlier term commits only along with a new one, so it does not count.
        let term = self.term;
        let mut uncommitted = self.log.iter().skip(self.committed);
        if !self.is_leader() || uncommitted.any(|entry| entry.id == id && entry.term == term) {
            return;
        }

        self.append(ctx, Entry { term, id, request });
        ctx.disk().sync();
        self.replicate_to_all(ctx);
        self.commit_what_a_majority_has(ctx);
    }

    fn commit(&mut self, ctx: &mut Context<Self>, length: usize) {
        while self.committed < length {
            let Entry { term, id, request } = self.log[self.committed].clone();
            self.committed += 1;
            let group = ctx.id().index() / GROUP_SIZE;
            ctx.assert_agreed("applied", (group, self.committed), (id, &request));
            let response = self.apply(id, request);

            let caller = NodeId::new(id.0);
            if caller == ctx.id() {
                self.answer(ctx, id, response);
            } else if self.is_leader() && term == self.term {
                ctx.send(caller, Message::Reply { id, response });
            }
        }
    }

    fn apply(&mut self, id: Id, request: Request) -> Response {
        let (key, value) = match request {
            Request::Get(key) => return Response::Value(self.data.get(&key).cloned()),
            Request::Put(key, value) => (key, Some(value)),
            Request::Delete(key) => (key, None),
            _ => return Response::Rejected,
        };

        if self.applied_writes.insert(id) {
            match value {
                Some(value) => self.data.insert(key, value),
                None => self.data.remove(&key),
            };
        }
        Response::Done
    }

    fn answer(&mut self, ctx: &mut Context<Self>, id: Id, response: Response) {
        if let Some((call, _)) = self.waiting.remove(&id) {
            ctx.cancel_timer(Timer::Retry(id));
            ctx.reply(call, response);
        }
    }
}

/// Terms and elections.
impl Database {
    fn on_raft(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64, message: Raft) {
        if term < self.term {
            return;
        }
        if term > self.term {
            self.role = Role::Follower;
            self.save_term(ctx, term, None);
        }

        match message {
            Raft::RequestVote(end) => self.on_request_vote(ctx, from, end),
            Raft::Vote => self.on_vote(ctx, from),
            Raft::Append {
                after,
                entries,
                committed,
            } => self.on_append(ctx, from, after, entries, committed),
            Raft::Accepted { length } => self.on_accepted(ctx, from, length),
            Raft::Rejected { retry_from } => self.on_rejected(ctx, from, retry_from),
        }
    }

    fn campaign(&mut self, ctx: &mut Context<Self>) {
        let me = ctx.id();
        self.role = Role::Candidate(BTreeSet::new());
        self.save_term(ctx, self.term + 1, Some(me));
        ctx.assert_agreed("vote", (me, self.term), me);
        ctx.record("voted for", (me, self.term));
        reset_election_timer(ctx);

        for peer in &self.peers {
            self.send(ctx, *peer, Raft::RequestVote(self.end_at(self.log.len())));
        }
        self.on_vote(ctx, me);
    }

    fn on_request_vote(&mut self, ctx: &mut Context<Self>, candidate: NodeId, end: LogEnd) {
        let is_free = self.vote.is_none_or(|vote| vote == candidate);
        if is_free && end >= self.end_at(self.log.len()) {
            self.save_term(ctx, self.term, Some(candidate));
            ctx.assert_agreed("vote", (ctx.id(), self.term), candidate);
            ctx.record("voted for", (candidate, self.term));
            reset_election_timer(ctx);
            self.send(ctx, candidate, Raft::Vote);
        }
    }

    fn on_vote(&mut self, ctx: &mut Context<Self>, voter: NodeId) {
        let Role::Candidate(votes) = &mut self.role else {
            return;
        };

        votes.insert(voter);
        if votes.len() >= self.majority() {
            let group = ctx.id().index() / GROUP_SIZE;
            ctx.assert_quorum("voted for", (ctx.id(), self.term), self.majority());
            ctx.assert_agreed("leader", (group, self.term), ctx.id());

            let progress = Progress {
                sent: self.log.len(),
                accepted: 0,
            };
            self.role = Role::Leader(self.peers.iter().map(|peer| (*peer, progress)).collect());
            self.heartbeat(ctx);
        }
    }

    fn save_term(&mut self, ctx: &mut Context<Self>, term: u64, vote: Option<NodeId>) {
        (self.term, self.vote) = (term, vote);
        ctx.assert_monotonic("term", (), self.term);
        ctx.disk().write("term", &(term, vote));
        ctx.disk().sync();
    }

    fn send(&self, ctx: &mut Context<Self>, to: NodeId, message: Raft) {
        ctx.send(to, Message::Raft(self.term, message));
    }

    fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    fn majority(&self) -> usize {
        let members = self.peers.len() + 1;
        members / 2 + 1
    }
}

/// Replication.
impl Database {
    fn heartbeat(&mut self, ctx: &mut Context<Self>) {
        if self.is_leader() {
            self.replicate_to_all(ctx);
            ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
            reset_election_timer(ctx);
        }
    }

    fn replicate_to_all(&mut self, ctx: &mut Context<Self>) {
        for peer in self.peers.clone() {
            self.replicate(ctx, peer);
        }
    }

    fn replicate(&mut self, ctx: &mut Context<Self>, follower: NodeId) {
        let length = self.log.len();
        let Some(progress) = self.progress_of(follower) else {
            return;
        };

        let unsent = progress.sent..length.min(progress.sent + ENTRIES_PER_MESSAGE);
        progress.sent = unsent.end;
        let append = Raft::Append {
            after: self.end_at(unsent.start),
            entries: self.log[unsent].to_vec(),
            committed: self.committed,
        };
        self.send(ctx, follower, append);
    }

    fn on_append(
        &mut self,
        ctx: &mut Context<Self>,
        leader: NodeId,
        after: LogEnd,
        entries: Vec<Entry>,
        committed: usize,
    ) {
        self.role = Role::Follower;
        reset_election_timer(ctx);

        let (_, start) = after;
        if start > self.log.len() {
            let retry_from = self.log.len();
            return self.send(ctx, leader, Raft::Rejected { retry_from });
        }
        if self.end_at(start) != after {
            let retry_from = self.committed;
            return self.send(ctx, leader, Raft::Rejected { retry_from });
        }

        // A late message must not remove entries that match the leader's.
        let length = start + entries.len();
        let pairs = self.log[start..].iter().zip(&entries);
        let known = pairs.take_while(|(own, new)| own.term == new.term).count();
        if known < entries.len() {
            self.log.truncate(start + known);
            ctx.disk().truncate("log", start + known);
            for entry in entries.into_iter().skip(known) {
                self.append(ctx, entry);
            }
            ctx.disk().sync();
        }

        self.send(ctx, leader, Raft::Accepted { length });
        self.commit(ctx, committed.min(length));
    }

    fn on_accepted(&mut self, ctx: &mut Context<Self>, follower: NodeId, length: usize) {
        let Some(progress) = self.progress_of(follower) else {
            return;
        };

        progress.accepted = progress.accepted.max(length);
        if progress.sent < self.log.len() {
            self.replicate(ctx, follower);
        }
        self.commit_what_a_majority_has(ctx);
    }

    fn on_rejected(&mut self, ctx: &mut Context<Self>, follower: NodeId, retry_from: usize) {
        if let Some(progress) = self.progress_of(follower) {
            progress.sent = progress.sent.min(retry_from).max(progress.accepted);
            self.replicate(ctx, follower);
        }
    }

    fn commit_what_a_majority_has(&mut self, ctx: &mut Context<Self>) {
        let Role::Leader(followers) = &self.role else {
            return;
        };

        let mut lengths = Vec::from_iter(followers.values().map(|it| it.accepted));
        lengths.push(self.log.len());
        lengths.sort_unstable();
        let (term, length) = self.end_at(lengths[lengths.len() - self.majority()]);
        // A later leader could still replace an entry of an earlier term, even if a majority has it.
        if term == self.term {
            self.commit(ctx, length);
        }
    }

    fn append(&mut self, ctx: &mut Context<Self>, entry: Entry) {
        ctx.disk().append("log", &entry);
        self.log.push(entry);
    }

    fn progress_of(&mut self, follower: NodeId) -> Option<&mut Progress> {
        match &mut self.role {
            Role::Leader(followers) => followers.get_mut(&follower),
            _ => None,
        }
    }

    fn end_at(&self, length: usize) -> LogEnd {
        let last = self.log[..length].last();
        (last.map_or(0, |entry| entry.term), length)
    }
}

fn reset_election_timer(ctx: &mut Context<Database>) {
    let timeout = ms(ctx.random().within(ELECTION_MS));
    ctx.set_timer(timeout, Timer::Election);
}

/// The members of the group with this number. Any number selects a group.
fn group(ctx: &Context<Database>, number: usize) -> Vec<NodeId> {
    let nodes = ctx.peers().len() + 1;
    let first = number % nodes.div_ceil(GROUP_SIZE) * GROUP_SIZE;
    (first..nodes).take(GROUP_SIZE).map(NodeId::new).collect()
}

/// FNV-1a. Placement needs a hash that stays the same on every node and with every compiler.
fn hash(key: &str) -> u32 {
    let step = |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    key.bytes().fold(0x811c_9dc5, step)
}
