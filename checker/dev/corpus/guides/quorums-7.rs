//! The quorum path at the end of milestone 7, translated literally from its guide.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use acceptor::Ballot;
use api::{Request, RequestId, Response, Token};
use copies::{Entry, Version};
use placement::{majority, replicas};
use register::{Command, Register};

/// The node's index, its count of starts, and the call's number.
pub type CallId = (usize, u64, u64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Query {
        id: CallId,
        key: String,
    },
    Found {
        id: CallId,
        entry: Entry,
    },
    Handoff {
        key: String,
        entry: Entry,
    },
    Received {
        key: String,
        version: Version,
    },
    Prepare {
        key: String,
        ballot: Ballot,
    },
    Promise {
        key: String,
        ballot: Ballot,
        accepted_in: Ballot,
        register: Register,
    },
    Accept {
        key: String,
        ballot: Ballot,
        register: Register,
    },
    Accepted {
        key: String,
        ballot: Ballot,
    },
    Outbid {
        key: String,
        ballot: Ballot,
        promised: Ballot,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    ResendHints,
    Round(String),
}

#[derive(Debug)]
struct Operation {
    call: Call,
    request: Request,
    key: String,
    is_proposed: bool,
}

#[derive(Debug, Default)]
pub struct Database {
    start: u64,
    number: u64,
    operations: BTreeMap<CallId, Operation>,
    hints: hints::Hints,
    proposer: proposer::Proposer,
    runs: BTreeMap<RequestId, coordinator::Run>,
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.start = ctx.disk().read("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &self.start);
        ctx.disk().sync();
        self.proposer.start = self.start;
        self.hints.on_start(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let key = match &request {
            Request::Get(key) | Request::Put(key, _) | Request::Delete(key) => key.clone(),
            Request::GetStale(key) => key.clone(),
            Request::SessionWrite(key, _) | Request::SessionRead(key, _) => key.clone(),
            Request::Swap(_, key, ..) | Request::Increment(_, key, _) => key.clone(),
            Request::Transaction(id, steps) => {
                if steps.is_empty() {
                    ctx.reply(call, Response::Values(Vec::new()));
                } else {
                    let txn = steps::Transaction {
                        id: *id,
                        steps: steps.clone(),
                    };
                    self.run_transaction(ctx, txn, Some(call));
                }
                return;
            }
        };
        check_placement(ctx, &key);

        self.number += 1;
        let id = (ctx.id().index(), self.start, self.number);
        ctx.assert_agreed("call id", id, &request);
        let reads_a_copy = matches!(request, Request::GetStale(_) | Request::SessionRead(..));
        let op = Operation {
            call,
            request,
            key,
            is_proposed: false,
        };
        self.operations.insert(id, op);
        if reads_a_copy {
            self.query_copies(ctx, id);
        } else {
            self.propose(ctx, id);
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.on_retry(ctx, id),
            Timer::ResendHints => self.hints.resend_hints(ctx),
            Timer::Round(key) => self.proposer.on_timer(ctx, &key),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Query { id, key } => copies::on_query(ctx, from, id, &key),
            Message::Found { id, entry } => self.on_found(ctx, id, entry),
            Message::Handoff { key, entry } => copies::on_handoff(ctx, from, key, &entry),
            Message::Received { key, version } => self.hints.on_received(ctx, from, &key, version),
            Message::Prepare { key, ballot } => acceptor::on_prepare(ctx, from, key, ballot),
            Message::Accept {
                key,
                ballot,
                register,
            } => acceptor::on_accept(ctx, from, key, ballot, register),
            Message::Promise {
                key,
                ballot,
                accepted_in,
                register,
            } => {
                self.proposer
                    .on_promise(ctx, from, &key, ballot, accepted_in, register);
            }
            Message::Accepted { key, ballot } => {
                if let Some((entry, outcomes)) = self.proposer.on_accepted(ctx, from, &key, ballot)
                {
                    self.on_chosen(ctx, &key, entry, outcomes);
                }
            }
            Message::Outbid {
                key,
                ballot,
                promised,
            } => {
                ctx.assert_true("outbid", &key, promised > ballot);
                self.proposer.on_outbid(ctx, &key, ballot, promised);
            }
        }
    }
}

impl Database {
    fn propose(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let op = self.operations.get_mut(&id).unwrap();
        ctx.assert_true("proposed once", id, !op.is_proposed);
        op.is_proposed = true;
        let command = Command::Execute(id, op.request.clone());
        self.proposer.submit(ctx, &op.key, command);
    }

    fn on_chosen(
        &mut self,
        ctx: &mut Context<Self>,
        key: &str,
        entry: Entry,
        outcomes: Vec<register::Outcome>,
    ) {
        let version = entry.version;
        ctx.assert_agreed("chosen", (key, version), &entry.value);
        ctx.record("only chosen", (key, version));
        self.hints.add_hint(ctx, key, entry, replicas(ctx, key));
        ctx.assert_true("hint for all", key, self.hints.covers(key, version));

        for outcome in outcomes {
            self.handle_outcome(ctx, key, outcome);
        }
    }

    fn query_copies(&self, ctx: &mut Context<Self>, id: CallId) {
        let op = &self.operations[&id];
        for replica in replicas(ctx, &op.key) {
            let key = op.key.clone();
            ctx.send(replica, Message::Query { id, key });
        }
        ctx.set_timer(ms(100), Timer::Retry(id));
    }

    fn on_retry(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let Some(op) = self.operations.get(&id) else {
            return;
        };
        let is_session_read = matches!(op.request, Request::SessionRead(..));
        self.query_copies(ctx, id);
        if is_session_read && !op.is_proposed {
            self.propose(ctx, id);
        }
        ctx.assert_true(
            "read proposed",
            id,
            !is_session_read || self.operations.get(&id).is_none_or(|op| op.is_proposed),
        );
    }

    fn on_found(&mut self, ctx: &mut Context<Self>, id: CallId, entry: Entry) {
        let Some(op) = self.operations.get(&id) else {
            return;
        };
        if let Request::SessionRead(_, oldest) = &op.request {
            let token = token(&entry);
            if token >= *oldest {
                self.finish(ctx, id, Response::ValueAndToken(entry.value, token));
            }
        } else {
            self.finish(ctx, id, Response::Value(entry.value));
        }
    }

    fn finish(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        let Some(op) = self.operations.remove(&id) else {
            return;
        };
        ctx.cancel_timer(Timer::Retry(id));

        if let (Request::SessionRead(_, oldest), Response::ValueAndToken(_, next)) =
            (&op.request, &response)
        {
            ctx.assert_true("never older", id, next >= oldest);
        }
        if let Request::Swap(request_id, ..) | Request::Increment(request_id, ..) = &op.request
            && response != Response::Expired
        {
            ctx.assert_agreed("response", (&op.key, request_id), &response);
        }
        ctx.assert_true("removed", id, !self.operations.contains_key(&id));
        ctx.reply(op.call, response);
    }
}

fn token(entry: &Entry) -> Token {
    vec![entry.version]
}

fn check_placement(ctx: &mut Context<Database>, key: &str) {
    let replicas = replicas(ctx, key);
    let different = std::collections::BTreeSet::from_iter(&replicas).len();
    let nodes = ctx.peers().len() + 1;
    ctx.assert_true(
        "copies",
        key,
        replicas.len() == different && different == nodes.min(3),
    );
    ctx.assert_agreed("replicas", key, &replicas);
    ctx.assert_true("majority", key, majority(ctx) <= 2);
    ctx.assert_true("overlap", key, 2 * majority(ctx) > replicas.len());
}

mod placement {
    use simulator::{Context, NodeId};

    use crate::Database;

    fn nodes(ctx: &Context<Database>) -> usize {
        ctx.peers().len() + 1
    }

    fn copies(ctx: &Context<Database>) -> usize {
        nodes(ctx).min(3)
    }

    pub fn majority(ctx: &Context<Database>) -> usize {
        copies(ctx) / 2 + 1
    }

    pub fn hash(key: &str) -> u32 {
        let mut h: u32 = 0x811c9dc5;
        for byte in key.bytes() {
            h ^= u32::from(byte);
            h = h.wrapping_mul(0x01000193);
        }
        h
    }

    pub fn replicas(ctx: &Context<Database>, key: &str) -> Vec<NodeId> {
        let first = hash(key) as usize % nodes(ctx);
        (0..copies(ctx))
            .map(|i| NodeId::new((first + i) % nodes(ctx)))
            .collect()
    }
}

mod copies {
    use serde::{Deserialize, Serialize};
    use simulator::{Context, NodeId};

    use crate::placement::replicas;
    use crate::{CallId, Database, Message};

    pub type Version = u64;

    #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
    pub struct Entry {
        pub version: Version,
        pub value: Option<String>,
    }

    fn copy(ctx: &mut Context<Database>, key: &str) -> Entry {
        ctx.disk().read(&format!("data/{key}")).unwrap_or_default()
    }

    pub fn save_if_newer(ctx: &mut Context<Database>, key: &str, entry: &Entry) {
        ctx.assert_agreed("replicas", key, replicas(ctx, key));
        ctx.assert_true("own key", key, replicas(ctx, key).contains(&ctx.id()));
        ctx.assert_quorum("only chosen", (key, entry.version), 1);

        let old = copy(ctx, key).version;
        if entry.version > old {
            ctx.disk().write(&format!("data/{key}"), entry);
            ctx.disk().sync();
        }

        let kept = copy(ctx, key).version;
        ctx.assert_true("newest kept", key, kept == old.max(entry.version));
        ctx.assert_monotonic("version", key, kept);
    }

    pub fn on_query(ctx: &mut Context<Database>, from: NodeId, id: CallId, key: &str) {
        let entry = copy(ctx, key);
        if entry.version > 0 {
            ctx.assert_quorum("only chosen", (key, entry.version), 1);
        }
        ctx.assert_monotonic("version", key, entry.version);
        ctx.send(from, Message::Found { id, entry });
    }

    pub fn on_handoff(ctx: &mut Context<Database>, from: NodeId, key: String, entry: &Entry) {
        ctx.assert_agreed("chosen", (&key, entry.version), &entry.value);
        let old = copy(ctx, &key).version;
        save_if_newer(ctx, &key, entry);
        let kept = copy(ctx, &key).version;
        ctx.assert_true("repair", &key, kept == old.max(entry.version));

        let version = entry.version;
        ctx.send(from, Message::Received { key, version });
    }
}

mod hints {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Serialize};
    use simulator::{Context, NodeId, secs};

    use crate::copies::{Entry, Version};
    use crate::placement::replicas;
    use crate::{Database, Message, Timer};

    #[derive(Debug, Serialize, Deserialize)]
    struct Hint {
        entry: Entry,
        missing: Vec<NodeId>,
    }

    #[derive(Debug, Default)]
    pub struct Hints {
        hints: BTreeMap<String, Hint>,
    }

    impl Hints {
        pub fn on_start(&mut self, ctx: &mut Context<Database>) {
            let names = ctx.disk().keys();
            for name in &names {
                if let Some(key) = name.strip_prefix("hint/") {
                    let hint = ctx.disk().read(name).unwrap();
                    self.hints.insert(key.to_string(), hint);
                }
            }
            ctx.assert_true(
                "hint on disk",
                (),
                names
                    .iter()
                    .filter_map(|name| name.strip_prefix("hint/"))
                    .eq(self.hints.keys()),
            );
            self.resend_hints(ctx);
        }

        pub fn covers(&self, key: &str, version: Version) -> bool {
            self.hints
                .get(key)
                .is_some_and(|hint| hint.entry.version >= version)
        }

        pub fn add_hint(
            &mut self,
            ctx: &mut Context<Database>,
            key: &str,
            entry: Entry,
            missing: Vec<NodeId>,
        ) {
            ctx.assert_true("hint for all", key, missing == replicas(ctx, key));
            if missing.is_empty() || self.covers(key, entry.version) {
                return;
            }
            if self.hints.is_empty() {
                ctx.set_timer(secs(1), Timer::ResendHints);
            }
            self.hints.insert(key.to_string(), Hint { entry, missing });
            ctx.disk().write(&format!("hint/{key}"), &self.hints[key]);
            ctx.disk().sync();
            self.check_saved(ctx, key);
            self.send_hint(ctx, key);
        }

        fn send_hint(&self, ctx: &mut Context<Database>, key: &str) {
            let hint = &self.hints[key];
            for &replica in &hint.missing {
                let (key, entry) = (key.to_string(), hint.entry.clone());
                ctx.send(replica, Message::Handoff { key, entry });
            }
        }

        pub fn on_received(
            &mut self,
            ctx: &mut Context<Database>,
            from: NodeId,
            key: &str,
            version: Version,
        ) {
            let Some(hint) = self.hints.get_mut(key) else {
                return;
            };
            if version < hint.entry.version {
                return;
            }
            ctx.assert_true("confirmation", key, version >= hint.entry.version);

            hint.missing.retain(|&node| node != from);
            if hint.missing.is_empty() {
                self.hints.remove(key);
                ctx.disk().remove(&format!("hint/{key}"));
                self.check_saved(ctx, key);
            }
            if self.hints.is_empty() {
                ctx.cancel_timer(Timer::ResendHints);
            }
        }

        pub fn resend_hints(&self, ctx: &mut Context<Database>) {
            for key in self.hints.keys().take(500) {
                self.send_hint(ctx, key);
            }
            if !self.hints.is_empty() {
                ctx.set_timer(secs(1), Timer::ResendHints);
            }
        }

        fn check_saved(&self, ctx: &mut Context<Database>, key: &str) {
            let saved: Option<Hint> = ctx.disk().read(&format!("hint/{key}"));
            ctx.assert_true(
                "hint on disk",
                key,
                saved.as_ref().map(|hint| &hint.entry)
                    == self.hints.get(key).map(|hint| &hint.entry),
            );
        }
    }
}

mod acceptor {
    use serde::{Deserialize, Serialize};
    use simulator::{Context, NodeId};

    use crate::register::Register;
    use crate::{Database, Message};

    #[derive(
        Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize,
    )]
    pub struct Ballot {
        pub counter: u64,
        pub node: usize,
        pub start: u64,
    }

    fn promised(ctx: &mut Context<Database>, key: &str) -> Ballot {
        ctx.disk()
            .read(&format!("promised/{key}"))
            .unwrap_or_default()
    }

    fn accepted(ctx: &mut Context<Database>, key: &str) -> (Ballot, Register) {
        ctx.disk()
            .read(&format!("accepted/{key}"))
            .unwrap_or_default()
    }

    pub fn on_prepare(ctx: &mut Context<Database>, from: NodeId, key: String, ballot: Ballot) {
        let promised = promised(ctx, &key);
        if ballot < promised {
            ctx.send(
                from,
                Message::Outbid {
                    key,
                    ballot,
                    promised,
                },
            );
            return;
        }
        ctx.disk().write(&format!("promised/{key}"), &ballot);
        ctx.disk().sync();

        let (accepted_in, register) = accepted(ctx, &key);
        ctx.assert_monotonic("promised", &key, ballot);
        ctx.assert_monotonic("accepted in", &key, accepted_in);
        ctx.send(
            from,
            Message::Promise {
                key,
                ballot,
                accepted_in,
                register,
            },
        );
    }

    pub fn on_accept(
        ctx: &mut Context<Database>,
        from: NodeId,
        key: String,
        ballot: Ballot,
        register: Register,
    ) {
        ctx.assert_agreed("proposed", (&key, ballot), &register);
        let promised = promised(ctx, &key);
        if ballot < promised {
            ctx.send(
                from,
                Message::Outbid {
                    key,
                    ballot,
                    promised,
                },
            );
            return;
        }
        ctx.disk().write(&format!("promised/{key}"), &ballot);
        ctx.disk()
            .write(&format!("accepted/{key}"), &(ballot, register));
        ctx.disk().sync();

        let saved = self::promised(ctx, &key);
        ctx.assert_true("raises promise", &key, saved == ballot);
        ctx.assert_monotonic("promised", &key, ballot);
        ctx.assert_monotonic("accepted in", &key, ballot);
        ctx.record("accepted", (&key, ballot));
        ctx.send(from, Message::Accepted { key, ballot });
    }
}

