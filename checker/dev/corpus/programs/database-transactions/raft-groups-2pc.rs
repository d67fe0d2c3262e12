//! A key-value store on Raft groups, with two-phase commit whose coordinator is itself a group.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

mod coordinator {
    //! Two-phase commit. The leader of the first key's group drives each transaction in its store.
    //! It locks one shard after the other, in order, so nothing deadlocks or aborts.

    use std::collections::BTreeMap;

    use simulator::ms;

    use crate::api::{RequestId, Response, Step};
    use crate::placement::{Shard, members, shard_of};
    use crate::store::{Command, Values, add};
    use crate::{Ctx, Database, Message, Timer};

    /// What the leader has heard from the participants. A new leader asks again.
    #[derive(Debug, Default)]
    pub struct Drive {
        prepared: BTreeMap<Shard, Values>,
        committed: Vec<Shard>,
    }

    pub fn step_key(step: &Step) -> &String {
        match step {
            Step::Get(key) | Step::Put(key, _) | Step::Delete(key) | Step::Increment(key, _) | Step::Expect(key, _) => {
                key
            }
        }
    }

    fn evaluate(steps: &[Step], mut values: Values) -> (Response, Values) {
        let mut results = Vec::new();
        let mut writes = Values::new();
        for step in steps {
            let key = step_key(step);
            let old = values[key].clone();
            let new = match step {
                Step::Get(_) => old,
                Step::Put(_, value) => Some(value.clone()),
                Step::Delete(_) => None,
                Step::Increment(_, amount) => match add(old, *amount) {
                    None => return (Response::Rejected, Values::new()),
                    sum => sum,
                },
                Step::Expect(_, expected) if *expected == old => old,
                Step::Expect(..) => return (Response::Rejected, Values::new()),
            };
            if !matches!(step, Step::Get(_) | Step::Expect(..)) {
                writes.insert(key.clone(), new.clone());
            }
            values.insert(key.clone(), new.clone());
            results.push(new);
        }
        (Response::Values(results), writes)
    }

    fn submit(ctx: &mut Ctx, shard: Shard, command: Command) {
        for to in members(ctx, shard) {
            ctx.send(to, Message::Submit(command.clone()));
        }
    }

    impl Database {
        pub(crate) fn drive(&mut self, ctx: &mut Ctx, id: RequestId) {
            let Some(txn) = self.store.txns.get(&id).filter(|_| self.raft.is_leader()) else {
                self.drives.remove(&id);
                return;
            };
            ctx.set_timer(ms(150), Timer::Drive(id));
            let drive = self.drives.entry(id).or_default();
            let mut keys: BTreeMap<Shard, Vec<String>> = BTreeMap::new();
            for key in txn.steps.iter().map(step_key) {
                keys.entry(shard_of(ctx, key)).or_default().push(key.clone());
            }
            if let Some(writes) = &txn.writes {
                keys.retain(|shard, _| !drive.committed.contains(shard));
                if keys.is_empty() {
                    self.raft.propose(ctx, Command::Forget(id));
                }
                for (shard, keys) in keys {
                    let mut writes = writes.clone();
                    writes.retain(|key, _| keys.contains(key));
                    submit(ctx, shard, Command::Commit { txn: id, writes, from: ctx.id() });
                }
            } else if let Some((shard, keys)) = keys.into_iter().find(|(shard, _)| !drive.prepared.contains_key(shard))
            {
                submit(ctx, shard, Command::Prepare { txn: id, keys, from: ctx.id() });
            } else {
                let (response, writes) =
                    evaluate(&txn.steps, drive.prepared.values().flat_map(Values::clone).collect());
                self.raft.propose(ctx, Command::Decide { txn: id, response, writes });
            }
        }

        pub(crate) fn on_prepared(&mut self, ctx: &mut Ctx, id: RequestId, shard: Shard, values: Values) {
            if let Some(drive) = self.drives.get_mut(&id)
                && drive.prepared.insert(shard, values).is_none()
            {
                self.drive(ctx, id);
            }
        }

