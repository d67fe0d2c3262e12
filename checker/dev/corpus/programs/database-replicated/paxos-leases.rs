//! Multi-Paxos with a leader lease.
//!
//! A candidate runs phase 1 once for all slots that it has not applied, and proposes again what it finds. Writes go
//! through the log, and are recognized by their `Call`. A node that accepts a leader's message helps no candidate for
//! a while, so the leader can answer reads from its own table. With at most three nodes, a node and any one peer are
//! a majority.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, Time, ms};

pub mod api;

use api::{Request, Response};

const TICK_MS: u64 = 80;
/// How long an acceptor ignores candidates after it has heard from a leader.
const GRANT_MS: u64 = 500;
/// How long the leader relies on that. The difference covers drift.
const LEASE_MS: u64 = 450;

type Ctx<'a> = Context<'a, Database>;
/// A round, and the node that owns it.
type Ballot = (u64, usize);
type Votes = BTreeMap<usize, (Ballot, Command)>;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    Nothing,
    Write {
        origin: NodeId,
        call: Call,
        key: String,
        value: Option<String>,
    },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Forward(Call, Request),
    Answer(Call, Response),
    Prepare {
        ballot: Ballot,
        first: usize,
    },
    Promise {
        ballot: Ballot,
        votes: Votes,
    },
    Accept {
        ballot: Ballot,
        sent: Time,
        commands: Vec<(usize, Command)>,
        chosen: usize,
    },
    Accepted {
        ballot: Ballot,
        sent: Time,
        slots: Vec<usize>,
        applied: usize,
    },
    Refused(Ballot),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Tick,
    Campaign,
    Retry(Call),
}

#[derive(Debug, Default)]
enum Role {
    #[default]
    Follower,
    Candidate,
    Leader(Leader),
}

#[derive(Debug, Default)]
struct Leader {
    /// Earlier leaders may have used the slots below this one.
    inherited: usize,
    lease: Option<Time>,
    /// Chosen slots that wait for earlier ones.
    chosen: BTreeSet<usize>,
    /// How much each peer has applied, if it has answered since the last tick.
    progress: BTreeMap<NodeId, usize>,
}

#[derive(Debug, Default)]
pub struct Database {
    promised: Ballot,
    votes: Votes,
    granted: Option<Time>,
    role: Role,
    applied: usize,
    table: BTreeMap<String, String>,
    done: BTreeSet<Call>,
    calls: BTreeMap<Call, Request>,
}

impl Database {
    fn end(&self) -> usize {
        self.votes.last_key_value().map_or(0, |(slot, _)| slot + 1)
    }

    fn postpone_campaign(ctx: &mut Ctx) {
        let wait = GRANT_MS + 20 + ctx.random().below(300);
        ctx.set_timer(ms(wait), Timer::Campaign);
    }

    fn promise(&mut self, ctx: &mut Ctx, ballot: Ballot) {
        if ballot > self.promised {
            self.promised = ballot;
            self.role = Role::Follower;
            ctx.disk().write("promised", &ballot);
            ctx.disk().sync();
        }
    }

    /// Accepts commands under the promised ballot.
    fn vote(&mut self, ctx: &mut Ctx, commands: &[(usize, Command)]) {
        let mut changed = false;
        for (slot, command) in commands {
            let vote = (self.promised, command.clone());
            if self.votes.get(slot) != Some(&vote) {
                ctx.disk().append("votes", &(slot, &vote));
                self.votes.insert(*slot, vote);
                changed = true;
            }
        }
        if changed {
            ctx.disk().sync();
        }
    }

    fn campaign(&mut self, ctx: &mut Ctx) {
        let ballot = (self.promised.0 + 1, ctx.id().index());
        self.promise(ctx, ballot);
        self.role = Role::Candidate;
        ctx.broadcast(Message::Prepare {
            ballot,
            first: self.applied,
        });
        if ctx.peers().is_empty() {
            self.lead(ctx, Votes::new());
        }
    }