mod proposer {
    use std::collections::{BTreeMap, BTreeSet};
    use std::mem;

    use simulator::{Context, NodeId, ms};

    use crate::acceptor::Ballot;
    use crate::api::{Request, RequestId, Response};
    use crate::copies::Entry;
    use crate::placement::{majority, replicas};
    use crate::register::{Command, Outcome, Register};
    use crate::steps::{Transaction, key_of};
    use crate::{CallId, Database, Message, Timer, token};

    #[derive(Debug, Default, PartialEq)]
    enum Phase {
        #[default]
        Idle,
        Prepare,
        Accept,
        Waiting,
    }

    #[derive(Debug, Default)]
    struct Proposal {
        commands: Vec<Command>,
        phase: Phase,
        ballot: Ballot,
        heard: BTreeSet<NodeId>,
        register: Register,
        parent_ballot: Ballot,
        outcomes: Vec<Outcome>,
        second_try: bool,
        backoff: u64,
        blocked_by: Option<RequestId>,
    }

    #[derive(Debug, Default)]
    pub struct Proposer {
        pub start: u64,
        counter: u64,
        proposals: BTreeMap<String, Proposal>,
    }

    impl Proposer {
        pub fn submit(&mut self, ctx: &mut Context<Database>, key: &str, command: Command) {
            if let Command::Release(id, response) = &command {
                ctx.assert_quorum("decided", (id, response), 1);
            }
            let p = self.proposals.entry(key.to_string()).or_default();
            let (was_idle, ballot) = (p.phase == Phase::Idle, p.ballot);
            p.commands.push(command);
            if p.phase == Phase::Idle {
                self.begin_round(ctx, key);
            }
            ctx.assert_true(
                "one round",
                key,
                was_idle || self.proposals.get(key).is_some_and(|p| p.ballot == ballot),
            );
        }

