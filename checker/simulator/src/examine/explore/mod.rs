//! The exhaustive part of the search: a breadth-first search through every order of events, within a scope.
//!
//! A state is a run in progress ([`World`]). A step lets one of the pending events happen, or one of the faults that
//! the budget still allows. Equal states are visited once. Messages and timers may be as late as they like but are
//! never early, so every path of steps is also a run of the simulator in which some messages are delayed. A failure is
//! reported and replayed as the plan of that run.
//!
//! With an external model checker, paths would have to be translated and could change their
//! meaning.
//!
//! States are identified by a 64-bit hash. Two reductions save work, and tests compare each with
//! the full search:
//!
//! - If the check looks only at what clients saw, messages that would change nothing stay
//!   undelivered. If delivering such a message could leave a run stuck, the exploration restarts
//!   without this reduction.
//! - Independent steps are taken in only one order, unless a node reads its clock.

mod effects;
mod progress;
mod realize;
mod steps;
#[cfg(test)]
mod tests;
mod walk;

use std::collections::{HashMap, HashSet, VecDeque};
use std::rc::Rc;

use self::effects::{Effect, Effects};
use self::progress::{Progress, ignore, settle};
use self::realize::realize;
use self::steps::{Step, crashes_within, is_loopback, steps, take};
pub(crate) use self::walk::walk;
use super::experiment::{Explorable, Failure, Input, Watch, classify};
use super::inquiry::{Ending, Found, Inquiry, Stop};
use crate::NodeId;
use crate::basics::memory;
use crate::basics::panics::catch;
use crate::examine::scope::Scope;
use crate::history::FixedState;
use crate::record::{Extent, Run};
use crate::world::{Copying, Pending, Place, State, Status, World};

/// Runs `step` on the world, and returns the failure if it panics.
fn attempt(suite: &str, world: &mut World, step: impl FnOnce(&mut World)) -> Option<Failure> {
    let caught = catch(|| step(&mut *world)).err()?;
    Some(classify(caught, world.nodes.inside().is_some(), suite))
}

/// A set of hashes that are already well mixed.
type Seen = HashSet<u64, FixedState>;

/// The part of the memory limit that is reserved for everything except states, in bytes.
const RESERVE: usize = 200 << 20;

/// A thorough exploration gets this many times the states of its scope, so that a design with many states can finish.
const ROOM: u64 = 8;

/// The number of all states that are not expanded further.
const ENDED: u32 = u32::MAX;

/// How a state was reached: the previous state, and the step from there.
#[derive(Clone, Copy)]
struct Origin {
    parent: u32,
    step: Step,
}

/// The result of exploring one workload.
enum Outcome {
    /// There was no failure, as far as the exploration went.
    Clean(Extent),
    /// This path leads to a failure.
    Failed(Vec<Step>, Failure),
}

/// Explores the scenario within its scope, if it has one.
pub(crate) fn explore(inquiry: &mut Inquiry<'_>) -> Ending {
    let experiment = inquiry.experiment;
    let Some(explorable) = experiment.explorable() else {
        return Ok(());
    };
    let explorable = &*explorable;
    let mut scope = explorable.scope();
    if inquiry.is_thorough {
        scope.states = scope.states.saturating_mul(ROOM);
    }
    for number in 1..=scope.workloads {
        let input = workload(inquiry, &scope, number);
        let before = inquiry.effort.explored;
        let mut explorer = Explorer::new(explorable, scope, &input, inquiry);
        let mut outcome = explorer.run();
        if explorer.was_misjudged {
            // Some runs are judged by more than the first one.
            explorer.inquiry.effort.explored = None;
            explorer = Explorer {
                judged_by: JudgedBy::Everything,
                ..Explorer::new(explorable, scope, &input, explorer.inquiry)
            };
            outcome = explorer.run();
        }
        if matches!(outcome, Outcome::Clean(Extent::Everything)) && explorer.activity.is_stalled() {
            // A node that counts ticks spends the scope's timeouts long before its own timeout is over.
            explorer.inquiry.effort.explored = before;
            explorer = Explorer {
                judged_by: JudgedBy::Everything,
                joins_ticks: true,
                ..Explorer::new(explorable, scope, &input, explorer.inquiry)
            };
            outcome = explorer.run();
            if let Outcome::Clean(extent) = outcome
                && (extent != Extent::Everything || explorer.activity.is_stalled())
            {
                explorer.inquiry.note_extent(Extent::Inconclusive);
                return Ok(());
            }
        }
        match outcome {
            Outcome::Clean(Extent::Everything) => {}
            Outcome::Clean(_) => return Ok(()),
            Outcome::Failed(path, failure) => {
                let state = explorer.inquiry.explored().states;
                return Err(Stop::Failed(Box::new(Found {
                    run: Run::Explored { state },
                    input: realize(explorable, explorer.suite(), &input, &path),
                    failure,
                    is_charted: false,
                })));
            }
        }
    }
    Ok(())
}

