//! Raft elections with a poll (pre-vote) before each one, and leaders that resign when no majority answers them.
//!
//! A node that times out stays a follower and polls the others. Those that have no leader either say that they are
//! willing, and only a willing majority lets it start a term. A poll changes nothing at its receiver, not even the term.
//! Polls and vote requests are repeated to the nodes that have not agreed. Every heartbeat is answered, which tells a
//! leader whether it still has a majority, and whether its term is over.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response, Role, Status};

/// How often a leader sends a heartbeat.
pub const HEARTBEAT: Duration = ms(15);

/// How long a node waits to hear from a leader before it becomes a candidate: a number of milliseconds in this range.
pub const ELECTION_TIMEOUT: Range<u64> = 60..120;

/// How often a poll or a vote request is repeated.
const REPEAT: Duration = ms(30);

/// How often a leader checks that a majority has answered it.
const ROLL_CALL: Duration = ms(200);

/// What nodes send each other, with the sender's term.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's term when it sent this. `Willing` has the term of the poll instead.
    pub term: u64,
    /// What the message says.
    pub content: Content,
}

/// What a message says.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Content {
    /// Should I start the term after this one?
    Poll,
    /// Yes, I have no leader either.
    Willing,
    /// I got your heartbeat, and this is my term.
    Heard,
    /// I want to lead in this term: vote for me.
    RequestVote,
    /// You have my vote in this term.
    Vote,
    /// I lead in this term.
    Heartbeat,
}

/// The timers of a node. Setting a timer that is already running replaces it.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// It is time to repeat a poll or a vote request.
    Repeat,
    /// It is time for this leader to count who has answered.
    RollCall,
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
    /// The leader of that term, if known.
    leader: Option<NodeId>,
    /// The nodes that have voted for this one in that term, if it is a candidate.
    votes: BTreeSet<NodeId>,
    /// Who has its vote in that term.
    voted_for: Option<NodeId>,
    /// The willing nodes, while it polls.
    poll: Option<BTreeSet<NodeId>>,
    /// The nodes that have answered since the last roll call, if it leads.
    present: BTreeSet<NodeId>,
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

/// Passes each event to the function that handles it.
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
        if term > self.term && !matches!(content, Content::Poll) {
            self.enter_term(ctx, term, None);
        }
        match content {
            Content::Poll => self.on_poll(ctx, from, term),
            Content::Willing => self.on_willing(ctx, from, term),
            Content::RequestVote => self.on_request_vote(ctx, from, term),
            Content::Vote => self.on_vote(ctx, from, term),
            Content::Heartbeat => self.on_heartbeat(ctx, from, term),
            Content::Heard => self.on_heard(from, term),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timeout(ctx),
            Timer::Repeat => self.canvass(ctx),
            Timer::RollCall => self.on_roll_call(ctx),
        }
    }
}

fn is_majority(ctx: &Context<Server>, nodes: &BTreeSet<NodeId>) -> bool {
    2 * nodes.len() > ctx.peers().len() + 1
}

impl Server {
    fn read_disk(&mut self, ctx: &mut Context<Self>) {
        (self.term, self.voted_for) = ctx.disk().read("ballot").unwrap_or_default();
    }

    fn save(&self, ctx: &mut Context<Self>) {
        ctx.disk().write("ballot", &(self.term, self.voted_for));
        ctx.disk().sync();
    }

    fn restart_election_timer(&mut self, ctx: &mut Context<Self>) {
        let wait = ctx.random().within(ELECTION_TIMEOUT);
        ctx.set_timer(ms(wait), Timer::Election);
    }

    /// Ends whatever the node was doing, and makes it a follower without a leader.
    fn stand_by(&mut self, ctx: &mut Context<Self>) {
        if self.role == Role::Leader {
            ctx.cancel_timer(Timer::Heartbeat);
            ctx.cancel_timer(Timer::RollCall);
        } else if self.role == Role::Candidate || self.poll.is_some() {
            ctx.cancel_timer(Timer::Repeat);
        }
        self.role = Role::Follower;
        self.leader = None;
        self.poll = None;
        self.votes.clear();
        self.present.clear();
        self.restart_election_timer(ctx);
    }