        fn begin_round(&mut self, ctx: &mut Context<Database>, key: &str) {
            let p = self.proposals.get_mut(key).unwrap();
            ctx.assert_true("has command", key, !p.commands.is_empty());
            self.counter += 1;
            p.ballot = Ballot {
                counter: self.counter,
                node: ctx.id().index(),
                start: self.start,
            };
            p.phase = Phase::Prepare;
            p.heard.clear();
            p.outcomes.clear();
            p.register = Register::default();
            p.parent_ballot = Ballot::default();

            ctx.assert_agreed("new ballot", (key, p.ballot), ctx.now());
            ctx.assert_true(
                "fresh round",
                key,
                p.heard.is_empty()
                    && p.outcomes.is_empty()
                    && p.register == Register::default()
                    && p.parent_ballot == Ballot::default(),
            );
            self.send_round(ctx, key);
        }

        fn send_round(&self, ctx: &mut Context<Database>, key: &str) {
            let p = &self.proposals[key];
            for replica in replicas(ctx, key) {
                if p.heard.contains(&replica) {
                    continue;
                }
                let (key, ballot) = (key.to_string(), p.ballot);
                if p.phase == Phase::Prepare {
                    ctx.send(replica, Message::Prepare { key, ballot });
                } else {
                    let register = p.register.clone();
                    ctx.send(
                        replica,
                        Message::Accept {
                            key,
                            ballot,
                            register,
                        },
                    );
                }
            }
            ctx.set_timer(ms(100), Timer::Round(key.to_string()));
        }

