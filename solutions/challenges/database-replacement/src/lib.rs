//! A leaderless, sharded database with transactions: Paxos for each key, and write intents across
//! keys.
//!
//! # One key, in the style of CASPaxos
//!
//! A key's hash selects three replicas, which agree on its *register*: its value, and a record of
//! the requests that it has applied. There is no election and no log. The called node runs a
//! *round* of two phases:
//!
//! 1. Prepare: a majority promises to reject lower ballots, and reports the registers that it has
//!    accepted.
//! 2. Accept: the node applies its calls to the latest of these. Once a majority accepts the
//!    result, it is *chosen*.
//!
//! A round that seems to fail may still take effect, because another node can build on what one
//! replica accepted. The register therefore recognizes every write that it has already applied.
//!
//! An accepted register may also never be chosen, so stale reads use separate *copies*. After each
//! round, the node saves the chosen entry as a *hint*, and resends it until every replica has a
//! copy. A token is a version, and a read with a token takes the first copy that is at least that
//! new.
//!
//! # Several keys, in the style of Percolator
//!
//! A transaction is a series of commands for single registers. The last of its keys in sorted order
//! is its *primary*.
//!
//! 1. Lock: it leaves an *intent* on each other key, and reads the value. Sorted order rules out
//!    deadlocks.
//! 2. Commit: the primary executes the steps and saves the response. This receipt is the *commit
//!    record*, and the whole transaction takes effect when it is chosen.
//! 3. Release: each other key takes its new value from the response, and drops the intent.
//!
//! An intent holds the whole transaction, and every command is safe to repeat. A node that an
//! intent keeps waiting simply runs that transaction, too. Unlike in Percolator, nothing is
//! aborted, so mistaking a slow node for a dead one is harmless.
//!
//! # Replacing a machine
//!
//! A replacement has forgotten what its machine promised and accepted, so it is not a replica until
//! every register is on a majority of the others: see `rebuild`.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;

use api::{Request, Response, Token};
use coordinator::Coordinator;
use hints::Hints;
use listing::Settled;
use placement::replicas;
use proposer::Proposer;
use rebuild::Rebuild;
use register::{Command, Outcome, Register};
use start::Start;
use steps::Transaction;

const RETRY_AFTER: Duration = ms(100);

/// Identifies a call. No two calls share an id, even across restarts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CallId {
    /// The index of the called node.
    node: usize,
    /// Rises with each start of that node, even on a new machine.
    start: Start,
    /// Counts the node's calls since that start.
    number: u64,
}

/// Counts the writes to a key.
type Version = u64;

/// Orders rounds. Ballots compare field by field, from the top, and no two rounds share one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ballot {
    counter: u64,
    /// The index of the proposing node.
    node: usize,
    /// Rises with each start of that node. A crash resets its counter.
    start: Start,
}

/// A key's value. A deleted key keeps its version, or an older copy would bring back its value.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Entry {
    version: Version,
    value: Option<String>,
}

