//! The leader path of the guide, translated literally, at the end of milestone 5.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response};
use placement::{group_for, group_of, hash, members};
use raft::{Entry, RaftMessage, Role};
use store::{Store, key_of};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CallId {
    node: usize,
    start: u64,
    number: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    Call { id: CallId, request: Request },
    Noop,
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

        let group = group_for(&request, self.groups);
        ctx.assert_agreed("group", key_of(&request), group);
        let message = match request.clone() {
            Request::GetStale(key) => Message::ReadStale { id, key },
            Request::SessionRead(key, token) => {
                let index = token.first().copied().unwrap_or(0) as usize;
                Message::ReadAfter { id, key, index }
            }
            request => Message::Forward {
                command: Command::Call { id, request },
            },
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
            Timer::Heartbeat => self.heartbeat(ctx),
            Timer::SaveCommitted => self.save_committed(ctx),
        }
    }
}

impl Database {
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
        let Command::Call { id, request } = e.command else {
            return;
        };
        let before = self.store.get(key_of(&request));
        let response = self.store.execute(id, &request, self.committed);
        let changed = self.store.get(key_of(&request)) != before;
        self.check_call(ctx, id, &request, changed, &response);
        ctx.record("executed", id);
        ctx.record("read in log", id);
        if self.waiting.contains_key(&id) || self.role == Role::Leader {
            self.respond(ctx, id, response);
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
        if changed {
            ctx.assert_agreed("once", id, self.committed);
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
    }

    impl Database {
        pub fn majority(&self) -> usize {
            let nodes = self.peers.len() + 1;
            nodes / 2 + 1
        }

        pub fn length(&self) -> usize {
            self.log.len()
        }

        fn entry(&self, i: usize) -> &Entry {
            &self.log[i - 1]
        }

        fn end_at(&self, i: usize) -> End {
            if i == 0 {
                return End::default();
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
            let previous = self.sent[&peer];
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
            self.log.truncate(i);
            ctx.disk().truncate("log", i);
            let on_disk: Vec<Entry> = ctx.disk().read_from("log", 0);
            ctx.assert_true("truncated", i, on_disk == self.log);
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
    }
}

mod store {
    use super::*;

    pub fn key_of(request: &Request) -> &str {
        match request {
            Request::Get(key) | Request::Put(key, _) | Request::Delete(key) => key,
            Request::GetStale(key) => key,
            Request::SessionWrite(key, _) | Request::SessionRead(key, _) => key,
            _ => "",
        }
    }

    #[derive(Debug, Default)]
    pub struct Store {
        pub data: BTreeMap<String, String>,
        pub receipts: BTreeSet<CallId>,
    }

    impl Store {
        pub fn execute(&mut self, id: CallId, request: &Request, index: usize) -> Response {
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
            if self.receipts.insert(id) {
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
        group_of(key_of(request), groups)
    }
}
