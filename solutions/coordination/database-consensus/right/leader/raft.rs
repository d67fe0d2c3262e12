//! Raft: the members of a group elect a leader, and agree on one log of commands.
//!
//! The leader appends each command to its log, and copies it to the followers. Once a majority has
//! an entry of the leader's own term, that entry and all before it are *committed*: every later
//! leader has them, too. A position in the log is a number of entries: if `committed` is 3, the
//! first three are committed.
//!
//! This module does not know what a `Command` means, except that `Noop` does nothing. The node
//! passes in commands, messages and timers. After `start`, `campaign`, `propose` and `on_message`,
//! it applies the entries that `next_committed` returns, and then calls `compact_if_due`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Context, NodeId, ms};

use super::{Command, Database, Message, Store, Timer};
use log::Log;

const HEARTBEAT: Duration = ms(100);
/// Random timeouts make it unlikely that two candidates keep splitting the vote.
const ELECTION_MS: Range<u64> = 250..500;
const ENTRIES_PER_MESSAGE: usize = 64;
/// How long `committed` may be ahead of the disk. The delay lets one sync cover many commits.
const SAVE_COMMITTED_AFTER: Duration = ms(500);
const MIN_ENTRIES_PER_SNAPSHOT: usize = 32;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that created this entry.
    pub term: u64,
    pub command: Command,
}

/// The end of a log. A greater one is more up to date: the term decides, and then the length.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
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
    /// Stands in for the entries up to `end`, some of which the leader has discarded.
    Snapshot { end: LogEnd, store: Box<Store> },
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
    log: Log,
    /// How many entries are known to be committed.
    committed: usize,
    committed_on_disk: usize,
    /// How many of the committed entries the node has applied.
    applied: usize,
    /// The result of the applied entries. The node updates it. Raft only saves, sends and
    /// replaces it as a whole, as a snapshot.
    pub store: Store,
}

impl Raft {
    /// Starts as a follower, with what this node has on its disk. Without a snapshot, the store
    /// begins as `empty`.
    pub fn start(
        &mut self,
        ctx: &mut Context<Database>,
        group: usize,
        peers: Vec<NodeId>,
        empty: Store,
    ) {
        self.group = group;
        self.peers = peers;
        (self.term, self.vote) = ctx.disk().read("term").unwrap_or_default();
        ctx.assert_monotonic("term", (), self.term);
        self.load_snapshot_and_log(ctx, empty);
        reset_election_timer(ctx);

        // The node may need its committed entries before it hears from any leader.
        self.committed_on_disk = ctx.disk().read("committed").unwrap_or(0);
        self.commit(ctx, self.committed_on_disk);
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

        self.log.append(ctx.disk(), Entry { term, command });
        ctx.disk().sync();
        self.replicate_to_all(ctx);
        self.commit_what_a_majority_has(ctx);
    }

    /// Returns the next entry to apply. All members get the same entries, in the same order.
    pub fn next_committed(&mut self, ctx: &mut Context<Database>) -> Option<Entry> {
        if self.applied == self.committed {
            return None;
        }

        let entry = self.log.after(self.applied)[0].clone();
        self.applied += 1;
        ctx.assert_agreed("applied", (self.group, self.applied), &entry.command);
        Some(entry)
    }

