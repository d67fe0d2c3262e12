//! Raft with snapshots, where a follower prefers its own log to the leader's store.
//!
//! A node replaces its applied entries with its store, in one sync. A leader sends its live store to a node that needs
//! discarded entries, until the node confirms it. If that node has the store's last entry, it only commits up to there.
//! Otherwise it takes the store and drops its log. Of an `Append` that begins inside the snapshot, only the rest is used.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Command, MOST_KEPT, Request, Response, Role, Status, Store};

/// How often a leader sends a heartbeat.
pub const HEARTBEAT: Duration = ms(15);

/// How long a node waits to hear from a leader before it becomes a candidate: a number of milliseconds in this range.
pub const ELECTION_TIMEOUT: Range<u64> = 60..120;

/// An entry of the log.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that added it.
    pub term: u64,
    /// What a client asked for.
    pub command: Command,
}

/// Identifies an entry. If two logs have the same entry, they are equal up to there. The first entry has index 1. Index 0 with
/// term 0 is the beginning of every log.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct EntryId {
    /// The entry's term.
    pub term: u64,
    /// Its number in the log.
    pub index: usize,
}

/// What nodes send each other, with the sender's term.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's term when it sent this.
    pub term: u64,
    /// What the message says.
    pub content: Content,
}

/// What a message says.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Content {
    /// I want to lead in this term: vote for me.
    RequestVote {
        /// The last entry of my log.
        last: EntryId,
    },
    /// You have my vote in this term.
    Vote,
    /// I lead in this term, and this is a part of my log. Without entries, it is a heartbeat.
    Append {
        /// The entry before these.
        previous: EntryId,
        /// What follows it.
        entries: Vec<Entry>,
        /// How much of my log is committed.
        committed: usize,
    },
    /// I lead in this term, and no longer have the entries that you need. Take my store instead.
    Snapshot {
        /// The last entry whose command was carried out on this store.
        last: EntryId,
        /// What the commands up to this entry have led to.
        store: Store,
    },
    /// My log equals yours up to this index.
    Stored(usize),
    /// I do not have the entry that you call `previous`. Send what follows this index.
    Missing(usize),
}

/// The timers of a node. Setting a timer that is already running replaces it.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The node has not heard from a leader for too long.
    Election,
    /// It is time for this leader's next heartbeat.
    Heartbeat,
}

/// How far another node is, as its leader knows it.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Progress {
    /// Its log equals the leader's up to this index, because the node said so. The paper calls this `matchIndex`.
    stored: usize,
    /// The leader presumes that the logs are equal up to this index, and sends what follows. The paper's `nextIndex` is greater
    /// by one.
    presumed: usize,
}

/// A node.
#[derive(Clone, Debug, Default, Hash)]
pub struct Server {
    role: Role,
    /// The newest term that it has heard of.
    term: u64,
    /// The node that it has voted for in that term.
    voted_for: Option<NodeId>,
    /// The last entry in this node's newest snapshot. At first, this is the beginning of the log.
    snapshot: EntryId,
    /// The entries that follow the snapshot, from the oldest.
    log: Vec<Entry>,
    /// The leader of that term, if known.
    leader: Option<NodeId>,
    /// The nodes that have voted for this one in that term, if it is a candidate.
    votes: BTreeSet<NodeId>,
    /// If it leads: how far the other nodes are.
    progress: BTreeMap<NodeId, Progress>,
    /// How many entries are committed, as far as it knows.
    committed: usize,
    /// What the commands of these entries have led to.
    store: Store,
    /// Calls that wait for the leader of a term greater than this number.
    waiting: Vec<(Call, u64)>,
    /// Calls whose commands this node has added to its log, as these entries.
    commands: Vec<(EntryId, Call)>,
}

impl Server {
    /// A node that has not read its disk yet.
    pub fn new(_: NodeId) -> Server {
        Server::default()
    }

    /// What it reports about itself.
    pub fn status(&self) -> Status {
        Status {
            role: self.role,
            term: self.term,
        }
    }
}

/// Passes each event to the function that handles it.
impl Node for Server {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.read_disk(ctx);
        self.read_log(ctx);
        self.restart_election_timer(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Leader { after } => {
                self.waiting.push((call, after));
                self.answer_calls(ctx);
            }
            Request::Command(command) => self.on_command(ctx, call, command),
            Request::Store => ctx.reply(call, Response::Store(self.store.clone())),
            // The next exercises bring more requests.
            #[allow(unreachable_patterns)]
            _ => ctx.note("this node cannot handle such a request yet"),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        let Message { term, content } = message;
        if term > self.term {
            self.enter_term(ctx, term);
        }
        if term < self.term {
            // The sender is behind. It will hear of the newer term from the leader of that term, or from the next candidate.
            return;
        }
        match content {
            Content::RequestVote { last } => self.on_request_vote(ctx, from, last),
            Content::Vote => self.on_vote(ctx, from),
            Content::Append {
                previous,
                entries,
                committed,
            } => {
                self.on_heartbeat(ctx, from);
                self.on_append(ctx, from, previous, entries, committed);
            }
            Content::Snapshot { last, store } => {
                self.on_heartbeat(ctx, from);
                self.on_snapshot(ctx, from, last, store);
            }
            Content::Stored(index) => self.on_stored(ctx, from, index),
            Content::Missing(index) => self.on_missing(ctx, from, index),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timeout(ctx),
        }
    }
}