        pub fn on_timer(&mut self, ctx: &mut Context<Database>, key: &str) {
            let Some(p) = self.proposals.get(key) else {
                return;
            };
            if matches!(p.phase, Phase::Prepare | Phase::Accept) {
                self.send_round(ctx, key);
            } else {
                self.begin_round(ctx, key);
            }
        }

        pub fn on_promise(
            &mut self,
            ctx: &mut Context<Database>,
            from: NodeId,
            key: &str,
            ballot: Ballot,
            accepted_in: Ballot,
            register: Register,
        ) {
            let Some(p) = self.proposals.get_mut(key) else {
                return;
            };
            if ballot != p.ballot || p.phase != Phase::Prepare {
                return;
            }
            ctx.assert_true(
                "current round",
                key,
                ballot == p.ballot && p.phase == Phase::Prepare,
            );

            let highest = p.parent_ballot.max(accepted_in);
            if accepted_in > p.parent_ballot {
                p.parent_ballot = accepted_in;
                p.register = register.clone();
            }
            ctx.assert_true(
                "highest ballot",
                key,
                p.parent_ballot == highest && (accepted_in < highest || p.register == register),
            );

            p.heard.insert(from);
            if p.heard.len() < majority(ctx) {
                return;
            }

            ctx.assert_true("queue order", key, write_ids(&p.commands).is_sorted());
            p.commands
                .sort_by_key(|command| !matches!(command, Command::Release(..)));
            for command in &p.commands {
                let old = p.register.clone();
                let outcome = p.register.apply(key, command);
                check_command(ctx, key, command, &outcome, &old, &p.register);
                p.outcomes.push(outcome);
            }
            ctx.assert_true(
                "releases first",
                key,
                p.outcomes
                    .is_sorted_by_key(|outcome| !matches!(outcome, Outcome::Released(_))),
            );

            p.phase = Phase::Accept;
            p.heard.clear();
            self.send_round(ctx, key);
        }

