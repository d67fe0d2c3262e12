//! Another correct design: two-phase locking, without timestamps or versions.
//!
//! The gateway locks one shard after the other, always in the same order, so there is no deadlock. Readers share locks. A
//! transaction that finds a key locked waits in a queue. The first shard, its *home*, records the outcome. A shard that has
//! held a lock for too long asks the home to abort. So even a transaction that only reads must commit at its home: otherwise
//! it would not know that it held all of its locks at the same time.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, NodeId};

#[path = "../../../../exercises/challenges/sharded-transactions/src/api.rs"]
pub mod api;

use api::{Lists, Machine, Response, Server, Step, Transaction, shard_of};

const RESEND: Duration = Duration::from_millis(150);
const LOCK_LIFE: Duration = Duration::from_millis(250);

type Ctx<'a> = Context<'a, Machine<Site>>;

/// A random number. A restarted gateway draws new ones.
type Id = u64;

/// What a transaction wants from one shard.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Part {
    id: Id,
    gateway: NodeId,
    home: NodeId,
    work: Transaction,
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// To a shard: lock these keys, and read them.
    Lock(Part),
    /// The keys are locked, and have these lists.
    Locked(Id, Lists),
    /// To the home: commit or abort, unless that is already decided.
    Propose(Id, bool),
    /// Whether the transaction is committed.
    Ended(Id, bool),
}

#[derive(Debug)]
struct Open {
    call: Call,
    transaction: Transaction,
    shards: Vec<NodeId>,
    /// How many of them are locked.
    locked: usize,
    lists: Lists,
}

#[derive(Debug, Serialize, Deserialize)]
enum Entry {
    Granted(Part),
    Ended(Id, bool),
}

/// A gateway, which uses only `open`, or a shard, which uses the rest.
#[derive(Debug, Default)]
pub struct Site {
    open: BTreeMap<Id, Open>,
    lists: Lists,
    held: BTreeMap<Id, Part>,
    queue: Vec<Part>,
    ended: BTreeMap<Id, bool>,
}

impl Server for Site {
    type Message = Message;
    type Timer = Id;

    fn new(_: NodeId) -> Site {
        Site::default()
    }

    fn on_start(&mut self, ctx: &mut Ctx) {
        for entry in ctx.disk().read_from("log", 0) {
            self.apply(entry);
        }
        for &id in self.held.keys() {
            ctx.set_timer(LOCK_LIFE, id);
        }
    }

    fn on_request(&mut self, ctx: &mut Ctx, call: Call, transaction: Transaction) {
        let id = ctx.random().below(u64::MAX);
        let shards: BTreeSet<NodeId> = transaction.keys().into_iter().map(shard_of).collect();
        let open = Open {
            call,
            transaction,
            shards: shards.into_iter().collect(),
            locked: 0,
            lists: Lists::new(),
        };
        open.next_step(ctx, id);
        self.open.insert(id, open);
    }

    fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, message: Message) {
        match message {
            Message::Lock(part) => {
                if let Some(&committed) = self.ended.get(&part.id) {
                    ctx.send(from, Message::Ended(part.id, committed).into());
                } else if self.held.contains_key(&part.id) {
                    self.confirm(ctx, &part);
                } else if self.queue.iter().all(|queued| queued.id != part.id) {
                    self.queue.push(part);
                    self.grant(ctx);
                }
            }
            Message::Locked(id, lists) => {
                if let Some(open) = self.open.get_mut(&id)
                    && open.shards.get(open.locked) == Some(&from)
                {
                    open.lists.extend(lists);
                    open.locked += 1;
                    open.next_step(ctx, id);
                }
            }
            Message::Propose(id, commit) => {
                self.end(ctx, id, commit);
                ctx.send(from, Message::Ended(id, self.ended[&id]).into());
            }
            Message::Ended(id, committed) => match self.open.remove(&id) {
                Some(open) => open.answer(ctx, id, committed),
                None if api::SHARDS.contains(&ctx.id()) => self.end(ctx, id, committed),
                None => {}
            },
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx, id: Id) {
        if let Some(open) = self.open.get(&id) {
            open.next_step(ctx, id);
        }
        if let Some(part) = self.held.get(&id) {
            ctx.send(part.home, Message::Propose(id, false).into());
            ctx.set_timer(LOCK_LIFE, id);
        }
    }
}

impl Open {
    fn next_step(&self, ctx: &mut Ctx, id: Id) {
        let (gateway, home) = (ctx.id(), self.shards[0]);
        match self.shards.get(self.locked) {
            Some(&shard) => {
                let mut work = self.transaction.clone();
                work.steps.retain(|step| shard_of(step.key()) == shard);
                ctx.send(
                    shard,
                    Message::Lock(Part {
                        id,
                        gateway,
                        home,
                        work,
                    })
                    .into(),
                );
            }
            None => ctx.send(home, Message::Propose(id, true).into()),
        }
        ctx.set_timer(RESEND, id);
    }

    fn answer(mut self, ctx: &mut Ctx, id: Id, committed: bool) {
        let response = match committed {
            true => Response::Committed(self.transaction.execute(&mut self.lists)),
            false => Response::Aborted,
        };
        ctx.reply(self.call, response);
        for &shard in &self.shards[1..] {
            ctx.send(shard, Message::Ended(id, committed).into());
        }
    }
}

fn conflict(one: &Part, other: &Part) -> bool {
    let writes = |step: &Step| matches!(step, Step::Append(..));
    let clash = |a: &Step, b: &Step| a.key() == b.key() && (writes(a) || writes(b));
    one.work
        .steps
        .iter()
        .any(|a| other.work.steps.iter().any(|b| clash(a, b)))
}

impl Site {
    /// Grants every queued lock that conflicts with none that is held or ahead of it in the queue.
    /// If readers could pass a waiting writer, a steady stream of them would starve it.
    fn grant(&mut self, ctx: &mut Ctx) {
        for part in std::mem::take(&mut self.queue) {
            let mut ahead = self.held.values().chain(&self.queue);
            if ahead.any(|other| conflict(other, &part)) {
                self.queue.push(part);
            } else {
                self.log(ctx, Entry::Granted(part.clone()));
                ctx.set_timer(LOCK_LIFE, part.id);
                self.confirm(ctx, &part);
            }
        }
    }

    fn confirm(&self, ctx: &mut Ctx, part: &Part) {
        let list = |key| Some((key, self.lists.get(&key)?.clone()));
        let lists = part.work.keys().into_iter().filter_map(list).collect();
        ctx.send(part.gateway, Message::Locked(part.id, lists).into());
    }

    /// Ends a transaction, unless it has already ended.
    fn end(&mut self, ctx: &mut Ctx, id: Id, committed: bool) {
        if !self.ended.contains_key(&id) {
            self.log(ctx, Entry::Ended(id, committed));
            self.queue.retain(|part| part.id != id);
            self.grant(ctx);
        }
    }

    fn log(&mut self, ctx: &mut Ctx, entry: Entry) {
        ctx.disk().append("log", &entry);
        ctx.disk().sync();
        self.apply(entry);
    }

    fn apply(&mut self, entry: Entry) {
        match entry {
            Entry::Granted(part) => {
                self.held.insert(part.id, part);
            }
            Entry::Ended(id, committed) => {
                self.ended.insert(id, committed);
                if let Some(part) = self.held.remove(&id).filter(|_| committed) {
                    part.work.execute(&mut self.lists);
                }
            }
        }
    }
}