/// The snapshots. Entries keep their indexes when those before them are removed.
impl Server {
    /// The node starts, for the first time or after a crash.
    fn read_log(&mut self, ctx: &mut Context<Self>) {
        (self.snapshot, self.store) = ctx.disk().read("snapshot").unwrap_or_default();
        self.committed = self.snapshot.index;
        self.log = ctx.disk().read("log").unwrap_or_default();
    }

    /// The index of the last entry.
    fn last_index(&self) -> usize {
        self.snapshot.index + self.log.len()
    }

    /// The entry with this index, which must not precede the end of the snapshot.
    fn entry(&self, index: usize) -> EntryId {
        if index == self.snapshot.index {
            return self.snapshot;
        }
        let term = self.after(index - 1)[0].term;
        EntryId { term, index }
    }

    /// Whether this node has this entry of its leader. What is in the snapshot is committed, so it cannot differ.
    fn has(&self, id: EntryId) -> bool {
        id.index <= self.snapshot.index
            || (id.index <= self.last_index() && self.entry(id.index) == id)
    }

    /// The entries that follow this index.
    fn after(&self, index: usize) -> &[Entry] {
        &self.log[index - self.snapshot.index..]
    }

    /// Removes the entries that follow this index.
    fn truncate(&mut self, ctx: &mut Context<Self>, index: usize) {
        let length = index - self.snapshot.index;
        ctx.disk().truncate("log", length);
        self.log.truncate(length);
    }

    /// Takes a snapshot if the log has too many applied entries.
    fn shorten_log(&mut self, ctx: &mut Context<Self>) {
        if self.committed - self.snapshot.index >= MOST_KEPT {
            let rest = self.after(self.committed).to_vec();
            self.rebase(ctx, self.entry(self.committed), rest);
        }
    }

    /// Saves the store as the snapshot that ends at `last`, together with the entries that follow it.
    fn rebase(&mut self, ctx: &mut Context<Self>, last: EntryId, rest: Vec<Entry>) {
        self.snapshot = last;
        self.log = rest;
        ctx.disk().write("snapshot", &(last, &self.store));
        ctx.disk().write("log", &self.log);
        ctx.disk().sync();
    }

    /// This leader no longer has all entries that the node needs.
    fn send_snapshot(&mut self, ctx: &mut Context<Self>, to: NodeId) {
        let last = self.entry(self.committed);
        let store = self.store.clone();
        self.send(ctx, to, Content::Snapshot { last, store });
    }

    /// The leader sends its store, which has all commands up to the entry `last`.
    fn on_snapshot(&mut self, ctx: &mut Context<Self>, from: NodeId, last: EntryId, store: Store) {
        if self.has(last) {
            self.commit(ctx, last.index);
        } else {
            self.store = store;
            self.committed = last.index;
            self.rebase(ctx, last, Vec::new());
            // The store does not tell what became of these commands, so their clients get no response.
            self.commands.retain(|(entry, _)| entry.index > last.index);
        }
        self.send(ctx, from, Content::Stored(last.index));
    }
}

/// The log, as in `raft-log`. Only the functions above know where in `log` an entry is.
impl Server {
    /// The last entry of this node's log.
    fn last_entry(&self) -> EntryId {
        self.entry(self.last_index())
    }

    /// Whether this node may vote for a candidate whose log ends with this entry.
    fn may_lead(&self, last: EntryId) -> bool {
        // A majority has every committed entry. So a candidate that lacks one finds no majority behind itself.
        last >= self.last_entry()
    }

    /// This node has become the leader. What does it know about the logs of the others?
    fn on_elected(&mut self, ctx: &mut Context<Self>) {
        let progress = Progress {
            stored: 0,
            presumed: self.last_index(),
        };
        self.progress = ctx.peers().iter().map(|node| (*node, progress)).collect();
    }

    /// A client sends a command.
    fn on_command(&mut self, ctx: &mut Context<Self>, call: Call, command: Command) {
        if self.role != Role::Leader {
            ctx.reply(call, Response::Refused);
            return;
        }
        let term = self.term;
        self.add(ctx, Entry { term, command });
        // This node counts as one that has stored the entry.
        ctx.disk().sync();
        self.commands.push((self.last_entry(), call));
        self.send_log(ctx);
    }