        pub(crate) fn on_committed(&mut self, id: RequestId, shard: Shard) {
            if let Some(drive) = self.drives.get_mut(&id) {
                drive.committed.push(shard);
            }
        }
    }
}

mod placement {
    //! Fixed groups of three nodes.

    use std::hash::{DefaultHasher, Hash, Hasher};

    use simulator::NodeId;

    use crate::Ctx;

    pub type Shard = usize;

    pub fn shards(ctx: &Ctx) -> usize {
        (ctx.peers().len() + 1).div_ceil(3)
    }

    pub fn shard_of(ctx: &Ctx, key: &str) -> Shard {
        let mut hasher = DefaultHasher::new();
        key.hash(&mut hasher);
        hasher.finish() as usize % shards(ctx)
    }

    pub fn home(node: NodeId) -> Shard {
        node.index() / 3
    }

    pub fn members(ctx: &Ctx, shard: Shard) -> Vec<NodeId> {
        (shard * 3..(shard * 3 + 3).min(ctx.peers().len() + 1)).map(|i| NodeId::new(i as _)).collect()
    }
}

mod raft {
    //! Raft, as in figure 2 of the paper.

    use std::collections::{BTreeMap, BTreeSet};

    use serde::{Deserialize, Serialize};
    use simulator::{NodeId, ms};

    use crate::store::{Command, Store};
    use crate::{Ctx, Message, Timer};

