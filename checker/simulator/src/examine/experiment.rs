//! The subject of an examination: something that can run again and again with different inputs.

use std::any::Any;
use std::rc::Rc;

use formats::table::Table;
use serde_json::Value;

use super::claims::{Activity, Claims};
use super::scope::Scope;
use crate::basics::panics::{AlwaysBroken, Caught, SuiteAtFault, tidy};
use crate::basics::promise::Broken;
use crate::faults::{Faults, LoadLimits, Pattern};
use crate::node::inner_list::InnerList;
use crate::node::payload::Payload;
use crate::node::storm::Storm;
use crate::plan::{Detour, Fault, MessageKey};
use crate::record::Place;
use crate::trace::Trace;
use crate::world::assertions::{AssertionFailed, Conflict};
use crate::world::{
    Allowance, Contents, Copying, Eventful, Journal, Kinds, Limits, Overrun, Position, Sightings,
    Spent, Targets, World,
};
use crate::{Chart, NodeId, Random, Time};

/// A scenario without its types.
pub(crate) trait Experiment {
    fn settings(&self) -> &Settings;
    /// Draws the operations of a workload of about this size from this seed.
    fn draw(&self, size: usize, seed: u64) -> Vec<Operation>;
    /// Decodes a request from a saved plan.
    fn decode(&self, request: &Value) -> Result<Rc<dyn Payload>, String>;
    fn run(&self, input: &Input, watch: Watch) -> Outcome;
    /// Draws the next request of a detour, unless the node takes none.
    fn request(
        &self,
        _: &mut Random,
        _: NodeId,
        _earlier: &[Operation],
    ) -> Option<Rc<dyn Payload>> {
        None
    }
    /// Returns the sizes that a cluster can have, in ascending order.
    fn cluster_sizes(&self) -> Vec<usize> {
        vec![self.settings().names.len()]
    }
    /// Returns the size of the largest cluster that a plan can use.
    fn most_nodes(&self) -> usize {
        self.nearest_size(usize::MAX)
    }
    /// Returns the smallest size of at least this many nodes, or else the largest.
    fn nearest_size(&self, nodes: usize) -> usize {
        let sizes = self.cluster_sizes();
        let nearest = sizes.iter().find(|size| **size >= nodes).or(sizes.last());
        nearest.copied().unwrap_or(0)
    }
    /// Returns what the scenario claims to test, if it has nodes and its author wrote the check.
    fn claims(&self) -> Option<&Claims> {
        None
    }
    /// Returns why the scenario cannot be run as it is declared, if it cannot.
    fn mistake(&self) -> Option<String> {
        None
    }
    /// Returns whether the scenario was made from a specification.
    fn has_specification(&self) -> bool {
        false
    }
    /// Returns whether nodes can crash, and its specification says which responses are rejections.
    fn has_crashes_and_rejections(&self) -> bool {
        false
    }
    /// Returns whether the scenario has the standard runs of a specification.
    fn is_standard(&self) -> bool {
        false
    }
    /// Returns what its specification allows clients to do, if it has the standard runs.
    fn load_limits(&self) -> Option<LoadLimits> {
        None
    }
    /// Returns the faults of the only run if learners write the plan that is judged.
    fn written_plan(&self) -> Option<Vec<Fault>> {
        None
    }
    /// Returns the titles of the promises that must hold after every event.
    #[cfg(feature = "play")]
    fn invariants(&self) -> Vec<String> {
        Vec::new()
    }
    /// Returns whether the scenario tries every order of events.
    #[cfg(feature = "play")]
    fn is_explored(&self) -> bool {
        false
    }
    /// Makes the run that a reader plays, and returns how its nodes fail.
    #[cfg(feature = "play")]
    fn run_played(&self, input: &Input) -> Option<Failure> {
        self.run(input, Watch::default()).failure
    }
    /// Returns the scenario in a form that can be explored, if its author asked for that.
    fn explorable(&self) -> Option<Box<dyn Explorable + '_>> {
        None
    }
}

