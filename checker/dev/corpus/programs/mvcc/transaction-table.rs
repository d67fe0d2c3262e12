//! A shard that stores one disk record per transaction, syncs in batches, and vacuums lazily.
//!
//! There are no version chains and no locks: reads and conflict checks scan the records. Requests
//! change the records immediately, but all responses wait for the next flush, which syncs first.
//! A blocked read stays in memory until a flush finds that its writer has an outcome.
//!
//! `Collect` only notes the safe point. A later vacuum removes the garbage, and raises the
//! *horizon*, below which records may be missing. Only writers below the horizon are too old.
//! Readers below it are still served if their version has survived. That is safe because a key
//! always loses its oldest versions first.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

const FLUSH_AFTER: Duration = ms(40);
const VACUUM_AFTER: Duration = ms(750);
const RECORD_PREFIX: &str = "txn/";

/// What the shard knows about one writer.
#[derive(Debug, Serialize, Deserialize)]
enum Record {
    Prepared(Writes),
    Committed { at: Timestamp, writes: Writes },
    Aborted,
}

/// The shard's background work.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// Sync the disk, and send the responses.
    Flush,
    /// Remove the garbage below the safe point.
    Vacuum,
}

/// Stores half of the keys.
#[derive(Debug, Default)]
pub struct Shard {
    /// By start timestamp. Each has its own key on the disk.
    records: BTreeMap<Timestamp, Record>,
    /// The highest announced safe point. A vacuum is due while it is above the horizon.
    safe_point: Timestamp,
    /// The safe point of the last vacuum.
    horizon: Timestamp,
    readers: BTreeSet<(Timestamp, Key)>,
    outbox: Vec<Message>,
    is_flush_due: bool,
}

impl Node for Shard {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        for name in ctx.disk().keys() {
            let suffix = name.strip_prefix(RECORD_PREFIX);
            if let Some(start) = suffix.and_then(|digits| digits.parse().ok()) {
                let record = ctx.disk().read(&name).expect("the key is listed");
                self.records.insert(start, record);
            }
        }
        self.safe_point = ctx.disk().read("safe point").unwrap_or(0);
        self.horizon = ctx.disk().read("horizon").unwrap_or(0);
        if self.safe_point > self.horizon {
            self.vacuum(ctx);
        }
    }

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Request) {}

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Read { start, key } => _ = self.readers.insert((start, key)),
            Message::Prepare { start, writes } => self.on_prepare(ctx, start, writes),
            Message::Commit { start, at } => self.on_commit(ctx, start, at),
            Message::Abort { start } => self.on_abort(ctx, start),
            Message::Collect { safe_point } => self.on_collect(ctx, safe_point),
            _ => return,
        }
        if !self.is_flush_due {
            self.is_flush_due = true;
            ctx.set_timer(FLUSH_AFTER, Timer::Flush);
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Flush => self.flush(ctx),
            Timer::Vacuum => self.vacuum(ctx),
        }
    }
}

impl Shard {
    fn on_prepare(&mut self, ctx: &mut Context<Self>, start: Timestamp, writes: Writes) {
        let response = match self.records.get(&start) {
            Some(Record::Prepared(_)) => Message::Prepared { start },
            Some(Record::Committed { .. } | Record::Aborted) => return,
            None if start < self.horizon => Message::TooOld { start },
            None if self.conflicts(start, &writes) => Message::Conflict { start },
            None => {
                self.store(ctx, start, Record::Prepared(writes));
                Message::Prepared { start }
            }
        };
        self.outbox.push(response);
    }

    fn on_commit(&mut self, ctx: &mut Context<Self>, start: Timestamp, at: Timestamp) {
        if let Some(Record::Prepared(writes)) = self.records.get(&start) {
            let writes = writes.clone();
            self.store(ctx, start, Record::Committed { at, writes });
        }
        self.outbox.push(Message::Committed { start });
    }

    fn on_abort(&mut self, ctx: &mut Context<Self>, start: Timestamp) {
        if start >= self.horizon {
            self.store(ctx, start, Record::Aborted);
        } else if self.records.remove(&start).is_some() {
            ctx.disk().remove(&record_name(start));
        }
        self.outbox.push(Message::Aborted { start });
    }

    fn on_collect(&mut self, ctx: &mut Context<Self>, safe_point: Timestamp) {
        if safe_point > self.safe_point {
            if self.safe_point == self.horizon {
                ctx.set_timer(VACUUM_AFTER, Timer::Vacuum);
            }
            self.safe_point = safe_point;
            ctx.disk().write("safe point", &safe_point);
        }
        self.outbox.push(Message::Collected { safe_point });
    }

    fn flush(&mut self, ctx: &mut Context<Self>) {
        self.is_flush_due = false;
        ctx.disk().sync();
        for response in self.outbox.drain(..) {
            ctx.send(GATEWAY, response);
        }
        for (start, key) in mem::take(&mut self.readers) {
            match self.read(start, key) {
                Some(response) => ctx.send(GATEWAY, response),
                None => _ = self.readers.insert((start, key)),
            }
        }
    }

    /// Returns the response to a read, or `None` if it has to wait.
    fn read(&self, start: Timestamp, key: Key) -> Option<Message> {
        // The writers of one key never overlap, so they commit in the order of their starts.
        for (_, record) in self.records.range(..start).rev() {
            match record {
                Record::Prepared(writes) if writes.contains_key(&key) => return None,
                Record::Committed { at, writes } if *at < start => {
                    if let Some(&value) = writes.get(&key) {
                        return Some(Message::Found { start, key, value });
                    }
                }
                _ => {}
            }
        }
        if start < self.horizon {
            return Some(Message::TooOld { start });
        }
        let value = None;
        Some(Message::Found { start, key, value })
    }

    /// Returns whether a writer of one of these keys is undecided, or committed after `start`.
    fn conflicts(&self, start: Timestamp, own: &Writes) -> bool {
        let overlaps = |writes: &Writes| own.keys().any(|key| writes.contains_key(key));
        self.records.values().any(|record| match record {
            Record::Prepared(writes) => overlaps(writes),
            Record::Committed { at, writes } => *at > start && overlaps(writes),
            Record::Aborted => false,
        })
    }

    /// Raises the horizon to the safe point, and removes what only older transactions need.
    fn vacuum(&mut self, ctx: &mut Context<Self>) {
        let horizon = self.safe_point;
        let mut seen = BTreeSet::new();
        let mut dead = Vec::new();
        for (&start, record) in self.records.range_mut(..horizon).rev() {
            match record {
                Record::Committed { at, writes } if *at < horizon => {
                    let count = writes.len();
                    writes.retain(|&key, value| seen.insert(key) && value.is_some());
                    if writes.is_empty() {
                        dead.push(start);
                    } else if writes.len() < count {
                        ctx.disk().write(&record_name(start), record);
                    }
                }
                Record::Aborted => dead.push(start),
                _ => {}
            }
        }
        for start in dead {
            self.records.remove(&start);
            ctx.disk().remove(&record_name(start));
        }
        self.horizon = horizon;
        ctx.disk().write("horizon", &horizon);
        ctx.disk().sync();
    }

    /// Writes a record, which the next flush makes durable.
    fn store(&mut self, ctx: &mut Context<Self>, start: Timestamp, record: Record) {
        ctx.disk().write(&record_name(start), &record);
        self.records.insert(start, record);
    }
}

fn record_name(start: Timestamp) -> String {
    format!("{RECORD_PREFIX}{start}")
}
