//! Viewstamped Replication on disk in fixed groups of three, with two-phase commit between groups.
//!
//! Everything but stale reads goes through a group's log, and then through a replicated queue, in which it waits for
//! earlier users of its keys. A transaction within one group is one entry. Any other is recorded by its client's home
//! group, whose primary locks the keys in the order of their groups, logs the outcome, releases the locks together
//! with the writes, and then answers. Nothing ever aborts: a new primary continues from the record. Checkpoints bound
//! the log, and a token is a log position.
//!
//! # Replacing a machine
//!
//! A replacement has forgotten what its predecessor stored and promised. While it rebuilds, it forwards calls, but
//! takes no part in replication and answers nothing from its own copy. It asks *both* partners for a report:
//!
//! 1. A partner first stores the replacement's incarnation, and from then on drops replication messages from earlier
//!    ones. A quorum is one node plus one message, so each quorum that a partner forms with the lost machine is either
//!    complete before its report, or never.
//! 2. Every quorum of the lost machine included a partner. So the higher of the two reported views covers its promises,
//!    and the better of the two logs, chosen as in a view change, holds everything that it helped to commit. The
//!    replacement takes both, and the more recent committed state, which keeps stale reads from missing settled values.
//! 3. If it would be that view's primary, it moves on to the next view: its predecessor may have used the same log
//!    positions for other entries.
//! 4. All this becomes durable in one sync, which ends the rebuild. After an earlier crash, it just asks again.
//!
//! A report names the incarnation that asked for it, so none from an earlier rebuild counts. It also tells the
//! replacement its sender's incarnation, so machines that were lost before stay shut out. Tickets begin with the
//! incarnation, so a replacement's calls are never confused with its predecessor's. Other late messages are harmless:
//! they are requests that may be repeated, or state facts that are committed.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::{Request, RequestId, Response, Step};

const CHECKPOINT_EVERY: usize = 32;
const TICK_MS: u64 = 100;
const PATIENCE_MS: u64 = 450;
const RETRY_MS: u64 = 250;

type Values = BTreeMap<String, Option<String>>;
type Ctx<'a> = Context<'a, Database>;

/// Names a call at one node. Later calls have higher tickets, even across restarts and replacements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ticket {
    incarnation: u32,
    /// How often this machine has started.
    life: u64,
    number: u64,
}

fn group_count(ctx: &Ctx) -> usize {
    (ctx.peers().len() + 1).div_ceil(3)
}

fn group_of(ctx: &Ctx, key: &str) -> usize {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    (hasher.finish() % group_count(ctx) as u64) as usize
}

fn members(ctx: &Ctx, group: usize) -> Vec<NodeId> {
    let end = (3 * group + 3).min(ctx.peers().len() + 1);
    (3 * group..end).map(NodeId::new).collect()
}

/// The other members of this node's group. With any one of them, it is a majority.
fn partners(ctx: &Ctx) -> Vec<NodeId> {
    let mut nodes = members(ctx, ctx.id().index() / 3);
    nodes.retain(|node| *node != ctx.id());
    nodes
}

fn add(value: Option<&String>, amount: i64) -> Option<String> {
    let old: i64 = value.map_or(Some(0), |text| text.parse().ok())?;
    Some(old.checked_add(amount)?.to_string())
}

/// A request on its way through a group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Job {
    origin: NodeId,
    ticket: Ticket,
    /// The origin's calls to this group with lower tickets are over.
    floor: Ticket,
    request: Request,
}

/// Which writes of one origin must not run anymore.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Window {
    floor: Ticket,
    done: BTreeSet<Ticket>,
}

impl Window {
    fn admit(&mut self, job: &Job) -> bool {
        self.floor = self.floor.max(job.floor);
        self.done.retain(|ticket| *ticket >= self.floor);
        job.ticket >= self.floor && self.done.insert(job.ticket)
    }
}

#[derive(Debug)]
struct Pending {
    call: Call,
    group: usize,
    job: Job,
}

