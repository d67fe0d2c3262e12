//! A sharded database with leaders. A key's hash selects a group of three nodes, and each group
//! keeps a log with Raft.
//!
//! The called node forwards each call until it has a response. A retry can put a write into the log
//! twice, so the nodes remember which writes they have applied. Reads go through the log, too. The
//! log is never compacted.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response};
use placement::Placement;
use raft::{Raft, Rpc};
use store::Store;

const RETRY_AFTER: Duration = ms(100);

/// Identifies a call. No two calls share an id, even across restarts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CallId {
    /// The index of the called node.
    node: usize,
    /// How often that node had started.
    start: u64,
    /// Counts the node's calls since that start.
    number: u64,
}

/// What the log holds: a client's request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Command {
    id: CallId,
    request: Request,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward { id: CallId, request: Request },
    Reply { id: CallId, response: Response },
    Raft { term: u64, rpc: Rpc },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    Election,
    Heartbeat,
}

/// One node. A crash erases these fields, and leaves only the disk.
#[derive(Debug, Default)]
pub struct Database {
    placement: Placement,
    starts: u64,
    calls: u64,
    waiting: BTreeMap<CallId, (Call, Request)>,

    raft: Raft,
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
        let group = self.placement.own_group;
        let mut peers = self.placement.members(group);
        peers.retain(|member| *member != ctx.id());
        self.raft.start(ctx, group, peers);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.calls += 1;
        let id = CallId {
            node: ctx.id().index(),
            start: self.starts,
            number: self.calls,
        };
        self.waiting.insert(id, (call, request));
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Forward { id, request } => self.propose(ctx, id, request),
            Message::Reply { id, response } => self.answer(ctx, id, response),
            Message::Raft { term, rpc } => {
                self.raft.on_message(ctx, from, term, rpc);
                self.apply_committed(ctx);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.forward(ctx, id),
            Timer::Election => self.raft.campaign(ctx),
            Timer::Heartbeat => self.raft.heartbeat(ctx),
        }
    }
}

impl Database {
    fn forward(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let Some((_, request)) = self.waiting.get(&id).cloned() else {
            return;
        };

        ctx.set_timer(RETRY_AFTER, Timer::Retry(id));
        let Some(key) = placement::key_of(&request) else {
            return;
        };
        let members = self.placement.members(self.placement.group_of(key));
        if self.raft.is_leader() && members.contains(&ctx.id()) {
            return self.propose(ctx, id, request);
        }

        // Only the leader acts on it, so this node need not know who leads.
        for member in members {
            let request = request.clone();
            ctx.send(member, Message::Forward { id, request });
        }
    }

    fn propose(&mut self, ctx: &mut Context<Self>, id: CallId, request: Request) {
        self.raft.propose(ctx, Command { id, request });
        self.apply_committed(ctx);
    }

    fn apply_committed(&mut self, ctx: &mut Context<Self>) {
        while let Some(entry) = self.raft.next_committed(ctx) {
            let Command { id, request } = entry.command;
            let response = self.store.execute(id, request);

            let called = NodeId::new(id.node);
            if called == ctx.id() {
                self.answer(ctx, id, response);
            } else if self.raft.is_leader() && entry.term == self.raft.term() {
                ctx.send(called, Message::Reply { id, response });
            }
        }
    }

    fn answer(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        if let Some((call, _)) = self.waiting.remove(&id) {
            ctx.cancel_timer(Timer::Retry(id));
            ctx.reply(call, response);
        }
    }
}

/// The state machine that a group replicates. It depends only on the log: it has no clock, disk or
/// network.
mod store {
    use std::collections::{BTreeMap, BTreeSet};

    use super::CallId;
    use super::api::{Request, Response};

    #[derive(Debug, Default)]
    pub struct Store {
        data: BTreeMap<String, String>,
        applied_writes: BTreeSet<CallId>,
    }

    impl Store {
        pub fn get(&self, key: &str) -> Option<String> {
            self.data.get(key).cloned()
        }