/// Returns the input whose orders are explored. All of its clients start at once.
fn workload(inquiry: &Inquiry<'_>, scope: &Scope, number: u64) -> Input {
    let mut input = inquiry.smallest(number);
    if let Some(size) = scope.operations {
        let seed = inquiry.salt.seed(200 + number);
        input.operations = inquiry.experiment.draw(size, seed);
    }
    for operation in &mut input.operations {
        operation.at = crate::Time::ZERO;
    }
    input
}

/// What the check of a run inspects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum JudgedBy {
    /// Only the requests and answers of clients. Events that are still pending at the end make no difference.
    History,
    /// More than that, such as nodes or later events.
    Everything,
}

/// Finds out what runs are judged by, as far as one run can show.
fn judged_by(explorable: &dyn Explorable, input: &Input) -> JudgedBy {
    let mut world = explorable.world(input, Watch::default());
    let started = attempt("", &mut world, |world| explorable.start(world, input));
    match started {
        Some(_) => JudgedBy::Everything,
        None => judge(explorable, world).2,
    }
}

/// Plays a run to its end and judges it. Also returns what it was judged by.
fn judge(
    explorable: &dyn Explorable,
    world: Box<World>,
) -> (Box<World>, Option<Failure>, JudgedBy) {
    let (world, failure) = explorable.conclude(world);
    let judged_by = match world.inspected.get() {
        true => JudgedBy::Everything,
        false => JudgedBy::History,
    };
    (world, failure, judged_by)
}

struct Explorer<'a, 'b, 'c> {
    explorable: &'a dyn Explorable,
    copying: Copying,
    scope: Scope,
    input: &'a Input,
    inquiry: &'b mut Inquiry<'c>,
    /// The number of every state by its hash, or [`ENDED`] for states in which all calls have ended.
    seen: HashMap<u64, u32, FixedState>,
    origins: Vec<Origin>,
    /// States that have not been expanded yet.
    frontier: VecDeque<Waiting>,
    judged_by: JudgedBy,
    /// Whether `judged_by` turned out to be wrong or insufficient.
    was_misjudged: bool,
    /// Whether a step has led to a different state than the one being expanded.
    has_moved: bool,
    /// The unexpanded states that were reached from the current one.
    reached: Vec<u32>,
    none_idle: Rc<[u64]>,
    /// Whether a step has led to a state that was already expanded.
    has_returned: bool,
    effects: Effects,
    /// What clients saw in runs that were already judged. Used if nothing else counts.
    judged: Seen,
    activity: Activity,
    /// Whether timers that make a node say nothing count as one timeout with the first that does.
    joins_ticks: bool,
}

/// What has happened in any state so far.
#[derive(Default)]
struct Activity {
    has_timer: bool,
    /// Whether a call was answered in a run in which nodes sent messages, if there are several nodes.
    has_worked: bool,
}

impl Activity {
    fn note(&mut self, world: &World) {
        if self.has_worked {
            return;
        }
        let is_timer = |(_, event): &(Place, Pending)| matches!(event, Pending::Timer { .. });
        let mut calls = world.calls().iter();
        self.has_timer |= world.pending().iter().any(is_timer);
        self.has_worked = calls.any(|call| matches!(call.status, Status::Answered { .. }))
            && (world.network.messages() > 0 || world.nodes.count() == 1);
    }

