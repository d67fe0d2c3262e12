//! A key-value store on Raft, with pipelined appends and reads through the log.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

mod raft {
    //! Raft, as in figure 2 of the paper.

    use std::collections::{BTreeMap, BTreeSet};

    use serde::{Deserialize, Serialize};
    use simulator::{NodeId, ms};

    use crate::store::Command;
    use crate::{Ctx, Message, Timer};

    const HEARTBEAT_MS: u64 = 50;

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub struct Entry {
        term: u64,
        command: Command,
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub enum Rpc {
        RequestVote { last_index: u64, last_term: u64 },
        Vote { granted: bool },
        Append { prev_index: u64, prev_term: u64, entries: Vec<Entry>, commit: u64 },
        Appended { matched: u64 },
        Refused { retry_from: u64 },
    }

    #[derive(Debug)]
    struct Progress {
        next: u64,
        matched: u64,
    }

    #[derive(Debug, Default)]
    enum Role {
        #[default]
        Follower,
        Candidate(BTreeSet<NodeId>),
        Leader(BTreeMap<NodeId, Progress>),
    }

    #[derive(Debug, Default)]
    pub struct Raft {
        peers: Vec<NodeId>,
        term: u64,
        voted_for: Option<NodeId>,
        log: Vec<Entry>,
        commit: u64,
        applied: u64,
        role: Role,
        pub leader: Option<NodeId>,
    }

    impl Raft {
        pub fn recover(ctx: &mut Ctx, peers: Vec<NodeId>) -> Raft {
            let mut raft = Raft { peers, ..Raft::default() };
            (raft.term, raft.voted_for) = ctx.disk().read(&raft.file("vote")).unwrap_or_default();
            raft.log = ctx.disk().read_from(&raft.file("log"), 0);
            raft.reset_election_timer(ctx);
            raft
        }

        fn file(&self, name: &str) -> String {
            format!("raft/{name}")
        }

        pub fn is_leader(&self) -> bool {
            matches!(self.role, Role::Leader(_))
        }

        fn majority(&self) -> usize {
            (self.peers.len() + 1) / 2 + 1
        }

        fn last_index(&self) -> u64 {
            self.log.len() as u64
        }

        fn term_at(&self, index: u64) -> u64 {
            if index == 0 { 0 } else { self.log[index as usize - 1].term }
        }

        fn send(&self, ctx: &mut Ctx, to: NodeId, rpc: Rpc) {
            ctx.send(to, Message::Raft { term: self.term, rpc });
        }

        fn save_vote(&self, ctx: &mut Ctx) {
            ctx.disk().write(&self.file("vote"), &(self.term, self.voted_for));
            ctx.disk().sync();
        }

        fn push(&mut self, ctx: &mut Ctx, entry: Entry) {
            ctx.disk().append(&self.file("log"), &entry);
            self.log.push(entry);
        }

        fn reset_election_timer(&self, ctx: &mut Ctx) {
            let wait = ctx.random().within(150..300);
            ctx.set_timer(ms(wait), Timer::Election);
        }

        pub fn on_election_timeout(&mut self, ctx: &mut Ctx) {
            if self.is_leader() {
                return;
            }
            self.term += 1;
            self.voted_for = Some(ctx.id());
            self.leader = None;
            self.save_vote(ctx);
            self.role = Role::Candidate(BTreeSet::new());
            self.reset_election_timer(ctx);
            let last_index = self.last_index();
            for &peer in &self.peers {
                self.send(ctx, peer, Rpc::RequestVote { last_index, last_term: self.term_at(last_index) });
            }
            self.count_vote(ctx, ctx.id());
        }

        fn count_vote(&mut self, ctx: &mut Ctx, from: NodeId) {
            let Role::Candidate(votes) = &mut self.role else { return };
            votes.insert(from);
            if votes.len() >= self.majority() {
                let next = self.last_index() + 1;
                self.role = Role::Leader(self.peers.iter().map(|&p| (p, Progress { next, matched: 0 })).collect());
                self.leader = Some(ctx.id());
                self.propose(ctx, Command::Noop);
            }
        }

        pub fn propose(&mut self, ctx: &mut Ctx, command: Command) {
            self.push(ctx, Entry { term: self.term, command });
            ctx.disk().sync();
            self.on_heartbeat(ctx);
            self.advance_commit();
        }

        pub fn on_heartbeat(&mut self, ctx: &mut Ctx) {
            if self.is_leader() {
                for peer in self.peers.clone() {
                    self.replicate(ctx, peer);
                }
                ctx.set_timer(ms(HEARTBEAT_MS), Timer::Heartbeat);
            }
        }

        fn replicate(&mut self, ctx: &mut Ctx, peer: NodeId) {
            let Role::Leader(progress) = &mut self.role else { return };
            let next = &mut progress.get_mut(&peer).unwrap().next;
            let prev_index = *next - 1;
            let entries = self.log[prev_index as usize..].to_vec();
            *next += entries.len() as u64;
            self.send(
                ctx,
                peer,
                Rpc::Append { prev_index, prev_term: self.term_at(prev_index), entries, commit: self.commit },
            );
        }

        fn advance_commit(&mut self) {
            let Role::Leader(progress) = &self.role else { return };
            let mut matched: Vec<u64> = progress.values().map(|p| p.matched).collect();
            matched.push(self.last_index());
            matched.sort();
            let index = matched[matched.len() - self.majority()];
            if index > self.commit && self.term_at(index) == self.term {
                self.commit = index;
            }
        }

        pub fn on_rpc(&mut self, ctx: &mut Ctx, from: NodeId, term: u64, rpc: Rpc) {
            if term > self.term {
                if self.is_leader() {
                    self.reset_election_timer(ctx);
                }
                self.term = term;
                self.voted_for = None;
                self.role = Role::Follower;
                self.leader = None;
                self.save_vote(ctx);
            }
            if term < self.term {
                match rpc {
                    Rpc::RequestVote { .. } => self.send(ctx, from, Rpc::Vote { granted: false }),
                    Rpc::Append { .. } => self.send(ctx, from, Rpc::Refused { retry_from: self.commit + 1 }),
                    _ => {}
                }
                return;
            }
            match rpc {
                Rpc::RequestVote { last_index, last_term } => {
                    let up_to_date = (last_term, last_index) >= (self.term_at(self.last_index()), self.last_index());
                    let granted = up_to_date && self.voted_for.is_none_or(|v| v == from);
                    if granted {
                        self.voted_for = Some(from);
                        self.save_vote(ctx);
                        self.reset_election_timer(ctx);
                    }
                    self.send(ctx, from, Rpc::Vote { granted });
                }
                Rpc::Vote { granted } => {
                    if granted {
                        self.count_vote(ctx, from);
                    }
                }
                Rpc::Append { prev_index, prev_term, entries, commit } => {
                    self.follow(ctx, from);
                    if prev_index > self.last_index() || self.term_at(prev_index) != prev_term {
                        return self.send(ctx, from, Rpc::Refused { retry_from: self.commit + 1 });
                    }
                    let matched = prev_index + entries.len() as u64;
                    for (index, entry) in (prev_index + 1..).zip(entries) {
                        if index <= self.last_index() {
                            if self.term_at(index) == entry.term {
                                continue;
                            }
                            self.log.truncate(index as usize - 1);
                            ctx.disk().truncate(&self.file("log"), self.log.len());
                        }
                        self.push(ctx, entry);
                    }
                    ctx.disk().sync();
                    self.commit = self.commit.max(commit.min(matched));
                    self.send(ctx, from, Rpc::Appended { matched });
                }
                Rpc::Appended { matched } => {
                    let Role::Leader(progress) = &mut self.role else { return };
                    let peer = progress.get_mut(&from).unwrap();
                    peer.matched = peer.matched.max(matched);
                    peer.next = peer.next.max(peer.matched + 1);
                    self.advance_commit();
                }
                Rpc::Refused { retry_from } => {
                    let Role::Leader(progress) = &mut self.role else { return };
                    let peer = progress.get_mut(&from).unwrap();
                    peer.next = retry_from.max(peer.matched + 1);
                    self.replicate(ctx, from);
                }
            }
        }

        fn follow(&mut self, ctx: &mut Ctx, leader: NodeId) {
            self.role = Role::Follower;
            self.leader = Some(leader);
            self.reset_election_timer(ctx);
        }

        pub fn next_committed(&mut self) -> Option<Command> {
            (self.applied < self.commit).then(|| {
                self.applied += 1;
                self.log[self.applied as usize - 1].command.clone()
            })
        }
    }
}

mod store {
    //! The replicated state machine.