        /// Applies a committed request. Rejects those of later milestones.
        pub fn execute(&mut self, id: CallId, request: Request) -> Response {
            match request {
                Request::Get(key) => Response::Value(self.get(&key)),
                Request::Put(key, value) => {
                    self.write_once(id, key, Some(value));
                    Response::Done
                }
                Request::Delete(key) => {
                    self.write_once(id, key, None);
                    Response::Done
                }
                _ => Response::Rejected,
            }
        }

        fn write_once(&mut self, id: CallId, key: String, value: Option<String>) {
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
            Request::Get(key) | Request::Put(key, _) | Request::Delete(key) => Some(key),
            _ => None,
        }
    }

    /// FNV-1a. Placement needs a hash that stays the same on every node and with every compiler.
    fn hash(key: &str) -> u32 {
        let step = |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        key.bytes().fold(0x811c_9dc5, step)
    }
}

/// Raft: the members of a group elect a leader, and agree on one log of commands.
///
/// The leader appends each command to its log, and copies it to the followers. Once a majority has
/// an entry of the leader's own term, that entry and all before it are *committed*: every later
/// leader has them, too. A position in the log is a number of entries: if `committed` is 3, the
/// first three are committed.
///
/// This module does not know what a `Command` means. The node passes in commands, messages and
/// timers. After `propose` and `on_message`, it applies the entries that `next_committed` returns.
mod raft {
    use std::collections::{BTreeMap, BTreeSet};
    use std::ops::Range;
    use std::time::Duration;

    use serde::{Deserialize, Serialize};
    use simulator::{Context, NodeId, ms};

    use super::{Command, Database, Message, Timer};

    const HEARTBEAT: Duration = ms(100);
    /// Random timeouts make it unlikely that two candidates keep splitting the vote.
    const ELECTION_MS: Range<u64> = 250..500;
    const ENTRIES_PER_MESSAGE: usize = 64;

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub struct Entry {
        /// The term of the leader that created this entry.
        pub term: u64,
        pub command: Command,
    }

