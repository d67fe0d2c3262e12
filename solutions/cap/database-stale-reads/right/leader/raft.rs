//! Raft: the members of a group elect a leader, and agree on one log of commands.
//!
//! The leader appends each command to its log, and copies it to the followers. Once a majority has
//! an entry of the leader's own term, that entry and all before it are *committed*: every later
//! leader has them, too. A position in the log is a number of entries: if `committed` is 3, the
//! first three are committed.
//!
//! Two rules keep a node with a bad connection from disrupting the others. *Pre-vote*: a node
//! raises its term only once a majority would vote for it. *Check quorum*: a leader that no longer
//! hears from a majority steps down.
//!
//! This module does not know what a `Command` means, except that `Noop` does nothing. The node
//! passes in commands, messages and timers. After `start`, `on_election_timeout`, `propose` and
//! `on_message`, it applies the entries that `next_committed` returns.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Context, NodeId, ms};

use super::size::one_message_of;
use super::{Command, Database, Message, Timer};

const HEARTBEAT: Duration = ms(100);
/// Random timeouts make it unlikely that two candidates keep splitting the vote.
const ELECTION_MS: Range<u64> = 250..500;
/// How long a leader stays in office without hearing from a majority.
const QUORUM_TIMEOUT: Duration = ms(1_000);
/// How long `committed` may be ahead of the disk. The delay lets one sync cover many commits.
const SAVE_COMMITTED_AFTER: Duration = ms(500);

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
    /// Asks whether the sender would get a vote in the next term, without starting that term.
    RequestPreVote { end: LogEnd },
    /// Says that it would. Unlike a vote, this promises nothing, and is not saved.
    PreVote,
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
    /// Has timed out, and waits until a majority would vote for it.
    PreCandidate {
        pre_votes: BTreeSet<NodeId>,
    },
    Candidate {
        votes: BTreeSet<NodeId>,
    },
    Leader {
        followers: BTreeMap<NodeId, Progress>,
    },
}

impl Role {
    fn progress_of(&mut self, follower: NodeId) -> Option<&mut Progress> {
        match self {
            Role::Leader { followers } => followers.get_mut(&follower),
            _ => None,
        }
    }
}

/// What a leader knows about a follower.
#[derive(Clone, Copy, Debug)]
struct Progress {
    /// How many entries the leader has sent, and how many the follower has accepted.
    sent: usize,
    accepted: usize,
    /// Whether the follower may get more entries. With only one batch in flight, a slow link never
    /// builds up a queue.
    is_ready: bool,
    /// Whether the follower has responded since the leader last heard from a majority.
    has_responded: bool,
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
    committed_on_disk: usize,
    /// How many of the committed entries the node has applied.
    pub applied: usize,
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

        self.append(ctx, Entry { term, command });
        ctx.disk().sync();
        for peer in self.peers.clone() {
            self.replicate_if_ready(ctx, peer);
        }
        self.commit_what_a_majority_has(ctx);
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