        /// Returns the chosen entry and the outcomes, if this reply ends the round.
        pub fn on_accepted(
            &mut self,
            ctx: &mut Context<Database>,
            from: NodeId,
            key: &str,
            ballot: Ballot,
        ) -> Option<(Entry, Vec<Outcome>)> {
            let p = self.proposals.get_mut(key)?;
            if ballot != p.ballot || p.phase != Phase::Accept {
                return None;
            }
            p.heard.insert(from);
            if p.heard.len() < majority(ctx) {
                return None;
            }

            let entry = p.register.entry.clone();
            p.phase = Phase::Idle;
            p.second_try = false;
            p.backoff = 0;
            Some((entry, self.end_round(ctx, key)))
        }

        fn end_round(&mut self, ctx: &mut Context<Database>, key: &str) -> Vec<Outcome> {
            let p = self.proposals.get_mut(key).unwrap();
            ctx.assert_quorum("accepted", (key, p.ballot), majority(ctx));
            let outcomes = mem::take(&mut p.outcomes);
            let queued = p.commands.len();
            let arrived = p.commands.split_off(outcomes.len());
            let applied = mem::take(&mut p.commands);
            let has_arrivals = !arrived.is_empty();
            ctx.assert_true("queue kept", key, outcomes.len() + arrived.len() == queued);
            let is_done = |outcome: &&Outcome| !matches!(outcome, Outcome::Blocked(_));
            let done = outcomes.iter().filter(is_done).count();

            let earlier = p.blocked_by.take();
            let mut blocked = Vec::new();
            let mut reported = Vec::new();
            for (command, outcome) in applied.into_iter().zip(outcomes) {
                if let Outcome::Blocked(holder) = &outcome {
                    blocked.push(command);
                    p.blocked_by = Some(holder.id);
                    if Some(holder.id) == earlier {
                        reported.push(outcome);
                    }
                } else {
                    reported.push(outcome);
                }
            }
            p.commands = [blocked, arrived].concat();
            ctx.assert_true("still queued", key, done + p.commands.len() == queued);
            ctx.assert_true("arrival order", key, write_ids(&p.commands).is_sorted());

            if p.commands.is_empty() {
                self.proposals.remove(key);
                ctx.cancel_timer(Timer::Round(key.to_string()));
            } else if has_arrivals {
                self.begin_round(ctx, key);
            } else {
                let wait = ms(ctx.random().within(100..300));
                ctx.set_timer(wait, Timer::Round(key.to_string()));
            }
            reported
        }

        pub fn on_outbid(
            &mut self,
            ctx: &mut Context<Database>,
            key: &str,
            ballot: Ballot,
            promised: Ballot,
        ) {
            self.counter = self.counter.max(promised.counter + 1);
            ctx.assert_true("jumps", key, self.counter >= promised.counter);
            let Some(p) = self.proposals.get_mut(key) else {
                return;
            };
            if ballot != p.ballot || matches!(p.phase, Phase::Idle | Phase::Waiting) {
                return;
            }

            let must_wait = p.second_try || p.phase == Phase::Accept;
            if p.phase == Phase::Prepare && !p.second_try {
                p.second_try = true;
                self.begin_round(ctx, key);
            } else {
                p.phase = Phase::Waiting;
                p.second_try = false;
                p.backoff = (2 * p.backoff).clamp(40, 640);
                let wait = ms(ctx.random().within(1..p.backoff));
                ctx.set_timer(wait, Timer::Round(key.to_string()));
            }

            let p = &self.proposals[key];
            ctx.assert_true(
                "backs off",
                key,
                p.phase == Phase::Waiting || (p.second_try && !must_wait),
            );
        }
    }