/// What the author of a scenario has set.
#[derive(Clone)]
pub(crate) struct Settings {
    /// The name of the test function.
    pub scenario: String,
    pub promise: String,
    /// What one operation is called: `operation`, `write` or `step`.
    pub noun: String,
    pub names: Rc<[String]>,
    pub faults: Faults,
    /// Whether operations are drawn from seeds.
    pub has_workload: bool,
    /// Whether the learner writes the faults. They are then judged as written: nothing is shrunk, and the client
    /// requests are always the same and not part of the story.
    pub is_written: bool,
    /// The minimum and maximum number of operations.
    pub sizes: (usize, usize),
    pub seeds: u64,
    pub schedules: u64,
    pub witnesses: Vec<String>,
    pub messages_per_operation: Option<f64>,
    /// The number of operations in especially long runs, if there are any.
    pub many_operations: Option<usize>,
    /// The time before the first operation, in microseconds. The search spends no faults on it.
    pub warm_up: u64,
    /// The nodes whose state must not grow with the number of operations.
    pub bounded: Vec<NodeId>,
    /// Whether that also holds if all requests are of one kind.
    pub is_bounded_for_each_kind: bool,
    /// If that also holds when a partition interrupts every call: how long each partition lasts.
    pub interruption: Option<std::time::Duration>,
    pub detours: Option<DetourSettings>,
    /// How much longer than usual a link may steadily take without that counting as a fault, in microseconds.
    pub tolerated_delay: u64,
    /// The number of dense runs among the scenario's own runs.
    pub interleaved_runs: u64,
    /// The work of the extended search, if the author has set it.
    pub extended_work: Option<u64>,
    pub what_if: Option<crate::world::WhatIf>,
    /// If messages use connections: the longest time until a node learns of a break, in microseconds.
    pub connection_notice: Option<u64>,
    pub before_sending: Option<crate::world::BeforeSending>,
    pub inner_list: Option<Rc<dyn InnerList>>,
    pub has_long_calls: bool,
    pub reports_simplest_failure: bool,
    pub fails_on_assertions: bool,
    pub limits: Limits,
    /// The suite's source file. A panic there is a broken promise; a panic elsewhere is a crash.
    pub suite: String,
}

impl Settings {
    /// Returns whether a crash may tear writes, in a detour or in any other run.
    pub fn tears_writes(&self, is_detour: bool) -> bool {
        let detours = self.detours.as_ref().filter(|_| is_detour);
        self.faults.may_tear()
            || detours.is_some_and(|it| it.faults.may_tear())
            || self.what_if == Some(crate::world::WhatIf::TornWrites)
    }

    /// Returns the number of its own dense runs, which is in proportion to that of the seeds.
    pub fn interleaved_runs_for(&self, seeds: u64) -> u64 {
        self.interleaved_runs.saturating_mul(seeds) / self.seeds.max(1)
    }

    /// Returns whether the scenario is a script: nothing in it depends on a seed.
    pub fn is_script(&self) -> bool {
        !self.has_workload && self.faults.declared() == Kinds::default()
    }

    /// Returns about how many operations the run with this seed has: few at first, then more.
    pub fn size(&self, seed: u64) -> usize {
        const GROWING: u64 = 40;
        const LONG_RUNS: u64 = 64;
        if let Some(many) = self.many_operations
            && seed % LONG_RUNS == LONG_RUNS / 2
        {
            return many;
        }
        let (fewest, most) = (self.sizes.0 as u64, self.sizes.1 as u64);
        let choices = most - fewest + 1;
        let grown = if seed <= GROWING {
            (seed - 1) * choices / GROWING
        } else {
            crate::basics::random::mix(seed) % choices
        };
        (fewest + grown) as usize
    }
}

/// A request that a client will send, without its type.
#[derive(Clone)]
pub(crate) struct Operation {
    /// `None` for a call that a detour adds.
    pub client: Option<usize>,
    pub node: NodeId,
    pub at: Time,
    pub request: Rc<dyn Payload>,
}

/// The input of one run.
#[derive(Clone)]
pub(crate) struct Input {
    /// The seed of the nodes' random numbers.
    pub random: u64,
    pub operations: Vec<Operation>,
    pub faults: FaultChoice,
    /// See [`crate::plan::Plan::check_at`].
    pub check_at: Option<Time>,
    pub detour: Option<Detour>,
    /// See [`crate::plan::Plan::safety_only`].
    pub safety_only: bool,
}

/// The source of a run's faults.
#[derive(Clone, Debug)]
pub(crate) enum FaultChoice {
    /// Faults drawn from this seed, as declared.
    Seeded(u64),
    /// The calls and faults that the nemesis chooses in a run of this kind.
    Nemesis {
        seed: u64,
        pattern: Pattern,
        /// The size of the cluster. By default, it is drawn from the seed.
        nodes: Option<usize>,
    },
    /// Exactly these faults.
    Given(Vec<Fault>),
}