    const HEARTBEAT_MS: u64 = 50;
    const SNAPSHOT_EVERY: u64 = 100;

    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    pub struct Snapshot {
        index: u64,
        term: u64,
        store: Store,
    }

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
        Install(Snapshot),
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
        snapshot: Snapshot,
        log: Vec<Entry>,
        commit: u64,
        pub applied: u64,
        role: Role,
        pub leader: Option<NodeId>,
    }

    impl Raft {
        pub fn recover(ctx: &mut Ctx, peers: Vec<NodeId>) -> Raft {
            let mut raft = Raft { peers, ..Raft::default() };
            (raft.term, raft.voted_for) = ctx.disk().read(&raft.file("vote")).unwrap_or_default();
            raft.snapshot = ctx.disk().read(&raft.file("snapshot")).unwrap_or_default();
            raft.log = ctx.disk().read_from(&raft.file("log"), 0);
            raft.commit = ctx.disk().read(&raft.file("commit")).unwrap_or(0).max(raft.snapshot.index);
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
            self.snapshot.index + self.log.len() as u64
        }

        fn offset(&self, index: u64) -> usize {
            (index - self.snapshot.index - 1) as usize
        }

        fn term_at(&self, index: u64) -> u64 {
            if index == self.snapshot.index { self.snapshot.term } else { self.log[self.offset(index)].term }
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
            self.advance_commit(ctx);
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
            if prev_index < self.snapshot.index {
                *next = self.snapshot.index + 1;
                return self.send(ctx, peer, Rpc::Install(self.snapshot.clone()));
            }
            let entries = self.log[(prev_index - self.snapshot.index) as usize..].to_vec();
            *next += entries.len() as u64;
            self.send(
                ctx,
                peer,
                Rpc::Append { prev_index, prev_term: self.term_at(prev_index), entries, commit: self.commit },
            );
        }

        fn commit_to(&mut self, ctx: &mut Ctx, index: u64) {
            if index > self.commit {
                self.commit = index;
                ctx.disk().write(&self.file("commit"), &index);
                ctx.disk().sync();
            }
        }

        fn advance_commit(&mut self, ctx: &mut Ctx) {
            let Role::Leader(progress) = &self.role else { return };
            let mut matched: Vec<u64> = progress.values().map(|p| p.matched).collect();
            matched.push(self.last_index());
            matched.sort();
            let index = matched[matched.len() - self.majority()];
            if index > self.commit && self.term_at(index) == self.term {
                self.commit_to(ctx, index);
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
                    if prev_index < self.snapshot.index {
                        return self.send(ctx, from, Rpc::Appended { matched: self.commit });
                    }
                    if prev_index > self.last_index() || self.term_at(prev_index) != prev_term {
                        return self.send(ctx, from, Rpc::Refused { retry_from: self.commit + 1 });
                    }
                    let matched = prev_index + entries.len() as u64;
                    for (index, entry) in (prev_index + 1..).zip(entries) {
                        if index <= self.last_index() {
                            if self.term_at(index) == entry.term {
                                continue;
                            }
                            self.log.truncate(self.offset(index));
                            ctx.disk().truncate(&self.file("log"), self.log.len());
                        }
                        self.push(ctx, entry);
                    }
                    ctx.disk().sync();
                    self.commit_to(ctx, commit.min(matched));
                    self.send(ctx, from, Rpc::Appended { matched });
                }
                Rpc::Install(snapshot) => {
                    self.follow(ctx, from);
                    let matched = snapshot.index;
                    if matched > self.commit {
                        self.adopt(ctx, snapshot);
                        self.commit_to(ctx, matched);
                    }
                    self.send(ctx, from, Rpc::Appended { matched });
                }
                Rpc::Appended { matched } => {
                    let Role::Leader(progress) = &mut self.role else { return };
                    let peer = progress.get_mut(&from).unwrap();
                    peer.matched = peer.matched.max(matched);
                    peer.next = peer.next.max(peer.matched + 1);
                    self.advance_commit(ctx);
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

        fn adopt(&mut self, ctx: &mut Ctx, snapshot: Snapshot) {
            if snapshot.index <= self.last_index() && self.term_at(snapshot.index) == snapshot.term {
                self.log.drain(..=self.offset(snapshot.index));
            } else {
                self.log.clear();
            }
            self.snapshot = snapshot;
            ctx.disk().write(&self.file("snapshot"), &self.snapshot);
            ctx.disk().write(&self.file("log"), &self.log);
            ctx.disk().sync();
        }

        pub fn compact(&mut self, ctx: &mut Ctx, store: &Store) {
            if self.applied >= self.snapshot.index + SNAPSHOT_EVERY {
                self.adopt(
                    ctx,
                    Snapshot { index: self.applied, term: self.term_at(self.applied), store: store.clone() },
                );
            }
        }

        pub fn snapshot_to_load(&mut self) -> Option<Store> {
            (self.applied < self.snapshot.index).then(|| {
                self.applied = self.snapshot.index;
                self.snapshot.store.clone()
            })
        }

        pub fn next_committed(&mut self) -> Option<Command> {
            (self.applied < self.commit).then(|| {
                self.applied += 1;
                self.log[self.offset(self.applied)].command.clone()
            })
        }
    }
}

mod store {
    //! The replicated state machine.

    use std::collections::{BTreeMap, BTreeSet};

    use serde::{Deserialize, Serialize};
    use simulator::NodeId;

    use crate::api::{Request, RequestId, Response, Step};
    use crate::{Message, key_of};

    pub type Values = BTreeMap<String, Option<String>>;

    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    pub struct OpId {
        pub node: NodeId,
        pub boot: u64,
        pub seq: u64,
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub struct Op {
        pub id: OpId,
        /// The sender has finished all its calls below this number.
        pub floor: u64,
        pub request: Request,
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub enum Command {
        Noop,
        Client(Op),
        Prepare { txn: RequestId, keys: Vec<String>, from: NodeId },
        Decide { txn: RequestId, response: Response, writes: Values },
        Commit { txn: RequestId, writes: Values, from: NodeId },
        Forget(RequestId),
    }

    /// What the leader does after a command is applied.
    pub enum Effect {
        Send(NodeId, Message),
        Drive(RequestId),
    }

    fn reply(id: OpId, response: Response) -> Effect {
        Effect::Send(id.node, Message::Reply(id, response))
    }

    /// A transaction that this group coordinates.
    #[derive(Clone, Debug, Serialize, Deserialize)]
    pub struct Txn {
        caller: OpId,
        pub steps: Vec<Step>,
        /// `Some` once it is decided.
        pub writes: Option<Values>,
    }

    /// The writes of one node that have been applied.
    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    struct Window {
        floor: (u64, u64),
        done: BTreeSet<(u64, u64)>,
    }

    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    pub struct Store {
        data: BTreeMap<String, String>,
        seen: BTreeMap<NodeId, Window>,
        clients: BTreeMap<u64, (u64, Response)>,
        pub txns: BTreeMap<RequestId, Txn>,
        locks: BTreeMap<String, RequestId>,
        /// Each client's last transaction that has released its locks here.
        released: BTreeMap<u64, u64>,
        /// The commands that wait for locks, oldest first. If they only retried, they could lose every time.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        queue: Vec<Command>,
    }

    impl Store {
        pub fn get(&self, key: &str) -> Option<String> {
            self.data.get(key).cloned()
        }

        fn set(&mut self, key: String, value: Option<String>) {
            match value {
                Some(value) => self.data.insert(key, value),
                None => self.data.remove(&key),
            };
        }

        pub fn apply(&mut self, index: u64, command: Command) -> Vec<Effect> {
            match command {
                Command::Noop => self.txns.keys().map(|&txn| Effect::Drive(txn)).collect(),
                Command::Client(Op { id, request: Request::Transaction(txn, steps), .. }) => {
                    if let Some(response) = self.recall(txn) {
                        return vec![reply(id, response)];
                    }
                    if self.txns.contains_key(&txn) {
                        return vec![];
                    }
                    self.txns.insert(txn, Txn { caller: id, steps, writes: None });
                    vec![Effect::Drive(txn)]
                }
                // The caller will retry.
                Command::Client(op) if self.locks.contains_key(key_of(&op.request)) => vec![],
                Command::Client(op) => vec![reply(op.id, self.execute(index, op))],
                Command::Prepare { txn, keys, from } => {
                    let late = self.released.get(&txn.0).is_some_and(|&last| last >= txn.1);
                    let busy = keys.iter().any(|key| self.locks.get(key).is_some_and(|&owner| owner != txn));
                    if late || busy {
                        return vec![];
                    }
                    self.locks.extend(keys.iter().map(|key| (key.clone(), txn)));
                    let values = keys.iter().map(|key| (key.clone(), self.get(key))).collect();
                    vec![Effect::Send(from, Message::Prepared(txn, values))]
                }
                Command::Decide { txn, response, writes } => {
                    let Some(record) = self.txns.get_mut(&txn).filter(|record| record.writes.is_none()) else {
                        return vec![];
                    };
                    record.writes = Some(writes);
                    self.clients.insert(txn.0, (txn.1, response.clone()));
                    vec![reply(record.caller, response), Effect::Drive(txn)]
                }
                Command::Commit { txn, writes, from } => {
                    for (key, value) in writes {
                        if self.locks.get(&key) == Some(&txn) {
                            self.set(key, value);
                        }
                    }
                    self.locks.retain(|_, owner| *owner != txn);
                    let last = self.released.entry(txn.0).or_default();
                    *last = txn.1.max(*last);
                    vec![Effect::Send(from, Message::Committed(txn))]
                }
                Command::Forget(txn) => {
                    self.txns.remove(&txn);
                    vec![]
                }
            }
        }

        /// Applies a command when its turn comes, and then every other whose turn has come.
        pub fn apply_in_turn(&mut self, index: u64, command: Command) -> Vec<Effect> {
            let is_same = |other: &Command| match (other, &command) {
                (Command::Client(one), Command::Client(other)) => one.id == other.id,
                (Command::Prepare { txn: one, .. }, Command::Prepare { txn: other, .. }) => one == other,
                _ => false,
            };
            if !self.queue.iter().any(is_same) {
                self.queue.push(command);
            }

            let mut effects = Vec::new();
            while let Some(position) = self.first_ready() {
                let command = self.queue.remove(position);
                effects.extend(self.apply(index, command));
            }
            effects
        }

        fn first_ready(&self) -> Option<usize> {
            let mut taken = BTreeSet::from_iter(self.locks.keys().map(String::as_str));
            self.queue.iter().position(|command| {
                let keys = self.needed_keys(command);
                let is_ready = keys.iter().all(|key| !taken.contains(key));
                taken.extend(keys);
                is_ready
            })
        }

        fn needed_keys<'c>(&self, command: &'c Command) -> Vec<&'c str> {
            match command {
                Command::Client(op) if !matches!(op.request, Request::Transaction(..)) => vec![key_of(&op.request)],
                Command::Prepare { txn, keys, .. } => {
                    keys.iter().filter(|key| self.locks.get(*key) != Some(txn)).map(String::as_str).collect()
                }
                _ => Vec::new(),
            }
        }

        fn execute(&mut self, index: u64, Op { id, floor, request }: Op) -> Response {
            let window = self.seen.entry(id.node).or_default();
            window.floor = window.floor.max((id.boot, floor));
            window.done = window.done.split_off(&window.floor);
            match request {
                Request::Get(key) => return Response::Value(self.get(&key)),
                Request::Put(key, value) => self.write_once(id, key, Some(value)),
                Request::Delete(key) => self.write_once(id, key, None),
                Request::SessionWrite(key, value) => {
                    self.write_once(id, key, value);
                    return Response::Token(vec![index]);
                }
                Request::Swap(id, key, old, new) => return self.once(id, |store| store.swap(key, old, new)),
                Request::Increment(id, key, amount) => return self.once(id, |store| store.increment(key, amount)),
                _ => {}
            }
            Response::Done
        }

        fn write_once(&mut self, id: OpId, key: String, value: Option<String>) {
            let window = self.seen.entry(id.node).or_default();
            if (id.boot, id.seq) >= window.floor && window.done.insert((id.boot, id.seq)) {
                self.set(key, value);
            }
        }

        fn recall(&self, (client, number): RequestId) -> Option<Response> {
            match self.clients.get(&client)? {
                (last, response) if *last == number => Some(response.clone()),
                (last, _) if *last > number => Some(Response::Expired),
                _ => None,
            }
        }

        fn once(&mut self, (client, number): RequestId, run: impl FnOnce(&mut Store) -> Response) -> Response {
            if let Some(response) = self.recall((client, number)) {
                return response;
            }
            let response = run(self);
            self.clients.insert(client, (number, response.clone()));
            response
        }

        fn swap(&mut self, key: String, old: Option<String>, new: String) -> Response {
            if self.get(&key) != old {
                return Response::Rejected;
            }
            self.data.insert(key, new);
            Response::Done
        }

        fn increment(&mut self, key: String, amount: i64) -> Response {
            let Some(sum) = add(self.get(&key), amount) else { return Response::Rejected };
            self.data.insert(key, sum.clone());
            Response::Value(Some(sum))
        }
    }

    pub fn add(value: Option<String>, amount: i64) -> Option<String> {
        let old: i64 = value.map_or(Some(0), |text| text.parse().ok())?;
        Some(old.checked_add(amount)?.to_string())
    }
}

use api::{Request, RequestId, Response};
use coordinator::{Drive, step_key};
use placement::{Shard, home, members, shard_of};
use raft::{Raft, Rpc};
use store::{Command, Effect, Op, OpId, Store, Values};

type Ctx<'a> = Context<'a, Database>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Raft { term: u64, rpc: Rpc },
    Forward(Op),
    Reply(OpId, Response),
    Submit(Command),
    Prepared(RequestId, Values),
    Committed(RequestId),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Election,
    Heartbeat,
    Retry(OpId),
    Drive(RequestId),
}

