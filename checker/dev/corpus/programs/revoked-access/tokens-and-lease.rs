//! The gateway, which checks a user's permissions before it reads or edits a document.
//!
//! Every call is pinned to one revision, and lists are cached by revision. An edit asks the leader
//! for its revision, and saves it as the text's token. A read fetches the text first, and then uses
//! the token or the leased revision, whichever is newer. The lease is the leader's last response,
//! whose age counts from when the gateway asked. Without a lease, reads fail closed.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug};
use std::time::Duration;

use simulator::{Call, Context, Node, NodeId, Time, ms};

pub mod api;

use api::{Entry, LEADER, List, Message, REPLICA, Request, Response, Revision, STORE, Text, User};

/// How often unanswered messages are sent again.
const RETRY_AFTER: Duration = ms(50);
/// How long the gateway works on a call before it responds with `Unavailable`.
const GIVE_UP_AFTER: Duration = ms(500);
/// How long reads may rely on a response from the leader.
const LEASE: Duration = ms(1500);

/// A call that the gateway is working on.
#[derive(Clone, Copy, Debug)]
struct Job {
    request: Request,
    began: Time,
    /// For a `Read`: the text and the token that the store has sent.
    fetched: Option<(Text, Revision)>,
    /// For an `Edit`: the id of its own `GetNewest`.
    question: Option<u64>,
    /// The revision at which the call is decided.
    revision: Option<Revision>,
}

/// The result of a permission check.
enum Check {
    Allowed,
    Denied,
    /// The result depends on these lists, which are not in the cache.
    Needs(Vec<List>),
}

/// Fires every [`RETRY_AFTER`] while there are jobs.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

/// What has been sent since the last tick.
#[derive(Default)]
struct Retries {
    /// Jobs that need the same list share one `Lookup`.
    sent: BTreeSet<Message>,
    /// Reads that need a lease share one `GetNewest`.
    has_asked: bool,
    is_ticking: bool,
}

/// Stories already show the messages.
impl Debug for Retries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Retries")
    }
}

/// A gateway. It keeps everything in memory, so it restarts with an empty cache.
#[derive(Debug, Default)]
pub struct Gateway {
    jobs: BTreeMap<Call, Job>,
    /// The entries of a list at a revision, which never change.
    cache: BTreeMap<(Revision, List), Vec<Entry>>,
    /// When each recent `GetNewest` was first sent.
    questions: BTreeMap<u64, Time>,
    /// The highest revision that the leader has reported.
    newest: Revision,
    /// Reads that begin before this time may use `newest`.
    lease_ends: Option<Time>,
    retries: Retries,
}

impl Node for Gateway {
    type Message = Message;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let is_edit = matches!(request, Request::Edit(..));
        let job = Job {
            request,
            began: ctx.now(),
            fetched: None,
            question: is_edit.then(|| self.new_question(ctx)),
            revision: None,
        };
        self.jobs.insert(call, job);
        self.advance(ctx, call);
        self.keep_ticking(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Newest { id, revision } => self.on_newest(ctx, id, revision),
            Message::Found {
                list,
                revision,
                entries,
            } => {
                self.cache.insert((revision, list), entries);
                self.advance_all(ctx);
            }
            Message::Fetched { call, text, token } => {
                if let Some(job) = self.jobs.get_mut(&call) {
                    job.fetched.get_or_insert((text, token));
                    self.advance(ctx, call);
                }
            }
            Message::Saved { call } => self.finish(ctx, call, Response::Edited),
            // After `Behind`, the next tick repeats the lookup.
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Tick) {
        self.retries.is_ticking = false;
        self.retries.has_asked = false;
        self.retries.sent.clear();
        self.forget_old(ctx.now());
        self.advance_all(ctx);
        self.keep_ticking(ctx);
    }
}

impl Gateway {
    /// Returns a random id, so that a response from before a restart matches no question.
    fn new_question(&mut self, ctx: &mut Context<Self>) -> u64 {
        let id = ctx.random().below(u64::MAX);
        self.questions.insert(id, ctx.now());
        id
    }

    fn on_newest(&mut self, ctx: &mut Context<Self>, id: u64, revision: Revision) {
        let Some(&asked) = self.questions.get(&id) else {
            return;
        };
        self.newest = self.newest.max(revision);
        self.lease_ends = self.lease_ends.max(Some(asked + LEASE));
        for job in self.jobs.values_mut() {
            if job.question == Some(id) {
                job.revision.get_or_insert(revision);
            }
        }
        self.advance_all(ctx);
    }