    use std::collections::{BTreeMap, BTreeSet};

    use serde::{Deserialize, Serialize};
    use simulator::NodeId;

    use crate::api::{Request, Response};

    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    pub struct OpId {
        pub node: NodeId,
        pub boot: u64,
        pub seq: u64,
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub enum Command {
        Noop,
        Client(OpId, Request),
    }

    #[derive(Debug, Default)]
    pub struct Store {
        data: BTreeMap<String, String>,
        seen: BTreeSet<OpId>,
    }

    impl Store {
        pub fn apply(&mut self, id: OpId, request: Request) -> Response {
            match request {
                Request::Get(key) => return Response::Value(self.data.get(&key).cloned()),
                Request::Put(key, value) => self.write_once(id, key, Some(value)),
                Request::Delete(key) => self.write_once(id, key, None),
                _ => {}
            }
            Response::Done
        }

        fn write_once(&mut self, id: OpId, key: String, value: Option<String>) {
            if self.seen.insert(id) {
                match value {
                    Some(value) => self.data.insert(key, value),
                    None => self.data.remove(&key),
                };
            }
        }
    }
}

use api::{Request, Response};
use raft::{Raft, Rpc};
use store::{Command, OpId, Store};

type Ctx<'a> = Context<'a, Database>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Raft { term: u64, rpc: Rpc },
    Forward(OpId, Request),
    Reply(OpId, Response),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Election,
    Heartbeat,
    Retry(OpId),
}

#[derive(Debug, Default)]
pub struct Database {
    boot: u64,
    seq: u64,
    pending: BTreeMap<OpId, (Call, Request)>,
    raft: Raft,
    store: Store,
}

impl Database {
    fn forward(&mut self, ctx: &mut Ctx, id: OpId) {
        if let Some((_, request)) = self.pending.get(&id) {
            if let Some(leader) = self.raft.leader {
                ctx.send(leader, Message::Forward(id, request.clone()));
            }
            ctx.set_timer(ms(150), Timer::Retry(id));
        }
    }