    fn lead(&mut self, ctx: &mut Ctx, theirs: Votes) {
        let their_end = theirs.last_key_value().map_or(0, |(slot, _)| slot + 1);
        let inherited = self.end().max(their_end);
        let mut commands = Vec::new();
        for slot in self.applied..inherited {
            let votes = self.votes.get(&slot).into_iter().chain(theirs.get(&slot));
            let latest = votes.max_by_key(|vote| vote.0);
            commands.push((slot, latest.map_or(Command::Nothing, |vote| vote.1.clone())));
        }
        self.role = Role::Leader(Leader {
            inherited,
            ..Leader::default()
        });
        self.propose(ctx, commands);
    }

    fn accept(&self, sent: Time, commands: Vec<(usize, Command)>) -> Message {
        Message::Accept {
            ballot: self.promised,
            sent,
            commands,
            chosen: self.applied,
        }
    }

    fn propose(&mut self, ctx: &mut Ctx, commands: Vec<(usize, Command)>) {
        self.vote(ctx, &commands);
        ctx.broadcast(self.accept(ctx.now(), commands));
        while ctx.peers().is_empty() && self.applied < self.end() {
            self.apply_next(ctx);
        }
    }

    fn apply_next(&mut self, ctx: &mut Ctx) {
        let command = self.votes[&self.applied].1.clone();
        self.applied += 1;
        // Only a hint that shortens recovery, so it needs no sync.
        ctx.disk().write("applied", &self.applied);
        if let Command::Write {
            origin,
            call,
            key,
            value,
        } = command
        {
            if self.done.insert(call) {
                match value {
                    Some(value) => self.table.insert(key, value),
                    None => self.table.remove(&key),
                };
            }
            if matches!(self.role, Role::Leader(_)) {
                self.answer(ctx, origin, call, Response::Done);
            }
        }
    }

    fn answer(&mut self, ctx: &mut Ctx, origin: NodeId, call: Call, response: Response) {
        if origin != ctx.id() {
            ctx.send(origin, Message::Answer(call, response));
        } else if self.calls.remove(&call).is_some() {
            ctx.cancel_timer(Timer::Retry(call));
            ctx.reply(call, response);
        }
    }

    fn forward(&mut self, ctx: &mut Ctx, call: Call) {
        let Some(request) = self.calls.get(&call).cloned() else {
            return;
        };
        ctx.set_timer(ms(150), Timer::Retry(call));
        match self.role {
            Role::Leader(_) => self.serve(ctx, ctx.id(), call, request),
            _ => ctx.broadcast(Message::Forward(call, request)),
        }
    }

    fn serve(&mut self, ctx: &mut Ctx, origin: NodeId, call: Call, request: Request) {
        let Role::Leader(leader) = &self.role else {
            return;
        };
        let (key, value) = match request {
            Request::Get(key) => {
                let leased = ctx.peers().is_empty() || Some(ctx.now()) < leader.lease;
                if leased && self.applied >= leader.inherited {
                    let value = self.table.get(&key).cloned();
                    self.answer(ctx, origin, call, Response::Value(value));
                }
                return;
            }
            Request::Put(key, value) => (key, Some(value)),
            Request::Delete(key) => (key, None),
            _ => return,
        };
        let command = Command::Write {
            origin,
            call,
            key,
            value,
        };
        let mut open = self.votes.range(self.applied..);
        if self.done.contains(&call) {
            self.answer(ctx, origin, call, Response::Done);
        } else if !open.any(|(_, vote)| vote.1 == command) {
            self.propose(ctx, vec![(self.end(), command)]);
        }
    }

