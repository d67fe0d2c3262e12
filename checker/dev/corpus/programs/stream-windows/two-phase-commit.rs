//! A stream operator that commits its output together with its checkpoints.
//!
//! Records are counted as they arrive. On a tick, the operator copies its state, and prepares a
//! transaction with the rows produced since the previous copy. Once the sink has prepared it, the
//! copy is synced along with the transaction's id, and the transaction is committed. Only one
//! transaction is in progress at a time, and a copy without rows is synced at once.
//!
//! A restart restores the checkpoint and commits its transaction again. Ids include the number of
//! starts, so an abandoned transaction's id is never used again.

use std::collections::BTreeMap;
use std::mem;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

/// How often the operator takes a checkpoint, and repeats its requests.
const TICK: Duration = ms(200);

/// The operator's periodic timer.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

/// The effect of all records before `offsets`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct State {
    offsets: [Offset; PARTITIONS],
    watermarks: [EventTime; PARTITIONS],
    /// The clicks in incomplete windows, by the window's start and the ad.
    counts: BTreeMap<(EventTime, Ad), u64>,
}

impl State {
    /// Processes the partition's next record, and adds the rows that become due.
    fn apply(&mut self, partition: Partition, record: Record, rows: &mut Vec<Row>) {
        let offset = self.offsets[partition];
        self.offsets[partition] += 1;
        match record {
            Record::Click { ad, time } => {
                let start = window_start(time);
                if start + WINDOW <= self.watermarks[partition] {
                    rows.push(Row::Late { partition, offset });
                } else {
                    *self.counts.entry((start, ad)).or_default() += 1;
                }
            }
            Record::Watermark(time) => {
                self.watermarks[partition] = self.watermarks[partition].max(time);
                let lowest = self.watermarks.into_iter().min().unwrap_or(0);
                let open = self.counts.split_off(&(window_start(lowest), 0));
                for ((start, ad), clicks) in mem::replace(&mut self.counts, open) {
                    rows.push(Row::Count { ad, start, clicks });
                }
            }
        }
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Checkpoint {
    state: State,
    /// A prepared transaction that may still need its commit.
    transaction: Option<TransactionId>,
}

/// How far the current transaction has come.
#[derive(Debug, Default)]
enum Phase {
    #[default]
    Idle,
    Preparing {
        id: TransactionId,
        rows: Vec<Row>,
        copy: State,
    },
    Committing(TransactionId),
}

/// Turns records into rows.
#[derive(Debug, Default)]
pub struct Operator {
    state: State,
    /// The rows that are in no transaction yet.
    rows: Vec<Row>,
    phase: Phase,
    next_id: TransactionId,
    /// The offsets in the latest checkpoint.
    saved_offsets: [Offset; PARTITIONS],
}

impl Node for Operator {
    type Message = Message;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        let starts = ctx.disk().read::<u64>("starts").unwrap_or(0) + 1;
        ctx.disk().write("starts", &starts);
        ctx.disk().sync();
        self.next_id = starts << 32;

        let checkpoint: Checkpoint = ctx.disk().read("checkpoint").unwrap_or_default();
        self.state = checkpoint.state;
        self.saved_offsets = self.state.offsets;
        if let Some(id) = checkpoint.transaction {
            self.phase = Phase::Committing(id);
        }
        self.on_timer(ctx, Tick);
    }

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Request) {}

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Records {
                partition,
                offset,
                records,
            } if offset == self.state.offsets[partition] => {
                for record in records {
                    self.state.apply(partition, record, &mut self.rows);
                }
                self.fetch(ctx, partition);
            }
            Message::Prepared(id) => self.on_prepared(ctx, id),
            Message::Committed(id) => {
                if matches!(self.phase, Phase::Committing(current) if current == id) {
                    self.phase = Phase::Idle;
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Tick) {
        ctx.set_timer(TICK, Tick);
        for partition in 0..PARTITIONS {
            self.fetch(ctx, partition);
        }
        if matches!(self.phase, Phase::Idle) && self.state.offsets != self.saved_offsets {
            self.begin_checkpoint(ctx);
        }
        self.send_to_sink(ctx);
    }
}

impl Operator {
    fn fetch(&self, ctx: &mut Context<Self>, partition: Partition) {
        let offset = self.state.offsets[partition];
        ctx.send(BROKER, Message::Fetch { partition, offset });
    }

    fn begin_checkpoint(&mut self, ctx: &mut Context<Self>) {
        if self.rows.is_empty() {
            self.save(ctx, self.state.clone(), None);
            return;
        }
        self.phase = Phase::Preparing {
            id: self.next_id,
            rows: mem::take(&mut self.rows),
            copy: self.state.clone(),
        };
        self.next_id += 1;
    }

    fn on_prepared(&mut self, ctx: &mut Context<Self>, prepared: TransactionId) {
        let Phase::Preparing { id, copy, .. } = &self.phase else {
            return;
        };
        if *id == prepared {
            self.save(ctx, copy.clone(), Some(prepared));
            self.phase = Phase::Committing(prepared);
            self.send_to_sink(ctx);
        }
    }

    fn save(&mut self, ctx: &mut Context<Self>, state: State, transaction: Option<TransactionId>) {
        self.saved_offsets = state.offsets;
        let checkpoint = Checkpoint { state, transaction };
        ctx.disk().write("checkpoint", &checkpoint);
        ctx.disk().sync();
    }

    /// Sends the request that the current phase is waiting on.
    fn send_to_sink(&self, ctx: &mut Context<Self>) {
        match &self.phase {
            Phase::Idle => {}
            Phase::Preparing { id, rows, .. } => {
                ctx.assert_agreed("rows", id, rows);
                let (id, rows) = (*id, rows.clone());
                ctx.send(SINK, Message::Prepare { id, rows });
            }
            Phase::Committing(id) => ctx.send(SINK, Message::Commit(*id)),
        }
    }
}