    /// Adds an entry to the end of the log. It survives a crash only after the next sync.
    fn add(&mut self, ctx: &mut Context<Self>, entry: Entry) {
        ctx.disk().append("log", &entry);
        self.log.push(entry);
    }

    /// Sends all other nodes what follows the entries that they are presumed to have. If that is nothing, it is a heartbeat.
    fn send_log(&mut self, ctx: &mut Context<Self>) {
        for node in ctx.peers().iter() {
            self.send_entries(ctx, *node);
        }
    }

    /// The same, for one node.
    fn send_entries(&mut self, ctx: &mut Context<Self>, to: NodeId) {
        let Progress { presumed, .. } = self.progress.get(&to).copied().unwrap_or_default();
        if presumed < self.snapshot.index {
            self.send_snapshot(ctx, to);
            return;
        }
        let content = Content::Append {
            previous: self.entry(presumed),
            entries: self.after(presumed).to_vec(),
            committed: self.committed,
        };
        self.send(ctx, to, content);
    }

    /// The leader of this node's term sends the entries that follow `previous` in its log, and says how many entries are
    /// committed.
    fn on_append(
        &mut self,
        ctx: &mut Context<Self>,
        from: NodeId,
        previous: EntryId,
        entries: Vec<Entry>,
        committed: usize,
    ) {
        if !self.has(previous) {
            // The logs are certainly equal up to what this node has carried out.
            self.send(ctx, from, Content::Missing(self.committed));
            return;
        }
        let mut equal = previous.index.max(self.snapshot.index);
        let covered = equal - previous.index;
        for entry in entries.into_iter().skip(covered) {
            let own = self.after(equal).first();
            if own.is_some_and(|own| own.term != entry.term) {
                self.truncate(ctx, equal);
            }
            // If the entry is here already, what follows it may be newer than this message. So it stays.
            if self.last_index() == equal {
                self.add(ctx, entry);
            }
            equal += 1;
        }
        // Sync first, then answer: the leader will count on this copy.
        ctx.disk().sync();
        self.send(ctx, from, Content::Stored(equal));
        // What follows may come from an older leader, and is not what the leader has committed.
        self.commit(ctx, committed.min(equal));
    }

    /// A node says that its log is equal to this leader's up to this index.
    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, index: usize) {
        if self.role != Role::Leader {
            return;
        }
        let length = self.last_index();
        if let Some(progress) = self.progress.get_mut(&from) {
            progress.stored = progress.stored.max(index);
            progress.presumed = progress.presumed.max(index);
        }
        let others = self.progress.values().map(|progress| progress.stored);
        let mut stored: Vec<usize> = others.chain([length]).collect();
        stored.sort();
        // A majority has stored at least as much as the node in the middle.
        let index = stored[(stored.len() - 1) / 2];
        // Even if a majority has it, an entry from an older term can still be replaced (Figure 8 of the paper). It is safe once
        // an entry from this term is safe, which comes after it.
        if index > self.committed && self.entry(index).term == self.term {
            self.commit(ctx, index);
        }
    }

    /// A node says that its log lacks the entry before those that this leader sent it. The logs may be equal up to `index`.
    fn on_missing(&mut self, ctx: &mut Context<Self>, from: NodeId, index: usize) {
        if let Some(progress) = self.progress.get_mut(&from)
            && self.role == Role::Leader
        {
            progress.presumed = progress.presumed.min(index);
            self.send_entries(ctx, from);
        }
    }

    /// This many entries of the log are committed, and perhaps more. Carries out their commands, and answers the clients that
    /// wait for them.
    fn commit(&mut self, ctx: &mut Context<Self>, committed: usize) {
        while self.committed < committed {
            let command = self.after(self.committed)[0].command.clone();
            self.committed += 1;
            let here = self.entry(self.committed);
            let before = self.store.carry_out(command);
            let waits_here = |(entry, _): &mut (EntryId, Call)| entry.index == here.index;
            for (entry, call) in self.commands.extract_if(.., waits_here) {
                // If there is another leader's entry here, the client's command is gone for good.
                let response = match entry == here {
                    true => Response::Value(before.clone()),
                    false => Response::Refused,
                };
                ctx.reply(call, response);
            }
        }
        self.shorten_log(ctx);
    }
}

/// The elections, as in `raft-election`. The new parts are the calls of `may_lead`, `on_elected` and `send_log`.
impl Server {
    /// The node starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which is
    /// nothing until you write something to it.
    fn read_disk(&mut self, ctx: &mut Context<Self>) {
        self.term = ctx.disk().read("term").unwrap_or_default();
        self.voted_for = ctx.disk().read("voted for").unwrap_or_default();
    }

