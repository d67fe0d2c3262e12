//! How Raft elects a leader: a node that has not heard from a leader for too long requests a vote from every node, and
//! leads if a majority votes for it. Each node has one vote per term.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/coordination/raft-election/src/api.rs"]
pub mod api;

use api::{Request, Response, Role, Status};

/// How often a leader sends a heartbeat.
pub const HEARTBEAT: Duration = ms(15);

/// How long a node waits to hear from a leader before it becomes a candidate: a number of milliseconds in this range.
pub const ELECTION_TIMEOUT: Range<u64> = 60..120;

/// What nodes send each other, with the sender's term. Change it as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's term when it sent this.
    pub term: u64,
    /// What the message says.
    pub content: Content,
}

/// What a message says. Change it as you like.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Content {
    /// I want to lead in this term: vote for me.
    RequestVote,
    /// You have my vote in this term.
    Vote,
    /// I lead in this term.
    Heartbeat,
}

/// The timers of a node. Setting a timer that is already running replaces it. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The node has not heard from a leader for too long.
    Election,
    /// It is time for this leader's next heartbeat.
    Heartbeat,
}

/// A node. Add what it has to remember. The grader copies and compares nodes to try every order of events, so derive `Clone`
/// and `Hash` for your own types, too.
#[derive(Clone, Debug, Default, Hash)]
pub struct Server {
    role: Role,
    /// The newest term that it has heard of.
    term: u64,
    // BEGIN SOLUTION
    // `term` and `voted_for` are on the disk as well, and synced.
    /// The node that it has voted for in that term.
    voted_for: Option<NodeId>,
    // END SOLUTION
    /// The leader of that term, if known.
    leader: Option<NodeId>,
    /// The nodes that have voted for this one in that term, if it is a candidate.
    votes: BTreeSet<NodeId>,
    /// Calls that wait for the leader of a term greater than this number.
    waiting: Vec<(Call, u64)>,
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

/// Passes each event to the function that handles it. There is nothing to do here.
impl Node for Server {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.read_disk(ctx);
        self.restart_election_timer(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Leader { after } => {
                self.waiting.push((call, after));
                self.answer_calls(ctx);
            }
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
        match content {
            Content::RequestVote => self.on_request_vote(ctx, from, term),
            Content::Vote => self.on_vote(ctx, from, term),
            Content::Heartbeat => self.on_heartbeat(ctx, from, term),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timeout(ctx),
        }
    }
}

impl Server {
    /// The node starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which is
    /// nothing until you write something to it.
    fn read_disk(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION
        // STUB: let _ = ctx;
        self.term = ctx.disk().read("term").unwrap_or_default();
        self.voted_for = ctx.disk().read("voted for").unwrap_or_default();
        ctx.assert_monotonic("term", (), self.term);
        // END SOLUTION
    }

    /// Starts waiting for a leader's message again.
    fn restart_election_timer(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION set the election timer
        // STUB: ctx.set_timer(ms(ELECTION_TIMEOUT.start), Timer::Election);
        // A new random timeout each time: if two candidates have split the votes, one of them will be first next time.
        let timeout = ctx.random().within(ELECTION_TIMEOUT);
        ctx.set_timer(ms(timeout), Timer::Election);
        // END SOLUTION
    }

    /// There is a newer term than this node's.
    fn enter_term(&mut self, ctx: &mut Context<Self>, term: u64) {
        // BEGIN SOLUTION move to that term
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
        // END SOLUTION
    }

    /// The node has not heard from a leader for too long, or its election has not ended in time.
    fn on_election_timeout(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION try to become the leader
        // STUB: let _ = (ctx, Content::RequestVote, Role::Candidate, &self.votes);
        self.enter_term(ctx, self.term + 1);
        self.role = Role::Candidate;
        // A vote for itself is a vote like any other: given once per term, and kept on the disk.
        self.voted_for = Some(ctx.id());
        self.save(ctx);
        ctx.assert_agreed("vote", (ctx.id(), self.term), ctx.id());
        ctx.record("voted for", (ctx.id(), self.term));
        // Only votes from this term count.
        self.votes = BTreeSet::from([ctx.id()]);
        self.broadcast(ctx, Content::RequestVote);
        self.restart_election_timer(ctx);
        // END SOLUTION
    }

    /// A node wants to lead in `term`.
    fn on_request_vote(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        // BEGIN SOLUTION vote for it, or do not answer
        // STUB: let _ = (ctx, from, term, Content::Vote);
        if term < self.term {
            // The sender is behind. It will hear of the newer term from the leader of that term, or from the next candidate.
            return;
        }
        // The request may be a duplicate. Answering the same candidate twice is still one vote.
        if self.voted_for.is_some_and(|candidate| candidate != from) {
            return;
        }
        self.voted_for = Some(from);
        // Sync first, then answer: otherwise a crash would give this node a second vote.
        self.save(ctx);
        ctx.assert_agreed("vote", (ctx.id(), term), from);
        ctx.record("voted for", (from, term));
        ctx.send(
            from,
            Message {
                term,
                content: Content::Vote,
            },
        );
        // The candidate may well win. Give it time before running against it.
        self.restart_election_timer(ctx);
        // END SOLUTION
    }

    /// A node has voted for this one in `term`.
    fn on_vote(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        // BEGIN SOLUTION lead once you are elected
        // STUB: let _ = (ctx, from, term, Role::Leader, HEARTBEAT, Timer::Heartbeat);
        if self.role != Role::Candidate || term < self.term {
            return;
        }
        self.votes.insert(from);
        let nodes = ctx.peers().len() + 1;
        // More than half. Any two groups of this size have a node in common, which has only one vote in this term.
        if self.votes.len() < nodes / 2 + 1 {
            return;
        }
        ctx.assert_quorum("voted for", (ctx.id(), self.term), nodes / 2 + 1);
        ctx.assert_agreed("leader", self.term, ctx.id());
        self.role = Role::Leader;
        ctx.cancel_timer(Timer::Election);
        // Send a heartbeat at once: other nodes may be about to become candidates.
        self.on_heartbeat_timeout(ctx);
        self.follow(ctx, ctx.id());
        // END SOLUTION
    }

    /// A node says that it leads in `term`.
    fn on_heartbeat(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        // BEGIN SOLUTION take the heartbeat into account
        // STUB: let _ = term;
        // STUB: self.follow(ctx, from);
        if term < self.term {
            // The sender does not know yet that it has been replaced. It must not keep this node from noticing that the
            // current leader is gone, so the timer keeps running.
            return;
        }
        // If this node was a candidate in the same term, it has lost.
        self.role = Role::Follower;
        self.restart_election_timer(ctx);
        self.follow(ctx, from);
        // END SOLUTION
    }

    /// It is time for the leader's next heartbeat.
    fn on_heartbeat_timeout(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION keep the other nodes following you
        // STUB: self.broadcast(ctx, Content::Heartbeat);
        self.broadcast(ctx, Content::Heartbeat);
        ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Saves what must survive a crash because other nodes count on it.
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.assert_monotonic("term", (), self.term);
        ctx.disk().write("term", &self.term);
        ctx.disk().write("voted for", &self.voted_for);
        ctx.disk().sync();
    }
    // END SOLUTION

    /// This node knows who leads in its term, perhaps itself. There is nothing to do here or below.
    fn follow(&mut self, ctx: &mut Context<Self>, leader: NodeId) {
        self.leader = Some(leader);
        self.answer_calls(ctx);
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