    /// The end of a log. A greater one is more up to date: the term decides, and then the length.
    #[derive(
        Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize,
    )]
    pub struct LogEnd {
        /// The term of the last entry, or 0 if there is none.
        term: u64,
        length: usize,
    }

    /// What the members send each other. `Message::Raft` adds the sender's term.
    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub enum Rpc {
        /// Asks for a vote, and says where the candidate's log ends.
        RequestVote { end: LogEnd },
        /// Grants a vote. A member that rejects a candidate sends nothing.
        Vote,
        /// Carries the entries that follow `after` in the leader's log. A heartbeat may have none.
        Append {
            after: LogEnd,
            entries: Vec<Entry>,
            committed: usize,
        },
        /// The follower's first `length` entries match the leader's, and are on its disk.
        Accepted { length: usize },
        /// The follower's log does not contain `after`, so the leader must send earlier entries.
        Rejected { retry_from: usize },
    }

    #[derive(Debug, Default)]
    enum Role {
        #[default]
        Follower,
        Candidate {
            votes: BTreeSet<NodeId>,
        },
        Leader {
            followers: BTreeMap<NodeId, Progress>,
        },
    }

    /// How many entries a leader has sent to a follower, and how many the follower has accepted.
    #[derive(Clone, Copy, Debug)]
    struct Progress {
        sent: usize,
        accepted: usize,
    }

    /// One member of a group.
    #[derive(Debug, Default)]
    pub struct Raft {
        /// Keeps this group's assertions apart from those of other groups.
        group: usize,
        /// The other members.
        peers: Vec<NodeId>,
        role: Role,
        term: u64,
        /// The candidate that this node has voted for in this term.
        vote: Option<NodeId>,
        log: Vec<Entry>,
        /// How many entries are known to be committed.
        committed: usize,
        /// How many of the committed entries the node has applied.
        applied: usize,
    }

    impl Raft {
        /// Starts as a follower, with what this node has on its disk.
        pub fn start(&mut self, ctx: &mut Context<Database>, group: usize, peers: Vec<NodeId>) {
            self.group = group;
            self.peers = peers;
            (self.term, self.vote) = ctx.disk().read("term").unwrap_or_default();
            ctx.assert_monotonic("term", (), self.term);
            self.log = ctx.disk().read_from("log", 0);
            reset_election_timer(ctx);
        }

        /// Appends a command if this node is the leader. The entry can be lost if the leader
        /// changes, so keep proposing the command until it is applied. It may then be in the log
        /// twice.
        pub fn propose(&mut self, ctx: &mut Context<Database>, command: Command) {
            // A retry needs no second entry while its first is pending. An entry of an earlier term
            // commits only along with a new one, so it does not count.
            let term = self.term;
            let is_same = |entry: &Entry| entry.term == term && entry.command == command;
            if !self.is_leader() || self.uncommitted().any(is_same) {
                return;
            }

            self.append(ctx, Entry { term, command });
            ctx.disk().sync();
            self.replicate_to_all(ctx);
            self.commit_what_a_majority_has();
        }

        /// Returns the next entry to apply. All members get the same entries, in the same order.
        pub fn next_committed(&mut self, ctx: &mut Context<Database>) -> Option<Entry> {
            if self.applied == self.committed {
                return None;
            }

            let entry = self.log[self.applied].clone();
            self.applied += 1;
            ctx.assert_agreed("applied", (self.group, self.applied), &entry.command);
            Some(entry)
        }

        /// Handles `Message::Raft`. A higher term turns any member into a follower.
        pub fn on_message(
            &mut self,
            ctx: &mut Context<Database>,
            from: NodeId,
            term: u64,
            rpc: Rpc,
        ) {
            if term < self.term {
                return;
            }
            if term > self.term {
                self.role = Role::Follower;
                self.save_term(ctx, term, None);
            }

            match rpc {
                Rpc::RequestVote { end } => self.on_request_vote(ctx, from, end),
                Rpc::Vote => self.on_vote(ctx, from),
                Rpc::Append {
                    after,
                    entries,
                    committed,
                } => self.on_append(ctx, from, after, entries, committed),
                Rpc::Accepted { length } => self.on_accepted(ctx, from, length),
                Rpc::Rejected { retry_from } => self.on_rejected(ctx, from, retry_from),
            }
        }

        /// Whether this node believes that it leads. The others may already have replaced it.
        pub fn is_leader(&self) -> bool {
            matches!(self.role, Role::Leader { .. })
        }

        pub fn term(&self) -> u64 {
            self.term
        }

        /// The entries at the end of the log that are not known to be committed.
        pub fn uncommitted(&self) -> impl Iterator<Item = &Entry> {
            self.log.iter().skip(self.committed)
        }
    }

    /// Terms and elections.
    impl Raft {
        /// Handles `Timer::Election`: no leader has been heard for a while, so this node runs for
        /// the next term.
        pub fn campaign(&mut self, ctx: &mut Context<Database>) {
            let me = ctx.id();
            self.role = Role::Candidate {
                votes: BTreeSet::new(),
            };
            self.save_term(ctx, self.term + 1, Some(me));
            ctx.assert_agreed("vote", (me, self.term), me);
            ctx.record("voted for", (me, self.term));
            reset_election_timer(ctx);

            let end = self.end_at(self.log.len());
            for peer in &self.peers {
                self.send(ctx, *peer, Rpc::RequestVote { end });
            }
            self.on_vote(ctx, me);
        }

        /// Grants at most one vote per term.
        fn on_request_vote(&mut self, ctx: &mut Context<Database>, candidate: NodeId, end: LogEnd) {
            let is_free = self.vote.is_none_or(|vote| vote == candidate);
            if is_free && end >= self.end_at(self.log.len()) {
                self.save_term(ctx, self.term, Some(candidate));
                ctx.assert_agreed("vote", (ctx.id(), self.term), candidate);
                ctx.record("voted for", (candidate, self.term));
                reset_election_timer(ctx);
                self.send(ctx, candidate, Rpc::Vote);
            }
        }

        fn on_vote(&mut self, ctx: &mut Context<Database>, voter: NodeId) {
            let Role::Candidate { votes } = &mut self.role else {
                return;
            };

            votes.insert(voter);
            if votes.len() >= self.majority() {
                ctx.assert_quorum("voted for", (ctx.id(), self.term), self.majority());
                ctx.assert_agreed("leader", (self.group, self.term), ctx.id());
                ctx.note(format!("elected leader for term {}", self.term));

                let progress = Progress {
                    sent: self.log.len(),
                    accepted: 0,
                };
                let followers = self.peers.iter().map(|peer| (*peer, progress)).collect();
                self.role = Role::Leader { followers };
                self.heartbeat(ctx);
            }
        }

        /// A node that forgot its vote in a crash could help elect two leaders in one term.
        fn save_term(&mut self, ctx: &mut Context<Database>, term: u64, vote: Option<NodeId>) {
            (self.term, self.vote) = (term, vote);
            ctx.assert_monotonic("term", (), self.term);
            ctx.disk().write("term", &(term, vote));
            ctx.disk().sync();
        }

        fn send(&self, ctx: &mut Context<Database>, to: NodeId, rpc: Rpc) {
            let term = self.term;
            ctx.send(to, Message::Raft { term, rpc });
        }

        fn majority(&self) -> usize {
            let members = self.peers.len() + 1;
            members / 2 + 1
        }
    }

    /// How a leader copies its log to its followers.
    impl Raft {
        /// Handles `Timer::Heartbeat`. Heartbeats prevent elections, and reveal lost entries.
        pub fn heartbeat(&mut self, ctx: &mut Context<Database>) {
            if self.is_leader() {
                self.replicate_to_all(ctx);
                ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
                reset_election_timer(ctx);
            }
        }

        fn replicate_to_all(&mut self, ctx: &mut Context<Database>) {
            for peer in self.peers.clone() {
                self.replicate(ctx, peer);
            }
        }

        /// Sends a follower its next entries, without waiting for it to accept the earlier ones.
        fn replicate(&mut self, ctx: &mut Context<Database>, follower: NodeId) {
            let length = self.log.len();
            let Some(progress) = self.progress_of(follower) else {
                return;
            };

            let unsent = progress.sent..length.min(progress.sent + ENTRIES_PER_MESSAGE);
            progress.sent = unsent.end;
            let append = Rpc::Append {
                after: self.end_at(unsent.start),
                entries: self.log[unsent].to_vec(),
                committed: self.committed,
            };
            self.send(ctx, follower, append);
        }

        fn on_append(
            &mut self,
            ctx: &mut Context<Database>,
            leader: NodeId,
            after: LogEnd,
            entries: Vec<Entry>,
            committed: usize,
        ) {
            self.role = Role::Follower;
            reset_election_timer(ctx);

            let start = after.length;
            if start > self.log.len() {
                let retry_from = self.log.len();
                return self.send(ctx, leader, Rpc::Rejected { retry_from });
            }
            if self.end_at(start) != after {
                let retry_from = self.committed;
                return self.send(ctx, leader, Rpc::Rejected { retry_from });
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

            self.send(ctx, leader, Rpc::Accepted { length });
            self.commit(committed.min(length));
        }

        fn on_accepted(&mut self, ctx: &mut Context<Database>, follower: NodeId, length: usize) {
            let Some(progress) = self.progress_of(follower) else {
                return;
            };

            progress.accepted = progress.accepted.max(length);
            if progress.sent < self.log.len() {
                self.replicate(ctx, follower);
            }
            self.commit_what_a_majority_has();
        }

        fn on_rejected(
            &mut self,
            ctx: &mut Context<Database>,
            follower: NodeId,
            retry_from: usize,
        ) {
            if let Some(progress) = self.progress_of(follower) {
                progress.sent = progress.sent.min(retry_from).max(progress.accepted);
                self.replicate(ctx, follower);
            }
        }

        fn commit_what_a_majority_has(&mut self) {
            let Role::Leader { followers } = &self.role else {
                return;
            };

            let mut lengths = Vec::from_iter(followers.values().map(|progress| progress.accepted));
            lengths.push(self.log.len());
            lengths.sort_unstable();
            let LogEnd { term, length } = self.end_at(lengths[lengths.len() - self.majority()]);
            // A later leader could still replace an entry of an earlier term, even if a majority
            // has it.
            if term == self.term {
                self.commit(length);
            }
        }

        fn commit(&mut self, length: usize) {
            self.committed = self.committed.max(length);
        }

        fn append(&mut self, ctx: &mut Context<Database>, entry: Entry) {
            ctx.disk().append("log", &entry);
            self.log.push(entry);
        }

        fn progress_of(&mut self, follower: NodeId) -> Option<&mut Progress> {
            match &mut self.role {
                Role::Leader { followers } => followers.get_mut(&follower),
                _ => None,
            }
        }

        fn end_at(&self, length: usize) -> LogEnd {
            let last = self.log[..length].last();
            let term = last.map_or(0, |entry| entry.term);
            LogEnd { term, length }
        }
    }

    fn reset_election_timer(ctx: &mut Context<Database>) {
        let timeout = ms(ctx.random().within(ELECTION_MS));
        ctx.set_timer(timeout, Timer::Election);
    }
}