    /// Starts waiting for a leader's message again.
    fn restart_election_timer(&mut self, ctx: &mut Context<Self>) {
        // A new random timeout each time: if two candidates have split the votes, one of them will be first next time.
        let timeout = ctx.random().within(ELECTION_TIMEOUT);
        ctx.set_timer(ms(timeout), Timer::Election);
    }

    /// There is a newer term than this node's. The node's role in its own term is over, even if it was the leader.
    fn enter_term(&mut self, ctx: &mut Context<Self>, term: u64) {
        if self.role == Role::Leader {
            ctx.cancel_timer(Timer::Heartbeat);
            // A leader has no election timer. Now it waits for the next leader, like all others.
            self.restart_election_timer(ctx);
        }
        self.role = Role::Follower;
        self.term = term;
        self.voted_for = None;
        self.leader = None;
        self.save(ctx);
    }

    /// The node has not heard from a leader for too long, or its election has not ended in time.
    fn on_election_timeout(&mut self, ctx: &mut Context<Self>) {
        self.enter_term(ctx, self.term + 1);
        self.role = Role::Candidate;
        // A vote for itself is a vote like any other: given once per term, and kept on the disk.
        self.voted_for = Some(ctx.id());
        self.save(ctx);
        // Only votes from this term count.
        self.votes = BTreeSet::from([ctx.id()]);
        let last = self.last_entry();
        self.broadcast(ctx, Content::RequestVote { last });
        self.restart_election_timer(ctx);
    }

    /// A node wants to lead in this node's term. The last entry of its log is `last`.
    fn on_request_vote(&mut self, ctx: &mut Context<Self>, from: NodeId, last: EntryId) {
        // The request may be a duplicate. Answering the same candidate twice is still one vote.
        if self.voted_for.is_some_and(|candidate| candidate != from) || !self.may_lead(last) {
            return;
        }
        self.voted_for = Some(from);
        // Sync first, then answer: otherwise a crash would give this node a second vote.
        self.save(ctx);
        self.send(ctx, from, Content::Vote);
        // The candidate may well win. Give it time before running against it.
        self.restart_election_timer(ctx);
    }

    /// A node has voted for this one.
    fn on_vote(&mut self, ctx: &mut Context<Self>, from: NodeId) {
        if self.role != Role::Candidate {
            return;
        }
        self.votes.insert(from);
        let nodes = ctx.peers().len() + 1;
        // More than half. Any two groups of this size have a node in common, which has only one vote in this term.
        if self.votes.len() < nodes / 2 + 1 {
            return;
        }
        self.role = Role::Leader;
        ctx.cancel_timer(Timer::Election);
        self.on_elected(ctx);
        // Send a heartbeat at once: other nodes may be about to become candidates.
        self.on_heartbeat_timeout(ctx);
        self.follow(ctx, ctx.id());
    }

    /// This node has heard from the leader of its term.
    fn on_heartbeat(&mut self, ctx: &mut Context<Self>, from: NodeId) {
        // If this node was a candidate in the same term, it has lost.
        self.role = Role::Follower;
        self.restart_election_timer(ctx);
        self.follow(ctx, from);
    }

    /// It is time for the leader's next heartbeat.
    fn on_heartbeat_timeout(&mut self, ctx: &mut Context<Self>) {
        self.send_log(ctx);
        ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
    }

    /// Saves what must survive a crash because other nodes count on it.
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.disk().write("term", &self.term);
        ctx.disk().write("voted for", &self.voted_for);
        ctx.disk().sync();
    }

    /// This node knows who leads in its term, perhaps itself.
    fn follow(&mut self, ctx: &mut Context<Self>, leader: NodeId) {
        self.leader = Some(leader);
        self.answer_calls(ctx);
    }

    /// Sends this to a node, with this node's term.
    fn send(&self, ctx: &mut Context<Self>, to: NodeId, content: Content) {
        let term = self.term;
        ctx.send(to, Message { term, content });
    }

    /// Sends this to all other nodes, with this node's term.
    fn broadcast(&self, ctx: &mut Context<Self>, content: Content) {
        let term = self.term;
        ctx.broadcast(Message { term, content });
    }

    /// Answers the calls that wait for the leader that this node knows.
    fn answer_calls(&mut self, ctx: &mut Context<Self>) {
        let Some(leader) = self.leader else {
            return;
        };
        let term = self.term;
        self.waiting.retain(|(call, after)| {
            let waits_on = term <= *after;
            if !waits_on {
                ctx.reply(*call, Response::Leader { term, leader });
            }
            waits_on
        });
    }
}