#[derive(Debug, Default)]
pub struct Database {
    boot: u64,
    seq: u64,
    pending: BTreeMap<OpId, (Call, Request)>,
    leaders: BTreeMap<Shard, NodeId>,
    raft: Raft,
    store: Store,
    drives: BTreeMap<RequestId, Drive>,
}

fn key_of(request: &Request) -> &str {
    match request {
        Request::Get(key) | Request::GetStale(key) | Request::Put(key, _) | Request::Delete(key) => key,
        Request::SessionWrite(key, _) | Request::SessionRead(key, _) => key,
        Request::Swap(_, key, ..) | Request::Increment(_, key, _) => key,
        Request::Transaction(_, steps) => steps.first().map_or("", |step| step_key(step)),
    }
}

impl Database {
    fn forward(&mut self, ctx: &mut Ctx, id: OpId, retry: bool) {
        if let Some((_, request)) = self.pending.get(&id) {
            let shard = shard_of(ctx, key_of(request));
            // Try the last known leader first, and then the whole group.
            let targets = match self.leaders.get(&shard) {
                Some(&leader) if !retry => vec![leader],
                _ => members(ctx, shard),
            };
            let floor = self.pending.keys().next().unwrap().seq;
            for to in targets {
                ctx.send(to, Message::Forward(Op { id, floor, request: request.clone() }));
            }
            ctx.set_timer(ms(150), Timer::Retry(id));
        }
    }

