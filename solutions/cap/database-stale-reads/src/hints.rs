//! Hinted handoff: this node keeps an entry, and resends it, until every replica has it.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Context, NodeId, secs};

use super::{Database, Entry, Message, Timer, Version};

const PREFIX: &str = "hint/";
const RESEND_AFTER: Duration = secs(1);
/// Keeps a long outage from flooding the network.
const MAX_RESENDS: usize = 500;

#[derive(Debug, Serialize, Deserialize)]
struct Hint {
    entry: Entry,
    /// The replicas that may lack the entry.
    missing: Vec<NodeId>,
}

#[derive(Debug, Default)]
pub struct Hints {
    by_key: BTreeMap<String, Hint>,
}

impl Hints {
    pub fn recover(&mut self, ctx: &mut Context<Database>) {
        for place in ctx.disk().keys() {
            if let Some(key) = place.strip_prefix(PREFIX)
                && let Some(hint) = ctx.disk().read(&place)
            {
                self.by_key.insert(key.to_owned(), hint);
            }
        }
        self.resend(ctx);
    }

    /// Makes sure that the `missing` replicas get this entry or a newer one, even if this node
    /// crashes.
    pub fn add(
        &mut self,
        ctx: &mut Context<Database>,
        key: &str,
        entry: Entry,
        missing: Vec<NodeId>,
    ) {
        // Replicas need only the newest entry, so one hint per key is enough.
        let earlier = self.by_key.get(key);
        let is_covered = earlier.is_some_and(|hint| hint.entry.version >= entry.version);
        if is_covered || missing.is_empty() {
            return;
        }

        let hint = Hint { entry, missing };
        ctx.disk().write(&place_of(key), &hint);
        ctx.disk().sync();
        hint.send(ctx, key);

        // Restarting a running timer would let a stream of calls postpone it forever.
        if self.by_key.is_empty() {
            ctx.set_timer(RESEND_AFTER, Timer::Handoff);
        }
        self.by_key.insert(key.to_owned(), hint);
    }

    pub fn on_received(
        &mut self,
        ctx: &mut Context<Database>,
        from: NodeId,
        key: &str,
        version: Version,
    ) {
        let hint = self.by_key.get_mut(key);
        let Some(hint) = hint.filter(|hint| hint.entry.version <= version) else {
            return;
        };

        hint.missing.retain(|replica| *replica != from);
        if hint.missing.is_empty() {
            // This needs no sync: if a crash brings the hint back, it is only delivered again.
            ctx.disk().remove(&place_of(key));
            self.by_key.remove(key);
        }
        if self.by_key.is_empty() {
            ctx.cancel_timer(Timer::Handoff);
        }
    }

    pub fn resend(&self, ctx: &mut Context<Database>) {
        for (key, hint) in self.by_key.iter().take(MAX_RESENDS) {
            hint.send(ctx, key);
        }
        if !self.by_key.is_empty() {
            ctx.set_timer(RESEND_AFTER, Timer::Handoff);
        }
    }
}

impl Hint {
    fn send(&self, ctx: &mut Context<Database>, key: &str) {
        for replica in &self.missing {
            let (key, entry) = (key.to_owned(), self.entry.clone());
            ctx.send(*replica, Message::Handoff { key, entry });
        }
    }
}

fn place_of(key: &str) -> String {
    format!("{PREFIX}{key}")
}
