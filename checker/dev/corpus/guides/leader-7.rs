//! The leader path of the guide, translated literally, at the end of milestone 7.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response, Step};
use coordinator::Stage;
use locks::{Output, TxnId};
use placement::{group_for, group_of, hash, members};
use raft::{End, Entry, RaftMessage, Role};
use store::{Store, keys_of, request_id_of};

pub type Keys = BTreeSet<String>;
pub type Values = BTreeMap<String, Option<String>>;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CallId {
    node: usize,
    start: u64,
    number: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    Call {
        id: CallId,
        request: Request,
        oldest: CallId,
    },
    Noop,
    Lock {
        txn: TxnId,
        keys: Keys,
        oldest: TxnId,
    },
    Locked {
        txn: TxnId,
        values: Values,
    },
    Release {
        txn: TxnId,
        writes: Values,
    },
    Released {
        txn: TxnId,
        group: usize,
    },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Raft {
        term: u64,
        message: RaftMessage,
    },
    Forward {
        command: Command,
    },
    Reply {
        id: CallId,
        response: Response,
    },
    ReadStale {
        id: CallId,
        key: String,
    },
    ReadAfter {
        id: CallId,
        key: String,
        index: usize,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    Election,
    Heartbeat,
    SaveCommitted,
}

#[derive(Debug)]
struct Waiting {
    call: Call,
    request: Request,
    group: usize,
    message: Message,
}

#[derive(Debug, Default)]
pub struct Database {
    starts: u64,
    number: u64,
    waiting: BTreeMap<CallId, Waiting>,
    store: Store,
    groups: usize,
    own_group: usize,

    term: u64,
    vote: Option<NodeId>,
    log: Vec<Entry>,
    peers: Vec<NodeId>,
    role: Role,
    votes: BTreeSet<NodeId>,
    committed: usize,
    sent: BTreeMap<NodeId, usize>,
    accepted: BTreeMap<NodeId, usize>,
    saved_committed: usize,
    base: End,
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.starts = ctx.disk().read("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();

        let me = ctx.id();
        let nodes = ctx.peers().len() + 1;
        self.groups = nodes.div_ceil(3);
        self.own_group = me.index() / 3;
        self.peers = members(self.own_group, nodes);
        self.peers.retain(|&node| node != me);
        ctx.assert_true(
            "own peers",
            &self.peers,
            self.peers.len() <= 2 && !self.peers.contains(&me) && self.majority() <= 2,
        );
        ctx.assert_true("hash", (), hash("user:1") != hash("user:2"));

        self.term = ctx.disk().read("term").unwrap_or(0);
        self.vote = ctx.disk().read("vote").unwrap_or(None);
        self.log = ctx.disk().read_from("log", 0);
        self.saved_committed = ctx.disk().read("saved_committed").unwrap_or(0);
        self.load_snapshot(ctx);
        ctx.assert_monotonic("term", (), self.term);
        ctx.assert_monotonic("vote synced", self.term, self.vote.is_some());
        ctx.assert_monotonic("log synced", self.term, self.current_length());
        ctx.assert_monotonic("saved", (), self.saved_committed);

        self.reset_election_timer(ctx);
        self.commit(ctx, self.saved_committed);
        ctx.assert_true(
            "replayed",
            self.committed,
            self.committed == self.saved_committed,
        );
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.number += 1;
        let id = CallId {
            node: ctx.id().index(),
            start: self.starts,
            number: self.number,
        };
        ctx.assert_agreed("unique id", id, &request);
        ctx.assert_agreed("as sent", id, &request);

        let group = group_for(&request, self.groups);
        ctx.assert_agreed("group", keys_of(&request), group);
        let message = match request.clone() {
            Request::GetStale(key) => Message::ReadStale { id, key },
            Request::SessionRead(key, token) => {
                let index = token.first().copied().unwrap_or(0) as usize;
                Message::ReadAfter { id, key, index }
            }
            request => {
                let oldest = self.forwarded(group).min().unwrap_or(id);
                ctx.assert_true(
                    "oldest",
                    oldest,
                    oldest <= id && self.forwarded(group).all(|other| oldest <= other),
                );
                let command = Command::Call {
                    id,
                    request,
                    oldest,
                };
                Message::Forward { command }
            }
        };
        let waiting = Waiting {
            call,
            request,
            group,
            message,
        };
        self.waiting.insert(id, waiting);
        self.forward(ctx, id);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Raft { term, message } => self.on_raft(ctx, from, term, message),
            Message::Reply { id, response } => self.respond(ctx, id, response),
            message => {
                if self.can_serve(&message) {
                    self.serve(ctx, message);
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.forward(ctx, id),
            Timer::Election => self.on_election_timer(ctx),
            Timer::Heartbeat => {
                self.heartbeat(ctx);
                let outputs = self.store.unanswered();
                ctx.assert_true(
                    "resends",
                    &self.store.running,
                    outputs.len() >= self.store.running.len(),
                );
                self.send_outputs(ctx, outputs);
            }
            Timer::SaveCommitted => self.save_committed(ctx),
        }
    }
}

impl Database {
    fn forwarded(&self, group: usize) -> impl Iterator<Item = CallId> {
        self.waiting
            .iter()
            .filter(move |(_, waiting)| waiting.group == group)
            .filter(|(_, waiting)| matches!(waiting.message, Message::Forward { .. }))
            .map(|(&id, _)| id)
    }

    fn forward(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let Some(waiting) = self.waiting.get(&id) else {
            return;
        };
        let (group, message) = (waiting.group, waiting.message.clone());
        ctx.set_timer(ms(100), Timer::Retry(id));
        if group == self.own_group && self.can_serve(&message) {
            self.serve(ctx, message);
        } else {
            ctx.assert_true(
                "serves alone",
                id,
                group != self.own_group || !matches!(waiting.request, Request::GetStale(_)),
            );
            self.send_to_group(ctx, group, message);
        }
    }

    fn can_serve(&self, message: &Message) -> bool {
        match message {
            Message::Forward { .. } => self.role == Role::Leader,
            Message::ReadStale { .. } => true,
            Message::ReadAfter { index, .. } => self.committed >= *index,
            _ => unreachable!(),
        }
    }

    fn serve(&mut self, ctx: &mut Context<Self>, message: Message) {
        match message {
            Message::Forward { command } => self.propose(ctx, command),
            Message::ReadStale { id, key } => {
                ctx.assert_true(
                    "has a copy",
                    &key,
                    group_of(&key, self.groups) == self.own_group,
                );
                self.respond(ctx, id, Response::Value(self.store.get(&key)));
            }
            Message::ReadAfter { id, key, index } => {
                ctx.assert_true(
                    "leader compares",
                    index,
                    self.role != Role::Leader || self.committed >= index,
                );
                ctx.assert_true("recent enough", index, self.committed >= index);
                let value = self.store.get(&key);
                ctx.assert_agreed("value", (&key, self.committed), &value);
                let token = vec![self.committed as u64];
                self.respond(ctx, id, Response::ValueAndToken(value, token));
            }
            _ => unreachable!(),
        }
    }

    fn send_to_group(&self, ctx: &mut Context<Self>, group: usize, message: Message) {
        let (me, nodes) = (ctx.id(), ctx.peers().len() + 1);
        let mut recipients = members(group, nodes);
        recipients.retain(|&node| node != me);
        ctx.assert_true(
            "all members",
            &recipients,
            members(group, nodes)
                .iter()
                .all(|node| *node == me || recipients.contains(node)),
        );
        for node in recipients {
            ctx.send(node, message.clone());
        }
    }

    fn apply(&mut self, ctx: &mut Context<Self>, e: Entry) {
        let keys = self.store.keys_in(&e.command);
        let before = self.store.get_all(&keys);
        let old_locks = self.store.locks.clone();
        let outputs = self.store.apply_command(e.command.clone(), self.committed);
        let changed = self.store.get_all(&keys) != before;

        if let (
            Command::Call {
                id,
                request,
                oldest,
            },
            [Output::ToCaller { response, .. }],
        ) = (&e.command, &outputs[..])
        {
            self.check_turn(ctx, request, &keys);
            self.check_receipts(ctx, *id, *oldest);
            self.check_call(ctx, *id, request, changed, response);
        }
        self.check_participant(ctx, &e.command, &old_locks, changed, &outputs);
        self.check_coordinator(ctx, &e.command, &outputs);
        if let Some((keys, _)) = self.store.queue.first() {
            ctx.assert_true("queue moves", keys, self.store.any_locked(keys));
        }
        ctx.assert_agreed("outputs", (self.own_group, self.committed), &outputs);
        self.send_outputs(ctx, outputs);
    }

    fn send_outputs(&mut self, ctx: &mut Context<Self>, outputs: Vec<Output>) {
        for output in outputs {
            match output {
                Output::ToCaller { id, response } => {
                    ctx.record("executed", id);
                    ctx.record("read in log", id);
                    if self.waiting.contains_key(&id) || self.role == Role::Leader {
                        self.respond(ctx, id, response);
                    }
                }
                Output::ToGroup { group, command } => {
                    self.check_sent(ctx, group, &command);
                    if self.role == Role::Leader {
                        self.send_to_group(ctx, group, Message::Forward { command });
                    }
                }
            }
        }
    }

    fn respond(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        if id.node != ctx.id().index() {
            ctx.send(NodeId::new(id.node), Message::Reply { id, response });
        } else if let Some(waiting) = self.waiting.remove(&id) {
            if let Request::Get(_) = waiting.request {
                ctx.assert_quorum("read in log", id, 1);
            }
            if let Message::Forward { .. } = waiting.message {
                ctx.assert_quorum("executed", id, 1);
            }
            if let (Request::SessionRead(key, old), Response::ValueAndToken(value, new)) =
                (&waiting.request, &response)
            {
                ctx.assert_true("token rises", (old, new), new >= old);
                ctx.assert_agreed("read token", (key, new), value);
            }
            ctx.reply(waiting.call, response);
            ctx.cancel_timer(Timer::Retry(id));
        }
    }

    fn check_call(
        &self,
        ctx: &mut Context<Self>,
        id: CallId,
        request: &Request,
        changed: bool,
        response: &Response,
    ) {
        ctx.assert_true(
            "right log",
            request,
            group_for(request, self.groups) == self.own_group,
        );
        if let Response::Token(token) = response {
            ctx.assert_true("write token", token, *token == [self.committed as u64]);
        }
        ctx.assert_agreed("as sent", id, request);
        if *response == Response::Rejected {
            if let Request::Transaction(..) = request {
                ctx.assert_true("all or nothing", id, !changed);
            }
            ctx.assert_true("no change", id, !changed);
        }
        if let Some(request_id) = request_id_of(request) {
            ctx.assert_true(
                "session",
                request_id,
                self.store.saved_response(request_id).as_ref() == Some(response),
            );
            if changed {
                ctx.assert_agreed("one effect", request_id, self.committed);
            }
            if *response != Response::Expired {
                ctx.assert_agreed("result", request_id, response);
            }
        } else if changed {
            ctx.assert_true(
                "below cutoff",
                id,
                self.store
                    .receipts
                    .get(&id.node)
                    .is_none_or(|r| id >= r.cutoff),
            );
            ctx.assert_agreed("once", id, self.committed);
        }
        ctx.assert_agreed("response", (self.own_group, self.committed), response);
    }

    fn check_receipts(&self, ctx: &mut Context<Self>, id: CallId, oldest: CallId) {
        let r = self
            .store
            .receipts
            .get(&id.node)
            .cloned()
            .unwrap_or_default();
        ctx.assert_monotonic("cutoff", (self.starts, id.node), r.cutoff);
        ctx.assert_true(
            "forgets",
            oldest,
            r.cutoff >= oldest && r.applied.iter().all(|&kept| kept >= oldest),
        );
    }

    fn check_turn(&self, ctx: &mut Context<Self>, request: &Request, keys: &Keys) {
        if let Request::Get(_) = request {
            ctx.assert_true("get waits", keys, !self.store.any_locked(keys));
        }
        ctx.assert_true("waits for lock", request, !self.store.any_locked(keys));
        ctx.assert_true(
            "in turn",
            request,
            self.store
                .queue
                .iter()
                .all(|(other, _)| other.is_disjoint(keys)),
        );
    }

    fn check_participant(
        &self,
        ctx: &mut Context<Self>,
        command: &Command,
        old_locks: &BTreeMap<String, TxnId>,
        changed: bool,
        outputs: &[Output],
    ) {
        let store = &self.store;
        match command {
            Command::Lock { txn, oldest, .. } if store.holds_locks(*txn) => {
                ctx.assert_true("reports again", txn, !outputs.is_empty());
                ctx.assert_true(
                    "forgets grants",
                    oldest,
                    store
                        .grants
                        .get(&txn.group)
                        .is_some_and(|r| r.cutoff >= *oldest),
                );
            }
            Command::Release { txn, writes } => {
                ctx.record("through log", (txn, self.own_group));
                ctx.assert_true(
                    "confirms",
                    txn,
                    !outputs.is_empty() && !store.holds_locks(*txn),
                );
                if !old_locks.values().any(|holder| holder == txn) {
                    ctx.assert_true("release writes", txn, !changed && store.locks == *old_locks);
                } else if outputs.len() == 1 {
                    ctx.assert_true(
                        "release writes",
                        txn,
                        store.get_all(&store.keys_in(command)) == *writes,
                    );
                }
            }
            Command::Released { txn, group } => {
                ctx.assert_quorum("through log", (txn, group), 1);
            }
            _ => {}
        }
        if let Command::Call { .. } | Command::Lock { .. } = command {
            ctx.assert_true(
                "one holder",
                old_locks,
                old_locks
                    .iter()
                    .all(|(key, txn)| store.locks.get(key) == Some(txn)),
            );
        }
    }

    fn check_coordinator(&self, ctx: &mut Context<Self>, command: &Command, outputs: &[Output]) {
        if let Command::Locked { txn, values } = command {
            if !outputs.is_empty() {
                ctx.assert_agreed("report once", (txn, values), self.committed);
            }
            if let Some(Stage::Releasing { .. }) = self.store.running.get(txn) {
                ctx.assert_true("freed", txn, !self.store.holds_locks(*txn));
            }
        }
        for (txn, stage) in &self.store.running {
            if let Stage::Releasing { shares } = stage {
                ctx.assert_true("shares", txn, !shares.is_empty());
            }
        }
    }

    fn check_sent(&self, ctx: &mut Context<Self>, group: usize, command: &Command) {
        let store = &self.store;
        match command {
            Command::Locked { txn, values } => {
                ctx.assert_monotonic("stays released", (self.starts, txn), false);
                ctx.assert_true(
                    "holds locks",
                    txn,
                    values.keys().all(|key| store.locks.get(key) == Some(txn)),
                );
                ctx.assert_agreed("locked", (txn, self.own_group), values);
            }
            Command::Released { txn, .. } => {
                ctx.assert_monotonic("stays released", (self.starts, txn), true);
            }
            Command::Lock { txn, oldest, .. } => {
                let Some(Stage::Locking(t)) = store.running.get(txn) else {
                    return;
                };
                ctx.assert_true(
                    "ascending",
                    (txn, group),
                    group > self.own_group && t.to_lock.keys().all(|&other| group <= other),
                );
                for step in &t.steps {
                    if let Step::Get(key) | Step::Expect(key, _) = step {
                        ctx.assert_true(
                            "reads locked",
                            key,
                            group_of(key, self.groups) != self.own_group
                                || store.locks.get(key) == Some(txn),
                        );
                    }
                }
                ctx.assert_true("own locks", txn, store.holds_locks(*txn));
                ctx.assert_agreed("one transaction", t.request_id, txn);
                ctx.assert_true(
                    "oldest running",
                    oldest,
                    store.running.keys().all(|other| oldest <= other),
                );
            }
            Command::Release { txn, writes } => {
                ctx.assert_agreed("writes", (txn, group), writes);
            }
            _ => {}
        }
    }
}

mod raft {
    use super::*;

    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    pub enum Role {
        #[default]
        Follower,
        Candidate,
        Leader,
    }

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    pub struct Entry {
        pub term: u64,
        pub command: Command,
    }

    #[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd, Serialize, Deserialize)]
    pub struct End {
        pub term: u64,
        pub index: usize,
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub enum RaftMessage {
        RequestVote {
            end: End,
        },
        Vote,
        Append {
            after: End,
            entries: Vec<Entry>,
            leader_committed: usize,
        },
        Accepted {
            index: usize,
        },
        Rejected {
            retry_from: usize,
        },
        Snapshot {
            end: End,
            their_store: Box<Store>,
        },
    }

    impl Database {
        pub fn majority(&self) -> usize {
            let nodes = self.peers.len() + 1;
            nodes / 2 + 1
        }

        pub fn length(&self) -> usize {
            self.base.index + self.log.len()
        }

        fn entry(&self, i: usize) -> &Entry {
            &self.log[i - self.base.index - 1]
        }

        fn end_at(&self, i: usize) -> End {
            if i == self.base.index {
                return self.base;
            }
            End {
                term: self.entry(i).term,
                index: i,
            }
        }

        pub fn current_length(&self) -> usize {
            let end = self.end_at(self.length());
            if end.term == self.term { end.index } else { 0 }
        }

        pub fn reset_election_timer(&self, ctx: &mut Context<Self>) {
            let timeout = ms(ctx.random().within(250..500));
            ctx.set_timer(timeout, Timer::Election);
        }

        fn save_term(&mut self, ctx: &mut Context<Self>, new_term: u64, new_vote: Option<NodeId>) {
            ctx.assert_true(
                "keeps vote",
                new_term,
                new_term > self.term || new_vote.is_some(),
            );
            self.term = new_term;
            self.vote = new_vote;
            ctx.disk().write("term", &self.term);
            ctx.disk().write("vote", &self.vote);
            ctx.disk().sync();
            ctx.assert_monotonic("term", (), self.term);
            ctx.assert_monotonic("vote synced", self.term, self.vote.is_some());
        }

        pub fn on_election_timer(&mut self, ctx: &mut Context<Self>) {
            let me = ctx.id();
            self.role = Role::Candidate;
            self.save_term(ctx, self.term + 1, Some(me));
            ctx.assert_agreed("vote", (me, self.term), me);
            self.reset_election_timer(ctx);

            self.votes.clear();
            ctx.record("voted for", (me, self.term));
            let end = self.end_at(self.length());
            for &peer in &self.peers {
                self.send(ctx, peer, RaftMessage::RequestVote { end });
            }
            self.count_vote(ctx, me);
        }

        fn send(&self, ctx: &mut Context<Self>, to: NodeId, message: RaftMessage) {
            let term = self.term;
            ctx.send(to, Message::Raft { term, message });
        }

        pub fn on_raft(
            &mut self,
            ctx: &mut Context<Self>,
            sender: NodeId,
            their_term: u64,
            message: RaftMessage,
        ) {
            ctx.assert_true("same group", sender, sender.index() / 3 == self.own_group);
            if their_term < self.term {
                return;
            }
            if their_term > self.term {
                self.role = Role::Follower;
                self.save_term(ctx, their_term, None);
            }
            ctx.assert_true("same term", their_term, their_term == self.term);
            ctx.assert_true(
                "steps down",
                self.term,
                self.role == Role::Follower || self.vote == Some(ctx.id()),
            );

            match message {
                RaftMessage::RequestVote { end } => self.on_request_vote(ctx, sender, end),
                RaftMessage::Vote => self.count_vote(ctx, sender),
                RaftMessage::Append {
                    after,
                    entries,
                    leader_committed,
                } => self.on_append(ctx, sender, after, entries, leader_committed),
                RaftMessage::Accepted { index } => self.on_accepted(ctx, sender, index),
                RaftMessage::Rejected { retry_from } => self.on_rejected(ctx, sender, retry_from),
                RaftMessage::Snapshot { end, their_store } => {
                    self.on_snapshot(ctx, sender, end, *their_store)
                }
            }
        }

        fn on_request_vote(&mut self, ctx: &mut Context<Self>, sender: NodeId, end: End) {
            let own = self.end_at(self.length());
            if self.vote.is_some_and(|vote| vote != sender) {
                return;
            }
            if end < own {
                return;
            }
            ctx.assert_true(
                "up to date",
                (end, own),
                (end.term, end.index) >= (own.term, own.index),
            );
            self.save_term(ctx, self.term, Some(sender));
            ctx.assert_agreed("vote", (ctx.id(), self.term), sender);
            ctx.record("voted for", (sender, self.term));
            self.reset_election_timer(ctx);
            self.send(ctx, sender, RaftMessage::Vote);
        }

        fn count_vote(&mut self, ctx: &mut Context<Self>, voter: NodeId) {
            if self.role != Role::Candidate {
                return;
            }
            self.votes.insert(voter);
            if self.votes.len() >= self.majority() {
                ctx.assert_quorum("voted for", (ctx.id(), self.term), self.majority());
                ctx.assert_agreed("leader", (self.own_group, self.term), ctx.id());
                self.become_leader(ctx);
            }
        }

        fn become_leader(&mut self, ctx: &mut Context<Self>) {
            self.role = Role::Leader;
            for peer in self.peers.clone() {
                self.sent.insert(peer, self.length());
                self.accepted.insert(peer, 0);
            }
            ctx.assert_true(
                "starts over",
                &self.accepted,
                self.accepted.values().all(|&index| index == 0),
            );
            self.heartbeat(ctx);
            if self.committed < self.length() {
                self.propose(ctx, Command::Noop);
            }
            ctx.assert_true(
                "noop",
                self.term,
                self.committed == self.length() || self.current_length() > 0,
            );
        }

        pub fn heartbeat(&mut self, ctx: &mut Context<Self>) {
            if self.role != Role::Leader {
                return;
            }
            for peer in self.peers.clone() {
                self.replicate(ctx, peer);
            }
            ctx.set_timer(ms(100), Timer::Heartbeat);
            self.reset_election_timer(ctx);
        }

        fn replicate(&mut self, ctx: &mut Context<Self>, peer: NodeId) {
            ctx.assert_true("leads", self.term, self.role == Role::Leader);
            if self.sent[&peer] < self.base.index {
                self.sent.insert(peer, self.committed);
                let end = self.end_at(self.committed);
                ctx.assert_true("sent store", end, end.index == self.committed);
                let their_store = Box::new(self.store.clone());
                self.send(ctx, peer, RaftMessage::Snapshot { end, their_store });
                return;
            }

            let previous = self.sent[&peer];
            ctx.assert_true("entry exists", previous, previous >= self.base.index);
            let last = self.length().min(previous + 64);
            let entries = (previous + 1..=last).map(|i| self.entry(i).clone());
            let append = RaftMessage::Append {
                after: self.end_at(previous),
                entries: entries.collect(),
                leader_committed: self.committed,
            };
            self.sent.insert(peer, last);
            self.send(ctx, peer, append);
        }

        fn append(&mut self, ctx: &mut Context<Self>, new: Entry) {
            ctx.disk().append("log", &new);
            self.log.push(new);
        }

        pub fn propose(&mut self, ctx: &mut Context<Self>, command: Command) {
            ctx.assert_true("only leader", self.term, self.role == Role::Leader);
            if self.store.is_queued(&command) {
                return;
            }
            let new = Entry {
                term: self.term,
                command,
            };
            let is_pending = (self.committed + 1..=self.length()).any(|i| *self.entry(i) == new);
            if !is_pending {
                self.append(ctx, new);
                ctx.disk().sync();
                ctx.assert_monotonic("log synced", self.term, self.current_length());
                for peer in self.peers.clone() {
                    self.replicate(ctx, peer);
                }
            }
            ctx.assert_true("pending", self.term, self.current_length() > self.committed);
            self.advance_commit(ctx);
        }

        fn truncate(&mut self, ctx: &mut Context<Self>, i: usize) {
            self.log.truncate(i - self.base.index);
            ctx.disk().truncate("log", i - self.base.index);
            let on_disk: Vec<Entry> = ctx.disk().read_from("log", 0);
            ctx.assert_true("offset", i, self.length() == i && on_disk == self.log);
        }

        fn on_append(
            &mut self,
            ctx: &mut Context<Self>,
            sender: NodeId,
            after: End,
            entries: Vec<Entry>,
            leader_committed: usize,
        ) {
            self.role = Role::Follower;
            self.reset_election_timer(ctx);
            if after.index < self.base.index {
                let index = self.committed;
                ctx.record("matched", (ctx.id(), self.term, self.committed));
                return self.send(ctx, sender, RaftMessage::Accepted { index });
            }
            ctx.assert_true("not deleted", after, after.index >= self.base.index);
            if after.index > self.length() {
                let retry_from = self.length();
                return self.send(ctx, sender, RaftMessage::Rejected { retry_from });
            }
            if self.end_at(after.index) != after {
                let retry_from = self.committed;
                return self.send(ctx, sender, RaftMessage::Rejected { retry_from });
            }
            ctx.assert_true(
                "preceding",
                after,
                after.index <= self.length() && self.end_at(after.index) == after,
            );

            let mut i = after.index;
            let mut changed = false;
            for new in &entries {
                i += 1;
                if i <= self.length() && self.entry(i).term != new.term {
                    self.truncate(ctx, i - 1);
                }
                if i > self.length() {
                    self.append(ctx, new.clone());
                    changed = true;
                }
                ctx.assert_true("copied", i, i <= self.length() && self.entry(i) == new);
            }
            if changed {
                ctx.disk().sync();
            }
            ctx.assert_monotonic("log grows", self.term, self.current_length());
            ctx.assert_monotonic("log synced", self.term, self.current_length());
            ctx.assert_true(
                "keeps committed",
                self.committed,
                self.length() >= self.committed,
            );
            ctx.record("matched", (ctx.id(), self.term, i));
            self.send(ctx, sender, RaftMessage::Accepted { index: i });

            let known = leader_committed.min(i);
            ctx.assert_true("proved", known, known <= i && known <= leader_committed);
            self.commit(ctx, known);
            ctx.assert_true("learns commit", known, self.committed >= known);
        }

        fn on_accepted(&mut self, ctx: &mut Context<Self>, sender: NodeId, index: usize) {
            if self.role != Role::Leader {
                return;
            }
            self.accepted
                .insert(sender, self.accepted[&sender].max(index));
            ctx.assert_quorum("matched", (sender, self.term, self.accepted[&sender]), 1);
            self.sent.insert(sender, self.sent[&sender].max(index));
            if self.sent[&sender] < self.length() {
                self.replicate(ctx, sender);
            }
            self.advance_commit(ctx);
        }

        fn on_rejected(&mut self, ctx: &mut Context<Self>, sender: NodeId, retry_from: usize) {
            if self.role != Role::Leader {
                return;
            }
            let sent = self.sent[&sender].min(retry_from);
            self.sent.insert(sender, sent.max(self.accepted[&sender]));
            self.replicate(ctx, sender);
        }

        fn advance_commit(&mut self, ctx: &mut Context<Self>) {
            let mut indexes: Vec<usize> = self.accepted.values().copied().collect();
            indexes.push(self.length());
            indexes.sort();
            indexes.reverse();
            let i = indexes[self.majority() - 1];
            if i > self.committed && self.entry(i).term == self.term {
                ctx.assert_true(
                    "enough copies",
                    i,
                    1 + self.accepted.values().filter(|&&index| index >= i).count()
                        >= self.majority(),
                );
                ctx.assert_true("own term", i, self.end_at(i).term == self.term);
                self.commit(ctx, i);
            }
        }

        pub fn commit(&mut self, ctx: &mut Context<Self>, i: usize) {
            while self.committed < i {
                if self.committed == self.saved_committed {
                    ctx.assert_agreed(
                        "timer once",
                        (ctx.id(), self.starts, self.saved_committed),
                        self.committed,
                    );
                    ctx.set_timer(ms(500), Timer::SaveCommitted);
                }
                self.committed += 1;
                let e = self.entry(self.committed).clone();
                ctx.assert_agreed("applied", (self.own_group, self.committed), &e.command);
                self.apply(ctx, e);
            }

            if self.committed - self.base.index >= self.threshold() {
                let last = self.end_at(self.length());
                self.save_snapshot(ctx, self.end_at(self.committed));
                ctx.assert_true("same end", last, self.end_at(self.length()) == last);
            }
        }

        pub fn save_committed(&mut self, ctx: &mut Context<Self>) {
            self.saved_committed = self.committed;
            ctx.disk().write("saved_committed", &self.saved_committed);
            ctx.disk().sync();
            ctx.assert_true(
                "saves committed",
                self.saved_committed,
                self.saved_committed == self.committed,
            );
            ctx.assert_monotonic("saved", (), self.saved_committed);
        }

        fn threshold(&self) -> usize {
            32.max(self.store.data.len() + self.store.sessions.len())
        }

        fn save_snapshot(&mut self, ctx: &mut Context<Self>, end: End) {
            if end.index <= self.length() && self.end_at(end.index) == end {
                self.log.drain(..end.index - self.base.index);
            } else {
                self.log.clear();
            }
            self.base = end;
            ctx.disk().write("snapshot", &(self.base, &self.store));
            ctx.disk().write("log", &self.log);
            self.save_committed(ctx);

            let on_disk: Vec<Entry> = ctx.disk().read_from("log", 0);
            ctx.assert_true("shortened", end, on_disk == self.log);
            self.check_snapshot(ctx);
            ctx.assert_agreed("store", (self.own_group, self.committed), &self.store);
        }

        pub fn load_snapshot(&mut self, ctx: &mut Context<Self>) {
            (self.base, self.store) = ctx.disk().read("snapshot").unwrap_or_default();
            self.store.own_group = self.own_group;
            self.store.groups = self.groups;
            self.committed = self.base.index;
            ctx.assert_true(
                "one sync",
                self.base,
                self.base.index <= self.saved_committed && self.saved_committed <= self.length(),
            );
            self.check_snapshot(ctx);
        }

        fn check_snapshot(&self, ctx: &mut Context<Self>) {
            let (store, key) = (&self.store, (ctx.id(), self.base.index));
            ctx.assert_monotonic("snapshot", (), self.base.index);
            ctx.assert_agreed(
                "restored",
                key,
                (
                    self.base,
                    self.committed,
                    &store.data,
                    &store.sessions,
                    &store.receipts,
                ),
            );
            ctx.assert_agreed(
                "still running",
                key,
                (
                    &store.locks,
                    &store.queue,
                    &store.grants,
                    store.begun,
                    &store.running,
                ),
            );
        }

        fn on_snapshot(
            &mut self,
            ctx: &mut Context<Self>,
            sender: NodeId,
            end: End,
            their_store: Store,
        ) {
            self.role = Role::Follower;
            self.reset_election_timer(ctx);
            if end.index > self.committed {
                ctx.assert_true("newer snapshot", end, end.index > self.committed);
                let confirmed = self.current_length();
                self.store = their_store;
                self.committed = end.index;
                self.save_snapshot(ctx, end);
                ctx.assert_true("keeps tail", end, self.current_length() >= confirmed);
                ctx.assert_true(
                    "installed",
                    end,
                    self.base == end && self.committed == end.index,
                );
            }
            ctx.record("matched", (ctx.id(), self.term, end.index));
            self.send(ctx, sender, RaftMessage::Accepted { index: end.index });
        }
    }
}

mod store {
    use super::*;
    use crate::api::RequestId;
    use crate::retries::Receipts;

    pub fn key_of(request: &Request) -> &str {
        match request {
            Request::Get(key) | Request::Put(key, _) | Request::Delete(key) => key,
            Request::GetStale(key) => key,
            Request::SessionWrite(key, _) | Request::SessionRead(key, _) => key,
            Request::Swap(_, key, ..) | Request::Increment(_, key, _) => key,
            _ => "",
        }
    }

    pub fn keys_of(request: &Request) -> Keys {
        match request {
            Request::Transaction(_, steps) => {
                steps.iter().map(steps::key_of_step).cloned().collect()
            }
            _ => Keys::from([key_of(request).to_owned()]),
        }
    }

    pub fn request_id_of(request: &Request) -> Option<RequestId> {
        match request {
            Request::Swap(request_id, ..) | Request::Increment(request_id, ..) => Some(*request_id),
            Request::Transaction(request_id, _) => Some(*request_id),
            _ => None,
        }
    }

    pub fn add(value: Option<&str>, amount: i64) -> Option<String> {
        let number: i64 = value.unwrap_or("0").parse().ok()?;
        Some(number.checked_add(amount)?.to_string())
    }

    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    pub struct Store {
        pub data: BTreeMap<String, String>,
        pub receipts: BTreeMap<usize, Receipts<CallId>>,
        pub sessions: BTreeMap<u64, (u64, Response)>,
        pub own_group: usize,
        pub groups: usize,
        pub locks: BTreeMap<String, TxnId>,
        pub queue: Vec<(Keys, Command)>,
        pub grants: BTreeMap<usize, Receipts<TxnId>>,
        pub begun: u64,
        pub running: BTreeMap<TxnId, Stage>,
    }

    impl Store {
        pub fn execute(&mut self, id: CallId, request: &Request, index: usize) -> Response {
            if let Some(request_id) = request_id_of(request) {
                if let Some(response) = self.saved_response(request_id) {
                    return response;
                }
                let response = self.update(request);
                self.remember(request_id, response.clone());
                return response;
            }

            match request {
                Request::Get(key) => Response::Value(self.get(key)),
                Request::Put(key, value) => {
                    self.write_once(id, key, Some(value.clone()));
                    Response::Done
                }
                Request::Delete(key) => {
                    self.write_once(id, key, None);
                    Response::Done
                }
                Request::SessionWrite(key, value) => {
                    self.write_once(id, key, value.clone());
                    Response::Token(vec![index as u64])
                }
                _ => Response::Rejected,
            }
        }

        pub fn write_once(&mut self, id: CallId, key: &str, value: Option<String>) {
            if self.receipts.entry(id.node).or_default().first_time(id) {
                self.set(key, value);
            }
        }

        pub fn get(&self, key: &str) -> Option<String> {
            self.data.get(key).cloned()
        }

        fn set(&mut self, key: &str, value: Option<String>) {
            match value {
                Some(value) => self.data.insert(key.to_owned(), value),
                None => self.data.remove(key),
            };
        }

        pub fn get_all(&self, keys: &Keys) -> Values {
            keys.iter()
                .map(|key| (key.clone(), self.get(key)))
                .collect()
        }

        pub fn set_all(&mut self, writes: Values) {
            for (key, value) in writes {
                self.set(&key, value);
            }
        }

        fn update(&mut self, request: &Request) -> Response {
            match request {
                Request::Swap(_, key, old, new) => {
                    if self.get(key) != *old {
                        return Response::Rejected;
                    }
                    self.set(key, Some(new.clone()));
                    Response::Done
                }
                Request::Increment(_, key, amount) => {
                    let Some(sum) = add(self.get(key).as_deref(), *amount) else {
                        return Response::Rejected;
                    };
                    self.set(key, Some(sum.clone()));
                    Response::Value(Some(sum))
                }
                Request::Transaction(_, steps) => {
                    let before = self.get_all(&keys_of(request));
                    let (response, writes) = steps::evaluate(steps, &before);
                    self.set_all(writes);
                    response
                }
                _ => unreachable!(),
            }
        }

        pub fn saved_response(&self, (client, n): RequestId) -> Option<Response> {
            let (number, response) = self.sessions.get(&client)?;
            if n > *number {
                return None;
            }
            if n < *number {
                return Some(Response::Expired);
            }
            Some(response.clone())
        }

        pub fn remember(&mut self, (client, n): RequestId, response: Response) {
            if self.saved_response((client, n)).is_none() {
                self.sessions.insert(client, (n, response));
            }
        }
    }
}

mod placement {
    use super::*;

    pub fn members(group: usize, nodes: usize) -> Vec<NodeId> {
        (3 * group..nodes.min(3 * group + 3))
            .map(NodeId::new)
            .collect()
    }

    pub fn hash(key: &str) -> u32 {
        let mut h: u32 = 2166136261;
        for byte in key.bytes() {
            h = (h ^ u32::from(byte)).wrapping_mul(16777619);
        }
        h
    }

    pub fn group_of(key: &str, groups: usize) -> usize {
        hash(key) as usize % groups
    }

    pub fn group_for(request: &Request, groups: usize) -> usize {
        let keys = keys_of(request);
        keys.iter()
            .map(|key| group_of(key, groups))
            .min()
            .unwrap_or(0)
    }
}

mod retries {
    use super::*;

    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    pub struct Receipts<Id: Ord> {
        pub cutoff: Id,
        pub applied: BTreeSet<Id>,
    }

    impl<Id: Copy + Ord> Receipts<Id> {
        pub fn forget_before(&mut self, oldest: Id) {
            self.cutoff = self.cutoff.max(oldest);
            self.applied.retain(|&id| id >= self.cutoff);
        }

        pub fn first_time(&mut self, id: Id) -> bool {
            if id < self.cutoff || self.applied.contains(&id) {
                return false;
            }
            self.applied.insert(id);
            true
        }
    }
}

mod steps {
    use super::*;
    use crate::api::Step;

    pub fn key_of_step(step: &Step) -> &String {
        match step {
            Step::Get(key) | Step::Delete(key) => key,
            Step::Put(key, _) | Step::Increment(key, _) | Step::Expect(key, _) => key,
        }
    }

    pub fn evaluate(steps: &[Step], before: &Values) -> (Response, Values) {
        let mut values = before.clone();
        let mut results = Vec::new();
        for step in steps {
            let value = values.entry(key_of_step(step).clone()).or_default();
            match step {
                Step::Get(_) => {}
                Step::Put(_, new) => *value = Some(new.clone()),
                Step::Delete(_) => *value = None,
                Step::Increment(_, amount) => match store::add(value.as_deref(), *amount) {
                    Some(sum) => *value = Some(sum),
                    None => return (Response::Rejected, Values::new()),
                },
                Step::Expect(_, expected) => {
                    if value != expected {
                        return (Response::Rejected, Values::new());
                    }
                }
            }
            results.push(value.clone());
        }
        values.retain(|key, value| before.get(key) != Some(value));
        (Response::Values(results), values)
    }
}

mod locks {
    use super::*;

    #[derive(
        Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize,
    )]
    pub struct TxnId {
        pub group: usize,
        pub number: u64,
    }

    #[derive(Debug, Serialize)]
    pub enum Output {
        ToCaller { id: CallId, response: Response },
        ToGroup { group: usize, command: Command },
    }

    impl Store {
        pub fn own_keys(&self, request: &Request) -> Keys {
            let mut keys = keys_of(request);
            keys.retain(|key| group_of(key, self.groups) == self.own_group);
            keys
        }

        pub fn keys_in(&self, command: &Command) -> Keys {
            match command {
                Command::Call { request, .. } => self.own_keys(request),
                Command::Release { writes, .. } => writes.keys().cloned().collect(),
                _ => Keys::new(),
            }
        }

        pub fn any_locked(&self, keys: &Keys) -> bool {
            keys.iter().any(|key| self.locks.contains_key(key))
        }

        pub fn is_queued(&self, command: &Command) -> bool {
            self.queue.iter().any(|(_, queued)| queued == command)
        }

        pub fn apply_command(&mut self, command: Command, index: usize) -> Vec<Output> {
            let mut outputs = Vec::new();
            self.handle(command, &mut outputs);
            while let Some(ready) = self.take_ready() {
                self.run(ready, index, &mut outputs);
            }
            outputs
        }

        fn handle(&mut self, command: Command, outputs: &mut Vec<Output>) {
            match command.clone() {
                Command::Noop => {}
                Command::Call { request, .. } => self.enqueue(self.own_keys(&request), command),
                Command::Lock { txn, keys, .. } => {
                    if self.holds_locks(txn) {
                        self.report_locked(txn, &keys, outputs);
                    } else {
                        self.enqueue(keys, command);
                    }
                }
                Command::Release { txn, writes } => {
                    self.release(txn, writes);
                    let group = self.own_group;
                    outputs.push(Output::ToGroup {
                        group: txn.group,
                        command: Command::Released { txn, group },
                    });
                }
                Command::Locked { txn, values } => self.collect(txn, values, outputs),
                Command::Released { txn, group } => self.confirm(txn, group),
            }
        }

        fn enqueue(&mut self, keys: Keys, command: Command) {
            if !self.is_queued(&command) {
                self.queue.push((keys, command));
            }
        }

        fn take_ready(&mut self) -> Option<Command> {
            let mut reserved = Keys::new();
            for (position, (keys, _)) in self.queue.iter().enumerate() {
                if !self.any_locked(keys) && keys.is_disjoint(&reserved) {
                    return Some(self.queue.remove(position).1);
                }
                reserved.extend(keys.iter().cloned());
            }
            None
        }

        fn run(&mut self, command: Command, index: usize, outputs: &mut Vec<Output>) {
            match command.clone() {
                Command::Call {
                    id,
                    request,
                    oldest,
                } => {
                    if let Request::Transaction(request_id, _) = request {
                        let keys = self.own_keys(&request);
                        if keys != keys_of(&request) && self.saved_response(request_id).is_none() {
                            self.begin(&request, outputs);
                            self.queue.insert(0, (keys, command));
                            return;
                        }
                    }
                    let receipts = self.receipts.entry(id.node).or_default();
                    receipts.forget_before(oldest);
                    let response = self.execute(id, &request, index);
                    outputs.push(Output::ToCaller { id, response });
                }
                Command::Lock { txn, keys, oldest } => {
                    let grants = self.grants.entry(txn.group).or_default();
                    grants.forget_before(oldest);
                    if grants.first_time(txn) {
                        self.acquire(txn, &keys);
                        self.report_locked(txn, &keys, outputs);
                    }
                }
                _ => unreachable!(),
            }
        }

        pub fn holds_locks(&self, txn: TxnId) -> bool {
            self.locks.values().any(|&holder| holder == txn)
        }

        pub fn acquire(&mut self, txn: TxnId, keys: &Keys) {
            for key in keys {
                self.locks.insert(key.clone(), txn);
            }
        }

        pub fn release(&mut self, txn: TxnId, writes: Values) {
            if self.holds_locks(txn) {
                self.set_all(writes);
                self.locks.retain(|_, holder| *holder != txn);
            }
        }

        fn report_locked(&self, txn: TxnId, keys: &Keys, outputs: &mut Vec<Output>) {
            let values = self.get_all(keys);
            outputs.push(Output::ToGroup {
                group: txn.group,
                command: Command::Locked { txn, values },
            });
        }
    }
}

mod coordinator {
    use super::*;
    use crate::api::{RequestId, Step};

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub enum Stage {
        Locking(Locking),
        Releasing { shares: BTreeMap<usize, Values> },
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub struct Locking {
        pub request_id: RequestId,
        pub steps: Vec<Step>,
        pub to_lock: BTreeMap<usize, Keys>,
        pub values: Values,
        pub oldest: TxnId,
    }

    impl Store {
        pub fn begin(&mut self, request: &Request, outputs: &mut Vec<Output>) {
            let Request::Transaction(request_id, steps) = request.clone() else {
                unreachable!()
            };
            self.begun += 1;
            let txn = TxnId {
                group: self.own_group,
                number: self.begun,
            };
            let mut to_lock: BTreeMap<usize, Keys> = BTreeMap::new();
            for key in keys_of(request) {
                let group = group_of(&key, self.groups);
                to_lock.entry(group).or_default().insert(key);
            }
            let oldest = self.running.keys().next().copied().unwrap_or(txn);
            let t = Locking {
                request_id,
                steps,
                to_lock,
                values: Values::new(),
                oldest,
            };
            self.running.insert(txn, Stage::Locking(t));

            let keys = self.own_keys(request);
            self.acquire(txn, &keys);
            self.collect(txn, self.get_all(&keys), outputs);
        }

        pub fn collect(&mut self, txn: TxnId, reported: Values, outputs: &mut Vec<Output>) {
            let Some(Stage::Locking(t)) = self.running.get_mut(&txn) else {
                return;
            };
            if reported.keys().any(|key| t.values.contains_key(key)) {
                return;
            }
            t.values.extend(reported);
            t.to_lock.pop_first();
            if t.to_lock.is_empty() {
                let t = t.clone();
                self.decide(txn, t);
            }
            self.ask(txn, outputs);
        }

        fn decide(&mut self, txn: TxnId, t: Locking) {
            let (response, writes) = steps::evaluate(&t.steps, &t.values);
            let mut shares: BTreeMap<usize, Values> = BTreeMap::new();
            for key in t.values.keys() {
                let share = shares.entry(group_of(key, self.groups)).or_default();
                if let Some(value) = writes.get(key) {
                    share.insert(key.clone(), value.clone());
                }
            }
            self.remember(t.request_id, response);
            self.release(txn, shares.remove(&self.own_group).unwrap_or_default());
            self.running.insert(txn, Stage::Releasing { shares });
        }

        pub fn confirm(&mut self, txn: TxnId, group: usize) {
            if let Some(Stage::Releasing { shares }) = self.running.get_mut(&txn) {
                shares.remove(&group);
                if shares.is_empty() {
                    self.running.remove(&txn);
                }
            }
        }

        pub fn unanswered(&self) -> Vec<Output> {
            let mut outputs = Vec::new();
            for &txn in self.running.keys() {
                self.ask(txn, &mut outputs);
            }
            outputs
        }

        fn ask(&self, txn: TxnId, outputs: &mut Vec<Output>) {
            match &self.running[&txn] {
                Stage::Locking(t) => {
                    let (&group, keys) = t.to_lock.first_key_value().unwrap();
                    let command = Command::Lock {
                        txn,
                        keys: keys.clone(),
                        oldest: t.oldest,
                    };
                    outputs.push(Output::ToGroup { group, command });
                }
                Stage::Releasing { shares } => {
                    for (group, writes) in shares.clone() {
                        let command = Command::Release { txn, writes };
                        outputs.push(Output::ToGroup { group, command });
                    }
                }
            }
        }
    }
}