#[cfg(test)]
mod tests {
    use simulator::{Simulation, scenario, secs};

    use super::*;

    const DEADLINE: Duration = secs(5);
    const N0: NodeId = NodeId::new(0);
    const N1: NodeId = NodeId::new(1);

    /// Runs a script on a simulated cluster, with no faults but those that the script causes.
    fn simulate(nodes: usize, script: fn(&mut Simulation<Database>)) {
        let cluster = scenario(|_| Database::default()).nodes(nodes);
        cluster.seeds(5).check(script);
    }

    fn ask(sim: &mut Simulation<Database>, node: NodeId, request: Request) -> Response {
        sim.ask(node, request, DEADLINE).expect("no response")
    }

    fn put(value: &str) -> Request {
        Request::Put("x".into(), value.into())
    }

    fn get() -> Request {
        Request::Get("x".into())
    }

    fn value(text: &str) -> Response {
        Response::Value(Some(text.into()))
    }

    fn call_id(number: u64) -> CallId {
        CallId {
            node: 0,
            start: 1,
            number,
        }
    }

    #[test]
    fn an_acknowledged_write_survives_a_power_failure() {
        simulate(3, |sim| {
            ask(sim, N1, put("a"));
            for node in sim.nodes() {
                sim.reboot(node);
            }
            assert_eq!(ask(sim, N0, get()), value("a"));
        });
    }