    /// Returns whether the nodes have done nothing but wait for their timers.
    fn is_stalled(&self) -> bool {
        self.has_timer && !self.has_worked
    }
}

/// A state that has not been expanded yet.
struct Waiting {
    number: u32,
    digest: u64,
    depth: u32,
    state: State,
    progress: Progress,
    /// Messages in flight that could have arrived earlier without any effect.
    idle: Rc<[u64]>,
}

/// The result of a step.
#[derive(Clone, Copy, Debug)]
enum Led {
    /// Another state. Includes the message that caused it, if there was one and only clients' answers count.
    Away(Option<u64>),
    /// The same state: this message arrived and changed nothing.
    Nowhere(u64),
}

/// Messages that could have arrived without any effect but are still in flight.
///
/// This does not change which answers clients can get, but it can change which answers they never get. Suppose that
/// such a message has an effect now, and nothing else can happen. A run in which the message arrived earlier, without
/// effect, would be stuck here.
struct Idle {
    /// Messages from earlier states. Some may have arrived since.
    before: Rc<[u64]>,
    /// Messages from this state.
    now: Vec<u64>,
    /// Whether one of these messages has an effect now.
    has_effect: bool,
    /// Whether anything else can happen.
    has_others: bool,
}

impl Idle {
    fn note(&mut self, led: Led) {
        match led {
            Led::Nowhere(message) => self.now.push(message),
            Led::Away(Some(message)) if self.before.contains(&message) => {
                self.now.push(message);
                self.has_effect = true;
            }
            Led::Away(_) => self.has_others = true,
        }
    }

    /// Returns whether a run would be stuck here if one of these messages had arrived earlier.
    fn may_have_mattered(&self) -> bool {
        self.has_effect && !self.has_others
    }
}

