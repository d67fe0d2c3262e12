//! A stream operator that runs numbered, repeatable micro-batches.
//!
//! Fetched records wait in a buffer. Every two seconds, the operator logs the offsets at which the
//! next batch ends, and computes that batch's rows. It sends `Prepare` and `Commit` together, with
//! the batch's number as the id, until the sink reports the commit. Only then does it save the new
//! state. Rows are never on disk.
//!
//! After a crash, the operator fetches the logged range again. That yields the same rows under the
//! same id, so it does not matter how much of the first attempt reached the sink.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

/// How often a batch begins. This leaves a second to catch up after a fault.
const BATCH_EVERY: Duration = ms(2_000);
/// How often requests are repeated.
const RETRY_EVERY: Duration = ms(100);

type Offsets = [Offset; PARTITIONS];

/// The operator's periodic timers.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Batch,
    Retry,
}

/// The state between two batches.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct State {
    /// The number of the next batch.
    batch: TransactionId,
    /// Where the next batch begins.
    offsets: Offsets,
    watermarks: [EventTime; PARTITIONS],
    /// The clicks per ad in each incomplete window, by the window's end.
    windows: BTreeMap<EventTime, BTreeMap<Ad, u64>>,
}

/// What a batch yields.
#[derive(Debug)]
struct Outcome {
    state: State,
    rows: Vec<Row>,
}

impl State {
    /// Computes the next batch from these records of each partition.
    fn run(&self, input: [&[Record]; PARTITIONS]) -> Outcome {
        let mut state = self.clone();
        let mut rows = Vec::new();
        for (partition, records) in input.into_iter().enumerate() {
            let watermark = &mut state.watermarks[partition];
            for (offset, record) in (self.offsets[partition]..).zip(records) {
                match *record {
                    Record::Watermark(time) => *watermark = time.max(*watermark),
                    Record::Click { ad, time } => {
                        let end = window_start(time) + WINDOW;
                        if end <= *watermark {
                            rows.push(Row::Late { partition, offset });
                        } else {
                            *state.windows.entry(end).or_default().entry(ad).or_default() += 1;
                        }
                    }
                }
            }
            state.offsets[partition] += records.len() as Offset;
        }

        let lowest = state.watermarks.into_iter().min().unwrap_or(0);
        while let Some(window) = state.windows.first_entry() {
            if *window.key() > lowest {
                break;
            }
            let start = window.key() - WINDOW;
            for (ad, clicks) in window.remove() {
                rows.push(Row::Count { ad, start, clicks });
            }
        }
        state.batch += 1;
        Outcome { state, rows }
    }
}

/// Turns records into rows.
#[derive(Debug, Default)]
pub struct Operator {
    /// The state on disk.
    state: State,
    /// The fetched records, from the state's offsets on.
    buffers: [Vec<Record>; PARTITIONS],
    /// The logged end of the current batch, if there is one.
    ends: Option<Offsets>,
    /// The current batch's outcome, while it waits for the sink.
    outcome: Option<Outcome>,
}

impl Node for Operator {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.state = ctx.disk().read("state").unwrap_or_default();
        self.ends = ctx.disk().read("ends");
        ctx.set_timer(BATCH_EVERY, Timer::Batch);
        self.on_timer(ctx, Timer::Retry);
    }

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Request) {}

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Records {
                partition,
                offset,
                records,
            } if offset == self.fetched()[partition] => {
                self.buffers[partition].extend(records);
                self.fetch(ctx, partition);
                self.run_batch(ctx);
            }
            Message::Committed(id) if id == self.state.batch => self.finish_batch(ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Batch => {
                ctx.set_timer(BATCH_EVERY, Timer::Batch);
                self.begin_batch(ctx);
            }
            Timer::Retry => {
                ctx.set_timer(RETRY_EVERY, Timer::Retry);
                for partition in 0..PARTITIONS {
                    self.fetch(ctx, partition);
                }
                self.publish(ctx);
            }
        }
    }
}

impl Operator {
    /// Returns the offsets at which the buffers end.
    fn fetched(&self) -> Offsets {
        std::array::from_fn(|p| self.state.offsets[p] + self.buffers[p].len() as Offset)
    }

    fn fetch(&self, ctx: &mut Context<Self>, partition: Partition) {
        let offset = self.fetched()[partition];
        ctx.send(BROKER, Message::Fetch { partition, offset });
    }

    fn begin_batch(&mut self, ctx: &mut Context<Self>) {
        let ends = self.fetched();
        if self.ends.is_some() || ends == self.state.offsets {
            return;
        }
        ctx.disk().write("ends", &ends);
        ctx.disk().sync();
        self.ends = Some(ends);
        self.run_batch(ctx);
    }

    /// Computes the current batch, once all of its records are in the buffers.
    fn run_batch(&mut self, ctx: &mut Context<Self>) {
        let Some(ends) = self.ends else { return };
        let fetched = self.fetched();
        if self.outcome.is_some() || (0..PARTITIONS).any(|p| fetched[p] < ends[p]) {
            return;
        }
        let length = |p: Partition| (ends[p] - self.state.offsets[p]) as usize;
        let input = std::array::from_fn(|p| &self.buffers[p][..length(p)]);
        let outcome = self.state.run(input);
        let has_rows = !outcome.rows.is_empty();
        self.outcome = Some(outcome);
        if has_rows {
            self.publish(ctx);
        } else {
            self.finish_batch(ctx);
        }
    }

    /// A `Commit` that overtakes its `Prepare` has no effect, and the next retry makes up for it.
    fn publish(&self, ctx: &mut Context<Self>) {
        if let Some(outcome) = &self.outcome {
            let (id, rows) = (self.state.batch, outcome.rows.clone());
            ctx.send(SINK, Message::Prepare { id, rows });
            ctx.send(SINK, Message::Commit(id));
        }
    }

    fn finish_batch(&mut self, ctx: &mut Context<Self>) {
        let Some(Outcome { state, .. }) = self.outcome.take() else {
            return;
        };
        for (p, buffer) in self.buffers.iter_mut().enumerate() {
            buffer.drain(..(state.offsets[p] - self.state.offsets[p]) as usize);
        }
        self.state = state;
        self.ends = None;
        ctx.disk().write("state", &self.state);
        ctx.disk().remove("ends");
        ctx.disk().sync();
    }
}