impl Entry {
    /// Tokens compare like their versions, and the empty token is older than all of them.
    fn token(&self) -> Token {
        vec![self.version]
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Phase 1: asks a replica to reject lower ballots from now on.
    Prepare { key: String, ballot: Ballot },
    /// Responds to `Prepare` with the register that the sender accepted last.
    Promise {
        key: String,
        ballot: Ballot,
        /// The ballot with which the sender accepted `register`.
        accepted: Ballot,
        register: Register,
    },
    /// Phase 2: asks a replica to store this register.
    Accept {
        key: String,
        ballot: Ballot,
        register: Register,
    },
    /// Responds to `Accept`.
    Accepted { key: String, ballot: Ballot },
    /// Rejects a `Prepare` or an `Accept`, because the sender has promised a higher ballot.
    Outbid {
        key: String,
        ballot: Ballot,
        promised: Ballot,
    },

    /// Asks for a replica's copy, for a stale read.
    Query { id: CallId, key: String },
    /// Responds to `Query`.
    Found { id: CallId, entry: Entry },
    /// Delivers an entry to a replica that may lack it.
    Handoff { key: String, entry: Entry },
    /// Responds to `Handoff`.
    Received { key: String, version: Version },

    /// Asks a node to abandon its rounds, which may have counted the sender's lost machine.
    Fence { start: Start },
    /// Responds to `Fence`.
    Fenced { start: Start },
    /// Asks a replica for its next keys, or its first ones.
    List { start: Start, after: Option<String> },
    /// Responds to `List`.
    Listed {
        start: Start,
        after: Option<String>,
        page: Vec<String>,
        /// The page's keys that may need no refresh. A peer that runs older code leaves this out.
        #[serde(default)]
        settled: BTreeMap<String, Settled>,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Retry(CallId),
    Round(String),
    Handoff,
    Rebuild,
}

/// A call for one key, in progress.
#[derive(Debug)]
struct Operation {
    call: Call,
    request: Request,
    key: String,
    /// Whether the proposer has been given this call.
    is_proposed: bool,
}

/// One node. A crash erases these fields, and leaves only the disk.
#[derive(Debug, Default)]
pub struct Database {
    starts: Start,
    calls: u64,
    operations: BTreeMap<CallId, Operation>,
    coordinator: Coordinator,
    proposer: Proposer,
    hints: Hints,
    rebuild: Rebuild,
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        // Messages from before a crash can still arrive, so ids and ballots must never repeat. Nor
        // may they fall below those of a lost machine.
        let first = u64::from(ctx.incarnation()) << 32;
        self.starts = Start(ctx.disk().read("starts").unwrap_or(first) + 1);
        ctx.disk().write("starts", &self.starts);
        ctx.disk().sync();

        self.proposer = Proposer::new(self.starts);
        self.hints.recover(ctx);
        self.rebuild.start(ctx, self.starts);
    }

    fn is_rebuilding(&self) -> bool {
        self.rebuild.is_running()
    }

    /// A key's replicas are neighbors on a ring, so two nodes that are far enough apart leave every
    /// key a majority. A replacement can fence and list while it rebuilds.
    fn can_rebuild_together(first: NodeId, second: NodeId, nodes: usize) -> bool {
        let distance = first.index().abs_diff(second.index());
        distance.min(nodes - distance) >= placement::COPIES
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let key = match &request {
            Request::Get(key)
            | Request::Put(key, _)
            | Request::Delete(key)
            | Request::GetStale(key)
            | Request::SessionWrite(key, _)
            | Request::SessionRead(key, _)
            | Request::Swap(_, key, ..)
            | Request::Increment(_, key, _) => key.clone(),
            Request::Transaction(_, steps) if steps.is_empty() => {
                return ctx.reply(call, Response::Values(Vec::new()));
            }
            Request::Transaction(id, steps) => {
                let (id, steps) = (*id, steps.clone());
                let commands = self.coordinator.run(Transaction { id, steps }, Some(call));
                return self.submit_all(ctx, commands);
            }
        };

        self.calls += 1;
        let id = CallId {
            node: ctx.id().index(),
            start: self.starts,
            number: self.calls,
        };
        let mut operation = Operation {
            call,
            request,
            key,
            is_proposed: false,
        };
        match operation.request {
            Request::GetStale(_) | Request::SessionRead(..) => operation.query_copies(ctx, id),
            _ => operation.propose(ctx, id, &mut self.proposer),
        }
        self.operations.insert(id, operation);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            // An empty disk would pass for one that has never heard of the key.
            Message::Prepare { .. } | Message::Accept { .. } if self.is_rebuilding() => {}
            Message::Query { .. } if self.is_rebuilding() => {}

            Message::Prepare { key, ballot } => {
                let reply = acceptor::prepare(ctx.disk(), key, ballot);
                if let Message::Promise { key, .. } = &reply {
                    ctx.assert_monotonic("promised", key, ballot);
                }
                ctx.send(from, reply);
            }
            Message::Promise {
                key,
                ballot,
                accepted,
                register,
            } => {
                self.proposer
                    .on_promise(ctx, from, &key, ballot, accepted, register);
            }
            Message::Accept {
                key,
                ballot,
                register,
            } => {
                let reply = acceptor::accept(ctx.disk(), key, ballot, register);
                if let Message::Accepted { key, .. } = &reply {
                    ctx.assert_monotonic("promised", key, ballot);
                    ctx.record("accepted", (key, ballot));
                }
                ctx.send(from, reply);
            }
            Message::Accepted { key, ballot } => self.on_accepted(ctx, from, &key, ballot),
            Message::Outbid {
                key,
                ballot,
                promised,
            } => {
                self.proposer.on_outbid(ctx, &key, ballot, promised);
            }

            Message::Query { id, key } => {
                let entry = copies::load(ctx.disk(), &key);
                ctx.assert_monotonic("version", &key, entry.version);
                ctx.send(from, Message::Found { id, entry });
            }
            Message::Found { id, entry } => self.on_found(ctx, id, entry),
            Message::Handoff { key, entry } => {
                copies::save_if_newer(ctx.disk(), &key, &entry);
                let version = entry.version;
                ctx.send(from, Message::Received { key, version });
            }
            Message::Received { key, version } => self.hints.on_received(ctx, from, &key, version),

            Message::Fence { start } => {
                self.proposer.restart_rounds(ctx);
                ctx.send(from, Message::Fenced { start });
            }
            Message::List { start, after } => {
                let reply = listing::answer(ctx, from, start, after);
                ctx.send(from, reply);
            }
            Message::Fenced { start } | Message::Listed { start, .. } if start != self.starts => {}
            Message::Fenced { .. } => self.rebuild.on_fenced(ctx, from),
            Message::Listed {
                after,
                page,
                settled,
                ..
            } => {
                let commands = self.rebuild.on_listed(ctx, from, after, page, settled);
                self.submit_all(ctx, commands);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry(id) => self.retry_stale_read(ctx, id),
            Timer::Round(key) => self.proposer.on_timer(ctx, &key),
            Timer::Handoff => self.hints.resend(ctx),
            Timer::Rebuild => self.rebuild.on_timeout(ctx),
        }
    }
}

impl Database {
    fn on_accepted(&mut self, ctx: &mut Context<Self>, from: NodeId, key: &str, ballot: Ballot) {
        let Some((entry, outcomes)) = self.proposer.on_accepted(ctx, from, key, ballot) else {
            return;
        };

        ctx.assert_quorum("accepted", (key, ballot), placement::majority(ctx));
        // Rounds may propose different values for a version, but only one is chosen.
        ctx.assert_agreed("chosen", (key, entry.version), &entry.value);

        // Even a `Get` leaves a hint, because the node that wrote its value may have crashed before
        // it could.
        self.hints.add(ctx, key, entry, replicas(ctx, key));
        for outcome in outcomes {
            self.on_outcome(ctx, key, outcome);
        }
    }