    fn apply(&mut self, ctx: &mut Ctx) {
        while let Some(command) = self.raft.next_committed() {
            if let Command::Client(id, request) = command {
                let response = self.store.apply(id, request);
                if self.raft.is_leader() {
                    ctx.send(id.node, Message::Reply(id, response));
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
        self.boot = ctx.disk().read("boot").unwrap_or(0) + 1;
        ctx.disk().write("boot", &self.boot);
        ctx.disk().sync();
        self.raft = Raft::recover(ctx, ctx.peers().to_vec());
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.seq += 1;
        let id = OpId { node: ctx.id(), boot: self.boot, seq: self.seq };
        self.pending.insert(id, (call, request));
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Raft { term, rpc } => self.raft.on_rpc(ctx, from, term, rpc),
            Message::Forward(id, request) => {
                if self.raft.is_leader() {
                    self.raft.propose(ctx, Command::Client(id, request));
                }
            }
            Message::Reply(id, response) => {
                if let Some((call, _)) = self.pending.remove(&id) {
                    ctx.cancel_timer(Timer::Retry(id));
                    ctx.reply(call, response);
                }
            }
        }
        self.apply(ctx);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Election => self.raft.on_election_timeout(ctx),
            Timer::Heartbeat => self.raft.on_heartbeat(ctx),
            Timer::Retry(id) => self.forward(ctx, id),
        }
        self.apply(ctx);
    }
}
