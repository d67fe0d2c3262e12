//! Raft with sessions, in which only the leader carries out commands, and followers copy its
//! machine. A read waits until a majority has confirmed the leader.
//!
//! Waste: the leader broadcasts the whole store, all sessions and all uncommitted entries every 10
//! ms, and for every command and read. It takes a snapshot after every command, and every change
//! saves the whole state.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Command, CommandId, Request, Response, Role, Status, Store};

/// How often a leader sends a heartbeat.
pub const HEARTBEAT: Duration = ms(10);

/// How long a node waits to hear from a leader before it becomes a candidate: a number of milliseconds in this range.
pub const ELECTION_TIMEOUT: Range<u64> = 60..120;

/// An entry of the log.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that added it.
    pub term: u64,
    /// What every node does once the entry is committed.
    pub action: Action,
}

/// What an entry of the log can say.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub enum Action {
    /// A command without an id.
    Command(Command),
    /// A command with an id.
    Once(CommandId, Command),
    /// A leader's first entry.
    Nothing,
}

/// The state machine: what the committed entries have led to. A snapshot is a copy of it.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Machine {
    store: Store,
    /// The number and the result of each session's last command.
    sessions: BTreeMap<u64, (u64, Option<String>)>,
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
    /// I lead in this term. This is my machine as of `last`, with all entries that follow.
    Everything {
        last: EntryId,
        machine: Machine,
        entries: Vec<Entry>,
        round: u64,
    },
    /// My log equals yours up to this index, in answer to this round.
    Stored { index: usize, round: u64 },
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
    /// The newest round that it has answered.
    round: u64,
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
    /// Rises with every read.
    round: u64,
    /// Reads that wait for a majority to answer their round.
    reads: Vec<(u64, Call, String)>,
    /// What the entries up to `snapshot` have led to.
    machine: Machine,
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
            Request::Command(command) => self.propose(ctx, call, Action::Command(command)),
            Request::Once(id, command) => self.propose(ctx, call, Action::Once(id, command)),
            Request::Read(key) => self.on_read(ctx, call, key),
            Request::Store => ctx.reply(call, Response::Store(self.machine.store.clone())),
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
            Content::Everything {
                last,
                machine,
                entries,
                round,
            } => {
                self.on_heartbeat(ctx, from);
                let index = last.index + entries.len();
                self.install(ctx, last, machine);
                self.merge(ctx, last, entries);
                self.send(ctx, from, Content::Stored { index, round });
            }
            Content::Stored { index, round } => self.on_stored(ctx, from, index, round),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timeout(ctx),
        }
    }
}

impl Machine {
    fn carry_out(&mut self, action: Action) -> Response {
        match action {
            Action::Nothing => Response::Refused,
            Action::Command(command) => Response::Value(self.store.carry_out(command)),
            Action::Once(id, command) => match self.sessions.get(&id.session) {
                Some((number, _)) if *number > id.number => Response::Outdated,
                Some((number, value)) if *number == id.number => Response::Value(value.clone()),
                _ => {
                    let value = self.store.carry_out(command);
                    self.sessions.insert(id.session, (id.number, value.clone()));
                    Response::Value(value)
                }
            },
        }
    }
}

/// The log, which holds only entries that are not known to be committed.
impl Server {
    fn read_log(&mut self, ctx: &mut Context<Self>) {
        (self.snapshot, self.machine) = ctx.disk().read("snapshot").unwrap_or_default();
        self.log = ctx.disk().read("log").unwrap_or_default();
    }

    fn last_entry(&self) -> EntryId {
        EntryId {
            term: self
                .log
                .last()
                .map_or(self.snapshot.term, |entry| entry.term),
            index: self.snapshot.index + self.log.len(),
        }
    }

    /// The term of the entry with this index, which must come after the snapshot.
    fn term_at(&self, index: usize) -> Option<u64> {
        self.log
            .get(index - self.snapshot.index - 1)
            .map(|entry| entry.term)
    }

    fn may_lead(&self, last: EntryId) -> bool {
        last >= self.last_entry()
    }

