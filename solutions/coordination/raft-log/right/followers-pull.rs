//! Followers pull. The leader never sends entries unasked: it announces itself, and answers fetches.
//!
//! A fetch names the follower's last entry, so it is also the confirmation. The leader holds it back until there is news or a
//! heartbeat is due. It is the followers that try again, and the leader never has to guess where their logs end.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/coordination/raft-log/src/api.rs"]
pub mod api;

use api::{Command, Request, Response, Role, Status, Store};

/// How long a leader holds back its answer to a fetch, at most.
pub const HEARTBEAT: Duration = ms(15);

/// How long a follower waits for that answer before it fetches again.
pub const RETRY: Duration = ms(30);

/// How long a node waits to hear from a leader before it becomes a candidate: a number of milliseconds in this range.
pub const ELECTION_TIMEOUT: Range<u64> = 120..240;

/// An entry of the log.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that added it.
    pub term: u64,
    /// What a client asked for. The first entry of each term has no command.
    pub command: Option<Command>,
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
    /// I lead in this term: fetch from me.
    Announce,
    /// Send me what I lack, as soon as there is something.
    Fetch(Fetch),
    /// The answer to a fetch.
    Entries {
        /// The number of that fetch.
        number: u64,
        /// The entry before these.
        previous: EntryId,
        /// The rest of my log.
        entries: Vec<Entry>,
        /// How much of my log is committed.
        committed: usize,
    },
}

/// How far a follower is.
#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
pub struct Fetch {
    /// Tells the fetches of a follower apart.
    number: u64,
    /// The last entry of its log, which is synced.
    last: EntryId,
    /// How many entries it has carried out.
    committed: usize,
}

