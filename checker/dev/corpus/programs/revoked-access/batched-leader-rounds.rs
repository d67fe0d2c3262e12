//! A gateway that needs no tokens and no leases, because it asks the leader in batches.
//!
//! While there are calls, a round starts every 60 ms with one `GetNewest` for all that are waiting.
//! An edit uses a round that started after the edit arrived, and a read one that started after its
//! text arrived. The gateway then loads a snapshot of all eight lists at that round's revision,
//! unless it has it already. Round numbers begin with a count of restarts, which is kept on disk.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use simulator::{Call, Context, Node, NodeId, Time, ms};

pub mod api;

use api::{
    Document, Entry, Group, LEADER, List, Message, REPLICA, Request, Response, Revision, STORE,
    Text, User,
};

/// The time between rounds, and between retries. It allows 17 rounds in a second.
const ROUND_EVERY: Duration = ms(60);
/// How long the gateway works on a call before it responds with `Unavailable`.
const GIVE_UP_AFTER: Duration = ms(850);

const ALL_LISTS: [List; 8] = [
    List::Viewers(Document::Plan),
    List::Viewers(Document::Budget),
    List::Editors(Document::Plan),
    List::Editors(Document::Budget),
    List::Members(Group::Team),
    List::Members(Group::Staff),
    List::Members(Group::Sales),
    List::Members(Group::Legal),
];

/// The lists of one revision that have arrived so far.
#[derive(Debug, Default)]
struct Snapshot(BTreeMap<List, Vec<Entry>>);

impl Snapshot {
    fn is_complete(&self) -> bool {
        self.0.len() == ALL_LISTS.len()
    }

    fn contains(&self, list: List, user: User) -> bool {
        let mut to_visit = vec![list];
        let mut visited = BTreeSet::new();
        while let Some(list) = to_visit.pop() {
            if !visited.insert(list) {
                continue;
            }
            for entry in &self.0[&list] {
                match *entry {
                    Entry::User(named) if named == user => return true,
                    Entry::User(_) => {}
                    Entry::Group(group) => to_visit.push(List::Members(group)),
                }
            }
        }
        false
    }