fn step_keys(steps: &[Step]) -> Vec<String> {
    let keys = steps.iter().map(|step| match step {
        Step::Get(key)
        | Step::Put(key, _)
        | Step::Delete(key)
        | Step::Increment(key, _)
        | Step::Expect(key, _) => key.clone(),
    });
    keys.collect()
}

fn request_keys(request: &Request) -> Vec<String> {
    match request {
        Request::Get(key)
        | Request::Put(key, _)
        | Request::Delete(key)
        | Request::GetStale(key)
        | Request::SessionWrite(key, _)
        | Request::SessionRead(key, _)
        | Request::Swap(_, key, ..)
        | Request::Increment(_, key, _) => vec![key.clone()],
        Request::Transaction(_, steps) => step_keys(steps),
    }
}

fn by_group(ctx: &Ctx, keys: Vec<String>) -> BTreeMap<usize, Vec<String>> {
    let mut groups = BTreeMap::<usize, Vec<String>>::new();
    for key in keys {
        groups.entry(group_of(ctx, &key)).or_default().push(key);
    }
    groups
}

fn home(ctx: &Ctx, id: RequestId) -> usize {
    (id.0 % group_count(ctx) as u64) as usize
}

fn tell(ctx: &mut Ctx, group: usize, message: Message) {
    for node in members(ctx, group) {
        ctx.send(node, message.clone());
    }
}

fn tell_partner(ctx: &mut Ctx, to: NodeId, message: PartnerMessage) {
    ctx.send(to, Message::Partner(ctx.incarnation(), message));
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    response: Response,
    writes: Values,
}

fn evaluate(steps: &[Step], before: &Values) -> Outcome {
    let rejected = Outcome {
        response: Response::Rejected,
        writes: Values::new(),
    };
    let mut writes = Values::new();
    let mut results = Vec::new();
    for (step, key) in steps.iter().zip(step_keys(steps)) {
        let old = writes.get(&key).unwrap_or(&before[&key]).clone();
        let new = match step {
            Step::Expect(_, expected) if *expected != old => return rejected,
            Step::Get(_) | Step::Expect(..) => {
                results.push(old);
                continue;
            }
            Step::Put(_, value) => Some(value.clone()),
            Step::Delete(_) => None,
            Step::Increment(_, amount) => match add(old.as_ref(), *amount) {
                None => return rejected,
                sum => sum,
            },
        };
        results.push(new.clone());
        writes.insert(key, new);
    }
    Outcome {
        response: Response::Values(results),
        writes,
    }
}

/// A log entry.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    Run(Job),
    Lock(RequestId, Vec<String>),
    Release(RequestId, Values),
    Begin(RequestId, Vec<Step>),
    Decide(RequestId, Outcome),
    Finish(RequestId),
}