    fn apply(&mut self, ctx: &mut Ctx) {
        if let Some(store) = self.raft.snapshot_to_load() {
            self.store = store;
        }
        while let Some(command) = self.raft.next_committed() {
            for effect in self.store.apply_in_turn(self.raft.applied, command) {
                match effect {
                    _ if !self.raft.is_leader() => {}
                    Effect::Send(to, message) => ctx.send(to, message),
                    Effect::Drive(txn) => self.drive(ctx, txn),
                }
            }
        }
        self.raft.compact(ctx, &self.store);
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
        let peers = members(ctx, home(ctx.id())).into_iter().filter(|&n| n != ctx.id()).collect();
        self.raft = Raft::recover(ctx, peers);
        self.apply(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.seq += 1;
        let id = OpId { node: ctx.id(), boot: self.boot, seq: self.seq };
        self.pending.insert(id, (call, request));
        self.forward(ctx, id, false);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Raft { term, rpc } => self.raft.on_rpc(ctx, from, term, rpc),
            Message::Forward(Op { id, request: Request::GetStale(key), .. }) => {
                ctx.send(from, Message::Reply(id, Response::Value(self.store.get(&key))));
            }
            Message::Forward(Op { id, request: Request::SessionRead(key, token), .. }) => {
                let applied = self.raft.applied;
                if token.first().is_none_or(|&index| index <= applied) {
                    ctx.send(from, Message::Reply(id, Response::ValueAndToken(self.store.get(&key), vec![applied])));
                }
            }
            Message::Forward(op) => {
                if self.raft.is_leader() {
                    self.raft.propose(ctx, Command::Client(op));
                }
            }
            Message::Submit(command) => {
                if self.raft.is_leader() {
                    self.raft.propose(ctx, command);
                }
            }
            Message::Prepared(txn, values) => self.on_prepared(ctx, txn, home(from), values),
            Message::Committed(txn) => self.on_committed(txn, home(from)),
            Message::Reply(id, response) => {
                self.leaders.insert(home(from), from);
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
            Timer::Retry(id) => self.forward(ctx, id, true),
            Timer::Drive(txn) => self.drive(ctx, txn),
        }
        self.apply(ctx);
    }
}
