//! Raft, in which a follower takes over the leader's log as a whole.
//!
//! Waste: the leader broadcasts its whole log every 8 ms and for every command. Every change, even
//! a vote, saves the whole log. Every commit rebuilds the store from the first entry.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Command, Request, Response, Role, Status, Store};

/// How often a leader sends a heartbeat.
pub const HEARTBEAT: Duration = ms(8);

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
    /// I lead in this term. This is my whole log, and how much of it is committed.
    Append {
        entries: Vec<Entry>,
        committed: usize,
    },
    /// My log equals yours up to this index.
    Stored(usize),
}

/// The timers of a node. Setting a timer that is already running replaces it.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The node has not heard from a leader for too long.
    Election,
    /// It is time for this leader's next heartbeat.
    Heartbeat,
}

/// A node.
#[derive(Clone, Debug, Default, Hash)]
pub struct Server {
    role: Role,
    /// The newest term that it has heard of.
    term: u64,
    /// The node that it has voted for in that term.
    voted_for: Option<NodeId>,
    /// All entries, from the oldest.
    log: Vec<Entry>,
    /// The leader of that term, if known.
    leader: Option<NodeId>,
    /// The nodes that have voted for this one in that term, if it is a candidate.
    votes: BTreeSet<NodeId>,
    /// If it leads: how far the other nodes are.
    progress: BTreeMap<NodeId, usize>,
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
            Content::Append { entries, committed } => {
                self.on_heartbeat(ctx, from);
                self.on_append(ctx, from, entries, committed);
            }
            Content::Stored(index) => self.on_stored(ctx, from, index),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timeout(ctx),
        }
    }
}

/// The log.
impl Server {
    /// The last entry of this node's log.
    fn last_entry(&self) -> EntryId {
        self.entry(self.log.len())
    }

    /// The entry with this index, which must not be greater than the length of the log.
    fn entry(&self, index: usize) -> EntryId {
        let term = match index {
            0 => 0,
            _ => self.log[index - 1].term,
        };
        EntryId { term, index }
    }

    /// The node starts, for the first time or after a crash.
    fn read_log(&mut self, ctx: &mut Context<Self>) {
        self.log = ctx.disk().read("log").unwrap_or_default();
    }

    /// Whether this node may vote for a candidate whose log ends with this entry.
    fn may_lead(&self, last: EntryId) -> bool {
        last >= self.last_entry()
    }

    fn on_elected(&mut self, ctx: &mut Context<Self>) {
        self.progress = ctx.peers().iter().map(|node| (*node, 0)).collect();
    }

    fn on_command(&mut self, ctx: &mut Context<Self>, call: Call, command: Command) {
        if self.role != Role::Leader {
            ctx.reply(call, Response::Refused);
            return;
        }
        let term = self.term;
        self.log.push(Entry { term, command });
        self.save(ctx);
        self.commands.push((self.last_entry(), call));
        self.send_log(ctx);
    }

    fn send_log(&mut self, ctx: &mut Context<Self>) {
        let content = Content::Append {
            entries: self.log.clone(),
            committed: self.committed,
        };
        self.broadcast(ctx, content);
    }

    fn on_append(
        &mut self,
        ctx: &mut Context<Self>,
        from: NodeId,
        entries: Vec<Entry>,
        committed: usize,
    ) {
        let length = entries.len();
        let equal = self
            .log
            .iter()
            .zip(&entries)
            .take_while(|(own, sent)| own.term == sent.term)
            .count();
        // A prefix of this node's log may be a late message, and changes nothing.
        if equal < length {
            self.log = entries;
            self.save(ctx);
        }
        self.send(ctx, from, Content::Stored(length));
        self.commit(ctx, committed);
    }

    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, index: usize) {
        if self.role != Role::Leader {
            return;
        }
        let stored = self.progress.entry(from).or_default();
        *stored = index.max(*stored);
        for index in (self.committed + 1..=self.log.len()).rev() {
            let copies = 1 + self.progress.values().filter(|n| **n >= index).count();
            if 2 * copies > ctx.peers().len() + 1 && self.entry(index).term == self.term {
                self.commit(ctx, index);
                break;
            }
        }
    }

    /// Builds the store anew from this many entries, and answers the clients that wait for them.
    fn commit(&mut self, ctx: &mut Context<Self>, committed: usize) {
        if committed <= self.committed {
            return;
        }
        self.committed = committed;
        self.store = Store::default();
        for index in 1..=committed {
            let value = self.store.carry_out(self.log[index - 1].command.clone());
            for (entry, call) in &self.commands {
                if *entry == self.entry(index) {
                    ctx.reply(*call, Response::Value(value.clone()));
                } else if entry.index == index {
                    ctx.reply(*call, Response::Refused);
                }
            }
        }
        self.commands.retain(|(entry, _)| entry.index > committed);
    }
}

/// The elections.
impl Server {
    /// The node starts, for the first time or after a crash. Its memory is empty.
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
        ctx.disk().write("log", &self.log);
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