/// What the primary does after applying an entry.
enum Effect {
    Answer(NodeId, Ticket, Response),
    Locked(RequestId, Values),
    Released(RequestId),
    Drive(RequestId),
    Finished(RequestId, Response),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Record {
    steps: Vec<Step>,
    outcome: Option<Outcome>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Machine {
    applied: usize,
    table: BTreeMap<String, String>,
    clients: BTreeMap<u64, (u64, Response)>,
    windows: BTreeMap<NodeId, Window>,
    locks: BTreeMap<RequestId, Vec<String>>,
    /// `Run` and `Lock` commands that wait for keys, oldest first.
    queue: Vec<Command>,
    /// Each client's last transaction that has released its locks here.
    released: BTreeMap<u64, u64>,
    /// The transactions that this group coordinates.
    records: BTreeMap<RequestId, Record>,
}

impl Machine {
    fn set(&mut self, key: &str, value: Option<String>) {
        match value {
            Some(value) => self.table.insert(key.to_owned(), value),
            None => self.table.remove(key),
        };
    }

    fn write(&mut self, job: &Job, key: &str, value: Option<String>) {
        if self.windows.entry(job.origin).or_default().admit(job) {
            self.set(key, value);
        }
    }

    fn recall(&self, (client, number): RequestId) -> Option<Response> {
        let (last, response) = self.clients.get(&client)?;
        if number == *last {
            return Some(response.clone());
        }
        (number < *last).then_some(Response::Expired)
    }

    fn once(&mut self, id: RequestId, run: impl FnOnce(&mut Self) -> Response) -> Response {
        self.recall(id).unwrap_or_else(|| {
            let response = run(self);
            self.clients.insert(id.0, (id.1, response.clone()));
            response
        })
    }

    /// Answers a stale read, if this copy is recent enough.
    fn read_stale(&self, request: &Request) -> Option<Response> {
        let position = self.applied as u64;
        match request {
            Request::GetStale(key) => Some(Response::Value(self.table.get(key).cloned())),
            Request::SessionRead(key, token) if token.iter().all(|seen| *seen <= position) => Some(
                Response::ValueAndToken(self.table.get(key).cloned(), vec![position]),
            ),
            _ => None,
        }
    }

    fn execute(&mut self, job: &Job) -> Response {
        match &job.request {
            Request::Get(key) => Response::Value(self.table.get(key).cloned()),
            Request::Put(key, value) => {
                self.write(job, key, Some(value.clone()));
                Response::Done
            }
            Request::Delete(key) => {
                self.write(job, key, None);
                Response::Done
            }
            Request::SessionWrite(key, value) => {
                self.write(job, key, value.clone());
                Response::Token(vec![self.applied as u64])
            }
            Request::Swap(id, key, old, new) => self.once(*id, |machine| {
                if machine.table.get(key) != old.as_ref() {
                    return Response::Rejected;
                }
                machine.set(key, Some(new.clone()));
                Response::Done
            }),
            Request::Increment(id, key, amount) => self.once(*id, |machine| {
                let Some(sum) = add(machine.table.get(key), *amount) else {
                    return Response::Rejected;
                };
                machine.set(key, Some(sum.clone()));
                Response::Value(Some(sum))
            }),
            Request::Transaction(id, steps) => self.once(*id, |machine| {
                let outcome = evaluate(steps, &machine.values(&step_keys(steps)));
                for (key, value) in outcome.writes {
                    machine.set(&key, value);
                }
                outcome.response
            }),
            Request::GetStale(_) | Request::SessionRead(..) => unreachable!("never logged"),
        }
    }

    fn values(&self, keys: &[String]) -> Values {
        keys.iter()
            .map(|key| (key.clone(), self.table.get(key).cloned()))
            .collect()
    }

    fn has_released(&self, id: RequestId) -> bool {
        self.released.get(&id.0).is_some_and(|last| id.1 <= *last)
    }

    fn apply(&mut self, command: Command) -> Vec<Effect> {
        self.applied += 1;
        let mut effects = Vec::new();
        match command {
            Command::Lock(id, _) if self.has_released(id) || self.locks.contains_key(&id) => {}
            Command::Run(_) | Command::Lock(..) => {
                if !self.queue.contains(&command) {
                    self.queue.push(command);
                }
            }
            Command::Release(id, writes) => {
                if self.locks.remove(&id).is_some() {
                    self.released.insert(id.0, id.1);
                    for (key, value) in writes {
                        self.set(&key, value);
                    }
                }
                effects.push(Effect::Released(id));
            }
            Command::Begin(id, steps) => match self.recall(id) {
                Some(response) => effects.push(Effect::Finished(id, response)),
                None => {
                    self.records.entry(id).or_insert(Record {
                        steps,
                        outcome: None,
                    });
                    effects.push(Effect::Drive(id));
                }
            },
            Command::Decide(id, outcome) => {
                if let Some(record) = self.records.get_mut(&id) {
                    record.outcome.get_or_insert(outcome);
                    effects.push(Effect::Drive(id));
                }
            }
            Command::Finish(id) => {
                if let Some(outcome) = self.records.remove(&id).and_then(|record| record.outcome) {
                    effects.push(Effect::Finished(id, self.once(id, |_| outcome.response)));
                }
            }
        }
        self.run_queue(&mut effects);
        effects
    }

    /// Runs each waiting command whose keys are neither locked nor wanted by an earlier one.
    fn run_queue(&mut self, effects: &mut Vec<Effect>) {
        let mut busy: BTreeSet<String> = self.locks.values().flatten().cloned().collect();
        for command in std::mem::take(&mut self.queue) {
            let keys = match &command {
                Command::Run(job) => request_keys(&job.request),
                Command::Lock(_, keys) => keys.clone(),
                _ => continue,
            };
            if keys.iter().any(|key| busy.contains(key)) {
                busy.extend(keys);
                self.queue.push(command);
            } else if let Command::Run(job) = command {
                effects.push(Effect::Answer(job.origin, job.ticket, self.execute(&job)));
            } else if let Command::Lock(id, held) = command {
                effects.push(Effect::Locked(id, self.values(&held)));
                self.locks.insert(id, held);
                busy.extend(keys);
            }
        }
    }
}

/// A replica's whole log: its committed state, and the entries after that.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Image {
    machine: Machine,
    tail: Vec<Command>,
}

impl Image {
    fn end(&self) -> usize {
        self.machine.applied + self.tail.len()
    }
}

/// What a replica tells a partner that is rebuilding.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Report {
    view: usize,
    normal: usize,
    image: Box<Image>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Submit(Job),
    Answer(Ticket, Response),
    Lock(RequestId, Vec<String>),
    Locked(RequestId, Values),
    Release(RequestId, Values),
    Released(RequestId),
    /// A message between partners, with its sender's incarnation.
    Partner(u32, PartnerMessage),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum PartnerMessage {
    View(usize, Replication),
    Recover,
    /// Answers the `Recover` of the given incarnation.
    Report(u32, Report),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Replication {
    Prepare {
        after: usize,
        commands: Vec<Command>,
        commit: usize,
    },
    PrepareOk(usize),
    /// Asks for the entries after a position, or for everything.
    GetState(Option<usize>),
    NewState(Box<Image>),
    StartViewChange,
    DoViewChange {
        normal: usize,
        image: Box<Image>,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Tick,
    Suspect,
    Retry(Ticket),
    Recover,
}

/// What a primary knows about a transaction beyond its record. Its successor can ask again.
#[derive(Debug, Default)]
struct Progress {
    callers: BTreeSet<(NodeId, Ticket)>,
    values: Values,
    locked: BTreeSet<usize>,
    released: BTreeSet<usize>,
}

#[derive(Debug, Default)]
pub struct Database {
    view: usize,
    /// The last view whose log this node has taken over.
    normal: usize,
    /// The position of the checkpoint, which `log` continues.
    base: usize,
    log: Vec<Command>,
    machine: Machine,
    progress: BTreeMap<RequestId, Progress>,
    ticket: Ticket,
    pending: BTreeMap<Ticket, Pending>,
    /// The highest incarnation heard from each partner that has been replaced.
    incarnations: BTreeMap<NodeId, u32>,
    /// The reports so far, while this machine is rebuilding.
    rebuild: Option<BTreeMap<NodeId, Report>>,
}

/// The called node's part.
impl Database {
    fn begin_life(&mut self, ctx: &mut Ctx) {
        let life = ctx.disk().read::<u64>("life").unwrap_or(0) + 1;
        ctx.disk().write("life", &life);
        ctx.disk().sync();
        self.ticket = Ticket {
            incarnation: ctx.incarnation(),
            life,
            number: 0,
        };
    }

    fn open(&mut self, ctx: &mut Ctx, call: Call, group: usize, request: Request) {
        self.ticket.number += 1;
        let ticket = self.ticket;
        let oldest = self.pending.values().find(|open| {
            open.group == group && !matches!(open.job.request, Request::SessionRead(..))
        });
        let floor = oldest.map_or(ticket, |open| open.job.ticket);
        let job = Job {
            origin: ctx.id(),
            ticket,
            floor,
            request,
        };
        self.pending.insert(ticket, Pending { call, group, job });
        self.submit(ctx, ticket);
    }

    /// Offers a call to every member of its group, beginning with this node.
    fn submit(&mut self, ctx: &mut Ctx, ticket: Ticket) {
        let Some(pending) = self.pending.get(&ticket) else {
            return;
        };
        let (nodes, job) = (members(ctx, pending.group), pending.job.clone());
        if nodes.contains(&ctx.id()) {
            self.serve(ctx, job.clone());
        }
        if self.pending.contains_key(&ticket) {
            for node in nodes {
                if node != ctx.id() {
                    ctx.send(node, Message::Submit(job.clone()));
                }
            }
            ctx.set_timer(ms(RETRY_MS), Timer::Retry(ticket));
        }
    }

    fn answer(&mut self, ctx: &mut Ctx, origin: NodeId, ticket: Ticket, response: Response) {
        if origin != ctx.id() {
            ctx.send(origin, Message::Answer(ticket, response));
        } else if let Some(pending) = self.pending.remove(&ticket) {
            ctx.cancel_timer(Timer::Retry(ticket));
            ctx.reply(pending.call, response);
        }
    }
}

/// Requests and two-phase commit.
impl Database {
    fn serve(&mut self, ctx: &mut Ctx, job: Job) {
        if self.is_rebuilding() {
            return;
        }
        if let Some(response) = self.machine.read_stale(&job.request) {
            return self.answer(ctx, job.origin, job.ticket, response);
        }
        if !self.leads(ctx) {
            return;
        }
        match &job.request {
            Request::SessionRead(..) => {}
            Request::Transaction(id, steps) if by_group(ctx, step_keys(steps)).len() > 1 => {
                if let Some(response) = self.machine.recall(*id) {
                    return self.answer(ctx, job.origin, job.ticket, response);
                }
                let progress = self.progress.entry(*id).or_default();
                progress.callers.insert((job.origin, job.ticket));
                if !self.machine.records.contains_key(id) {
                    self.propose(ctx, Command::Begin(*id, steps.clone()));
                }
            }
            _ => self.propose(ctx, Command::Run(job)),
        }
    }

    /// Takes, or repeats, a transaction's next step.
    fn drive(&mut self, ctx: &mut Ctx, id: RequestId) {
        let Some(record) = self.machine.records.get(&id) else {
            return;
        };
        let progress = self.progress.entry(id).or_default();
        let mut groups = by_group(ctx, step_keys(&record.steps));
        if let Some(outcome) = &record.outcome {
            groups.retain(|group, _| !progress.released.contains(group));
            if groups.is_empty() {
                return self.propose(ctx, Command::Finish(id));
            }
            return Self::release(ctx, id, &groups, outcome);
        }
        let mut missing = groups
            .iter()
            .filter(|(group, _)| !progress.locked.contains(group));
        if let Some((group, keys)) = missing.next() {
            tell(ctx, *group, Message::Lock(id, keys.clone()));
        } else {
            let outcome = evaluate(&record.steps, &progress.values);
            self.propose(ctx, Command::Decide(id, outcome));
        }
    }

    fn release(
        ctx: &mut Ctx,
        id: RequestId,
        groups: &BTreeMap<usize, Vec<String>>,
        outcome: &Outcome,
    ) {
        for (group, keys) in groups {
            let mut writes = outcome.writes.clone();
            writes.retain(|key, _| keys.contains(key));
            tell(ctx, *group, Message::Release(id, writes));
        }
    }

    fn perform(&mut self, ctx: &mut Ctx, effect: Effect) {
        match effect {
            Effect::Answer(origin, ticket, response) => self.answer(ctx, origin, ticket, response),
            Effect::Locked(id, values) => tell(ctx, home(ctx, id), Message::Locked(id, values)),
            Effect::Released(id) => tell(ctx, home(ctx, id), Message::Released(id)),
            Effect::Drive(id) => self.drive(ctx, id),
            Effect::Finished(id, response) => {
                for (origin, ticket) in self.progress.remove(&id).unwrap_or_default().callers {
                    self.answer(ctx, origin, ticket, response.clone());
                }
            }
        }
    }
}

/// Viewstamped Replication.
impl Database {
    fn primary(&self, ctx: &Ctx) -> NodeId {
        let nodes = members(ctx, ctx.id().index() / 3);
        nodes[self.view % nodes.len()]
    }

    fn leads(&self, ctx: &Ctx) -> bool {
        !self.is_rebuilding() && self.normal == self.view && self.primary(ctx) == ctx.id()
    }

    fn end(&self) -> usize {
        self.base + self.log.len()
    }

    fn tail(&self) -> &[Command] {
        &self.log[self.machine.applied - self.base..]
    }

    fn image(&self) -> Box<Image> {
        Box::new(Image {
            machine: self.machine.clone(),
            tail: self.tail().to_vec(),
        })
    }

    fn send(&self, ctx: &mut Ctx, to: NodeId, message: Replication) {
        tell_partner(ctx, to, PartnerMessage::View(self.view, message));
    }

    fn prepare(&self, ctx: &mut Ctx, to: NodeId, after: usize) {
        let commands = self.log[after - self.base..].to_vec();
        let message = Replication::Prepare {
            after,
            commands,
            commit: self.machine.applied,
        };
        self.send(ctx, to, message);
    }

    fn propose(&mut self, ctx: &mut Ctx, command: Command) {
        if self.tail().contains(&command) || self.machine.queue.contains(&command) {
            return;
        }
        ctx.disk().append("log", &command);
        self.log.push(command);
        ctx.disk().sync();
        for node in partners(ctx) {
            self.prepare(ctx, node, self.end() - 1);
        }
        if ctx.peers().is_empty() {
            self.commit(ctx, self.end());
        }
    }

    fn apply_until(&mut self, position: usize) -> Vec<Effect> {
        let mut effects = Vec::new();
        while self.machine.applied < position {
            let command = self.tail()[0].clone();
            effects.extend(self.machine.apply(command));
        }
        effects
    }

    fn commit(&mut self, ctx: &mut Ctx, position: usize) {
        let position = position.min(self.end());
        if position <= self.machine.applied {
            return;
        }
        let effects = self.apply_until(position);
        if position - self.base >= CHECKPOINT_EVERY {
            self.checkpoint(ctx);
        }
        ctx.disk().write("commit", &position);
        ctx.disk().sync();
        if self.leads(ctx) {
            for effect in effects {
                self.perform(ctx, effect);
            }
        }
    }

    /// Replaces the applied entries with the machine. The caller syncs.
    fn checkpoint(&mut self, ctx: &mut Ctx) {
        self.log = self.tail().to_vec();
        self.base = self.machine.applied;
        ctx.disk().write("checkpoint", &self.machine);
        ctx.disk().write("log", &self.log);
    }

    fn save_view(&self, ctx: &mut Ctx) {
        ctx.disk().write("view", &(self.view, self.normal));
        ctx.disk().sync();
    }

    /// Replaces the log, without undoing anything that was applied here. The caller syncs.
    fn install(&mut self, ctx: &mut Ctx, image: Image) {
        let known = self.machine.applied.saturating_sub(image.machine.applied);
        if known == 0 {
            self.machine = image.machine;
        }
        self.base = self.machine.applied;
        self.log = image.tail.into_iter().skip(known).collect();
        self.checkpoint(ctx);
    }

    /// Takes over the current view's log.
    fn adopt(&mut self, ctx: &mut Ctx, image: Image) {
        self.install(ctx, image);
        self.normal = self.view;
        self.save_view(ctx);
    }

    fn start_timers(ctx: &mut Ctx) {
        ctx.set_timer(ms(TICK_MS), Timer::Tick);
        ctx.set_timer(ms(PATIENCE_MS), Timer::Suspect);
    }

    fn enter(&mut self, ctx: &mut Ctx, view: usize) {
        self.view = view;
        self.progress.clear();
        self.save_view(ctx);
        ctx.set_timer(ms(PATIENCE_MS), Timer::Suspect);
    }

    fn announce(&self, ctx: &mut Ctx) {
        for node in partners(ctx) {
            let message = if node == self.primary(ctx) {
                Replication::DoViewChange {
                    normal: self.normal,
                    image: self.image(),
                }
            } else {
                Replication::StartViewChange
            };
            self.send(ctx, node, message);
        }
    }

    fn on_replication(&mut self, ctx: &mut Ctx, from: NodeId, view: usize, message: Replication) {
        if view < self.view {
            return;
        }
        let newer = view > self.view;
        if newer {
            self.enter(ctx, view);
        }
        match message {
            Replication::Prepare {
                after,
                commands,
                commit,
            } => {
                ctx.set_timer(ms(PATIENCE_MS), Timer::Suspect);
                if self.normal < view {
                    return self.send(ctx, from, Replication::GetState(None));
                }
                let Some(known) = self.end().checked_sub(after) else {
                    return self.send(ctx, from, Replication::GetState(Some(self.end())));
                };
                if commands.len() > known {
                    for command in commands.into_iter().skip(known) {
                        ctx.disk().append("log", &command);
                        self.log.push(command);
                    }
                    ctx.disk().sync();
                }
                self.commit(ctx, commit);
                self.send(ctx, from, Replication::PrepareOk(self.end()));
            }
            Replication::PrepareOk(position) => self.commit(ctx, position),
            Replication::GetState(Some(after)) if (self.base..=self.end()).contains(&after) => {
                self.prepare(ctx, from, after);
            }
            Replication::GetState(_) => self.send(ctx, from, Replication::NewState(self.image())),
            Replication::NewState(image) => {
                ctx.set_timer(ms(PATIENCE_MS), Timer::Suspect);
                if self.normal < view || image.end() > self.end() {
                    self.adopt(ctx, *image);
                }
                self.send(ctx, from, Replication::PrepareOk(self.end()));
            }
            Replication::StartViewChange if newer => self.announce(ctx),
            Replication::DoViewChange { normal, image } if self.normal < view => {
                let better = (normal, image.end()) > (self.normal, self.end());
                let best = if better { image } else { self.image() };
                self.adopt(ctx, *best);
                for node in partners(ctx) {
                    self.send(ctx, node, Replication::NewState(self.image()));
                }
            }
            Replication::StartViewChange | Replication::DoViewChange { .. } => {}
        }
    }
}

/// Replacing a machine.
impl Database {
    /// Whether a message is from a partner's latest known machine. A new one is remembered durably.
    fn admit_sender(&mut self, ctx: &mut Ctx, from: NodeId, incarnation: u32) -> bool {
        let latest = self.incarnations.get(&from).copied().unwrap_or(0);
        if incarnation > latest {
            self.incarnations.insert(from, incarnation);
            ctx.disk().write("incarnations", &self.incarnations);
            ctx.disk().sync();
        }
        incarnation >= latest
    }

    fn on_partner(
        &mut self,
        ctx: &mut Ctx,
        from: NodeId,
        incarnation: u32,
        message: PartnerMessage,
    ) {
        if !self.admit_sender(ctx, from, incarnation) {
            return;
        }
        match message {
            PartnerMessage::Report(asker, report) => {
                if asker == ctx.incarnation() {
                    self.on_report(ctx, from, report);
                }
            }
            _ if self.is_rebuilding() => {}
            PartnerMessage::View(view, message) => self.on_replication(ctx, from, view, message),
            PartnerMessage::Recover => {
                let report = Report {
                    view: self.view,
                    normal: self.normal,
                    image: self.image(),
                };
                tell_partner(ctx, from, PartnerMessage::Report(incarnation, report));
            }
        }
    }

    fn request_reports(&self, ctx: &mut Ctx) {
        let Some(reports) = &self.rebuild else {
            return;
        };
        for node in partners(ctx) {
            if !reports.contains_key(&node) {
                tell_partner(ctx, node, PartnerMessage::Recover);
            }
        }
        ctx.set_timer(ms(RETRY_MS), Timer::Recover);
    }

    fn on_report(&mut self, ctx: &mut Ctx, from: NodeId, report: Report) {
        if let Some(reports) = &mut self.rebuild {
            reports.insert(from, report);
        }
        let needed = partners(ctx).len();
        if let Some(reports) = self.rebuild.take_if(|reports| reports.len() == needed) {
            self.finish_rebuild(ctx, reports.into_values().collect());
        }
    }

    fn finish_rebuild(&mut self, ctx: &mut Ctx, mut reports: Vec<Report>) {
        // The best log comes last. Of the other one, only what is committed remains.
        reports.sort_by_key(|report| (report.normal, report.image.end()));
        for report in reports {
            self.view = self.view.max(report.view);
            self.normal = report.normal;
            self.install(ctx, *report.image);
        }
        // The lost machine may have led this view, and no view may have two primaries.
        if self.primary(ctx) == ctx.id() {
            self.view += 1;
        }
        ctx.disk().write("rebuilt", &true);
        self.save_view(ctx);
        Self::start_timers(ctx);
    }
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.begin_life(ctx);
        self.incarnations = ctx.disk().read("incarnations").unwrap_or_default();
        if ctx.incarnation() > 0 && !ctx.disk().read::<bool>("rebuilt").unwrap_or(false) {
            self.rebuild = Some(BTreeMap::new());
            return self.request_reports(ctx);
        }
        (self.view, self.normal) = ctx.disk().read("view").unwrap_or_default();
        self.machine = ctx.disk().read("checkpoint").unwrap_or_default();
        self.base = self.machine.applied;
        self.log = ctx.disk().read_from("log", 0);
        self.apply_until(ctx.disk().read("commit").unwrap_or(0));
        if ctx.peers().is_empty() {
            return self.commit(ctx, self.end());
        }
        Self::start_timers(ctx);
    }

    fn is_rebuilding(&self) -> bool {
        self.rebuild.is_some()
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let groups: Vec<usize> = by_group(ctx, request_keys(&request)).into_keys().collect();
        let group = match &request {
            Request::Transaction(id, _) if groups.len() != 1 => home(ctx, *id),
            _ => groups[0],
        };
        self.open(ctx, call, group, request);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Submit(job) => self.serve(ctx, job),
            Message::Answer(ticket, response) => self.answer(ctx, ctx.id(), ticket, response),
            Message::Partner(incarnation, message) => {
                self.on_partner(ctx, from, incarnation, message)
            }
            _ if !self.leads(ctx) => {}
            Message::Lock(id, keys) => {
                if self.machine.locks.contains_key(&id) {
                    self.perform(ctx, Effect::Locked(id, self.machine.values(&keys)));
                } else if !self.machine.has_released(id) {
                    self.propose(ctx, Command::Lock(id, keys));
                }
            }
            Message::Release(id, writes) => {
                if self.machine.has_released(id) {
                    self.perform(ctx, Effect::Released(id));
                } else {
                    self.propose(ctx, Command::Release(id, writes));
                }
            }
            Message::Locked(id, values) => {
                let Some(progress) = self.progress.get_mut(&id) else {
                    return;
                };
                if progress.locked.insert(from.index() / 3) {
                    progress.values.extend(values);
                    self.drive(ctx, id);
                }
            }
            Message::Released(id) => {
                let Some(progress) = self.progress.get_mut(&id) else {
                    return;
                };
                if progress.released.insert(from.index() / 3)
                    && progress.released.is_superset(&progress.locked)
                {
                    self.drive(ctx, id);
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Tick => {
                ctx.set_timer(ms(TICK_MS), Timer::Tick);
                if self.leads(ctx) {
                    for node in partners(ctx) {
                        self.prepare(ctx, node, self.end());
                    }
                    let ids: Vec<RequestId> = self.machine.records.keys().copied().collect();
                    for id in ids {
                        self.drive(ctx, id);
                    }
                } else if self.normal < self.view {
                    self.announce(ctx);
                }
            }
            Timer::Suspect => {
                if !self.leads(ctx) {
                    self.enter(ctx, self.view + 1);
                    self.announce(ctx);
                }
            }
            Timer::Retry(ticket) => self.submit(ctx, ticket),
            Timer::Recover => self.request_reports(ctx),
        }
    }
}
