//! The quorum path at the end of milestone 5, translated literally from its guide.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, Response, Token};
use copies::{Entry, Version};
use placement::{majority, replicas};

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
    Store {
        id: CallId,
        key: String,
        entry: Entry,
    },
    Stored {
        id: CallId,
    },
    Handoff {
        key: String,
        entry: Entry,
    },
    Received {
        key: String,
        version: Version,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    ResendHints,
}

#[derive(Debug, PartialEq)]
enum Phase {
    Query,
    Store,
}

#[derive(Debug)]
struct Operation {
    call: Call,
    request: Request,
    key: String,
    phase: Phase,
    entry: Entry,
    heard: BTreeSet<NodeId>,
}

#[derive(Debug, Default)]
pub struct Database {
    start: u64,
    number: u64,
    operations: BTreeMap<CallId, Operation>,
    hints: hints::Hints,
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
        self.hints.on_start(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let key = match &request {
            Request::Get(key) | Request::Put(key, _) | Request::Delete(key) => key.clone(),
            Request::GetStale(key) => key.clone(),
            Request::SessionWrite(key, _) | Request::SessionRead(key, _) => key.clone(),
            _ => return,
        };
        check_placement(ctx, &key);

        self.number += 1;
        let id = (ctx.id().index(), self.start, self.number);
        ctx.assert_agreed("call id", id, &request);
        let op = Operation {
            call,
            request,
            key,
            phase: Phase::Query,
            entry: Entry::default(),
            heard: BTreeSet::new(),
        };
        self.operations.insert(id, op);
        self.send_phase(ctx, id);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.on_retry(ctx, id),
            Timer::ResendHints => self.hints.resend_hints(ctx),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Query { id, key } => copies::on_query(ctx, from, id, &key),
            Message::Store { id, key, entry } => copies::on_store(ctx, from, id, &key, &entry),
            Message::Found { id, entry } => self.on_found(ctx, from, id, entry),
            Message::Stored { id } => self.on_stored(ctx, from, id),
            Message::Handoff { key, entry } => copies::on_handoff(ctx, from, key, &entry),
            Message::Received { key, version } => self.hints.on_received(ctx, from, &key, version),
        }
    }
}

impl Database {
    fn send_phase(&self, ctx: &mut Context<Self>, id: CallId) {
        let op = &self.operations[&id];
        for replica in replicas(ctx, &op.key) {
            if op.heard.contains(&replica) {
                continue;
            }
            let key = op.key.clone();
            if op.phase == Phase::Query {
                ctx.send(replica, Message::Query { id, key });
            } else {
                ctx.assert_agreed("one version", id, op.entry.version);
                let entry = op.entry.clone();
                ctx.send(replica, Message::Store { id, key, entry });
            }
        }
        ctx.set_timer(ms(100), Timer::Retry(id));
    }

    fn on_retry(&mut self, ctx: &mut Context<Self>, id: CallId) {
        if self.operations.contains_key(&id) {
            self.send_phase(ctx, id);
        }
    }

