//! A marker per key, read before every write. Keeps its windows across rebalances, and commits on every tick.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

const TICK: Duration = ms(200);

#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

#[derive(Debug, Default)]
pub struct Consumer {
    generation: u64,
    parts: BTreeMap<Partition, Part>,
}

/// The record of one key that is being worked on. All earlier ones of that key are applied.
#[derive(Debug)]
struct Job {
    record: Record,
    /// `None` while the marker is being read.
    expected: Option<u64>,
}

impl Job {
    fn send(&self, ctx: &mut Context<Consumer>) {
        let record = self.record;
        let marker = record.key.to_string();
        let message = match self.expected {
            None => Message::Read(marker),
            Some(expected) => {
                let swap = Some(Swap {
                    marker,
                    expected,
                    new: record.offset + 1,
                });
                Message::Write { record, swap }
            }
        };
        ctx.send(STORE, message);
    }
}

#[derive(Debug, Default)]
struct Part {
    base: Offset,
    /// The records from `base` on, and whether each is done.
    window: VecDeque<(Record, bool)>,
    jobs: BTreeMap<Key, Job>,
    asked: Option<Offset>,
}

impl Part {
    fn end(&self) -> Offset {
        self.base + self.window.len() as Offset
    }

    fn has_room(&self) -> bool {
        self.window.len() < LOOKAHEAD
    }

    fn fetch(&mut self, ctx: &mut Context<Consumer>, partition: Partition) {
        self.asked = Some(self.end());
        ctx.send(
            BROKER,
            Message::Fetch {
                partition,
                offset: self.end(),
            },
        );
    }

    fn advance(&mut self, ctx: &mut Context<Consumer>, partition: Partition) {
        while let Some((_, true)) = self.window.front() {
            self.window.pop_front();
            self.base += 1;
        }
        for &(record, done) in self.window.iter().take(LOOKAHEAD) {
            if !done && !self.jobs.contains_key(&record.key) {
                let job = Job {
                    record,
                    expected: None,
                };
                job.send(ctx);
                self.jobs.insert(record.key, job);
            }
        }
        if self.has_room() && self.asked != Some(self.end()) {
            self.fetch(ctx, partition);
        }
    }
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
                self.parts
                    .retain(|partition, _| offsets.contains_key(partition));
                for (partition, base) in offsets {
                    let part = self.parts.entry(partition).or_default();
                    if base > part.base {
                        *part = Part {
                            base,
                            ..Part::default()
                        };
                    }
                    part.advance(ctx, partition);
                }
            }
            Message::Records {
                partition, records, ..
            } => {
                let Some(part) = self.parts.get_mut(&partition) else {
                    return;
                };
                for record in records {
                    if record.offset == part.end() {
                        part.window.push_back((record, false));
                    }
                }
                part.advance(ctx, partition);
            }
            Message::Value { marker, value } => self.observe(ctx, marker.parse().unwrap(), value),
            Message::Written(record) => self.observe(ctx, record.key, record.offset + 1),
            Message::Conflict { record, found } => self.observe(ctx, record.key, found),
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Tick) {
        ctx.set_timer(TICK, Tick);
        let generation = self.generation;
        for (&partition, part) in &mut self.parts {
            for job in part.jobs.values() {
                job.send(ctx);
            }
            if part.has_room() {
                part.fetch(ctx, partition);
            }
            ctx.send(
                BROKER,
                Message::Commit {
                    generation,
                    partition,
                    offset: part.base,
                },
            );
        }
    }
}

impl Consumer {
    /// The key's marker has had this value. Markers only grow.
    fn observe(&mut self, ctx: &mut Context<Self>, key: Key, value: u64) {
        let partition = partition_of(key);
        let Some(part) = self.parts.get_mut(&partition) else {
            return;
        };
        let Some(job) = part.jobs.get_mut(&key) else {
            return;
        };
        if value > job.record.offset {
            part.jobs.remove(&key);
            for (record, done) in &mut part.window {
                *done |= record.key == key && record.offset < value;
            }
            part.advance(ctx, partition);
        } else if Some(value) > job.expected {
            job.expected = Some(value);
            job.send(ctx);
        }
    }
}
