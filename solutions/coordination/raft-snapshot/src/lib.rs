//! How Raft keeps its log short: a node that has carried out some commands saves its store instead of them. A follower that
//! needs commands that are gone gets the store.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/coordination/raft-snapshot/src/api.rs"]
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

/// What nodes send each other, with the sender's term. Change it as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's term when it sent this.
    pub term: u64,
    /// What the message says.
    pub content: Content,
}

/// What a message says. Change it as you like.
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

/// The timers of a node. Setting a timer that is already running replaces it. Change them as you like.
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

/// A node. Add what it has to remember. The grader copies and compares nodes to try every order of events, so derive `Clone`
/// and `Hash` for your own types, too.
#[derive(Clone, Debug, Default, Hash)]
pub struct Server {
    role: Role,
    /// The newest term that it has heard of.
    term: u64,
    // BEGIN EARLIER
    /// The node that it has voted for in that term.
    voted_for: Option<NodeId>,
    // END EARLIER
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
        // BEGIN EARLIER
        // STUB: // The functions below do not get the term. What if it is older than this node's?
        if term < self.term {
            // The sender is behind. It will hear of the newer term from the leader of that term, or from the next candidate.
            return;
        }
        // END EARLIER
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
        // BEGIN SOLUTION
        if let Some((snapshot, store)) = ctx.disk().read("snapshot") {
            self.snapshot = snapshot;
            self.store = store;
            // The store has these commands. Carrying them out again would be wrong, and they are gone.
            self.committed = self.snapshot.index;
        }
        // A restart may lower the commit index, but not the index of the snapshot.
        ctx.assert_monotonic("snapshot", (), self.snapshot.index);
        ctx.assert_agreed("revision", self.committed, self.store.revision);
        // END SOLUTION
        self.log = ctx.disk().read("log").unwrap_or_default();
    }

    /// The index of the last entry.
    fn last_index(&self) -> usize {
        // BEGIN SOLUTION
        // STUB: self.log.len()
        self.snapshot.index + self.log.len()
        // END SOLUTION
    }

    /// The entry with this index, which must be the last one in the snapshot, or follow it.
    fn entry(&self, index: usize) -> EntryId {
        // BEGIN SOLUTION
        // STUB: let term = index.checked_sub(1).map_or(0, |place| self.log[place].term);
        let term = match index - self.snapshot.index {
            0 => self.snapshot.term,
            place => self.log[place - 1].term,
        };
        // END SOLUTION
        EntryId { term, index }
    }

    /// The entries that follow this index.
    fn after(&self, index: usize) -> &[Entry] {
        // BEGIN SOLUTION
        // STUB: &self.log[index..]
        &self.log[index - self.snapshot.index..]
        // END SOLUTION
    }

    /// Removes the entries that follow this index.
    fn truncate(&mut self, ctx: &mut Context<Self>, index: usize) {
        // BEGIN SOLUTION
        // STUB: let length = index;
        let length = index - self.snapshot.index;
        // END SOLUTION
        ctx.disk().truncate("log", length);
        self.log.truncate(length);
    }

    /// This node may have carried out more commands. If it keeps too many of them, it takes a snapshot and removes them.
    fn shorten_log(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION keep the log short
        // STUB: let _ = (ctx, MOST_KEPT, self.snapshot);
        if self.committed - self.snapshot.index >= MOST_KEPT {
            let rest = self.after(self.committed).to_vec();
            self.save_snapshot(ctx, self.entry(self.committed), rest);
        }
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Replaces the log by the store, which has all commands up to `last`, and by the entries that follow.
    fn save_snapshot(&mut self, ctx: &mut Context<Self>, last: EntryId, rest: Vec<Entry>) {
        self.snapshot = last;
        self.log = rest;
        ctx.assert_monotonic("snapshot", (), self.snapshot.index);
        ctx.assert_agreed("revision", self.committed, self.store.revision);
        ctx.disk().write("snapshot", &(last, &self.store));
        ctx.disk().write("log", &self.log);
        // One sync for both: a crash leaves the old snapshot with the old log, or the new one with the new log.
        ctx.disk().sync();
    }
    // END SOLUTION

    /// This leader no longer has all entries that the node needs.
    fn send_snapshot(&mut self, ctx: &mut Context<Self>, to: NodeId) {
        // BEGIN SOLUTION help the node to catch up
        // STUB: let _ = (ctx, to, |last, store| Content::Snapshot { last, store });
        // The store is at least as new as the snapshot on the disk.
        let last = self.entry(self.committed);
        let store = self.store.clone();
        // The next heartbeat continues there. If the snapshot is lost, the node will say what it is missing.
        if let Some(progress) = self.progress.get_mut(&to) {
            progress.presumed = last.index;
        }
        self.send(ctx, to, Content::Snapshot { last, store });
        // END SOLUTION
    }

    /// The leader of this node's term sends its store, which has all commands up to the entry `last`.
    fn on_snapshot(&mut self, ctx: &mut Context<Self>, from: NodeId, last: EntryId, store: Store) {
        // BEGIN SOLUTION catch up, and lose nothing that the leader counts on
        // STUB: let _ = (ctx, from, last, store);
        if last.index > self.committed {
            let is_here = last.index <= self.last_index() && self.entry(last.index) == last;
            // The leader may count on the entries after it, because this node has confirmed them.
            let rest = match is_here {
                true => self.after(last.index).to_vec(),
                false => Vec::new(),
            };
            self.store = store;
            self.committed = last.index;
            // Their commands may have been carried out or not. The snapshot does not say, so the clients get no answer.
            self.commands.retain(|(entry, _)| entry.index > last.index);
            self.save_snapshot(ctx, last, rest);
        }
        self.send(ctx, from, Content::Stored(last.index));
        // END SOLUTION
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
        // BEGIN EARLIER
        // STUB: let _ = last;
        // STUB: true
        // A majority has every committed entry. So a candidate that lacks one finds no majority behind itself.
        last >= self.last_entry()
        // END EARLIER
    }

    /// This node has become the leader. What does it know about the logs of the others?
    fn on_elected(&mut self, ctx: &mut Context<Self>) {
        // BEGIN EARLIER
        // STUB: let _ = ctx;
        let progress = Progress {
            stored: 0,
            presumed: self.last_index(),
        };
        self.progress = ctx.peers().iter().map(|node| (*node, progress)).collect();
        // END EARLIER
    }

    /// A client sends a command.
    fn on_command(&mut self, ctx: &mut Context<Self>, call: Call, command: Command) {
        // BEGIN EARLIER carry out the command once it cannot be lost, or refuse it
        // STUB: let _ = (ctx, call, command);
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
        // END EARLIER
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
        // BEGIN EARLIER
        // STUB: let _ = (ctx, from, previous, entries, committed);
        // STUB: let _ = (Content::Stored, Content::Missing, Self::add, Self::truncate, Self::commit);
        // END EARLIER
        // BEGIN SOLUTION
        if previous.index < self.snapshot.index {
            // The message is late. Everything in a snapshot is committed, so the leader has it, too.
            self.send(ctx, from, Content::Stored(self.snapshot.index));
            return;
        }
        // END SOLUTION
        // BEGIN EARLIER
        if previous.index > self.last_index() || self.entry(previous.index) != previous {
            // The logs are certainly equal up to what this node has carried out.
            self.send(ctx, from, Content::Missing(self.committed));
            return;
        }
        let mut equal = previous.index;
        for entry in entries {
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
        // END EARLIER
    }

    /// A node says that its log is equal to this leader's up to this index.
    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, index: usize) {
        // BEGIN EARLIER
        // STUB: let _ = (ctx, from, index);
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
        // END EARLIER
    }

    /// A node says that its log lacks the entry before those that this leader sent it. The logs may be equal up to `index`.
    fn on_missing(&mut self, ctx: &mut Context<Self>, from: NodeId, index: usize) {
        // BEGIN EARLIER
        // STUB: let _ = (ctx, from, index);
        if let Some(progress) = self.progress.get_mut(&from)
            && self.role == Role::Leader
        {
            progress.presumed = index.clamp(progress.stored, progress.presumed);
            self.send_entries(ctx, from);
        }
        // END EARLIER
    }

    /// This many entries of the log are committed, and perhaps more. Carries out their commands, and answers the clients that
    /// wait for them.
    fn commit(&mut self, ctx: &mut Context<Self>, committed: usize) {
        // BEGIN EARLIER
        // STUB: let _ = committed;
        while self.committed < committed {
            let command = self.after(self.committed)[0].command.clone();
            self.committed += 1;
            let here = self.entry(self.committed);
            let before = self.store.carry_out(command);
            // END EARLIER
            // BEGIN SOLUTION
            // A store that came from a snapshot must match one that applied every entry.
            ctx.assert_agreed("revision", self.committed, self.store.revision);
            ctx.assert_agreed("response", self.committed, &before);
            // END SOLUTION
            // BEGIN EARLIER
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
        // END EARLIER
        self.shorten_log(ctx);
    }
}

/// The elections, as in `raft-election`. The new parts are the calls of `may_lead`, `on_elected` and `send_log`.
impl Server {
    /// The node starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which is
    /// nothing until you write something to it.
    fn read_disk(&mut self, ctx: &mut Context<Self>) {
        // BEGIN EARLIER
        // STUB: let _ = ctx;
        self.term = ctx.disk().read("term").unwrap_or_default();
        self.voted_for = ctx.disk().read("voted for").unwrap_or_default();
        // END EARLIER
    }

    /// Starts waiting for a leader's message again.
    fn restart_election_timer(&mut self, ctx: &mut Context<Self>) {
        // BEGIN EARLIER set the election timer
        // STUB: ctx.set_timer(ms(ELECTION_TIMEOUT.start), Timer::Election);
        // A new random timeout each time: if two candidates have split the votes, one of them will be first next time.
        let timeout = ctx.random().within(ELECTION_TIMEOUT);
        ctx.set_timer(ms(timeout), Timer::Election);
        // END EARLIER
    }

    /// There is a newer term than this node's. The node's role in its own term is over, even if it was the leader.
    fn enter_term(&mut self, ctx: &mut Context<Self>, term: u64) {
        // BEGIN EARLIER move to that term
        // STUB: let _ = (ctx, term);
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
        // END EARLIER
    }

    /// The node has not heard from a leader for too long, or its election has not ended in time.
    fn on_election_timeout(&mut self, ctx: &mut Context<Self>) {
        // BEGIN EARLIER try to become the leader
        // STUB: let _ = (ctx, Role::Candidate, &self.votes, Self::last_entry, Self::broadcast);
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
        // END EARLIER
    }

    /// A node wants to lead in this node's term. The last entry of its log is `last`.
    fn on_request_vote(&mut self, ctx: &mut Context<Self>, from: NodeId, last: EntryId) {
        // BEGIN EARLIER vote for it, or do not answer
        // STUB: let _ = (ctx, from, last, Content::Vote, Self::may_lead);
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
        // END EARLIER
    }

    /// A node has voted for this one.
    fn on_vote(&mut self, ctx: &mut Context<Self>, from: NodeId) {
        // BEGIN EARLIER lead once you are elected
        // STUB: let _ = (ctx, from, Role::Leader, HEARTBEAT, Timer::Heartbeat, Self::on_elected);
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
        // END EARLIER
    }

    /// This node has heard from the leader of its term.
    fn on_heartbeat(&mut self, ctx: &mut Context<Self>, from: NodeId) {
        // BEGIN EARLIER take the heartbeat into account
        // STUB: self.follow(ctx, from);
        // If this node was a candidate in the same term, it has lost.
        self.role = Role::Follower;
        self.restart_election_timer(ctx);
        self.follow(ctx, from);
        // END EARLIER
    }

    /// It is time for the leader's next heartbeat.
    fn on_heartbeat_timeout(&mut self, ctx: &mut Context<Self>) {
        // BEGIN EARLIER keep the other nodes following you
        // STUB: self.send_log(ctx);
        self.send_log(ctx);
        ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
        // END EARLIER
    }
    // BEGIN EARLIER

    /// Saves what must survive a crash because other nodes count on it.
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.disk().write("term", &self.term);
        ctx.disk().write("voted for", &self.voted_for);
        ctx.disk().sync();
    }
    // END EARLIER

    /// This node knows who leads in its term, perhaps itself. There is nothing to do here or below.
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
