//! A sharded database with leaders. A key's hash selects a group of three nodes, and each group keeps a log with Raft.
//!
//! The called node forwards each call until it has a response. A retry can put a write into the log twice, so the nodes
//! remember which writes they have applied. A `Get` goes through the log, too. The log is never compacted.
//!
//! **Stale reads** skip the log: any member answers from the committed entries that it has applied. Raft already brings
//! followers up to date, so this takes only two additions. Each node saves how much of its log is committed, because it
//! may restart alone. And a new leader commits the entries that it inherits without waiting for a call.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};
use placement::{Group, Placement};
use store::Store;

const RETRY_AFTER: Duration = ms(100);
/// A value has 5 s to settle, so one sync can cover many commits.
const SAVE_COMMITTED_AFTER: Duration = ms(500);

/// Identifies a call: the index of its node, how often that node has started, and the call's number since then.
type Id = (usize, u64, u64);

/// What a group's log holds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// Changes nothing, but commits the entries before it.
    Noop,
    /// Executes a client's request.
    Call { id: Id, request: Request },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Entry {
    term: u64,
    command: Command,
}

/// The end of a log: the term of its last entry, and its length. A greater one is more up to date.
type LogEnd = (u64, usize);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward(Command),
    ReadStale { id: Id, key: String },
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
    SaveCommitted,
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

/// An unanswered call, and the message that asks its group for the response.
#[derive(Clone, Debug)]
struct WaitingCall {
    call: Call,
    group: Group,
    message: Message,
}

#[derive(Debug, Default)]
pub struct Database {
    placement: Placement,
    starts: u64,
    calls: u64,
    waiting: BTreeMap<Id, WaitingCall>,

    /// The other nodes that keep this node's log.
    peers: Vec<NodeId>,
    role: Role,
    term: u64,
    vote: Option<NodeId>,
    log: Vec<Entry>,
    /// How many entries are known to be committed. The store has applied exactly these.
    committed: usize,
    committed_on_disk: usize,

    store: Store,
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

        self.placement = Placement::new(ctx.id(), ctx.peers().len() + 1);
        self.peers = self.placement.members(self.placement.own_group);
        self.peers.retain(|member| *member != ctx.id());
        (self.term, self.vote) = ctx.disk().read("term").unwrap_or_default();
        ctx.assert_monotonic("term", (), self.term);
        self.log = ctx.disk().read_from("log", 0);
        elections::reset_election_timer(ctx);

        // A stale read may arrive before any leader says what is committed.
        self.committed_on_disk = ctx.disk().read("committed").unwrap_or(0);
        self.commit(ctx, self.committed_on_disk);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Some(key) = placement::key_of(&request) else {
            return;
        };

        let group = self.placement.group_of(key);
        self.calls += 1;
        let id = (ctx.id().index(), self.starts, self.calls);

        let message = match request {
            Request::GetStale(key) => Message::ReadStale { id, key },
            request => Message::Forward(Command::Call { id, request }),
        };
        let waiting = WaitingCall {
            call,
            group,
            message,
        };
        self.waiting.insert(id, waiting);
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        // The sender asks every member, and keeps asking until one can serve it.
        if !self.can_serve(&message) {
            return;
        }

        match message {
            Message::Forward(command) => self.propose(ctx, command),
            Message::ReadStale { id, key } => {
                let value = self.store.get(&key);
                self.respond(ctx, id, Response::Value(value));
            }
            Message::Reply { id, response } => self.respond(ctx, id, response),
            Message::Raft(term, message) => self.on_raft(ctx, from, term, message),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.forward(ctx, id),
            Timer::Election => self.campaign(ctx),
            Timer::Heartbeat => self.heartbeat(ctx),
            Timer::SaveCommitted => self.save_committed(ctx),
        }
    }
}

/// Calls.
impl Database {
    fn forward(&mut self, ctx: &mut Context<Self>, id: Id) {
        let Some(WaitingCall { group, message, .. }) = self.waiting.get(&id).cloned() else {
            return;
        };

        ctx.set_timer(RETRY_AFTER, Timer::Retry(id));
        if group == self.placement.own_group && self.can_serve(&message) {
            self.on_message(ctx, ctx.id(), message);
        } else {
            self.send_to_group(ctx, group, &message);
        }
    }

    /// Sends to all members, so this node need not know which of them leads, or is within reach.
    fn send_to_group(&self, ctx: &mut Context<Self>, group: Group, message: &Message) {
        for member in self.placement.members(group) {
            if member != ctx.id() {
                ctx.send(member, message.clone());
            }
        }
    }

    fn can_serve(&self, message: &Message) -> bool {
        match message {
            Message::Forward(_) => self.is_leader(),
            _ => true,
        }
    }