    fn is_plain_write(request: &Request) -> bool {
        matches!(
            request,
            Request::Put(..) | Request::Delete(_) | Request::SessionWrite(..)
        )
    }

    fn write_ids(commands: &[Command]) -> impl Iterator<Item = CallId> {
        commands.iter().filter_map(|command| match command {
            Command::Execute(id, request) if is_plain_write(request) => Some(*id),
            _ => None,
        })
    }

    fn has_receipt(register: &Register, (client, number): RequestId) -> bool {
        register
            .receipts
            .get(&client)
            .is_some_and(|(latest, _)| *latest >= number)
    }

    fn has_write(register: &Register, id: CallId) -> bool {
        register
            .writers
            .get(&id.0)
            .is_some_and(|latest| *latest >= id)
    }

    /// Makes the assertions about `apply`, which has turned `old` into `new`.
    fn check_command(
        ctx: &mut Context<Database>,
        key: &str,
        command: &Command,
        outcome: &Outcome,
        old: &Register,
        new: &Register,
    ) {
        check_transaction(ctx, key, command, outcome, old, new);
        ctx.assert_true(
            "version rises",
            key,
            new.entry == old.entry || new.entry.version > old.entry.version,
        );
        ctx.assert_true(
            "receipts kept",
            key,
            new.receipts.len() >= old.receipts.len(),
        );

        let (Command::Execute(id, request), Outcome::Executed(_, response)) = (command, outcome)
        else {
            return;
        };
        ctx.assert_true(
            "rejected",
            key,
            *response != Response::Rejected || new.entry == old.entry,
        );
        if let Response::Token(next) | Response::ValueAndToken(_, next) = response {
            ctx.assert_true("current token", key, *next == token(&new.entry));
        }
        if let Request::Swap(request_id, ..) | Request::Increment(request_id, ..) = request {
            ctx.assert_true("receipt saved", request_id, has_receipt(new, *request_id));
            ctx.assert_true(
                "receipt used",
                request_id,
                !has_receipt(old, *request_id) || new == old,
            );
        }
        if is_plain_write(request) {
            ctx.assert_true(
                "write once",
                id,
                has_write(new, *id) && has_write(old, *id) == (new.entry == old.entry),
            );
        }
    }

    fn check_transaction(
        ctx: &mut Context<Database>,
        key: &str,
        command: &Command,
        outcome: &Outcome,
        old: &Register,
        new: &Register,
    ) {
        let holder = old.intent.as_ref().map(|txn| txn.id);
        let is_blocked = matches!(outcome, Outcome::Blocked(_));
        if holder.is_some() && !matches!(command, Command::Release(..)) {
            ctx.assert_true(
                "waits",
                key,
                new == old && !matches!(outcome, Outcome::Executed(..)),
            );
        }
        if let Command::Lock(txn) | Command::Commit(txn, _) = command {
            if has_receipt(old, txn.id) {
                ctx.assert_true("receipt first", key, !is_blocked);
                ctx.assert_true(
                    "repeat",
                    key,
                    new == old && matches!(outcome, Outcome::Decided(..)),
                );
            }
            ctx.assert_true("own lock", key, holder != Some(txn.id) || !is_blocked);
        }
        if let Command::Release(id, _) = command {
            ctx.assert_true("own intent", key, holder == Some(*id) || new == old);
        }

        match (command, outcome) {
            (Command::Lock(txn), Outcome::Locked(..)) => {
                ctx.assert_true(
                    "lock",
                    key,
                    new.intent.as_ref() == Some(txn) && new.entry == old.entry,
                );
            }
            (Command::Commit(txn, _), Outcome::Decided(_, response))
                if !has_receipt(old, txn.id) =>
            {
                check_decision(ctx, key, txn, response, old, new);
            }
            (Command::Release(id, response), _) => {
                if let Some(txn) = &old.intent
                    && txn.id == *id
                {
                    ctx.assert_true("unlocked", key, new.intent.is_none());
                    check_decision(ctx, key, txn, response, old, new);
                }
            }
            _ => {}
        }
    }

    fn check_decision(
        ctx: &mut Context<Database>,
        key: &str,
        txn: &Transaction,
        response: &Response,
        old: &Register,
        new: &Register,
    ) {
        let mut expected = &old.entry.value;
        if let Response::Values(results) = response {
            ctx.assert_true("all steps", txn.id, results.len() == txn.steps.len());
            for (step, result) in txn.steps.iter().zip(results) {
                if key_of(step) == key {
                    expected = result;
                }
            }
        }
        ctx.assert_true("last step", key, new.entry.value == *expected);
        ctx.assert_true("decision saved", key, has_receipt(new, txn.id));
    }
}