impl<'a, 'b, 'c> Explorer<'a, 'b, 'c> {
    fn new(
        explorable: &'a dyn Explorable,
        scope: Scope,
        input: &'a Input,
        inquiry: &'b mut Inquiry<'c>,
    ) -> Explorer<'a, 'b, 'c> {
        Explorer {
            explorable,
            copying: explorable.copying(),
            scope,
            input,
            inquiry,
            seen: HashMap::default(),
            origins: Vec::new(),
            frontier: VecDeque::new(),
            judged_by: match judged_by(explorable, input) {
                JudgedBy::History if !scope.in_full => JudgedBy::History,
                _ => JudgedBy::Everything,
            },
            was_misjudged: false,
            has_moved: false,
            reached: Vec::new(),
            none_idle: Rc::new([]),
            has_returned: false,
            judged: Seen::default(),
            effects: Effects::default(),
            activity: Activity::default(),
            joins_ticks: false,
        }
    }

    fn run(&mut self) -> Outcome {
        let watch = Watch {
            journal: self.inquiry.journaling(Run::Explored { state: 0 }),
            ..Watch::default()
        };
        let mut world = self.explorable.world(self.input, watch);
        let started = attempt(self.suite(), &mut world, |world| {
            self.explorable.start(world, self.input);
        });
        let (mut world, failure) = match started {
            Some(failure) => (world, Some(failure)),
            None => {
                let digest = Progress::default().digest(world.digest(self.copying, None));
                self.take_in(world, digest, Progress::default(), None)
            }
        };
        if let Some(failure) = failure {
            return Outcome::Failed(Vec::new(), failure);
        }
        // The state that the world is in, if it is in one.
        let mut current = None;
        while let Some(waiting) = self.frontier.pop_front() {
            if self.was_misjudged {
                return Outcome::Clean(Extent::Everything);
            }
            if let Some(extent) = self.limit() {
                self.inquiry.note_extent(extent);
                return Outcome::Clean(extent);
            }
            match current.take() {
                Some(current) => world.switch(&current, &waiting.state, self.copying),
                None => world.go_back(&waiting.state, self.copying),
            }
            let settings = self.inquiry.experiment.settings();
            let mut steps = steps(&world, &waiting.progress, &self.scope, settings);
            for step in steps.iter_mut().filter(|_| self.joins_ticks) {
                if let Some((place, Pending::Timer { .. })) = step.event(&world) {
                    *step = Step::Ticks(place.sequence);
                }
            }
            self.effects.begin(&world, &waiting.progress);
            self.has_moved = false;
            self.reached.clear();
            self.has_returned = false;
            let mut idle = Idle {
                before: Rc::clone(&waiting.idle),
                now: Vec::new(),
                has_effect: false,
                has_others: false,
            };
            // No other message is tried beside a node's own, but they are all still in flight.
            if let [step] = steps[..]
                && step
                    .event(&world)
                    .is_some_and(|(_, event)| is_loopback(event))
            {
                idle.now.extend(idle.before.iter());
            }
            let mut steps = VecDeque::from(steps);
            while let Some(step) = steps.pop_front() {
                let failure;
                world.nodes.forget_latest_syncs();
                let led;
                (world, failure, led) = self.go_on(world, &waiting, step);
                idle.note(led);
                self.has_moved |= !matches!(led, Led::Nowhere(_));
                if let Some(failure) = failure {
                    let mut path = self.path(waiting.number);
                    path.push(step);
                    return Outcome::Failed(path, failure);
                }
                let settings = self.inquiry.experiment.settings();
                let within = crashes_within(&world, &waiting.progress, step, &self.scope, settings);
                steps.extend(within);
            }
            if self.judged_by == JudgedBy::History {
                self.was_misjudged |= idle.may_have_mattered();
                self.pass_on(idle.now);
            }
            if self.has_moved {
                current = Some(waiting.state);
            } else {
                // Nothing more can happen within the budget, so the remaining events take their usual course.
                let failure;
                (world, failure) = self.conclude(world, &waiting.progress);
                if let Some(failure) = failure {
                    return Outcome::Failed(self.path(waiting.number), failure);
                }
            }
        }
        Outcome::Clean(Extent::Everything)
    }

    /// Takes a step from a state, examines the result, and goes back.
    fn go_on(
        &mut self,
        mut world: Box<World>,
        from: &Waiting,
        step: Step,
    ) -> (Box<World>, Option<Failure>, Led) {
        let event = step.event(&world);
        let (touched, message) = step.reaches(event);
        let message = message.filter(|_| self.judged_by == JudgedBy::History);
        let cause = self.effects.cause(&world, &from.state, step, event);
        let cause = cause.filter(|_| self.scope.remembers);
        match self.effects.of(cause) {
            Some(Effect::Nothing(message)) => return (world, None, Led::Nowhere(message)),
            Some(Effect::Adds(change)) if self.meet_again(from.digest.wrapping_add(change)) => {
                return (world, None, Led::Away(message));
            }
            _ => {}
        }
        let mut progress = from.progress.clone();
        let failure = attempt(self.suite(), &mut world, |world| {
            take(world, &mut progress, step, &mut ignore);
        });
        if failure.is_some() {
            return (world, failure, Led::Away(message));
        }
        // Such a step could have another effect at another time.
        let cause =
            cause.filter(|_| !touched.is_some_and(|node| world.nodes[node].has_read_clock()));
        if let (Some(message), Some(node)) = (message, touched)
            && world.did_nothing(node, &from.state, self.copying)
        {
            self.effects.remember(cause, Effect::Nothing(message));
            // Whatever can happen now can also happen while that message is still in flight.
            world.step_back(&from.state, self.copying, touched);
            return (world, None, Led::Nowhere(message));
        }
        let digest = progress.digest(world.digest(self.copying, Some((&from.state, touched))));
        // The crashes within a step are only found by taking it.
        if world.nodes.latest_syncs().is_empty() || from.progress.faults == self.scope.faults {
            let change = digest.wrapping_sub(from.digest);
            self.effects.remember(cause, Effect::Adds(change));
        }
        let ended = !world.clients.have_unfinished_calls();
        let (origin, kept) = (Some((from, step, touched)), self.origins.len());
        let (mut world, failure) = self.take_in(world, digest, progress, origin);
        if ended {
            world.go_back(&from.state, self.copying);
        } else {
            let changed = touched.filter(|_| self.origins.len() == kept);
            world.step_back(&from.state, self.copying, changed);
        }
        (world, failure, Led::Away(message))
    }

    /// Examines a state unless it was seen before. If all its calls have ended, it is judged; otherwise it will be
    /// expanded.
    fn take_in(
        &mut self,
        world: Box<World>,
        digest: u64,
        progress: Progress,
        origin: Option<(&Waiting, Step, Option<NodeId>)>,
    ) -> (Box<World>, Option<Failure>) {
        let before = origin.map(|(from, _, touched)| (&from.state, touched));
        if self.meet_again(digest) {
            return (world, None);
        }
        let depth = origin.map_or(0, |(from, ..)| from.depth + 1);
        self.inquiry.note_state(depth, self.scope.states);
        self.activity.note(&world);
        let (mut world, failure) = self.explorable.holds(world);
        if failure.is_some() {
            return (world, failure);
        }
        if !world.clients.have_unfinished_calls() {
            self.seen.insert(digest, ENDED);
            return self.conclude(world, &progress);
        }
        let (parent, step) = origin.map_or((0, Step::Start), |(from, step, _)| (from.number, step));
        let number = self.origins.len() as u32;
        self.origins.push(Origin { parent, step });
        self.seen.insert(digest, number);
        self.reached.push(number);
        self.frontier.push_back(Waiting {
            number,
            digest,
            depth,
            state: world.keep(self.copying, before),
            progress,
            idle: Rc::clone(&self.none_idle),
        });
        (world, None)
    }

    /// Returns whether this state was seen before, and if so, notes that a step leads there.
    fn meet_again(&mut self, digest: u64) -> bool {
        let first = self.frontier.front().map_or(u32::MAX, |first| first.number);
        match self.seen.get(&digest) {
            None => return false,
            Some(&ENDED) => {}
            Some(&number) if number >= first => self.reached.push(number),
            Some(_) => self.has_returned = true,
        }
        true
    }

    /// Passes on to the states that were just reached which messages could have arrived earlier without any effect.
    fn pass_on(&mut self, idle: Vec<u64>) {
        if idle.is_empty() {
            return;
        }
        // It is too late to pass this on to a state that was already expanded.
        self.was_misjudged |= self.has_returned;
        let idle: Rc<[u64]> = idle.into();
        let first = self.frontier.front().map_or(0, |first| first.number);
        for number in self.reached.drain(..) {
            let known = &mut self.frontier[(number - first) as usize].idle;
            if known.is_empty() {
                *known = Rc::clone(&idle);
            } else if !idle.iter().all(|message| known.contains(message)) {
                let news = idle.iter().filter(|message| !known.contains(message));
                *known = known.iter().chain(news).copied().collect();
            }
        }
    }

    /// Plays the run to its end, without further delays, and judges it.
    fn conclude(
        &mut self,
        mut world: Box<World>,
        progress: &Progress,
    ) -> (Box<World>, Option<Failure>) {
        let only_history = self.judged_by == JudgedBy::History;
        if only_history
            && !world.clients.have_unfinished_calls()
            && !self.judged.insert(world.clients.digest())
        {
            return (world, None);
        }
        settle(&mut world, progress, &mut ignore);
        let (world, failure, judged_by) = judge(self.explorable, world);
        self.was_misjudged |= only_history && judged_by == JudgedBy::Everything;
        (world, failure)
    }

    fn suite(&self) -> &'c str {
        &self.inquiry.experiment.settings().suite
    }

    /// Returns the steps from the start to a state.
    fn path(&self, mut state: u32) -> Vec<Step> {
        let mut path = Vec::new();
        while state > 0 {
            let origin = self.origins[state as usize];
            path.push(origin.step);
            state = origin.parent;
        }
        path.reverse();
        path
    }

    /// Returns the limit that the exploration has reached, if any.
    fn limit(&self) -> Option<Extent> {
        if self.inquiry.explored().states >= self.scope.states {
            Some(Extent::States)
        } else if memory::left() < RESERVE {
            Some(Extent::Memory)
        } else {
            None
        }
    }
}