    fn propose(&mut self, ctx: &mut Context<Self>, command: Command) {
        // An entry of an earlier term commits only along with a new one, so it does not count.
        let term = self.term;
        let mut uncommitted = self.log[self.committed..].iter();
        if uncommitted.any(|entry| entry.term == term && entry.command == command) {
            return;
        }

        self.append(ctx, Entry { term, command });
        ctx.disk().sync();
        self.replicate_to_all(ctx);
        self.commit_what_a_majority_has(ctx);
    }

    fn commit(&mut self, ctx: &mut Context<Self>, length: usize) {
        while self.committed < length {
            // Only the first unsaved commit starts the timer. Restarting it would keep a busy node from ever saving.
            if self.committed == self.committed_on_disk {
                ctx.set_timer(SAVE_COMMITTED_AFTER, Timer::SaveCommitted);
            }

            let command = self.log[self.committed].command.clone();
            self.committed += 1;
            let group = self.placement.own_group;
            ctx.assert_agreed("applied", (group, self.committed), &command);
            self.apply(ctx, command);
        }
    }

    fn save_committed(&mut self, ctx: &mut Context<Self>) {
        self.committed_on_disk = self.committed;
        ctx.disk().write("committed", &self.committed);
        ctx.disk().sync();
    }

    fn apply(&mut self, ctx: &mut Context<Self>, command: Command) {
        let Some((id, response)) = self.store.apply(command) else {
            return;
        };

        // Every member computes the same response, so only the leader sends it to another node.
        if self.is_leader() || self.waiting.contains_key(&id) {
            self.respond(ctx, id, response);
        }
    }

    fn respond(&mut self, ctx: &mut Context<Self>, id: Id, response: Response) {
        let called = NodeId::new(id.0);
        if called != ctx.id() {
            ctx.send(called, Message::Reply { id, response });
        } else if let Some(waiting) = self.waiting.remove(&id) {
            ctx.cancel_timer(Timer::Retry(id));
            ctx.reply(waiting.call, response);
        }
    }
}

/// The state machine that a group replicates. It depends only on the log: it has no clock, disk or network.
mod store {
    use std::collections::{BTreeMap, BTreeSet};

    use super::api::{Request, Response};
    use super::{Command, Id};

    #[derive(Debug, Default)]
    pub struct Store {
        data: BTreeMap<String, String>,
        applied_writes: BTreeSet<Id>,
    }

    impl Store {
        pub(super) fn get(&self, key: &str) -> Option<String> {
            self.data.get(key).cloned()
        }

        /// Applies a committed command. Returns the call to answer, if any.
        pub(super) fn apply(&mut self, command: Command) -> Option<(Id, Response)> {
            let Command::Call { id, request } = command else {
                return None;
            };

            Some((id, self.execute(id, request)?))
        }

        /// Returns `None` for a request that does not belong in the log.
        fn execute(&mut self, id: Id, request: Request) -> Option<Response> {
            Some(match request {
                Request::Get(key) => Response::Value(self.get(&key)),
                Request::Put(key, value) => {
                    self.write_once(id, key, Some(value));
                    Response::Done
                }
                Request::Delete(key) => {
                    self.write_once(id, key, None);
                    Response::Done
                }
                _ => return None,
            })
        }

        fn write_once(&mut self, id: Id, key: String, value: Option<String>) {
            if self.applied_writes.insert(id) {
                self.set(key, value);
            }
        }

        fn set(&mut self, key: String, value: Option<String>) {
            match value {
                Some(value) => self.data.insert(key, value),
                None => self.data.remove(&key),
            };
        }
    }
}

/// Raft's terms and elections.
mod elections {
    use std::collections::BTreeSet;
    use std::ops::Range;

    use simulator::{Context, NodeId, ms};

    use super::{Command, Database, LogEnd, Message, Progress, Raft, Role, Timer};

    const ELECTION_MS: Range<u64> = 250..500;

    impl Database {
        pub(super) fn on_raft(
            &mut self,
            ctx: &mut Context<Self>,
            from: NodeId,
            term: u64,
            message: Raft,
        ) {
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

        pub(super) fn campaign(&mut self, ctx: &mut Context<Self>) {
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
                let group = self.placement.own_group;
                ctx.assert_quorum("voted for", (ctx.id(), self.term), self.majority());
                ctx.assert_agreed("leader", (group, self.term), ctx.id());

                let progress = Progress {
                    sent: self.log.len(),
                    accepted: 0,
                };
                self.role = Role::Leader(self.peers.iter().map(|peer| (*peer, progress)).collect());
                self.heartbeat(ctx);

                // Inherited entries may have been acknowledged, so stale reads must see them even if no call follows.
                if self.committed < self.log.len() {
                    self.propose(ctx, Command::Noop);
                }
            }
        }