    /// Handles `Message::Raft`. A higher term turns a leader or a candidate into a follower.
    pub fn on_message(&mut self, ctx: &mut Context<Database>, from: NodeId, term: u64, rpc: Rpc) {
        if term < self.term {
            return;
        }
        if term > self.term {
            // A pre-candidate still has no leader, so it keeps looking for one.
            if !self.is_pre_candidate() {
                self.role = Role::Follower;
            }
            self.save_term(ctx, term, None);
        }

        match rpc {
            Rpc::RequestPreVote { end } => self.on_request_pre_vote(ctx, from, end),
            Rpc::PreVote => self.on_pre_vote(ctx, from),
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

    /// The entries at the end of the log that are not known to be committed.
    pub fn uncommitted(&self) -> impl Iterator<Item = &Entry> {
        self.log.iter().skip(self.committed)
    }
}

/// Terms and elections.
impl Raft {
    /// Handles `Timer::Election`: a follower has not heard from a leader, a candidate has not won,
    /// or a leader has not heard from a majority. Each of them asks for pre-votes.
    pub fn on_election_timeout(&mut self, ctx: &mut Context<Database>) {
        if self.is_leader() {
            ctx.note(format!("stepped down in term {}", self.term));
        }
        self.role = Role::PreCandidate {
            pre_votes: BTreeSet::new(),
        };
        reset_election_timer(ctx);

        let end = self.end_at(self.log.len());
        for peer in &self.peers {
            self.send(ctx, *peer, Rpc::RequestPreVote { end });
        }
        self.on_pre_vote(ctx, ctx.id());
    }

    /// Grants a pre-vote only if this node has timed out, too. A leader is therefore safe while a
    /// majority hears from it.
    fn on_request_pre_vote(&mut self, ctx: &mut Context<Database>, sender: NodeId, end: LogEnd) {
        if self.is_ahead_of(end) {
            // The sender has no leader either, and would vote for this node's log.
            self.on_pre_vote(ctx, sender);
        } else if self.is_pre_candidate() {
            self.send(ctx, sender, Rpc::PreVote);
        }
    }

    fn on_pre_vote(&mut self, ctx: &mut Context<Database>, voter: NodeId) {
        let Role::PreCandidate { pre_votes } = &mut self.role else {
            return;
        };

        pre_votes.insert(voter);
        if pre_votes.len() >= self.majority() {
            self.campaign(ctx);
        }
    }

    /// Runs for the next term.
    fn campaign(&mut self, ctx: &mut Context<Database>) {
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
        if self.is_ahead_of(end) {
            // Like a request for a pre-vote, this shows that the sender would vote for this node.
            self.on_pre_vote(ctx, candidate);
        } else if self.vote.is_none_or(|vote| vote == candidate) {
            self.role = Role::Follower;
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
                is_ready: true,
                has_responded: true,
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

    /// Whether this node's log is more up to date than one that ends at `end`.
    fn is_ahead_of(&self, end: LogEnd) -> bool {
        self.end_at(self.log.len()) > end
    }

    fn is_pre_candidate(&self) -> bool {
        matches!(self.role, Role::PreCandidate { .. })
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
            for peer in self.peers.clone() {
                self.send_heartbeat(ctx, peer);
            }
            ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
            self.check_quorum(ctx);
        }
    }

    /// Restarts the leader's election timer if a majority has responded. Otherwise, a leader that
    /// can send but not receive would prevent elections forever.
    fn check_quorum(&mut self, ctx: &mut Context<Database>) {
        let majority = self.majority();
        let Role::Leader { followers } = &mut self.role else {
            return;
        };

        let responders = followers.values().filter(|progress| progress.has_responded);
        if 1 + responders.count() >= majority {
            for progress in followers.values_mut() {
                progress.has_responded = false;
            }
            ctx.set_timer(QUORUM_TIMEOUT, Timer::Election);
        }
    }

    /// Asks a follower whether it has all that was sent. This carries no data, so repeating it is
    /// cheap.
    fn send_heartbeat(&mut self, ctx: &mut Context<Database>, follower: NodeId) {
        if let Some(&mut Progress { sent, .. }) = self.role.progress_of(follower) {
            self.send_append(ctx, follower, sent, Vec::new());
        }
    }

    /// Sends a follower its next batch of entries, if it has accepted the previous one.
    fn replicate_if_ready(&mut self, ctx: &mut Context<Database>, follower: NodeId) {
        let Some(progress) = self.role.progress_of(follower) else {
            return;
        };
        let start = progress.sent;
        if !progress.is_ready || start == self.log.len() {
            return;
        }

        let entries = one_message_of(&self.log[start..]).to_vec();
        progress.sent += entries.len();
        progress.is_ready = false;
        self.send_append(ctx, follower, start, entries);
    }

    fn send_append(
        &self,
        ctx: &mut Context<Database>,
        to: NodeId,
        start: usize,
        entries: Vec<Entry>,
    ) {
        let append = Rpc::Append {
            after: self.end_at(start),
            entries,
            committed: self.committed,
        };
        self.send(ctx, to, append);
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
        self.commit(ctx, committed.min(length));
    }

    fn on_accepted(&mut self, ctx: &mut Context<Database>, follower: NodeId, length: usize) {
        let Some(progress) = self.role.progress_of(follower) else {
            return;
        };

        progress.has_responded = true;
        progress.accepted = progress.accepted.max(length);
        if length >= progress.sent {
            progress.sent = length;
            progress.is_ready = true;
            self.replicate_if_ready(ctx, follower);
        }
        self.commit_what_a_majority_has(ctx);
    }

    /// One lost batch causes a rejection of every later heartbeat. So this only goes back and asks
    /// again, and the entries follow once the follower has accepted that position.
    fn on_rejected(&mut self, ctx: &mut Context<Database>, follower: NodeId, retry_from: usize) {
        let Some(progress) = self.role.progress_of(follower) else {
            return;
        };

        progress.has_responded = true;
        let retry_from = retry_from.max(progress.accepted);
        if retry_from < progress.sent {
            progress.sent = retry_from;
            progress.is_ready = false;
            self.send_heartbeat(ctx, follower);
        }
    }

    fn commit_what_a_majority_has(&mut self, ctx: &mut Context<Database>) {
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

    fn append(&mut self, ctx: &mut Context<Database>, entry: Entry) {
        ctx.disk().append("log", &entry);
        self.log.push(entry);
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
