//! Single-decree Paxos: the nodes choose one value, once. Every node is both a proposer and an acceptor.
//!
//! SOLUTION: No node announces the result. A node finds out what was chosen by running a ballot of its own.

// BEGIN SOLUTION
use std::collections::{BTreeMap, BTreeSet};
// END SOLUTION
use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/coordination/paxos/src/api.rs"]
pub mod api;

use api::{Request, Response};

/// The number of one attempt to get a value chosen. Ballots compare by round, then by node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ballot {
    /// A counter that the proposer picks.
    pub round: u64,
    /// The proposer, so that no two nodes use the same ballot.
    pub node: NodeId,
}

/// Stories show round 3 of n1 as `3.1`.
impl fmt::Debug for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.round, self.node.index())
    }
}

/// A ballot, and the value that was proposed in it.
pub type Proposal = (Ballot, u64);

/// The messages between nodes. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Phase 1: promise to accept nothing below this ballot.
    Prepare(Ballot),
    /// I promise that for this ballot. Here is the last proposal that I accepted, if any.
    Promise(Ballot, Option<Proposal>),
    /// Phase 2: accept this value in this ballot.
    Accept(Ballot, u64),
    /// I have accepted the value of this ballot.
    Accepted(Ballot),
    /// I refuse your `Prepare` or `Accept`, because I have promised this higher ballot.
    Outbid(Ballot),
}

/// The timers of a node. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The current ballot has had enough time.
    Retry,
}

/// A node. Add what it has to remember. It must stay `Clone` and `Hash`.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    // BEGIN SOLUTION
    /// The acceptor refuses every ballot below this one. On disk.
    promised: Option<Ballot>,
    /// The last proposal that the acceptor accepted. On disk.
    accepted: Option<Proposal>,
    /// The highest round that the proposer has used, or was outbid by. On disk once it is used.
    round: u64,
    phase: Phase,
    /// The unanswered calls, with their values.
    waiting: Vec<(Call, u64)>,
    // END SOLUTION
}

// BEGIN SOLUTION
/// How far the proposer is. Replies are stored with their phase, so none carries over to the next ballot.
#[derive(Clone, Debug, Default, Hash)]
enum Phase {
    #[default]
    Idle,
    /// These acceptors have promised, and reported these proposals.
    Preparing(Ballot, BTreeMap<NodeId, Option<Proposal>>),
    /// These acceptors have accepted.
    Accepting(Proposal, BTreeSet<NodeId>),
    /// Only a shortcut: after a crash, another ballot finds the same value.
    Chosen(u64),
}

// END SOLUTION
impl Replica {
    /// Creates a node with an empty memory, at first and after every crash.
    pub fn new(_: NodeId) -> Replica {
        Replica::default()
    }
}

/// Passes each event to the function that handles it. There is nothing to do here.
impl Node for Replica {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.recover(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Request::Propose(value) = request;
        self.on_propose(ctx, call, value);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Prepare(ballot) => self.on_prepare(ctx, from, ballot),
            Message::Promise(ballot, last) => self.on_promise(ctx, from, ballot, last),
            Message::Accept(ballot, value) => self.on_accept(ctx, from, ballot, value),
            Message::Accepted(ballot) => self.on_accepted(ctx, from, ballot),
            Message::Outbid(higher) => self.on_outbid(ctx, higher),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry => self.start_ballot(ctx),
        }
    }
}

/// Sends a message to every acceptor, including this node's own.
pub fn send_to_all(ctx: &mut Context<Replica>, message: Message) {
    ctx.send(ctx.id(), message.clone());
    ctx.broadcast(message);
}

/// Sets `Timer::Retry`, leaving enough time for a ballot. The time is random, so that competing proposers fall out of step.
pub fn set_retry_timer(ctx: &mut Context<Replica>) {
    let wait = Duration::from_millis(ctx.random().within(40..80));
    ctx.set_timer(wait, Timer::Retry);
}

// BEGIN SOLUTION
fn majority(ctx: &Context<Replica>) -> usize {
    let nodes = ctx.peers().len() + 1;
    nodes / 2 + 1
}

// END SOLUTION
/// The proposer.
impl Replica {
    /// A client proposes a value.
    fn on_propose(&mut self, ctx: &mut Context<Self>, call: Call, value: u64) {
        // BEGIN SOLUTION make sure that this call is answered with the chosen value
        // STUB: let _ = (ctx, call, value);
        if let Phase::Chosen(chosen) = self.phase {
            return ctx.reply(call, Response::Chosen(chosen));
        }
        self.waiting.push((call, value));
        // One ballot serves all calls. If each call began a new one, a stream of calls would let none finish.
        if matches!(self.phase, Phase::Idle) {
            self.start_ballot(ctx);
        }
        // END SOLUTION
    }