    /// Handles `Message::Raft`. A higher term turns any member into a follower.
    pub fn on_message(&mut self, ctx: &mut Context<Database>, from: NodeId, term: u64, rpc: Rpc) {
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
            Rpc::Snapshot { end, store } => self.on_snapshot(ctx, from, end, *store),
            Rpc::Accepted { length } => self.on_accepted(ctx, from, length),
            Rpc::Rejected { retry_from } => self.on_rejected(ctx, from, retry_from),
        }
    }

    /// Whether this node believes that it leads. The others may already have replaced it.
    pub fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    pub fn applied(&self) -> usize {
        self.applied
    }

    /// The entries at the end of the log that are not known to be committed.
    pub fn uncommitted(&self) -> impl Iterator<Item = &Entry> {
        self.log.after(self.committed).iter()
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

        let end = self.log.end_at(self.log.len());
        for peer in &self.peers {
            self.send(ctx, *peer, Rpc::RequestVote { end });
        }
        self.on_vote(ctx, me);
    }

    /// Grants at most one vote per term.
    fn on_request_vote(&mut self, ctx: &mut Context<Database>, candidate: NodeId, end: LogEnd) {
        let is_free = self.vote.is_none_or(|vote| vote == candidate);
        if is_free && end >= self.log.end_at(self.log.len()) {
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

            // An earlier leader may have committed the inherited entries. Without an entry of
            // this term, they would stay unapplied until the next command.
            if self.committed < self.log.len() {
                self.propose(ctx, Command::Noop);
            }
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
        let (discarded, applied) = (self.log.discarded(), self.applied);
        let length = self.log.len();
        let Some(progress) = self.progress_of(follower) else {
            return;
        };

        if progress.sent < discarded {
            progress.sent = applied;
            return self.send(ctx, follower, self.snapshot());
        }

        let unsent = progress.sent..length.min(progress.sent + ENTRIES_PER_MESSAGE);
        progress.sent = unsent.end;
        let append = Rpc::Append {
            after: self.log.end_at(unsent.start),
            entries: self.log.after(unsent.start)[..unsent.len()].to_vec(),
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
        if start < self.log.discarded() {
            // There is nothing left to compare, but committed entries always match the
            // leader's.
            let length = self.committed;
            return self.send(ctx, leader, Rpc::Accepted { length });
        }
        if start > self.log.len() {
            let retry_from = self.log.len();
            return self.send(ctx, leader, Rpc::Rejected { retry_from });
        }
        if self.log.end_at(start) != after {
            let retry_from = self.committed;
            return self.send(ctx, leader, Rpc::Rejected { retry_from });
        }

        // A late message must not remove entries that match the leader's.
        let length = start + entries.len();
        let pairs = self.log.after(start).iter().zip(&entries);
        let known = pairs.take_while(|(own, new)| own.term == new.term).count();
        if known < entries.len() {
            self.log.truncate(ctx.disk(), start + known);
            for entry in entries.into_iter().skip(known) {
                self.log.append(ctx.disk(), entry);
            }
            ctx.disk().sync();
        }

        self.send(ctx, leader, Rpc::Accepted { length });
        self.commit(ctx, committed.min(length));
    }

    fn on_accepted(&mut self, ctx: &mut Context<Database>, follower: NodeId, length: usize) {
        let Some(progress) = self.progress_of(follower) else {
            return;
        };

        progress.accepted = progress.accepted.max(length);
        progress.sent = progress.sent.max(length);
        if progress.sent < self.log.len() {
            self.replicate(ctx, follower);
        }
        self.commit_what_a_majority_has(ctx);
    }

    fn on_rejected(&mut self, ctx: &mut Context<Database>, follower: NodeId, retry_from: usize) {
        if let Some(progress) = self.progress_of(follower) {
            progress.sent = progress.sent.min(retry_from).max(progress.accepted);
            self.replicate(ctx, follower);
        }
    }

    fn commit_what_a_majority_has(&mut self, ctx: &mut Context<Database>) {
        let Role::Leader { followers } = &self.role else {
            return;
        };

        let mut lengths = Vec::from_iter(followers.values().map(|progress| progress.accepted));
        lengths.push(self.log.len());
        lengths.sort_unstable();
        let length = lengths[lengths.len() - self.majority()];
        if length <= self.committed {
            return;
        }

        // A later leader could still replace an entry of an earlier term, even if a majority
        // has it.
        if self.log.end_at(length).term == self.term {
            self.commit(ctx, length);
        }
    }

    fn commit(&mut self, ctx: &mut Context<Database>, length: usize) {
        if length <= self.committed {
            return;
        }

        // Only the first unsaved commit starts the timer. Restarting it would keep a busy node
        // from ever saving.
        if self.committed == self.committed_on_disk {
            ctx.set_timer(SAVE_COMMITTED_AFTER, Timer::SaveCommitted);
        }
        self.committed = length;
    }

    /// Handles `Timer::SaveCommitted`.
    pub fn save_committed(&mut self, ctx: &mut Context<Database>) {
        self.committed_on_disk = self.committed;
        ctx.disk().write("committed", &self.committed);
        ctx.disk().sync();
    }

    fn progress_of(&mut self, follower: NodeId) -> Option<&mut Progress> {
        match &mut self.role {
            Role::Leader { followers } => followers.get_mut(&follower),
            _ => None,
        }
    }
}

/// Snapshots keep the log short. Each node compacts on its own, so none waits for a node that
/// is down.
impl Raft {
    fn load_snapshot_and_log(&mut self, ctx: &mut Context<Database>, empty: Store) {
        let snapshot = ctx.disk().read("snapshot");
        let (end, store) = snapshot.unwrap_or((LogEnd::default(), empty));
        self.store = store;
        self.log = Log::load(ctx.disk(), end);
        self.committed = self.log.discarded();
        self.applied = self.committed;
        ctx.assert_monotonic("snapshot", (), self.log.discarded());
    }

    /// Replaces the applied entries with a snapshot, once there are enough of them.
    pub fn compact_if_due(&mut self, ctx: &mut Context<Database>) {
        // A larger store is saved less often, which keeps the cost per entry constant.
        let interval = MIN_ENTRIES_PER_SNAPSHOT.max(self.store.size());
        if self.applied >= self.log.discarded() + interval {
            self.save_snapshot(ctx, self.log.end_at(self.applied));
        }
    }

    fn snapshot(&self) -> Rpc {
        let end = self.log.end_at(self.applied);
        Rpc::Snapshot {
            end,
            store: Box::new(self.store.clone()),
        }
    }

    fn on_snapshot(
        &mut self,
        ctx: &mut Context<Database>,
        leader: NodeId,
        end: LogEnd,
        store: Store,
    ) {
        self.role = Role::Follower;
        reset_election_timer(ctx);

        // A late snapshot must not undo newer entries.
        let length = end.length;
        if length > self.committed {
            self.store = store;
            self.committed = length;
            self.applied = length;
            self.save_snapshot(ctx, end);
        }
        self.send(ctx, leader, Rpc::Accepted { length });
    }

    fn save_snapshot(&mut self, ctx: &mut Context<Database>, end: LogEnd) {
        // One sync covers all three writes, so a crash cannot separate the log from its
        // snapshot.
        ctx.disk().write("snapshot", &(end, &self.store));
        self.log.discard_through(ctx.disk(), end);
        ctx.assert_monotonic("snapshot", (), self.log.discarded());
        self.save_committed(ctx);
    }
}

fn reset_election_timer(ctx: &mut Context<Database>) {
    let timeout = ms(ctx.random().within(ELECTION_MS));
    ctx.set_timer(timeout, Timer::Election);
}

/// The entries after the latest snapshot, in memory and on disk. The caller decides when to
/// sync.
mod log {
    use simulator::Disk;

    use super::{Entry, LogEnd};

    /// All lengths include the discarded entries, so compaction changes no position.
    #[derive(Debug, Default)]
    pub struct Log {
        snapshot_end: LogEnd,
        entries: Vec<Entry>,
    }

    impl Log {
        pub fn load(disk: &Disk, snapshot_end: LogEnd) -> Self {
            Log {
                snapshot_end,
                entries: disk.read_from("log", 0),
            }
        }

        pub fn discarded(&self) -> usize {
            self.snapshot_end.length
        }

        pub fn len(&self) -> usize {
            self.discarded() + self.entries.len()
        }

        pub fn after(&self, length: usize) -> &[Entry] {
            &self.entries[length - self.discarded()..]
        }

        pub fn end_at(&self, length: usize) -> LogEnd {
            let last = self.entries[..length - self.discarded()].last();
            last.map_or(self.snapshot_end, |entry| LogEnd {
                term: entry.term,
                length,
            })
        }

        pub fn append(&mut self, disk: &mut Disk, entry: Entry) {
            disk.append("log", &entry);
            self.entries.push(entry);
        }

        pub fn truncate(&mut self, disk: &mut Disk, length: usize) {
            let kept = length - self.discarded();
            disk.truncate("log", kept);
            self.entries.truncate(kept);
        }

        pub fn discard_through(&mut self, disk: &mut Disk, end: LogEnd) {
            // Entries that continue the snapshot must stay, because a leader may have counted
            // them toward a majority.
            let length = end.length;
            if length <= self.len() && self.end_at(length) == end {
                self.entries.drain(..length - self.discarded());
            } else {
                self.entries.clear();
            }

            self.snapshot_end = end;
            disk.write("log", &self.entries);
        }
    }
}