mod register {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Serialize};

    use crate::api::{Request, RequestId, Response};
    use crate::copies::Entry;
    use crate::steps::{Transaction, Values, evaluate, key_of};
    use crate::{CallId, token};

    #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
    pub struct Register {
        pub entry: Entry,
        pub receipts: BTreeMap<u64, (u64, Response)>,
        pub writers: BTreeMap<usize, CallId>,
        pub intent: Option<Transaction>,
    }

    #[derive(Clone, Debug)]
    pub enum Command {
        Execute(CallId, Request),
        Lock(Transaction),
        Commit(Transaction, Values),
        Release(RequestId, Response),
    }

    #[derive(Clone, Debug, PartialEq)]
    pub enum Outcome {
        Executed(CallId, Response),
        Locked(RequestId, Option<String>),
        Decided(RequestId, Response),
        Released(RequestId),
        Blocked(Transaction),
    }

    impl Register {
        pub fn apply(&mut self, key: &str, command: &Command) -> Outcome {
            if let Command::Lock(txn) | Command::Commit(txn, _) = command
                && let Some(saved) = self.receipt(txn.id)
            {
                return Outcome::Decided(txn.id, saved);
            }

            if let Some(intent) = &self.intent
                && !matches!(command, Command::Release(..))
            {
                let is_own_lock = matches!(command, Command::Lock(txn) if txn.id == intent.id);
                if !is_own_lock {
                    return Outcome::Blocked(intent.clone());
                }
            }

            match command {
                Command::Execute(id, request) => Outcome::Executed(*id, self.execute(*id, request)),
                Command::Lock(txn) => {
                    self.intent = Some(txn.clone());
                    Outcome::Locked(txn.id, self.entry.value.clone())
                }
                Command::Commit(txn, values) => {
                    let mut all = values.clone();
                    all.insert(key.to_string(), self.entry.value.clone());
                    let response = evaluate(txn, all);
                    self.apply_decision(key, txn, &response);
                    Outcome::Decided(txn.id, response)
                }
                Command::Release(id, response) => {
                    if let Some(txn) = self.intent.clone()
                        && txn.id == *id
                    {
                        self.apply_decision(key, &txn, response);
                        self.intent = None;
                    }
                    Outcome::Released(*id)
                }
            }
        }

        fn apply_decision(&mut self, key: &str, txn: &Transaction, response: &Response) {
            if let Response::Values(results) = response {
                let last = txn.steps.iter().rposition(|step| key_of(step) == key);
                self.write(results[last.unwrap()].clone());
            }
            self.save_receipt(txn.id, response.clone());
        }

        fn execute(&mut self, id: CallId, request: &Request) -> Response {
            match request {
                Request::Get(_) | Request::GetStale(_) => Response::Value(self.entry.value.clone()),
                Request::SessionRead(..) => {
                    Response::ValueAndToken(self.entry.value.clone(), token(&self.entry))
                }
                Request::Put(_, value) => {
                    self.write_once(id, Some(value.clone()));
                    Response::Done
                }
                Request::Delete(_) => {
                    self.write_once(id, None);
                    Response::Done
                }
                Request::SessionWrite(_, value) => {
                    self.write_once(id, value.clone());
                    Response::Token(token(&self.entry))
                }
                Request::Swap(request_id, ..) | Request::Increment(request_id, ..) => {
                    self.update_once(*request_id, request)
                }
                Request::Transaction(..) => unreachable!(),
            }
        }

        fn update(&mut self, request: &Request) -> Response {
            match request {
                Request::Swap(_, _, old, new) => {
                    if self.entry.value != *old {
                        return Response::Rejected;
                    }
                    self.write(Some(new.clone()));
                    Response::Done
                }
                Request::Increment(_, _, amount) => {
                    let Some(sum) = add(&self.entry.value, *amount) else {
                        return Response::Rejected;
                    };
                    self.write(Some(sum.clone()));
                    Response::Value(Some(sum))
                }
                _ => unreachable!(),
            }
        }

        fn write(&mut self, value: Option<String>) {
            self.entry.version += 1;
            self.entry.value = value;
        }

        fn receipt(&self, (client, number): RequestId) -> Option<Response> {
            let (latest, response) = self.receipts.get(&client)?;
            if number > *latest {
                return None;
            }
            if number < *latest {
                return Some(Response::Expired);
            }
            Some(response.clone())
        }

        fn save_receipt(&mut self, (client, number): RequestId, response: Response) {
            self.receipts.insert(client, (number, response));
        }

        fn update_once(&mut self, request_id: RequestId, request: &Request) -> Response {
            if let Some(saved) = self.receipt(request_id) {
                return saved;
            }
            let response = self.update(request);
            self.save_receipt(request_id, response.clone());
            response
        }

        fn write_once(&mut self, id: CallId, value: Option<String>) {
            let (node, ..) = id;
            if self.writers.get(&node).is_some_and(|latest| id <= *latest) {
                return;
            }
            self.writers.insert(node, id);
            self.write(value);
        }
    }

    pub fn add(value: &Option<String>, amount: i64) -> Option<String> {
        let number: i64 = value.as_deref().unwrap_or("0").parse().ok()?;
        Some(number.checked_add(amount)?.to_string())
    }
}