    fn tick(&mut self, ctx: &mut Ctx) {
        match &mut self.role {
            Role::Follower => {}
            Role::Candidate => ctx.broadcast(Message::Prepare {
                ballot: self.promised,
                first: self.applied,
            }),
            Role::Leader(leader) => {
                let progress = std::mem::take(&mut leader.progress);
                for &peer in ctx.peers().iter() {
                    // A silent peer gets only a heartbeat.
                    let first = progress
                        .get(&peer)
                        .map_or(self.end(), |&applied| applied.min(self.applied));
                    let commands = self
                        .votes
                        .range(first..)
                        .map(|(slot, vote)| (*slot, vote.1.clone()));
                    ctx.send(peer, self.accept(ctx.now(), commands.collect()));
                }
            }
        }
    }
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.promised = ctx.disk().read("promised").unwrap_or_default();
        self.granted = Some(ctx.now() + ms(GRANT_MS));
        for (slot, vote) in ctx.disk().read_from("votes", 0) {
            self.votes.insert(slot, vote);
        }
        let applied: usize = ctx.disk().read("applied").unwrap_or(0);
        while self.applied < applied {
            self.apply_next(ctx);
        }
        if ctx.peers().is_empty() {
            return self.campaign(ctx);
        }
        Self::postpone_campaign(ctx);
        ctx.set_timer(ms(TICK_MS), Timer::Tick);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.calls.insert(call, request);
        self.forward(ctx, call);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Forward(call, request) => self.serve(ctx, from, call, request),
            Message::Answer(call, response) => self.answer(ctx, ctx.id(), call, response),
            Message::Prepare { ballot, .. } | Message::Accept { ballot, .. }
                if ballot < self.promised =>
            {
                ctx.send(from, Message::Refused(self.promised));
            }
            Message::Prepare { ballot, first } => {
                if Some(ctx.now()) < self.granted {
                    return;
                }
                // A leader that promises also gives up its lease.
                self.promise(ctx, ballot);
                Self::postpone_campaign(ctx);
                let votes = self
                    .votes
                    .range(first..)
                    .map(|(slot, vote)| (*slot, vote.clone()))
                    .collect();
                ctx.send(from, Message::Promise { ballot, votes });
            }
            Message::Promise { ballot, votes } => {
                if ballot == self.promised && matches!(self.role, Role::Candidate) {
                    self.lead(ctx, votes);
                }
            }
            Message::Accept {
                ballot,
                sent,
                commands,
                chosen,
            } => {
                self.promise(ctx, ballot);
                self.granted = Some(ctx.now() + ms(GRANT_MS));
                Self::postpone_campaign(ctx);
                self.vote(ctx, &commands);
                while self.applied < chosen
                    && self
                        .votes
                        .get(&self.applied)
                        .is_some_and(|vote| vote.0 == ballot)
                {
                    self.apply_next(ctx);
                }
                let slots = commands.iter().map(|(slot, _)| *slot).collect();
                ctx.send(
                    from,
                    Message::Accepted {
                        ballot,
                        sent,
                        slots,
                        applied: self.applied,
                    },
                );
            }
            Message::Accepted {
                ballot,
                sent,
                slots,
                applied,
            } => {
                let Role::Leader(leader) = &mut self.role else {
                    return;
                };
                if ballot != self.promised {
                    return;
                }
                leader.lease = leader.lease.max(Some(sent + ms(LEASE_MS)));
                leader.progress.insert(from, applied);
                leader
                    .chosen
                    .extend(slots.into_iter().filter(|slot| *slot >= self.applied));
                let mut chosen = self.applied;
                while leader.chosen.remove(&chosen) {
                    chosen += 1;
                }
                while self.applied < chosen {
                    self.apply_next(ctx);
                }
            }
            Message::Refused(ballot) => self.promise(ctx, ballot),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Tick => {
                ctx.set_timer(ms(TICK_MS), Timer::Tick);
                self.tick(ctx);
            }
            Timer::Campaign => {
                Self::postpone_campaign(ctx);
                if !matches!(self.role, Role::Leader(_)) && Some(ctx.now()) >= self.granted {
                    self.campaign(ctx);
                }
            }
            Timer::Retry(call) => self.forward(ctx, call),
        }
    }
}
