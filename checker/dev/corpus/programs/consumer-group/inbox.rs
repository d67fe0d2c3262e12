//! A marker per record. Commits eagerly, and starts afresh at every assignment.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

const TICK: Duration = ms(100);

#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

#[derive(Debug, Default)]
pub struct Consumer {
    generation: u64,
    parts: BTreeMap<Partition, Part>,
}

#[derive(Debug, Default)]
struct Part {
    next: Offset,
    pending: BTreeMap<Offset, Record>,
    writing: BTreeSet<Offset>,
    fetching: bool,
    commit_sent: Offset,
    committed: Offset,
}

impl Node for Consumer {
    type Message = Message;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        ctx.set_timer(TICK, Tick);
    }

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Request) {}

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Assigned {
                generation,
                offsets,
            } => {
                self.generation = generation;
                self.parts.clear();
                for (partition, at) in offsets {
                    let part = Part {
                        next: at,
                        commit_sent: at,
                        committed: at,
                        ..Part::default()
                    };
                    self.parts.insert(partition, part);
                    self.pump(ctx, partition);
                }
            }
            Message::Records {
                partition,
                offset,
                records,
            } => {
                let Some(part) = self.parts.get_mut(&partition) else {
                    return;
                };
                if offset != part.next {
                    return;
                }
                part.fetching = false;
                for record in records {
                    part.next = record.offset + 1;
                    part.pending.insert(record.offset, record);
                }
                self.pump(ctx, partition);
            }
            Message::Written(record) | Message::Conflict { record, .. } => {
                let Some(part) = self.parts.get_mut(&record.partition) else {
                    return;
                };
                if part.pending.remove(&record.offset).is_some() {
                    part.writing.remove(&record.offset);
                    self.pump(ctx, record.partition);
                }
            }
            Message::Committed { partition, offset } => {
                if let Some(part) = self.parts.get_mut(&partition) {
                    part.committed = part.committed.max(offset);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Tick) {
        ctx.set_timer(TICK, Tick);
        for partition in 0..PARTITIONS {
            if let Some(part) = self.parts.get_mut(&partition) {
                part.writing.clear();
                part.fetching = false;
                part.commit_sent = part.committed;
                self.pump(ctx, partition);
            }
        }
    }
}

impl Consumer {
    fn pump(&mut self, ctx: &mut Context<Self>, partition: Partition) {
        let held = self.parts[&partition].pending.len();
        let part = self.parts.get_mut(&partition).unwrap();
        let mut keys = BTreeSet::new();
        for &record in part.pending.values() {
            if keys.insert(record.key) && part.writing.insert(record.offset) {
                let marker = format!("{}/{}", record.key, record.offset);
                let swap = Some(Swap {
                    marker,
                    expected: 0,
                    new: 1,
                });
                ctx.send(STORE, Message::Write { record, swap });
            }
        }
        if !part.fetching && held <= MAX_PENDING {
            part.fetching = true;
            ctx.send(
                BROKER,
                Message::Fetch {
                    partition,
                    offset: part.next,
                },
            );
        }
        let offset = part.pending.keys().next().copied().unwrap_or(part.next);
        if offset > part.commit_sent {
            part.commit_sent = offset;
            ctx.send(
                BROKER,
                Message::Commit {
                    generation: self.generation,
                    partition,
                    offset,
                },
            );
        }
    }
}