    #[test]
    fn a_write_after_a_restart_is_not_mistaken_for_an_old_one() {
        simulate(3, |sim| {
            ask(sim, N1, put("a"));
            sim.reboot(N1);
            ask(sim, N1, put("b"));
            assert_eq!(ask(sim, N0, get()), value("b"));
        });
    }

    #[test]
    fn a_write_waits_for_a_partition_to_heal() {
        simulate(3, |sim| {
            sim.isolate(N1);
            let write = sim.request(N1, put("a"));
            sim.run_for(secs(1));
            assert_eq!(sim.response(write), None);

            sim.mend();
            sim.run_for(secs(3));
            assert_eq!(sim.response(write), Some(Response::Done));
        });
    }

    #[test]
    fn a_node_that_missed_a_write_learns_it_from_the_majority() {
        simulate(3, |sim| {
            sim.crash(N1);
            ask(sim, N0, put("a"));

            sim.crash(N0);
            sim.restart(N1);
            assert_eq!(ask(sim, N1, get()), value("a"));
        });
    }

    #[test]
    fn only_three_of_nine_nodes_store_a_value() {
        simulate(9, |sim| {
            let size = 10_000;
            ask(sim, N0, put(&"a".repeat(size)));
            sim.run_for(secs(2));

            let mut holders = sim.nodes();
            holders.retain(|node| sim.disk_usage(*node).iter().any(|(_, bytes)| *bytes > size));
            assert_eq!(holders.len(), 3);
        });
    }

    #[test]
    fn a_repeated_write_does_not_undo_a_later_one() {
        let mut store = Store::default();
        let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
        for (id, request) in [first.clone(), second, first] {
            store.execute(id, request);
        }
        assert_eq!(store.get("x"), Some("b".into()));
    }
}