mod steps {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Serialize};

    use crate::api::{RequestId, Response, Step};
    use crate::register::add;

    pub type Values = BTreeMap<String, Option<String>>;

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    pub struct Transaction {
        pub id: RequestId,
        pub steps: Vec<Step>,
    }

    pub fn key_of(step: &Step) -> &String {
        match step {
            Step::Get(key) | Step::Delete(key) => key,
            Step::Put(key, _) | Step::Increment(key, _) | Step::Expect(key, _) => key,
        }
    }

    pub fn keys(txn: &Transaction) -> Vec<String> {
        let mut keys: Vec<String> = txn.steps.iter().map(key_of).cloned().collect();
        keys.sort();
        keys.dedup();
        keys
    }

    pub fn evaluate(txn: &Transaction, mut values: Values) -> Response {
        let mut results = Vec::new();
        for step in &txn.steps {
            let current = values.entry(key_of(step).clone()).or_default();
            match step {
                Step::Get(_) => {}
                Step::Put(_, value) => *current = Some(value.clone()),
                Step::Delete(_) => *current = None,
                Step::Expect(_, value) => {
                    if current != value {
                        return Response::Rejected;
                    }
                }
                Step::Increment(_, amount) => {
                    let Some(sum) = add(current, *amount) else {
                        return Response::Rejected;
                    };
                    *current = Some(sum);
                }
            }
            results.push(current.clone());
        }
        Response::Values(results)
    }
}

mod coordinator {
    use simulator::{Call, Context};

    use crate::Database;
    use crate::api::{RequestId, Response};
    use crate::register::{Command, Outcome};
    use crate::steps::{Transaction, Values, key_of, keys};

    #[derive(Debug)]
    pub struct Run {
        txn: Transaction,
        calls: Vec<Call>,
        locked: Values,
        response: Option<Response>,
        pending: usize,
    }

    impl Database {
        pub fn run_transaction(
            &mut self,
            ctx: &mut Context<Self>,
            txn: Transaction,
            call: Option<Call>,
        ) {
            let id = txn.id;
            let is_new = !self.runs.contains_key(&id);
            let run = self.runs.entry(id).or_insert(Run {
                txn,
                calls: Vec::new(),
                locked: Values::new(),
                response: None,
                pending: 0,
            });
            run.calls.extend(call);
            if is_new {
                self.lock_or_commit(ctx, id);
            }
        }

        fn lock_or_commit(&mut self, ctx: &mut Context<Self>, id: RequestId) {
            let run = &self.runs[&id];
            let keys = keys(&run.txn);
            let key = keys
                .iter()
                .find(|key| !run.locked.contains_key(*key))
                .unwrap();
            ctx.assert_true("lock order", id, run.locked.keys().all(|held| held < key));

            let txn = run.txn.clone();
            if Some(key) == keys.last() {
                ctx.assert_true(
                    "all locked",
                    id,
                    txn.steps
                        .iter()
                        .map(key_of)
                        .all(|other| other == key || run.locked.contains_key(other)),
                );
                self.proposer
                    .submit(ctx, key, Command::Commit(txn, run.locked.clone()));
            } else {
                self.proposer.submit(ctx, key, Command::Lock(txn));
            }
        }

        pub fn handle_outcome(&mut self, ctx: &mut Context<Self>, key: &str, outcome: Outcome) {
            match outcome {
                Outcome::Executed(id, response) => self.finish(ctx, id, response),
                Outcome::Locked(id, value) => {
                    ctx.assert_agreed("locked", (id, key), &value);
                    let Some(run) = self.runs.get_mut(&id) else {
                        return;
                    };
                    run.locked.insert(key.to_string(), value);
                    self.lock_or_commit(ctx, id);
                }
                Outcome::Decided(id, response) => {
                    if response != Response::Expired {
                        ctx.assert_agreed("decision", id, &response);
                    }
                    ctx.record("decided", (id, &response));
                    let Some(run) = self.runs.get_mut(&id) else {
                        return;
                    };
                    run.response = Some(response.clone());

                    let mut others = keys(&run.txn);
                    others.pop();
                    ctx.assert_true(
                        "releases all",
                        id,
                        keys(&run.txn)
                            .split_last()
                            .is_some_and(|(_, rest)| rest == others),
                    );
                    run.pending = others.len();
                    for other in others {
                        let release = Command::Release(id, response.clone());
                        self.proposer.submit(ctx, &other, release);
                    }
                    self.answer_if_released(ctx, id);
                }
                Outcome::Released(id) => {
                    ctx.record("released", (id, key));
                    let Some(run) = self.runs.get_mut(&id) else {
                        return;
                    };
                    run.pending -= 1;
                    self.answer_if_released(ctx, id);
                }
                Outcome::Blocked(holder) => {
                    let id = holder.id;
                    self.run_transaction(ctx, holder, None);
                    ctx.assert_true("helps", id, self.runs.contains_key(&id));
                }
            }
        }

        fn answer_if_released(&mut self, ctx: &mut Context<Self>, id: RequestId) {
            let run = &self.runs[&id];
            if run.pending > 0 {
                return;
            }
            for other in keys(&run.txn).iter().rev().skip(1) {
                ctx.assert_quorum("released", (id, other), 1);
            }
            for &call in &run.calls {
                ctx.reply(call, run.response.clone().unwrap());
            }
            self.runs.remove(&id);
        }
    }
}