/// What to record about a run.
#[derive(Clone, Default)]
pub(crate) struct Watch {
    pub trace: bool,
    /// Whether the trace has whole requests and responses. A label may leave out where two of them differ.
    pub verbatim: bool,
    /// After how many events the trace of a long run goes on.
    pub traced_from: Option<u64>,
    /// The only period to trace, in microseconds.
    pub traced_period: Option<(u64, u64)>,
    /// [`Conflict::events`] of the same run.
    pub traced_statements: Option<[u64; 2]>,
    /// The peeks to trace as calls of the check: [`Outcome::blamed_peeks`] of the same run.
    pub shown_peeks: Vec<usize>,
    /// Whether to list every fault of a message. A trace always does.
    pub faults: bool,
    pub eventful: bool,
    /// Whether to record the targets of faults, and in which other positions.
    pub targets: Option<Vec<Position>>,
    /// From which time on the kinds of callbacks are recorded, in microseconds.
    pub sightings: Option<u64>,
    /// Whether to measure the state of the nodes after the last operation, instead of judging the run.
    pub state: bool,
    /// The node whose contents to record when the state is measured.
    pub contents_of: Option<usize>,
    pub journal: Journaling,
    pub allowance: Allowance,
    /// The length to which crashes, pauses and partitions are shortened, in microseconds.
    pub outage_limit: Option<u64>,
}

/// Whether to announce every callback.
#[derive(Clone, Default)]
pub(crate) enum Journaling {
    #[default]
    Silent,
    To(Journal),
}

/// The outcome of a run.
#[derive(Default)]
pub(crate) struct Outcome {
    pub failure: Option<Failure>,
    /// The first assertion of a node that the run broke.
    pub conflict: Option<Box<Conflict>>,
    /// The peeks that the failure is about.
    pub blamed_peeks: Vec<usize>,
    /// The plan of a failed run of the nemesis.
    pub replay: Option<Box<Input>>,
    /// The faults that a plan must list to repeat the run.
    pub happened: Vec<Fault>,
    /// The faults that the check itself causes.
    pub scripted: Vec<Fault>,
    pub kinds: Kinds,
    pub nodes: usize,
    pub calls: u64,
    /// What a run that passed has done.
    pub activity: Activity,
    pub fingerprint: u64,
    pub events: u64,
    /// The cost of what the nodes sent, wrote and read, in events.
    pub data_work: u64,
    /// The simulated microseconds, multiplied by the number of nodes.
    pub node_time: u64,
    /// The end of the long fault that the check waited for.
    pub waited_until: Option<Time>,
    pub overrun: Option<Overrun>,
    /// See [`Watch::outage_limit`].
    pub outage_limit: Option<u64>,
    pub messages: u64,
    /// The messages that the workload took.
    pub spent: Spent,
    /// The size of each node's state in bytes, if it was measured.
    pub held: Vec<usize>,
    /// See [`Watch::contents_of`].
    pub contents: Option<Contents>,
    /// Bit i is set if the i-th witness was seen.
    pub witnessed: u64,
    pub trace: Option<Trace>,
    /// The chart that the check made, if that is to tell the run.
    pub chart: Option<Chart>,
    /// The table of a function's inputs and results.
    pub table: Option<Table>,
    /// The keys of the messages in the trace.
    pub keys: Vec<(MessageKey, u32)>,
    pub eventful: Option<Eventful>,
    /// See [`Watch::targets`].
    pub targets: Targets,
    pub sightings: Option<Box<Sightings>>,
}

impl Outcome {
    /// Returns the number of events, or the cost of the data if that is more.
    pub fn work(&self) -> u64 {
        self.events.max(self.data_work)
    }
}

/// Why a run failed.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    pub cause: Cause,
    /// What the check found.
    pub text: String,
    pub place: Option<Place>,
}