    fn on_elected(&mut self, ctx: &mut Context<Self>) {
        self.progress = ctx
            .peers()
            .iter()
            .map(|node| (*node, Progress::default()))
            .collect();
        self.add(ctx, Action::Nothing);
    }

    fn add(&mut self, ctx: &mut Context<Self>, action: Action) {
        let term = self.term;
        self.log.push(Entry { term, action });
        self.save(ctx);
    }

    fn propose(&mut self, ctx: &mut Context<Self>, call: Call, action: Action) {
        if self.role != Role::Leader {
            ctx.reply(call, Response::Refused);
            return;
        }
        self.add(ctx, action);
        self.commands.push((self.last_entry(), call));
        self.send_log(ctx);
    }

    fn on_read(&mut self, ctx: &mut Context<Self>, call: Call, key: String) {
        if self.role != Role::Leader {
            ctx.reply(call, Response::Refused);
            return;
        }
        self.round += 1;
        self.reads.push((self.round, call, key));
        self.send_log(ctx);
    }

    fn send_log(&mut self, ctx: &mut Context<Self>) {
        let content = Content::Everything {
            last: self.snapshot,
            machine: self.machine.clone(),
            entries: self.log.clone(),
            round: self.round,
        };
        self.broadcast(ctx, content);
    }

    /// Takes the leader's machine, if it is newer.
    fn install(&mut self, ctx: &mut Context<Self>, last: EntryId, machine: Machine) {
        if last.index <= self.snapshot.index {
            return;
        }
        if self.term_at(last.index) == Some(last.term) {
            self.log.drain(..last.index - self.snapshot.index);
        } else {
            self.log.clear();
        }
        self.snapshot = last;
        self.machine = machine;
        // The machine does not say what became of these commands.
        self.commands.retain(|(entry, _)| entry.index > last.index);
        self.save(ctx);
    }

    /// Stores the entries that follow `last`, which is within this node's snapshot.
    fn merge(&mut self, ctx: &mut Context<Self>, last: EntryId, entries: Vec<Entry>) {
        let mut changed = false;
        for (index, entry) in (last.index + 1..).zip(entries) {
            if index > self.snapshot.index && self.term_at(index) != Some(entry.term) {
                self.log.truncate(index - self.snapshot.index - 1);
                self.log.push(entry);
                changed = true;
            }
        }
        if changed {
            self.save(ctx);
        }
    }

    /// The highest number that a majority has reached. The leader itself is never behind.
    fn reached<T: Ord + Copy>(&self, number: impl Fn(&Progress) -> T) -> T {
        let mut numbers: Vec<T> = self.progress.values().map(number).collect();
        numbers.sort();
        numbers[numbers.len() / 2]
    }

    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, index: usize, round: u64) {
        if self.role != Role::Leader {
            return;
        }
        let progress = self.progress.entry(from).or_default();
        progress.stored = progress.stored.max(index);
        progress.round = progress.round.max(round);
        let stored = self.reached(|progress| progress.stored);
        if stored > self.snapshot.index && self.term_at(stored) == Some(self.term) {
            self.commit(ctx, stored);
        }
        // The machine is up to date once an entry of this term is committed.
        if self.snapshot.term == self.term {
            let confirmed = self.reached(|progress| progress.round);
            for (_, call, key) in self.reads.extract_if(.., |read| read.0 <= confirmed) {
                let value = self.machine.store.values.get(&key).cloned();
                ctx.reply(call, Response::Value(value));
            }
        }
    }

    fn commit(&mut self, ctx: &mut Context<Self>, committed: usize) {
        for index in self.snapshot.index + 1..=committed {
            let Entry { term, action } = self.log.remove(0);
            let response = self.machine.carry_out(action);
            self.snapshot = EntryId { term, index };
            self.save(ctx);
            for (entry, call) in self
                .commands
                .extract_if(.., |(entry, _)| entry.index == index)
            {
                if entry.term == term {
                    ctx.reply(call, response.clone());
                }
            }
        }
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
            for (_, call, _) in self.reads.drain(..) {
                ctx.reply(call, Response::Refused);
            }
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
        ctx.disk()
            .write("snapshot", &(self.snapshot, &self.machine));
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