/// The timers of a node. Setting a timer that is already running replaces it.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The node has not heard from a leader for too long.
    Election,
    /// It is time for this leader's next heartbeat.
    Heartbeat,
    /// The last fetch has not been answered in time.
    Retry,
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
    /// If it leads: up to which index the logs of the other nodes equal its own.
    stored: BTreeMap<NodeId, usize>,
    /// If it leads: the fetches that it has not answered yet.
    held: BTreeMap<NodeId, Fetch>,
    /// The number of its own last fetch.
    fetches: u64,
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
            Content::Announce => self.on_announce(ctx, from),
            Content::Fetch(fetch) => self.on_fetch(ctx, from, fetch),
            Content::Entries {
                number,
                previous,
                entries,
                committed,
            } => {
                self.on_heartbeat(ctx, from);
                self.on_entries(ctx, previous, entries, committed);
                // If every late answer and every duplicate led to a fetch, there would be more and more of them.
                if number == self.fetches {
                    self.fetch(ctx);
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timeout(ctx),
            Timer::Retry => self.fetch(ctx),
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
        // A majority has every committed entry. So a candidate that lacks one finds no majority behind itself.
        last >= self.last_entry()
    }

    /// Whether this entry is in the log.
    fn has(&self, entry: EntryId) -> bool {
        entry.index <= self.log.len() && self.entry(entry.index) == entry
    }

    /// This node has become the leader.
    fn on_elected(&mut self, ctx: &mut Context<Self>) {
        self.stored = ctx.peers().iter().map(|node| (*node, 0)).collect();
        self.held.clear();
        // A follower with a longer log needs an entry that contradicts it. Otherwise, its last entry would never match.
        let (term, command) = (self.term, None);
        self.add(ctx, Entry { term, command });
        ctx.disk().sync();
    }

    /// A client sends a command.
    fn on_command(&mut self, ctx: &mut Context<Self>, call: Call, command: Command) {
        if self.role != Role::Leader {
            ctx.reply(call, Response::Refused);
            return;
        }
        let term = self.term;
        let command = Some(command);
        self.add(ctx, Entry { term, command });
        // This node counts as one that has stored the entry.
        ctx.disk().sync();
        self.commands.push((self.last_entry(), call));
        self.answer_fetches(ctx, false);
    }

    /// Adds an entry to the end of the log. It survives a crash only after the next sync.
    fn add(&mut self, ctx: &mut Context<Self>, entry: Entry) {
        ctx.disk().append("log", &entry);
        self.log.push(entry);
    }

    /// Keeps only this many entries of the log.
    fn truncate(&mut self, ctx: &mut Context<Self>, length: usize) {
        ctx.disk().truncate("log", length);
        self.log.truncate(length);
    }

    /// A node says that it leads in this node's term.
    fn on_announce(&mut self, ctx: &mut Context<Self>, from: NodeId) {
        // After the first time, only answers count as signs of life. So a leader that hears nothing is replaced.
        if self.leader.is_none() {
            self.on_heartbeat(ctx, from);
            self.fetch(ctx);
        }
    }

    /// Asks the leader for more, if this node follows one.
    fn fetch(&mut self, ctx: &mut Context<Self>) {
        if let Some(leader) = self.leader
            && self.role == Role::Follower
        {
            self.fetches += 1;
            let fetch = Fetch {
                number: self.fetches,
                last: self.last_entry(),
                committed: self.committed,
            };
            self.send(ctx, leader, Content::Fetch(fetch));
            ctx.set_timer(RETRY, Timer::Retry);
        }
    }

    /// Answers the fetches for which there is news, or all of them.
    fn answer_fetches(&mut self, ctx: &mut Context<Self>, all: bool) {
        for (node, fetch) in std::mem::take(&mut self.held) {
            if !all && fetch.last == self.last_entry() && fetch.committed >= self.committed {
                self.held.insert(node, fetch);
                continue;
            }
            // Even logs that end differently are equal as far as the follower has carried them out.
            let equal = match self.has(fetch.last) {
                true => fetch.last.index,
                false => fetch.committed,
            };
            let content = Content::Entries {
                number: fetch.number,
                previous: self.entry(equal),
                entries: self.log[equal..].to_vec(),
                committed: self.committed,
            };
            self.send(ctx, node, content);
        }
    }

    /// The leader of this node's term sends the entries that follow `previous` in its log, and says how many entries are
    /// committed.
    fn on_entries(
        &mut self,
        ctx: &mut Context<Self>,
        previous: EntryId,
        entries: Vec<Entry>,
        committed: usize,
    ) {
        if !self.has(previous) {
            return;
        }
        let mut equal = previous.index;
        for entry in entries {
            let own = self.log.get(equal);
            if own.is_some_and(|own| own.term != entry.term) {
                self.truncate(ctx, equal);
            }
            // If the entry is here already, what follows it may be newer than this message. So it stays.
            if self.log.len() == equal {
                self.add(ctx, entry);
            }
            equal += 1;
        }
        // The next fetch confirms these entries, and the leader will count on this copy.
        ctx.disk().sync();
        // What follows may come from an older leader, and is not what the leader has committed.
        self.commit(ctx, committed.min(equal));
    }

    /// A follower asks for more, and so confirms what it has.
    fn on_fetch(&mut self, ctx: &mut Context<Self>, from: NodeId, fetch: Fetch) {
        if self.role != Role::Leader {
            return;
        }
        if self.has(fetch.last) {
            self.count(ctx, from, fetch.last.index);
        }
        self.held.insert(from, fetch);
        self.answer_fetches(ctx, false);
    }

    /// The log of a node equals this leader's up to this index.
    fn count(&mut self, ctx: &mut Context<Self>, node: NodeId, index: usize) {
        let stored = self.stored.entry(node).or_default();
        *stored = index.max(*stored);
        let copies = 1 + self
            .stored
            .values()
            .filter(|other| **other >= index)
            .count();
        // Even if a majority has it, an entry from an older term can still be replaced (Figure 8 of the paper).
        if 2 * copies > ctx.peers().len() + 1 && self.entry(index).term == self.term {
            self.commit(ctx, index);
        }
    }

    /// This many entries of the log are committed, and perhaps more. Carries out their commands, and answers the clients that
    /// wait for them.
    fn commit(&mut self, ctx: &mut Context<Self>, committed: usize) {
        while self.committed < committed {
            let command = self.log[self.committed].command.clone();
            self.committed += 1;
            let here = self.entry(self.committed);
            let before = command.and_then(|command| self.store.carry_out(command));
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
    }
}

/// The elections, as in `raft-election`.
impl Server {
    /// The node starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced.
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
        for node in ctx.peers().iter() {
            // A node that does not fetch may have restarted, or missed the election.
            if !self.held.contains_key(node) {
                self.send(ctx, *node, Content::Announce);
            }
        }
        self.answer_fetches(ctx, true);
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
    fn send(&mut self, ctx: &mut Context<Self>, to: NodeId, content: Content) {
        let term = self.term;
        ctx.send(to, Message { term, content });
    }

    /// Sends this to all other nodes, with this node's term.
    fn broadcast(&mut self, ctx: &mut Context<Self>, content: Content) {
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