    /// Begins an attempt to get a value chosen. `Timer::Retry` also leads here.
    fn start_ballot(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION begin phase 1 with a new ballot
        // STUB: let _ = ctx;
        self.round += 1;
        // A ballot that is used again after a crash could carry a second value.
        ctx.disk().write("round", &self.round);
        ctx.disk().sync();
        let (round, node) = (self.round, ctx.id());
        let ballot = Ballot { round, node };
        self.phase = Phase::Preparing(ballot, BTreeMap::new());
        send_to_all(ctx, Message::Prepare(ballot));
        set_retry_timer(ctx);
        // END SOLUTION
    }

    /// An acceptor has promised `ballot`, and reports the last proposal that it accepted.
    fn on_promise(
        &mut self,
        ctx: &mut Context<Self>,
        from: NodeId,
        ballot: Ballot,
        last: Option<Proposal>,
    ) {
        // BEGIN SOLUTION once a majority has promised, begin phase 2 with a value that is safe
        // STUB: let _ = (ctx, from, ballot, last);
        let Phase::Preparing(current, promises) = &mut self.phase else {
            return;
        };
        if ballot != *current {
            return;
        }
        promises.insert(from, last);
        if promises.len() >= majority(ctx) {
            // If a value was chosen, every later ballot proposed it too, so the highest report has it.
            let reports = promises.values().flatten();
            let highest = reports.max_by_key(|(ballot, _)| ballot);
            let (_, own) = self.waiting[0];
            let value = highest.map_or(own, |(_, value)| *value);
            let ballot = *current;
            self.phase = Phase::Accepting((ballot, value), BTreeSet::new());
            ctx.assert_agreed("proposed", ballot, value);
            send_to_all(ctx, Message::Accept(ballot, value));
        }
        // END SOLUTION
    }

    /// An acceptor has accepted the value of `ballot`.
    fn on_accepted(&mut self, ctx: &mut Context<Self>, from: NodeId, ballot: Ballot) {
        // BEGIN SOLUTION once the value is chosen, answer
        // STUB: let _ = (ctx, from, ballot);
        let Phase::Accepting((current, value), ref mut acceptors) = self.phase else {
            return;
        };
        if ballot != current {
            return;
        }
        acceptors.insert(from);
        if acceptors.len() >= majority(ctx) {
            ctx.assert_quorum("accepted", ballot, majority(ctx));
            ctx.assert_agreed("chosen", (), value);
            self.phase = Phase::Chosen(value);
            ctx.cancel_timer(Timer::Retry);
            for (call, _) in self.waiting.drain(..) {
                ctx.reply(call, Response::Chosen(value));
            }
        }
        // END SOLUTION
    }

    /// An acceptor has refused a request, because it has promised the ballot `higher`.
    fn on_outbid(&mut self, _ctx: &mut Context<Self>, higher: Ballot) {
        // BEGIN SOLUTION make sure that a later ballot can succeed
        // STUB: let _ = higher;
        // The next ballot waits for the timer, which gives the rival time to finish.
        self.round = self.round.max(higher.round);
        // END SOLUTION
    }
}

/// The acceptor.
impl Replica {
    /// A proposer asks for a promise.
    fn on_prepare(&mut self, ctx: &mut Context<Self>, from: NodeId, ballot: Ballot) {
        // BEGIN SOLUTION promise, or refuse
        // STUB: let _ = (ctx, from, ballot);
        if let Some(higher) = self.promise_above(ballot) {
            return ctx.send(from, Message::Outbid(higher));
        }
        self.promised = Some(ballot);
        self.save(ctx);
        ctx.send(from, Message::Promise(ballot, self.accepted));
        // END SOLUTION
    }

    /// A proposer asks this node to accept a value.
    fn on_accept(&mut self, ctx: &mut Context<Self>, from: NodeId, ballot: Ballot, value: u64) {
        // BEGIN SOLUTION accept, or refuse
        // STUB: let _ = (ctx, from, ballot, value);
        if let Some(higher) = self.promise_above(ballot) {
            return ctx.send(from, Message::Outbid(higher));
        }
        // This ballot's `Prepare` may never have arrived. A lower ballot must still not replace its value.
        self.promised = Some(ballot);
        self.accepted = Some((ballot, value));
        self.save(ctx);
        ctx.record("accepted", ballot);
        ctx.send(from, Message::Accepted(ballot));
        // END SOLUTION
    }
    // BEGIN SOLUTION

    fn promise_above(&self, ballot: Ballot) -> Option<Ballot> {
        self.promised.filter(|promised| *promised > ballot)
    }

    /// Must come before the reply, because the proposer relies on it even if this node crashes.
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.assert_monotonic("promised", (), self.promised);
        ctx.disk().write("promised", &self.promised);
        ctx.disk().write("accepted", &self.accepted);
        ctx.disk().sync();
    }
    // END SOLUTION
}

/// Both roles.
impl Replica {
    /// The node starts, for the first time or after a crash. You can leave this empty until a scenario has crashes.
    fn recover(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION nothing at first; later, restore what must survive a crash
        // STUB: let _ = ctx;
        self.promised = ctx.disk().read("promised").flatten();
        self.accepted = ctx.disk().read("accepted").flatten();
        self.round = ctx.disk().read("round").unwrap_or(0);
        ctx.assert_monotonic("promised", (), self.promised);
        // END SOLUTION
    }
}