    fn on_found(&mut self, ctx: &mut Context<Self>, from: NodeId, id: CallId, entry: Entry) {
        let Some(op) = self.operations.get_mut(&id) else {
            return;
        };
        if op.phase != Phase::Query {
            return;
        }
        ctx.assert_true("counted", id, op.phase == Phase::Query);
        ctx.assert_true(
            "token",
            id,
            (token(&entry) > token(&op.entry)) == (entry.version > op.entry.version),
        );

        let newest = op.entry.version.max(entry.version);
        if entry.version > op.entry.version {
            op.entry = entry;
        }
        ctx.assert_true("newest found", id, op.entry.version == newest);

        if let Request::GetStale(_) = op.request {
            let response = response_for(op);
            self.finish(ctx, id, response);
            return;
        }
        if let Request::SessionRead(_, oldest) = &op.request {
            if token(&op.entry) >= *oldest {
                let response = response_for(op);
                ctx.assert_true("new enough", id, matches!(&response, Response::ValueAndToken(_, next) if *next == token(&op.entry) && next >= oldest));
                self.finish(ctx, id, response);
            } else {
                ctx.assert_true("keeps asking", id, token(&op.entry) < *oldest);
            }
            return;
        }
        ctx.assert_true(
            "first reply",
            id,
            !matches!(op.request, Request::GetStale(_)),
        );
        ctx.assert_true(
            "keeps asking",
            id,
            !matches!(op.request, Request::SessionRead(..)),
        );

        op.heard.insert(from);
        if op.heard.len() < majority(ctx) {
            return;
        }
        ctx.assert_quorum("queried", id, majority(ctx));

        let version = Version {
            counter: op.entry.version.counter + 1,
            id,
        };
        match &op.request {
            Request::Put(_, value) => {
                let value = Some(value.clone());
                op.entry = Entry { version, value };
            }
            Request::Delete(_) => {
                op.entry = Entry {
                    version,
                    value: None,
                }
            }
            Request::SessionWrite(_, value) => {
                let value = value.clone();
                op.entry = Entry { version, value };
            }
            _ => {}
        }
        let is_higher = op.entry.version.counter > newest.counter;
        match &op.request {
            Request::Put(..) | Request::Delete(_) => {
                ctx.assert_true("higher version", id, is_higher);
            }
            Request::Get(_) => {
                ctx.assert_true("write back", id, op.entry.version == newest);
            }
            Request::SessionWrite(_, value) => {
                ctx.assert_true("session write", id, is_higher && op.entry.value == *value);
            }
            _ => {}
        }

        op.phase = Phase::Store;
        op.heard.clear();
        ctx.assert_true("counted", id, op.heard.is_empty());
        self.send_phase(ctx, id);
    }

    fn on_stored(&mut self, ctx: &mut Context<Self>, from: NodeId, id: CallId) {
        let Some(op) = self.operations.get_mut(&id) else {
            return;
        };
        op.heard.insert(from);
        if op.heard.len() < majority(ctx) {
            return;
        }
        ctx.assert_quorum("stored", id, majority(ctx));

        let replicas = replicas(ctx, &op.key);
        let mut missing = replicas.clone();
        missing.retain(|replica| !op.heard.contains(replica));
        ctx.assert_true(
            "hinted",
            id,
            replicas
                .iter()
                .all(|node| op.heard.contains(node) || missing.contains(node)),
        );
        self.hints.add_hint(ctx, &op.key, op.entry.clone(), missing);
        ctx.assert_true(
            "hinted",
            id,
            op.heard.len() == replicas.len() || self.hints.covers(&op.key, op.entry.version),
        );

        let response = response_for(op);
        self.finish(ctx, id, response);
    }

    fn finish(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        let Some(op) = self.operations.remove(&id) else {
            return;
        };
        ctx.cancel_timer(Timer::Retry(id));

        ctx.assert_true(
            "write back",
            id,
            !matches!(op.request, Request::Get(_)) || op.phase == Phase::Store,
        );
        ctx.assert_agreed("token", (&op.key, token(&op.entry)), op.entry.version);
        if let (Request::SessionRead(_, oldest), Response::ValueAndToken(_, next)) =
            (&op.request, &response)
        {
            ctx.assert_true("never older", id, next >= oldest);
        }
        ctx.reply(op.call, response);
    }
}

fn response_for(op: &Operation) -> Response {
    let value = op.entry.value.clone();
    match op.request {
        Request::Get(_) | Request::GetStale(_) => Response::Value(value),
        Request::SessionRead(..) => Response::ValueAndToken(value, token(&op.entry)),
        Request::SessionWrite(..) => Response::Token(token(&op.entry)),
        _ => Response::Done,
    }
}

fn token(entry: &Entry) -> Token {
    let (node, start, number) = entry.version.id;
    vec![entry.version.counter, node as u64, start, number]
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

    #[derive(
        Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize,
    )]
    pub struct Version {
        pub counter: u64,
        pub id: CallId,
    }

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
        ctx.assert_monotonic("version", key, entry.version);
        ctx.record("queried", id);
        ctx.send(from, Message::Found { id, entry });
    }

    pub fn on_store(
        ctx: &mut Context<Database>,
        from: NodeId,
        id: CallId,
        key: &str,
        entry: &Entry,
    ) {
        ctx.assert_agreed("value", (key, entry.version), &entry.value);
        save_if_newer(ctx, key, entry);
        ctx.record("stored", id);
        ctx.send(from, Message::Stored { id });
    }

    pub fn on_handoff(ctx: &mut Context<Database>, from: NodeId, key: String, entry: &Entry) {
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
