//! Another way back. The primary has a returning server listed as soon as it hears from it, and answers alone until it sees
//! that view. That is safe because a listed server takes over only once it has stored a copy from the epoch that lists it.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, NodeId};

#[path = "../../../../exercises/partitions/failover/src/api.rs"]
pub mod api;

use api::{Ctx, EAST, Packet, REGISTER, Request, Response, Service, View, WEST};

/// The time between two heartbeats.
const HEARTBEAT: Duration = Duration::from_millis(100);

/// How long the other server may be silent.
const TIMEOUT: Duration = Duration::from_millis(350);

/// The messages between the servers.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The primary's log, which is short enough to send whole. This is also the heartbeat.
    Copy {
        /// The sender's epoch.
        epoch: u64,
        /// The sender's version.
        version: u64,
        /// All entries.
        log: Vec<u64>,
    },
    /// The answer to `Copy`: I am still in this epoch, and this version is on my disk.
    Have {
        /// The sender's epoch.
        epoch: u64,
        /// The sender's version.
        version: u64,
    },
}

/// The timers of a server.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// It is time for a heartbeat, and for a look at the register.
    Tick,
    /// The other server has been silent for [`TIMEOUT`].
    Silence,
}

/// A primary or a backup, depending on the view.
#[derive(Debug)]
pub struct Server {
    /// The newest view that this server has seen.
    view: View,
    log: Vec<u64>,
    /// Orders the copies of one epoch, so that a late copy does not replace a newer one. Every call gets a new
    /// version, even a read, so that only a `Have` that was sent after the call can confirm it.
    version: u64,
    /// The epoch of the last copy that this server has stored.
    copied_in: u64,
    /// The answers that are held back, each with the version that the backup must confirm.
    waiting: Vec<(u64, Call, Response)>,
}

impl Service for Server {
    type Message = Message;
    type Timer = Timer;

    fn new(_: NodeId) -> Server {
        Server {
            view: View::FIRST,
            log: Vec::new(),
            version: 0,
            copied_in: View::FIRST.epoch,
            waiting: Vec::new(),
        }
    }

    fn on_start(&mut self, ctx: &mut Ctx<Self>) {
        if let Some(state) = ctx.disk().read("state") {
            (self.view, self.log, self.version, self.copied_in) = state;
        }
        ctx.set_timer(HEARTBEAT, Timer::Tick);
        ctx.set_timer(TIMEOUT, Timer::Silence);
    }

    fn on_request(&mut self, ctx: &mut Ctx<Self>, call: Call, request: Request) {
        if self.view.primary != ctx.id() {
            return ctx.reply(call, Response::Refused);
        }
        // A read waits like a write. This server may have been replaced, and its log may end in entries that only it has.
        let response = match request {
            Request::Append(entry) => {
                self.log.push(entry);
                Response::Done
            }
            Request::Read => Response::Log(self.log.clone()),
        };
        self.version += 1;
        self.save(ctx);
        self.waiting.push((self.version, call, response));
        self.send_copy(ctx);
        if self.is_alone() {
            self.answer_up_to(ctx, self.version);
        }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, message: Message) {
        match message {
            Message::Copy {
                epoch,
                version,
                log,
            } if epoch == self.view.epoch => {
                ctx.set_timer(TIMEOUT, Timer::Silence);
                if (epoch, version) > (self.copied_in, self.version) {
                    (self.copied_in, self.version, self.log) = (epoch, version, log);
                    self.save(ctx);
                }
                let version = self.version;
                ctx.send(
                    self.view.primary,
                    Packet::Peer(Message::Have { epoch, version }),
                );
            }
            Message::Have { epoch, version } if epoch == self.view.epoch => {
                ctx.set_timer(TIMEOUT, Timer::Silence);
                self.answer_up_to(ctx, version);
                if self.view.backup.is_none() {
                    self.propose(ctx, Some(other(ctx.id())));
                }
            }
            // One of us has an old view, and will soon get the new one from the register.
            _ => {}
        }
    }

    fn on_view(&mut self, ctx: &mut Ctx<Self>, view: View) {
        if view.epoch <= self.view.epoch {
            return;
        }
        self.view = view;
        if view.primary != ctx.id() {
            // The new primary may have these entries, and only its confirmation was lost. `Refused` could be false.
            for (_, call, _) in self.waiting.drain(..) {
                ctx.reply(call, Response::Unknown);
            }
        }
        self.save(ctx);
        ctx.set_timer(TIMEOUT, Timer::Silence);
        if self.is_alone() {
            self.answer_up_to(ctx, self.version);
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, timer: Timer) {
        let is_primary = self.view.primary == ctx.id();
        match timer {
            Timer::Tick => {
                ctx.set_timer(HEARTBEAT, Timer::Tick);
                ctx.send(REGISTER, Packet::Get);
                if is_primary {
                    self.send_copy(ctx);
                }
            }
            Timer::Silence => {
                ctx.set_timer(TIMEOUT, Timer::Silence);
                // Both servers may try to go on alone, and the register lets only one. A server without a copy from this epoch
                // may lack entries, so it can only wait.
                let is_backup = self.view.backup == Some(ctx.id());
                let has_copy = self.copied_in == self.view.epoch;
                if (is_backup && has_copy) || (is_primary && !self.is_alone()) {
                    self.propose(ctx, None);
                }
            }
        }
    }
}

impl Server {
    /// Whether the primary need not wait. A newer view may list the other server, but it has sent no copy in that epoch.
    fn is_alone(&self) -> bool {
        self.view.backup.is_none()
    }

    fn answer_up_to(&mut self, ctx: &mut Ctx<Self>, version: u64) {
        let ready = self
            .waiting
            .partition_point(|(needed, ..)| *needed <= version);
        for (_, call, response) in self.waiting.drain(..ready) {
            ctx.reply(call, response);
        }
    }

    /// Asks the register for a new view, with this server as the primary.
    fn propose(&self, ctx: &mut Ctx<Self>, backup: Option<NodeId>) {
        let (epoch, primary) = (self.view.epoch, ctx.id());
        ctx.send(
            REGISTER,
            Packet::Swap {
                epoch,
                primary,
                backup,
            },
        );
    }

    fn send_copy(&self, ctx: &mut Ctx<Self>) {
        let copy = Message::Copy {
            epoch: self.view.epoch,
            version: self.version,
            log: self.log.clone(),
        };
        ctx.send(other(ctx.id()), Packet::Peer(copy));
    }

    /// Saves everything in one write, so that a crash cannot keep only a part.
    fn save(&self, ctx: &mut Ctx<Self>) {
        let state = (self.view, &self.log, self.version, self.copied_in);
        ctx.disk().write("state", &state);
        ctx.disk().sync();
    }
}

fn other(server: NodeId) -> NodeId {
    if server == EAST { WEST } else { EAST }
}