    fn renew_lease(&mut self, ctx: &mut Context<Self>) {
        if !self.retries.has_asked {
            self.retries.has_asked = true;
            let id = self.new_question(ctx);
            ctx.send(LEADER, Message::GetNewest { id });
        }
    }

    fn forget_old(&mut self, now: Time) {
        self.questions.retain(|_, asked| now < *asked + LEASE);
        let pinned = self.jobs.values().filter_map(|job| job.revision);
        let oldest = pinned.fold(self.newest, Revision::min);
        self.cache.retain(|(revision, _), _| *revision >= oldest);
    }

    fn advance_all(&mut self, ctx: &mut Context<Self>) {
        for call in Vec::from_iter(self.jobs.keys().copied()) {
            self.advance(ctx, call);
        }
    }

    /// Finishes a job, or asks for what it still needs. Calling this too often does no harm.
    fn advance(&mut self, ctx: &mut Context<Self>, call: Call) {
        let Some(&job) = self.jobs.get(&call) else {
            return;
        };
        if ctx.now() >= job.began + GIVE_UP_AFTER {
            return self.finish(ctx, call, Response::Unavailable);
        }

        match job.request {
            Request::Read(user, document) => {
                let Some((text, token)) = job.fetched else {
                    return self.send_once(ctx, STORE, Message::Fetch { call, document });
                };
                let has_lease = self.lease_ends.is_some_and(|end| job.began < end);
                if !has_lease {
                    return self.renew_lease(ctx);
                }
                let revision = job.revision.unwrap_or(self.newest.max(token));
                self.jobs.insert(
                    call,
                    Job {
                        revision: Some(revision),
                        ..job
                    },
                );

                let lists = [List::Viewers(document), List::Editors(document)];
                match self.check(user, &lists, revision) {
                    Check::Allowed => self.finish(ctx, call, Response::Text(text)),
                    Check::Denied => self.finish(ctx, call, Response::Denied),
                    Check::Needs(lists) => self.look_up(ctx, lists, revision),
                }
            }
            Request::Edit(user, document, text) => {
                let Some(revision) = job.revision else {
                    if let Some(id) = job.question {
                        self.send_once(ctx, LEADER, Message::GetNewest { id });
                    }
                    return;
                };
                match self.check(user, &[List::Editors(document)], revision) {
                    Check::Allowed => {
                        let save = Message::Save {
                            call,
                            document,
                            text,
                            token: revision,
                        };
                        self.send_once(ctx, STORE, save);
                    }
                    Check::Denied => self.finish(ctx, call, Response::Denied),
                    Check::Needs(lists) => self.look_up(ctx, lists, revision),
                }
            }
            // Only the leader gets these.
            Request::Add(..) | Request::Remove(..) => {}
        }
    }

    /// Checks whether the user is in one of these lists, directly or through groups.
    fn check(&self, user: User, lists: &[List], revision: Revision) -> Check {
        let mut to_visit = lists.to_vec();
        let mut visited = BTreeSet::new();
        let mut missing = Vec::new();

        while let Some(list) = to_visit.pop() {
            if !visited.insert(list) {
                continue;
            }
            let Some(entries) = self.cache.get(&(revision, list)) else {
                missing.push(list);
                continue;
            };
            for entry in entries {
                match *entry {
                    Entry::User(named) if named == user => return Check::Allowed,
                    Entry::User(_) => {}
                    Entry::Group(group) => to_visit.push(List::Members(group)),
                }
            }
        }

        if missing.is_empty() {
            Check::Denied
        } else {
            Check::Needs(missing)
        }
    }

    fn look_up(&mut self, ctx: &mut Context<Self>, lists: Vec<List>, revision: Revision) {
        for list in lists {
            let revision = Some(revision);
            self.send_once(ctx, REPLICA, Message::Lookup { list, revision });
        }
    }

    /// Sends a message, unless the same one has been sent since the last tick.
    fn send_once(&mut self, ctx: &mut Context<Self>, to: NodeId, message: Message) {
        if self.retries.sent.insert(message.clone()) {
            ctx.send(to, message);
        }
    }

    fn finish(&mut self, ctx: &mut Context<Self>, call: Call, response: Response) {
        if self.jobs.remove(&call).is_some() {
            ctx.reply(call, response);
        }
    }

    fn keep_ticking(&mut self, ctx: &mut Context<Self>) {
        if !self.retries.is_ticking && !self.jobs.is_empty() {
            self.retries.is_ticking = true;
            ctx.set_timer(RETRY_AFTER, Tick);
        }
    }
}