        fn save_term(&mut self, ctx: &mut Context<Self>, term: u64, vote: Option<NodeId>) {
            (self.term, self.vote) = (term, vote);
            ctx.assert_monotonic("term", (), self.term);
            ctx.disk().write("term", &(term, vote));
            ctx.disk().sync();
        }

        pub(super) fn send(&self, ctx: &mut Context<Self>, to: NodeId, message: Raft) {
            ctx.send(to, Message::Raft(self.term, message));
        }

        pub(super) fn is_leader(&self) -> bool {
            matches!(self.role, Role::Leader(_))
        }

        pub(super) fn majority(&self) -> usize {
            let members = self.peers.len() + 1;
            members / 2 + 1
        }
    }

    pub fn reset_election_timer(ctx: &mut Context<Database>) {
        let timeout = ms(ctx.random().within(ELECTION_MS));
        ctx.set_timer(timeout, Timer::Election);
    }
}

/// How a leader copies its log to its followers.
mod replication {
    use std::time::Duration;

    use simulator::{Context, NodeId, ms};

    use super::elections::reset_election_timer;
    use super::{Database, Entry, LogEnd, Progress, Raft, Role, Timer};

    const HEARTBEAT: Duration = ms(100);
    const ENTRIES_PER_MESSAGE: usize = 64;

    impl Database {
        pub(super) fn heartbeat(&mut self, ctx: &mut Context<Self>) {
            if self.is_leader() {
                self.replicate_to_all(ctx);
                ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
                reset_election_timer(ctx);
            }
        }

        pub(super) fn replicate_to_all(&mut self, ctx: &mut Context<Self>) {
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

        pub(super) fn on_append(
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

        pub(super) fn on_accepted(
            &mut self,
            ctx: &mut Context<Self>,
            follower: NodeId,
            length: usize,
        ) {
            let Some(progress) = self.progress_of(follower) else {
                return;
            };

            progress.accepted = progress.accepted.max(length);
            if progress.sent < self.log.len() {
                self.replicate(ctx, follower);
            }
            self.commit_what_a_majority_has(ctx);
        }

        pub(super) fn on_rejected(
            &mut self,
            ctx: &mut Context<Self>,
            follower: NodeId,
            retry_from: usize,
        ) {
            if let Some(progress) = self.progress_of(follower) {
                progress.sent = progress.sent.min(retry_from).max(progress.accepted);
                self.replicate(ctx, follower);
            }
        }

        pub(super) fn commit_what_a_majority_has(&mut self, ctx: &mut Context<Self>) {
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

        pub(super) fn append(&mut self, ctx: &mut Context<Self>, entry: Entry) {
            ctx.disk().append("log", &entry);
            self.log.push(entry);
        }

        fn progress_of(&mut self, follower: NodeId) -> Option<&mut Progress> {
            match &mut self.role {
                Role::Leader(followers) => followers.get_mut(&follower),
                _ => None,
            }
        }

        pub(super) fn end_at(&self, length: usize) -> LogEnd {
            let last = self.log[..length].last();
            (last.map_or(0, |entry| entry.term), length)
        }
    }
}

/// Which nodes store a key.
mod placement {
    use simulator::NodeId;

    use super::api::Request;

    const GROUP_SIZE: usize = 3;

    /// A group's number. Group 0 has the first three nodes, and so on.
    pub type Group = usize;

    #[derive(Clone, Copy, Debug, Default)]
    pub struct Placement {
        pub own_group: Group,
        nodes: usize,
    }

    impl Placement {
        pub fn new(me: NodeId, nodes: usize) -> Self {
            let own_group = me.index() / GROUP_SIZE;
            Placement { own_group, nodes }
        }

        pub fn members(self, group: Group) -> Vec<NodeId> {
            let indexes = group * GROUP_SIZE..self.nodes;
            indexes.take(GROUP_SIZE).map(NodeId::new).collect()
        }

        pub fn group_of(self, key: &str) -> Group {
            hash(key) as usize % self.nodes.div_ceil(GROUP_SIZE)
        }
    }

    /// Returns `None` for the requests of later milestones.
    pub fn key_of(request: &Request) -> Option<&str> {
        match request {
            Request::Get(key)
            | Request::Put(key, _)
            | Request::Delete(key)
            | Request::GetStale(key) => Some(key),
            _ => None,
        }
    }

    /// FNV-1a. Placement needs a hash that stays the same on every node and with every compiler.
    fn hash(key: &str) -> u32 {
        let step = |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        key.bytes().fold(0x811c_9dc5, step)
    }
}