    fn allows(&self, job: &Job) -> bool {
        self.contains(List::Editors(job.document), job.user)
            || (!job.is_edit && self.contains(List::Viewers(job.document), job.user))
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Stage {
    /// Needs its text before it can join a round.
    Fetching,
    /// Needs the result of this round or a later one.
    Waiting(u64),
    /// Needs the snapshot of this revision.
    Checking(Revision),
    /// An edit that has been allowed.
    Saving,
}

#[derive(Clone, Copy, Debug)]
struct Job {
    user: User,
    document: Document,
    is_edit: bool,
    /// The text to save, or the one that was fetched.
    text: Option<Text>,
    deadline: Time,
    stage: Stage,
}

impl Job {
    /// Sends the message that the job needs the store to answer, if there is one.
    fn ask_store(&self, ctx: &mut Context<Gateway>, call: Call) {
        let document = self.document;
        match (self.text, self.stage) {
            (None, _) => ctx.send(STORE, Message::Fetch { call, document }),
            (Some(text), Stage::Saving) => {
                ctx.send(
                    STORE,
                    Message::Save {
                        call,
                        document,
                        text,
                        token: 0,
                    },
                );
            }
            _ => {}
        }
    }
}

/// Fires every [`ROUND_EVERY`] while there are jobs.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

/// A gateway.
#[derive(Debug, Default)]
pub struct Gateway {
    jobs: BTreeMap<Call, Job>,
    snapshots: BTreeMap<Revision, Snapshot>,
    /// Higher than the number of every round so far, even before a restart.
    next_round: u64,
    is_ticking: bool,
}

impl Node for Gateway {
    type Message = Message;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        let starts: u64 = ctx.disk().read("starts").unwrap_or(0);
        ctx.disk().write("starts", &(starts + 1));
        ctx.disk().sync();
        self.next_round = starts << 40;
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let (user, document, text) = match request {
            Request::Read(user, document) => (user, document, None),
            Request::Edit(user, document, text) => (user, document, Some(text)),
            Request::Add(..) | Request::Remove(..) => return,
        };
        let stage = match text {
            Some(_) => Stage::Waiting(self.next_round),
            None => Stage::Fetching,
        };
        let job = Job {
            user,
            document,
            is_edit: text.is_some(),
            text,
            deadline: ctx.now() + GIVE_UP_AFTER,
            stage,
        };
        job.ask_store(ctx, call);
        self.jobs.insert(call, job);
        self.keep_ticking(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        match message {
            Message::Fetched { call, text, .. } => {
                if let Some(job) = self.jobs.get_mut(&call).filter(|job| job.text.is_none()) {
                    job.text = Some(text);
                    job.stage = Stage::Waiting(self.next_round);
                }
            }
            Message::Newest { id, revision } => self.end_round(ctx, id, revision),
            Message::Found {
                list,
                revision,
                entries,
            } => {
                if let Some(snapshot) = self.snapshots.get_mut(&revision) {
                    snapshot.0.insert(list, entries);
                }
            }
            Message::Saved { call } => self.finish(ctx, call, Response::Edited),
            _ => {}
        }
        self.decide(ctx);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Tick) {
        self.is_ticking = false;
        let mut needs_round = false;
        let mut in_use = BTreeSet::new();
        for (call, job) in self.jobs.clone() {
            if ctx.now() >= job.deadline {
                self.finish(ctx, call, Response::Unavailable);
                continue;
            }
            job.ask_store(ctx, call);
            needs_round |= matches!(job.stage, Stage::Waiting(_));
            if let Stage::Checking(revision) = job.stage {
                in_use.insert(revision);
            }
        }

        let last = self.snapshots.keys().next_back().copied();
        self.snapshots
            .retain(|revision, _| in_use.contains(revision) || Some(*revision) == last);
        for revision in in_use {
            self.load(ctx, revision);
        }
        if needs_round {
            let id = self.next_round;
            self.next_round += 1;
            ctx.send(LEADER, Message::GetNewest { id });
        }
        self.keep_ticking(ctx);
    }
}

impl Gateway {
    /// Gives a round's revision to the jobs that were waiting when it started.
    fn end_round(&mut self, ctx: &mut Context<Self>, round: u64, revision: Revision) {
        let mut is_needed = false;
        for job in self.jobs.values_mut() {
            if matches!(job.stage, Stage::Waiting(first) if first <= round) {
                job.stage = Stage::Checking(revision);
                is_needed = true;
            }
        }
        if is_needed {
            self.load(ctx, revision);
        }
    }

    /// Looks up the lists that a snapshot still lacks.
    fn load(&mut self, ctx: &mut Context<Self>, revision: Revision) {
        let snapshot = self.snapshots.entry(revision).or_default();
        for list in ALL_LISTS {
            if !snapshot.0.contains_key(&list) {
                let revision = Some(revision);
                ctx.send(REPLICA, Message::Lookup { list, revision });
            }
        }
    }

    /// Decides every job whose snapshot is complete.
    fn decide(&mut self, ctx: &mut Context<Self>) {
        for (call, mut job) in self.jobs.clone() {
            let (Stage::Checking(revision), Some(text)) = (job.stage, job.text) else {
                continue;
            };
            let Some(snapshot) = self.snapshots.get(&revision).filter(|s| s.is_complete()) else {
                continue;
            };
            if !snapshot.allows(&job) {
                self.finish(ctx, call, Response::Denied);
            } else if job.is_edit {
                job.stage = Stage::Saving;
                job.ask_store(ctx, call);
                self.jobs.insert(call, job);
            } else {
                self.finish(ctx, call, Response::Text(text));
            }
        }
    }

    fn finish(&mut self, ctx: &mut Context<Self>, call: Call, response: Response) {
        if self.jobs.remove(&call).is_some() {
            ctx.reply(call, response);
        }
    }

    fn keep_ticking(&mut self, ctx: &mut Context<Self>) {
        if !self.is_ticking && !self.jobs.is_empty() {
            self.is_ticking = true;
            ctx.set_timer(ROUND_EVERY, Tick);
        }
    }
}
