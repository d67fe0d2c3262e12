//! A lock with a lease, and a store that refuses workers that have lost the lock.
//!
//! Node 0 is the lock and node 1 is the store. All other nodes are workers, which append lines to the document in the store:
//! they read it, work on it, and write it back. The lock makes sure that they do so one at a time, as long as no worker is
//! too slow. If a worker is too slow, the lock goes to the next one, and only the store can stop the slow worker from doing
//! harm. So each grant of the lock comes with a *fencing token*, a number larger than all earlier ones, and the store
//! refuses every token that is smaller than one it has seen.
//!
//! The workers are given. You write two functions of `Lock` and two of `Store`.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::Time;
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{LEASE, Request, Response};

/// The node that grants the lock.
pub const LOCK: NodeId = NodeId::new(0);
/// The node that keeps the document.
pub const STORE: NodeId = NodeId::new(1);

/// How long a worker waits for an answer before it sends its message again.
pub const PATIENCE: Duration = Duration::from_millis(20);

/// The messages between nodes. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// From a worker to the lock: I need the lock. The worker repeats this until it has the lock.
    Acquire {
        /// The number of the worker's attempt to get the lock.
        attempt: u64,
    },
    /// From the lock to a worker: the lock is yours for one lease.
    Granted {
        /// The number from the request.
        attempt: u64,
        /// The fencing token.
        token: u64,
    },
    /// From a worker to the lock: I no longer need the lock.
    Release {
        /// The token that came with the lock.
        token: u64,
    },
    /// From a worker to the store: what does the document contain?
    Read {
        /// The worker's token.
        token: u64,
    },
    /// From the store to a worker: the document.
    Contents {
        /// The token from the request.
        token: u64,
        /// The document.
        document: Vec<u64>,
    },
    /// From a worker to the store: replace the document.
    Write {
        /// The worker's token.
        token: u64,
        /// The new document.
        document: Vec<u64>,
    },
    /// From the store to a worker: the document is written.
    Written {
        /// The token from the request.
        token: u64,
    },
    /// From the store to a worker: you have lost the lock to another worker. Nothing was written, and nothing will be.
    Refused {
        /// The token from the request.
        token: u64,
    },
}

/// The timers of a worker. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// No answer has arrived in time.
    AskAgain,
    /// The work is done and can be written.
    WorkDone,
}

/// A node.
#[derive(Debug)]
pub enum Process {
    /// Node 0.
    Lock(Lock),
    /// Node 1.
    Store(Store),
    /// Every other node.
    Worker(Worker),
}

/// The node that grants the lock. Add what it must remember.
#[derive(Debug, Default)]
pub struct Lock {
    /// The last token that was granted. It is also on disk, because a token must never be granted twice.
    token: u64,
    /// The latest lease, which may have expired. It is also on disk, because a crash of the lock must not end a lease.
    lease: Option<Lease>,
}

/// A grant of the lock to a worker.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Lease {
    worker: NodeId,
    attempt: u64,
    token: u64,
    /// The end, by the lock's clock. No other node ever uses it.
    until: Time,
}

/// The node that keeps the document. Add what it must remember.
#[derive(Debug, Default)]
pub struct Store {
    document: Vec<u64>,
}

/// A node that appends lines.
#[derive(Debug, Default)]
pub struct Worker {
    /// How many times this worker has needed the lock. This is also on disk.
    attempts: u64,
    /// What the worker is doing, if anything.
    work: Option<Work>,
}

/// A line to append, and the current step of the work on it.
#[derive(Debug)]
struct Work {
    call: Call,
    line: u64,
    takes: Duration,
    attempt: u64,
    step: Step,
}

/// The steps of the work on a line.
#[derive(Debug)]
enum Step {
    /// The worker has requested the lock.
    Acquiring,
    /// The worker has the lock and has requested the document.
    Reading {
        /// The fencing token that came with the lock.
        token: u64,
    },
    /// The worker has the document and is working on it.
    Working {
        /// The fencing token that came with the lock.
        token: u64,
        /// The document as it was read.
        document: Vec<u64>,
    },
    /// The worker has sent the document back, with its line at the end.
    Writing {
        /// The fencing token that came with the lock.
        token: u64,
        /// The new document.
        document: Vec<u64>,
    },
}