    fn on_outcome(&mut self, ctx: &mut Context<Self>, key: &str, outcome: Outcome) {
        let commands = match outcome {
            Outcome::Executed { id, response } => return self.finish(ctx, id, response),
            Outcome::Locked { id, value } => self.coordinator.on_locked(id, key, value),
            Outcome::Decided { id, response } => self.coordinator.on_decided(ctx, id, response),
            Outcome::Released(id) => return self.coordinator.on_released(ctx, id),
            Outcome::Blocked(holder) => self.coordinator.run(holder, None),
            Outcome::Refreshed(entry) => self.rebuild.on_refreshed(ctx, key, &entry),
        };
        self.submit_all(ctx, commands);
    }

    fn submit_all(&mut self, ctx: &mut Context<Self>, commands: coordinator::Commands) {
        for (key, command) in commands {
            self.proposer.submit(ctx, &key, command);
        }
    }

    fn on_found(&mut self, ctx: &mut Context<Self>, id: CallId, entry: Entry) {
        let Some(operation) = self.operations.get(&id) else {
            return;
        };

        let token = entry.token();
        let response = match &operation.request {
            Request::SessionRead(_, oldest) if token < *oldest => return,
            Request::SessionRead(..) => Response::ValueAndToken(entry.value, token),
            _ => Response::Value(entry.value),
        };
        self.finish(ctx, id, response);
    }

    fn retry_stale_read(&mut self, ctx: &mut Context<Self>, id: CallId) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        operation.query_copies(ctx, id);

        // The node that issued the token may have failed before it delivered its hint. A round
        // finds the value anyway.
        if matches!(operation.request, Request::SessionRead(..)) && !operation.is_proposed {
            operation.propose(ctx, id, &mut self.proposer);
        }
    }

    fn finish(&mut self, ctx: &mut Context<Self>, id: CallId, response: Response) {
        if let Some(operation) = self.operations.remove(&id) {
            ctx.cancel_timer(Timer::Retry(id));
            ctx.reply(operation.call, response);
        }
    }
}

impl Operation {
    fn propose(&mut self, ctx: &mut Context<Database>, id: CallId, proposer: &mut Proposer) {
        self.is_proposed = true;
        let request = self.request.clone();
        proposer.submit(ctx, &self.key, Command::Execute { id, request });
    }

    fn query_copies(&self, ctx: &mut Context<Database>, id: CallId) {
        for replica in replicas(ctx, &self.key) {
            let key = self.key.clone();
            ctx.send(replica, Message::Query { id, key });
        }
        ctx.set_timer(RETRY_AFTER, Timer::Retry(id));
    }
}

mod rebuild;

mod listing;

mod start;

#[path = "../../database-transactions/src/coordinator.rs"]
mod coordinator;

#[path = "../../database-transactions/src/steps.rs"]
mod steps;

mod register;

mod proposer;

mod acceptor;

#[path = "../../../partitions/database-sharded/src/placement.rs"]
mod placement;

// These are chosen entries, and only stale reads use them.
#[path = "../../../replication/database-replicated/src/copies.rs"]
mod copies;

#[path = "../../../cap/database-stale-reads/src/hints.rs"]
mod hints;

#[cfg(test)]
mod tests;