/// The cause of a failure. Shrinking looks for smaller runs that fail for the same cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// A promise that must always hold, by its index and title.
    Always(usize, String),
    /// An assertion of the suite, by its file, its line, and the promise that it names.
    Assertion(Box<str>, u32, Option<&'static str>),
    /// An assertion of a node, by its name. No graded run ends with this.
    NodeAssertion(String),
    /// A panic in the learner's code, by its file and line.
    Panic(String, u32),
    Storm,
    NotImplemented,
    /// The plan under judgment does not do what it should.
    Plan,
    /// The check could not judge the run.
    Suite,
    /// Too little happened in all runs together.
    Idle,
    /// The nodes exceeded a limit. This is the promise that they broke.
    Excess(&'static str),
}

/// Classifies a panic that ended a run. `inside` says whether a node's callback was running.
pub(crate) fn classify(caught: Caught, inside: bool, suite: &str) -> Failure {
    classify_payload(caught.place, &*caught.payload, inside, suite)
}

/// Like [`classify`], for a panic that has not been caught.
pub(crate) fn classify_payload(
    mut place: Place,
    payload: &dyn Any,
    inside: bool,
    suite: &str,
) -> Failure {
    // Otherwise a node could excuse itself from the runs that it is about to fail.
    if !inside && let Some(SuiteAtFault(text)) = payload.downcast_ref::<SuiteAtFault>() {
        return Failure {
            cause: Cause::Suite,
            text: text.clone(),
            place: Some(place),
        };
    }
    if let Some(Storm(text)) = payload.downcast_ref::<Storm>() {
        return Failure {
            cause: Cause::Storm,
            text: text.clone(),
            place: None,
        };
    }
    if let Some(broken) = payload.downcast_ref::<AlwaysBroken>() {
        let cause = Cause::Always(broken.index, broken.title.clone());
        return Failure {
            cause,
            text: broken.text.clone(),
            place: None,
        };
    }
    if let Some(AssertionFailed { name, text }) = payload.downcast_ref() {
        return Failure {
            cause: Cause::NodeAssertion(name.clone()),
            text: text.clone(),
            place: None,
        };
    }
    let named = payload.downcast_ref::<Broken>();
    if let Some(named) = named {
        place.text.clone_from(&named.text);
        (place.file, place.line) = (tidy(named.place.file()), named.place.line());
    }
    let text = place.text.clone();
    let (file, line) = (place.file.clone(), place.line);
    let cause = if text.starts_with("not yet implemented") || text.starts_with("not implemented") {
        Cause::NotImplemented
    } else if !inside && (named.is_some() || is_in_suite(&file, suite)) {
        Cause::Assertion(file.into(), line, named.map(|named| named.promise))
    } else {
        Cause::Panic(file, line)
    };
    Failure {
        cause,
        text,
        place: Some(place),
    }
}

/// Returns whether a file belongs to the suite: the file in which the scenario began, or another one in a folder `tests`. An
/// assertion there is about a promise. Anywhere else, a panic is a crash.
fn is_in_suite(file: &str, suite: &str) -> bool {
    let is_below_tests = |path: &str| path.rfind("tests/") > path.rfind("src/");
    file == suite || is_below_tests(file) && is_below_tests(suite)
}

/// What the author of a scenario has set for its detours.
#[derive(Clone, Debug)]
pub(crate) struct DetourSettings {
    pub faults: Faults,
    pub runs: u64,
    pub many_operations: Option<usize>,
    pub promise: Option<String>,
}

/// What can be explored: the parts of a scenario that depend on its types.
pub(crate) trait Explorable {
    fn scope(&self) -> Scope;
    fn copying(&self) -> Copying;
    /// Creates a run that has not started yet.
    fn world(&self, input: &Input, watch: Watch) -> Box<World>;
    /// Starts the nodes and plans the operations.
    fn start(&self, world: &mut World, input: &Input);
    /// Checks every promise that must always hold.
    fn holds(&self, world: Box<World>) -> (Box<World>, Option<Failure>);
    /// Plays the run to the end of its operations, and judges it.
    fn conclude(&self, world: Box<World>) -> (Box<World>, Option<Failure>);
}

#[cfg(test)]
mod tests {
    use super::is_in_suite;

    #[test]
    fn modules_of_a_suite_belong_to_it() {
        let suite = "exercises/a/two/tests/grade.rs";
        assert!(is_in_suite(suite, suite));
        assert!(is_in_suite("exercises/a/one/tests/cluster/mod.rs", suite));
        assert!(!is_in_suite("exercises/a/two/src/lib.rs", suite));
        assert!(!is_in_suite(
            "/home/me/tests/exercises/a/two/src/lib.rs",
            suite
        ));
        assert!(!is_in_suite("/rustc/1/library/core/src/option.rs", suite));
    }
}
