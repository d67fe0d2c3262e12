//! A shard that keeps a chain of versions for each key, and saves all its state after each change.
//!
//! A prepared transaction locks its keys until its outcome arrives. A read that such a lock blocks
//! is ignored, because the gateway sends it again. A late `Prepare` never takes a lock: if its
//! transaction committed, it conflicts with its own versions; if it aborted, the shard remembers
//! that; and once either trace has been collected, it is below the safe point.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::*;

/// The committed versions of one key, by their commit timestamps. `None` is a tombstone.
type Versions = BTreeMap<Timestamp, Option<Value>>;

/// Stores half of the keys.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Shard {
    versions: BTreeMap<Key, Versions>,
    /// The writes that wait for an outcome, by start timestamp. Their keys are locked.
    prepared: BTreeMap<Timestamp, Writes>,
    /// The aborted transactions at or above the safe point.
    aborted: BTreeSet<Timestamp>,
    safe_point: Timestamp,
}

impl Node for Shard {
    type Message = Message;
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        *self = ctx.disk().read("shard").unwrap_or_default();
    }

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Request) {}

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Read { start, key } => self.on_read(ctx, start, key),
            Message::Prepare { start, writes } => self.on_prepare(ctx, start, writes),
            Message::Commit { start, at } => self.on_commit(ctx, start, at),
            Message::Abort { start } => self.on_abort(ctx, start),
            Message::Collect { safe_point } => self.on_collect(ctx, safe_point),
            _ => {}
        }
    }
}

impl Shard {
    fn on_read(&mut self, ctx: &mut Context<Self>, start: Timestamp, key: Key) {
        if start < self.safe_point {
            return ctx.send(GATEWAY, Message::TooOld { start });
        }
        if self.lock_holder(key).is_some_and(|writer| writer < start) {
            return;
        }

        let versions = self.versions.get(&key);
        let visible = versions.and_then(|versions| versions.range(..start).next_back());
        let value = visible.and_then(|(_, value)| *value);
        ctx.send(GATEWAY, Message::Found { start, key, value });
    }

    fn on_prepare(&mut self, ctx: &mut Context<Self>, start: Timestamp, writes: Writes) {
        if self.prepared.contains_key(&start) {
            return ctx.send(GATEWAY, Message::Prepared { start });
        }
        if start < self.safe_point {
            return ctx.send(GATEWAY, Message::TooOld { start });
        }
        if self.aborted.contains(&start) {
            return;
        }
        if writes.keys().any(|&key| self.conflicts(start, key)) {
            return ctx.send(GATEWAY, Message::Conflict { start });
        }

        self.prepared.insert(start, writes);
        self.save(ctx);
        ctx.send(GATEWAY, Message::Prepared { start });
    }

    fn on_commit(&mut self, ctx: &mut Context<Self>, start: Timestamp, at: Timestamp) {
        if let Some(writes) = self.prepared.remove(&start) {
            for (key, value) in writes {
                self.versions.entry(key).or_default().insert(at, value);
            }
            self.save(ctx);
        }
        ctx.send(GATEWAY, Message::Committed { start });
    }

    fn on_abort(&mut self, ctx: &mut Context<Self>, start: Timestamp) {
        self.prepared.remove(&start);
        if start >= self.safe_point {
            self.aborted.insert(start);
        }
        self.save(ctx);
        ctx.send(GATEWAY, Message::Aborted { start });
    }

    fn on_collect(&mut self, ctx: &mut Context<Self>, safe_point: Timestamp) {
        if safe_point > self.safe_point {
            self.safe_point = safe_point;
            self.aborted.retain(|&start| start >= safe_point);
            self.versions.retain(|_, versions| {
                prune(versions, safe_point);
                !versions.is_empty()
            });
            self.save(ctx);
        }
        ctx.send(GATEWAY, Message::Collected { safe_point });
    }

    /// Returns the prepared transaction that writes this key.
    fn lock_holder(&self, key: Key) -> Option<Timestamp> {
        let mut prepared = self.prepared.iter();
        let (start, _) = prepared.find(|(_, writes)| writes.contains_key(&key))?;
        Some(*start)
    }

    /// Returns whether the key is locked, or was written after `start`.
    fn conflicts(&self, start: Timestamp, key: Key) -> bool {
        let newest = self.versions.get(&key).and_then(Versions::last_key_value);
        newest.is_some_and(|(&at, _)| at > start) || self.lock_holder(key).is_some()
    }

    /// Makes all fields durable.
    fn save(&self, ctx: &mut Context<Self>) {
        ctx.disk().write("shard", self);
        ctx.disk().sync();
    }
}

/// Keeps the versions above the safe point, and the newest one below it unless it is a tombstone.
fn prune(versions: &mut Versions, safe_point: Timestamp) {
    let mut kept = versions.split_off(&safe_point);
    if let Some((at, Some(value))) = versions.pop_last() {
        kept.insert(at, Some(value));
    }
    *versions = kept;
}