impl Work {
    /// Creates the work, at its first step.
    fn new(call: Call, line: u64, takes: Duration, attempt: u64) -> Work {
        let step = Step::Acquiring;
        Work {
            call,
            line,
            takes,
            attempt,
            step,
        }
    }

    /// The token, and the document with the new line at its end. `None` unless the worker is at the step `Working`.
    fn revised(&self) -> Option<(u64, Vec<u64>)> {
        let Step::Working { token, document } = &self.step else {
            return None;
        };
        let mut document = document.clone();
        document.push(self.line);
        Some((*token, document))
    }
}

impl Process {
    /// Creates the node with this id.
    pub fn new(id: NodeId) -> Process {
        match id {
            LOCK => Process::Lock(Lock::default()),
            STORE => Process::Store(Store::default()),
            _ => Process::Worker(Worker::default()),
        }
    }
}

/// Passes each event to the function that handles it. You need not change anything here.
impl Node for Process {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        match self {
            Process::Lock(lock) => lock.read_disk(ctx),
            Process::Store(store) => store.read_disk(ctx),
            Process::Worker(worker) => worker.read_disk(ctx),
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match (self, request) {
            (Process::Worker(worker), Request::Append { line, takes }) => {
                worker.on_append(ctx, call, line, takes)
            }
            (Process::Store(store), Request::Show) => {
                ctx.reply(call, Response::Document(store.document.clone()))
            }
            _ => {}
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Process::Lock(lock), Message::Acquire { attempt }) => {
                lock.on_acquire(ctx, from, attempt)
            }
            (Process::Lock(lock), Message::Release { token }) => lock.on_release(ctx, from, token),
            (Process::Store(store), Message::Read { token }) => store.on_read(ctx, from, token),
            (Process::Store(store), Message::Write { token, document }) => {
                store.on_write(ctx, from, token, document)
            }
            (Process::Worker(worker), Message::Granted { attempt, token }) => {
                worker.on_granted(ctx, attempt, token)
            }
            (Process::Worker(worker), Message::Contents { token, document }) => {
                worker.on_contents(ctx, token, document)
            }
            (Process::Worker(worker), Message::Written { token }) => worker.on_written(ctx, token),
            (Process::Worker(worker), Message::Refused { token }) => worker.on_refused(ctx, token),
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Process::Worker(worker), Timer::AskAgain) => worker.ask(ctx),
            (Process::Worker(worker), Timer::WorkDone) => worker.on_worked(ctx),
            _ => {}
        }
    }
}

impl Lock {
    /// The lock starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced.
    fn read_disk(&mut self, ctx: &mut Context<Process>) {
        self.token = ctx.disk().read("token").unwrap_or_default();
        self.lease = ctx.disk().read("lease").unwrap_or_default();
    }

    /// A worker requests the lock. You need not answer a worker that has to wait, because it will ask again.
    fn on_acquire(&mut self, ctx: &mut Context<Process>, from: NodeId, attempt: u64) {
        let _ = (ctx, from, attempt, LEASE, Lock::save);
        todo!("grant the lock to one worker at a time")
    }

    /// A worker releases the lock.
    fn on_release(&mut self, ctx: &mut Context<Process>, from: NodeId, token: u64) {
        let _ = (ctx, from, token);
        todo!("let the next worker have the lock")
    }

    /// Saves what other nodes rely on. The lock must do this before it answers, because it may crash right afterward.
    fn save(&self, ctx: &mut Context<Process>) {
        ctx.disk().write("token", &self.token);
        ctx.disk().write("lease", &self.lease);
        ctx.disk().sync();
    }
}

impl Store {
    /// The store starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced.
    fn read_disk(&mut self, ctx: &mut Context<Process>) {
        self.document = ctx.disk().read("document").unwrap_or_default();
    }

    /// A worker reads the document. It will change the document and write it back.
    fn on_read(&mut self, ctx: &mut Context<Process>, from: NodeId, token: u64) {
        let _ = (ctx, from, token);
        todo!("serve the read")
    }