    fn enter_term(&mut self, ctx: &mut Context<Self>, term: u64, vote: Option<NodeId>) {
        self.term = term;
        self.voted_for = vote;
        self.save(ctx);
        self.stand_by(ctx);
    }

    fn on_election_timeout(&mut self, ctx: &mut Context<Self>) {
        self.stand_by(ctx);
        self.poll = Some(BTreeSet::from([ctx.id()]));
        self.canvass(ctx);
    }

    /// Sends the poll or the vote request to the nodes that have not agreed yet.
    fn canvass(&self, ctx: &mut Context<Self>) {
        let (agreed, content) = match &self.poll {
            Some(willing) => (willing, Content::Poll),
            None if self.role == Role::Candidate => (&self.votes, Content::RequestVote),
            None => return,
        };
        for peer in ctx.peers().iter().filter(|peer| !agreed.contains(peer)) {
            self.send(ctx, *peer, content);
        }
        ctx.set_timer(REPEAT, Timer::Repeat);
    }

    fn on_poll(&self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        if term >= self.term && self.leader.is_none() {
            let content = Content::Willing;
            ctx.send(from, Message { term, content });
        }
    }

    fn on_willing(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        let Some(willing) = &mut self.poll else {
            return;
        };
        if term != self.term {
            return;
        }
        willing.insert(from);
        if is_majority(ctx, willing) {
            self.enter_term(ctx, term + 1, Some(ctx.id()));
            self.role = Role::Candidate;
            self.votes.insert(ctx.id());
            self.canvass(ctx);
        }
    }

    fn on_request_vote(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        if term != self.term {
            return;
        }
        if self.voted_for.is_none() {
            self.voted_for = Some(from);
            self.save(ctx);
            self.poll = None;
            self.restart_election_timer(ctx);
        }
        if self.voted_for == Some(from) {
            self.send(ctx, from, Content::Vote);
        }
    }

    fn on_vote(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        if term != self.term || self.role != Role::Candidate {
            return;
        }
        self.votes.insert(from);
        if is_majority(ctx, &self.votes) {
            self.role = Role::Leader;
            ctx.cancel_timer(Timer::Election);
            ctx.cancel_timer(Timer::Repeat);
            ctx.set_timer(ROLL_CALL, Timer::RollCall);
            self.on_heartbeat_timeout(ctx);
            self.follow(ctx, ctx.id());
        }
    }

    fn on_heartbeat(&mut self, ctx: &mut Context<Self>, from: NodeId, term: u64) {
        if term == self.term {
            self.stand_by(ctx);
            self.follow(ctx, from);
        }
        self.send(ctx, from, Content::Heard);
    }

    fn on_heard(&mut self, from: NodeId, term: u64) {
        if term == self.term && self.role == Role::Leader {
            self.present.insert(from);
        }
    }

    fn on_heartbeat_timeout(&mut self, ctx: &mut Context<Self>) {
        self.broadcast(ctx, Content::Heartbeat);
        ctx.set_timer(HEARTBEAT, Timer::Heartbeat);
    }

    fn on_roll_call(&mut self, ctx: &mut Context<Self>) {
        self.present.insert(ctx.id());
        if is_majority(ctx, &self.present) {
            self.present.clear();
            ctx.set_timer(ROLL_CALL, Timer::RollCall);
        } else {
            self.stand_by(ctx);
        }
    }

    fn send(&self, ctx: &mut Context<Self>, to: NodeId, content: Content) {
        let term = self.term;
        ctx.send(to, Message { term, content });
    }

    /// This node knows who leads in its term, perhaps itself.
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