    /// A worker writes the document.
    fn on_write(
        &mut self,
        ctx: &mut Context<Process>,
        from: NodeId,
        token: u64,
        document: Vec<u64>,
    ) {
        let _ = (ctx, from, token, document, Store::save);
        todo!("write the document or refuse it, and say truthfully which")
    }

    /// Saves everything. The store must do this before it answers.
    fn save(&self, ctx: &mut Context<Process>) {
        ctx.disk().write("document", &self.document);
        ctx.disk().sync();
    }
}

/// The worker is complete. Read it to see what the lock and the store can expect.
impl Worker {
    /// The worker starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced.
    fn read_disk(&mut self, ctx: &mut Context<Process>) {
        self.attempts = ctx.disk().read("attempts").unwrap_or_default();
    }

    /// The client requests a line. The worker is not working on another one.
    fn on_append(&mut self, ctx: &mut Context<Process>, call: Call, line: u64, takes: Duration) {
        // No earlier attempt may have had this number, not even one from before a crash: the lock might still remember it.
        self.attempts += 1;
        ctx.disk().write("attempts", &self.attempts);
        ctx.disk().sync();
        self.work = Some(Work::new(call, line, takes, self.attempts));
        self.ask(ctx);
    }

    /// Sends the message that has no answer yet, for the first time or again, and sets a timer to repeat it.
    fn ask(&self, ctx: &mut Context<Process>) {
        let Some(work) = &self.work else {
            return;
        };
        let (to, message) = match &work.step {
            Step::Acquiring => {
                let attempt = work.attempt;
                (LOCK, Message::Acquire { attempt })
            }
            Step::Reading { token } => (STORE, Message::Read { token: *token }),
            Step::Working { .. } => return,
            Step::Writing { token, document } => {
                let (token, document) = (*token, document.clone());
                (STORE, Message::Write { token, document })
            }
        };
        ctx.send(to, message);
        ctx.set_timer(PATIENCE, Timer::AskAgain);
    }

    /// The lock sends a grant.
    fn on_granted(&mut self, ctx: &mut Context<Process>, attempt: u64, token: u64) {
        if let Some(work) = &mut self.work
            && work.attempt == attempt
            && matches!(work.step, Step::Acquiring)
        {
            work.step = Step::Reading { token };
            self.ask(ctx);
        }
    }

    /// The store sends the document.
    fn on_contents(&mut self, ctx: &mut Context<Process>, token: u64, document: Vec<u64>) {
        if let Some(work) = &mut self.work
            && matches!(work.step, Step::Reading { token: mine } if mine == token)
        {
            work.step = Step::Working { token, document };
            ctx.set_timer(work.takes, Timer::WorkDone);
            ctx.cancel_timer(Timer::AskAgain);
        }
    }

    /// The worker has worked long enough.
    fn on_worked(&mut self, ctx: &mut Context<Process>) {
        // Looking at the clock first would not help. The worker could be paused right afterward, or the message could be
        // delayed. Only the store can check the token when it matters.
        if let Some(work) = &mut self.work
            && let Some((token, document)) = work.revised()
        {
            work.step = Step::Writing { token, document };
            self.ask(ctx);
        }
    }

    /// The store has written the document that the worker sent with this token.
    fn on_written(&mut self, ctx: &mut Context<Process>, token: u64) {
        self.finish(ctx, token, Response::Done);
    }

    /// The store has written nothing with this token and never will.
    fn on_refused(&mut self, ctx: &mut Context<Process>, token: u64) {
        self.finish(ctx, token, Response::Lost);
    }

    /// Answers the client and releases the lock, if `token` belongs to the current work.
    fn finish(&mut self, ctx: &mut Context<Process>, token: u64, response: Response) {
        let Some(work) = &self.work else {
            return;
        };
        match work.step {
            Step::Reading { token: mine } | Step::Writing { token: mine, .. } if mine == token => {
                ctx.reply(work.call, response);
                ctx.cancel_timer(Timer::AskAgain);
                // This is sent only once, and it may not arrive. Then the lock waits until the lease expires: that is
                // what a lease is for.
                ctx.send(LOCK, Message::Release { token });
                self.work = None;
            }
            _ => {}
        }
    }
}
