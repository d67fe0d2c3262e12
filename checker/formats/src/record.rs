//! The results that a suite reports: one JSON value per line, in the file that `FAULTLINE_RECORD` names.
//!
//! The checker trusts nothing else, neither the exit code nor the printed output. A suite that ends without a
//! [`Line::Finished`] with its token has given no verdict.
//!
//! ```
//! # use formats as simulator;
//! use simulator::record::{Line, Verdict};
//!
//! # let record = r#"{"line":"started","format":2,"token":"7f","scenario":"reads"}
//! # {"line":"progress","done":16,"of":500}
//! # {"line":"finished","token":"7f","verdict":{"outcome":"passed"},"effort":
//! # {"schedules":0,"seeds":500,"shrinks":0,"events":900,"messages":0}}"#.replace(":\n", ":");
//! let lines: Vec<Line> = record.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;
//! let Some(Line::Finished { token, verdict, .. }) = lines.last() else { panic!("there is no verdict") };
//! assert_eq!((token.as_str(), &**verdict), ("7f", &Verdict::Passed));
//! # Ok::<(), serde_json::Error>(())
//! ```

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Chart;
use crate::assertion::AssertionNote;
use crate::cost_note::CostNote;
use crate::extended_search::SearchNote;
use crate::plan::Plan;
use crate::table::Table;
use crate::trace::Trace;

/// The [`Line`] format that this version writes.
pub const RECORD_FORMAT: u32 = 2;

/// Names the file that a suite writes its lines to.
pub const RECORD_VARIABLE: &str = "FAULTLINE_RECORD";
/// A token that the first and last lines must repeat.
pub const TOKEN_VARIABLE: &str = "FAULTLINE_TOKEN";
/// Names the scenario to run, for a suite that does not run as a test: see `simulator::graded`.
pub const SCENARIO_VARIABLE: &str = "FAULTLINE_SCENARIO";
/// Sets how many seeds to try, instead of the scenario's own number.
pub const SEEDS_VARIABLE: &str = "FAULTLINE_SEEDS";
/// Selects a single seed to try.
pub const SEED_VARIABLE: &str = "FAULTLINE_SEED";
/// Names the file of a saved plan, which is then the only run.
pub const PLAN_VARIABLE: &str = "FAULTLINE_PLAN";
/// Names a file for the [`Trace`] of one run, whether it fails or not: the run of the requested seed or plan, or
/// otherwise the first one. Functions write no trace.
pub const TRACE_VARIABLE: &str = "FAULTLINE_TRACE";
/// Names a file with a question of `cargo checker play`. The suite grades nothing, and replaces the question with its answer.
pub const PROBE_VARIABLE: &str = "FAULTLINE_PROBE";
/// A word that is mixed into every seed, so that different words give different runs.
pub const SECRET_VARIABLE: &str = "FAULTLINE_SECRET";
/// Sets the number of runs after which a [`Line::Entering`] is written before every callback. If a callback never
/// returns, this line identifies it.
pub const JOURNAL_VARIABLE: &str = "FAULTLINE_JOURNAL";
/// If set, a failure is reported as it was found: it is neither shrunk nor drawn.
pub const UNSHRUNK_VARIABLE: &str = "FAULTLINE_UNSHRUNK";
/// Names a file. Once it exists, the suite behaves as with [`UNSHRUNK_VARIABLE`].
pub const UNSHRUNK_IF_VARIABLE: &str = "FAULTLINE_UNSHRUNK_IF";
/// If set, an exploration may visit several times as many states as its scope allows, and there are ten times as many
/// detours.
pub const THOROUGH_VARIABLE: &str = "FAULTLINE_THOROUGH";
/// If set, the suite writes [`MARK`]s to both its outputs, which show what the run of its story printed.
pub const MARKS_VARIABLE: &str = "FAULTLINE_MARKS";
/// Begins a mark, which ends with its line. What follows is `begin`; then, for each callback, the index of its event, and
/// `-` when it returns; then `end` and the [`signature`] of the run. A suite can mark several runs.
pub const MARK: &str = "\u{1e}faultline ";
/// Names a variant of the requests that nodes never get, although clients send it. A sound suite then fails.
pub const IGNORE_VARIABLE: &str = "FAULTLINE_IGNORE";
/// The value of [`IGNORE_VARIABLE`] with which a node that has restarted rejects every request.
#[doc(hidden)]
pub const AFTER_A_RESTART: &str = "after a restart";
/// Sets how many bytes the suite may have allocated at any one time.
pub const MEMORY_VARIABLE: &str = "FAULTLINE_MEMORY";

/// Tells a marked run from the others of its suite.
pub fn signature(trace: Option<&Trace>) -> String {
    trace.map_or_else(String::new, |trace| {
        let (events, messages) = (trace.events.len(), trace.messages.len());
        format!("{events} {messages} {}", trace.end.as_micros())
    })
}

/// One line of the record file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "line", rename_all = "kebab-case")]
pub enum Line {
    /// The first line.
    Started {
        /// [`RECORD_FORMAT`].
        format: u32,
        /// The value of `FAULTLINE_TOKEN`.
        token: String,
        /// The name of the test function.
        scenario: String,
    },
    /// How many runs are done.
    Progress {
        /// Runs done.
        done: u64,
        /// The total number of runs.
        of: u64,
    },
    /// How far a running exploration has come.
    Exploring {
        /// The number of states visited so far.
        states: u64,
        /// The maximum number of states.
        most: u64,
        /// The number of steps from the start to the farthest state.
        steps: u32,
    },
    /// A callback is about to run. Written only in journal mode.
    Entering(Invocation),
    /// The callback has returned. Written only in journal mode.
    Left,
    /// A long run is still making progress.
    Running,
    /// The last line.
    Finished {
        /// The value of `FAULTLINE_TOKEN`.
        token: String,
        /// The verdict.
        verdict: Box<Verdict>,
        /// The effort that the verdict took.
        effort: Effort,
        /// What the suite reports beside the verdict.
        #[serde(default)]
        notes: Box<Notes>,
    },
}

/// A call of the learner's code: of a node's callback, or of a function under test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invocation {
    /// The node's name; `None` for a function.
    pub node: Option<String>,
    /// The name of the callback, such as `on_timer`, or of the function.
    pub callback: String,
    /// The `Debug` text of its input.
    pub with: String,
    /// The simulated time in words, independent of the node's clock; `None` for a function.
    pub at: Option<String>,
    /// The run, unless the call is outside of any.
    pub run: Option<Run>,
}

/// What a suite reports beside its verdict. Default: nothing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Notes {
    /// What made a pass expensive, or cut its search short.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<CostNote>,
    /// What the pass of a standard scenario has not tried.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub search: Option<SearchNote>,
    /// The run that broke an assertion of the nodes soonest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub assertion: Option<AssertionNote>,
    /// Whether the nodes of a pass communicate over connections.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub uses_connections: bool,
    /// Whether the specification of a pass has crashes, and says which responses are rejections.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_crashes_and_rejections: bool,
}

/// The result of a scenario.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "outcome", content = "detail", rename_all = "kebab-case")]
pub enum Verdict {
    /// Every run kept the promise.
    Passed,
    /// A promise was broken.
    Broken(Story),
    /// The learner's code panicked.
    Crashed(Story),
    /// A callback sent messages without end, or messages and timers kept causing new ones without end.
    Storm(Story),
    /// The run reached a `todo!()`.
    NotImplemented(Place),
    /// Two runs of the same plan differed.
    NotDeterministic(Difference),
    /// The suite itself is at fault, not the learner. For example, a declared fault never occurred.
    SuiteFault(String),
    /// The saved plan does not fit its scenario, for this reason.
    UnfitPlan(String),
}

/// A place in the source code, and the message from there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Place {
    /// The path as the compiler reports it, relative to the workspace for its members.
    pub file: String,
    /// The line number, counted from one.
    pub line: u32,
    /// The text of the `todo!`, or the message of the panic.
    pub text: String,
}

/// The point at which two runs of the same plan first differed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Difference {
    /// The run.
    pub run: Run,
    /// What the first run did there.
    pub first: String,
    /// What the second run did there.
    pub second: String,
    /// The callback that caused it, if that is known.
    pub cause: Option<Cause>,
}

/// The callback in which two runs differed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cause {
    /// Its name, such as `on_timer`.
    pub callback: String,
    /// The `Debug` text of its input.
    pub with: String,
}

/// The most faults that a reader can follow in one story.
pub const READABLE_FAULTS: usize = 6;

/// The story of a broken promise: the smallest failing run. Its `Display` tells it in plain text.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Story {
    /// The promise, in words.
    pub promise: String,
    /// What the check found instead.
    pub broken: String,
    /// Where the failure occurred: at an assertion in the suite, or at the line of the learner's code that panicked.
    pub place: Option<Place>,
    /// The run that first failed.
    pub run: Run,
    /// The faults that cause the failure, in words, in time order.
    pub faults: Vec<String>,
    /// Their number. One line of `faults` can sum up many that a script causes.
    pub fault_count: usize,
    /// If there are more lines than [`READABLE_FAULTS`]: a list in which each also stands for the
    /// later ones that differ only in their numbers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folded_faults: Option<Vec<String>>,
    /// The operations that cause the failure, in words, in time order.
    pub operations: Vec<String>,
    /// What one operation is called, such as `write`, `call` or `step`; for "two faults and one write are enough".
    pub operation_noun: String,
    /// The Unicode diagram, at most 80 columns wide. For functions, a drawing of `table`.
    pub diagram: Vec<String>,
    /// The number of rows in `diagram`, without its header and remarks. A chart has none.
    pub rows: usize,
    /// For functions, the table that the suite builds with `row`, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub table: Option<Table>,
    /// The plan that replays it.
    pub plan: Plan,
    /// The run as data, or `None` for functions.
    pub trace: Option<Trace>,
}

impl Story {
    /// Returns the line of [`Story::broken`] that only a full report shows, if there is one.
    pub fn aside(&self) -> Option<&str> {
        self.trace.as_ref()?.failure.aside.as_deref()
    }

    /// Returns the faults in as few lines as it takes to name every kind.
    pub fn brief_faults(&self) -> &[String] {
        self.folded_faults.as_ref().unwrap_or(&self.faults)
    }

    /// Returns the chart that tells it, if there is one. Such a run is not the smallest, and its operations are not listed.
    pub fn chart(&self) -> Option<&Chart> {
        self.trace.as_ref()?.chart.as_ref()
    }
}

/// Identifies a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "by", rename_all = "kebab-case")]
pub enum Run {
    /// A random run: seed number `seed` of `of`.
    Seed {
        /// The number of the seed, counted from one.
        seed: u64,
        /// The total number of seeds.
        of: u64,
    },
    /// A systematic run, in which a few faults are tried in every possible place.
    Schedule {
        /// The number of the run, counted from one.
        schedule: u64,
    },
    /// A run after the seeds or in the extended search, which only its plan repeats.
    Trial {
        /// The number of the run, counted from one together with the schedules.
        trial: u64,
    },
    /// A run found by exploring everything that can happen.
    Explored {
        /// The number of states visited by then.
        state: u64,
    },
    /// A run that leaves its scenario at a rare callback.
    Detour {
        /// The number of the run, counted from one.
        detour: u64,
    },
    /// The run of a saved plan.
    Plan,
    /// The only run of a scripted scenario.
    Script,
    /// The run of a plan that a learner wrote; see `break_it`.
    Written,
    /// No run at all: an answer that a learner wrote; see `task`.
    Answer,
    /// A short run that only illustrates a failure of many runs together, such as a state that grows.
    Example,
}

/// Names the run in a sentence: `seed 17 of 500`.
impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Run::Seed { seed, of } => write!(f, "seed {seed} of {of}"),
            // Readers need no second word for a run that only its plan repeats.
            Run::Schedule { schedule: number } | Run::Trial { trial: number } => {
                write!(f, "schedule {number}")
            }
            Run::Explored { state: 0 } => f.write_str("the exploration"),
            Run::Explored { state } => write!(f, "explored state {state}"),
            Run::Detour { detour } => write!(f, "detour {detour}"),
            Run::Plan => f.write_str("the saved plan"),
            Run::Script => f.write_str("the script"),
            Run::Written => f.write_str("the plan"),
            Run::Answer => f.write_str("the answer"),
            Run::Example => f.write_str("an example"),
        }
    }
}

/// The effort that a verdict took.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Effort {
    /// The number of systematic runs.
    pub schedules: u64,
    /// The number of random runs.
    pub seeds: u64,
    /// The number of detours.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub detours: u64,
    /// The number of runs for shrinking.
    pub shrinks: u64,
    /// The number of events in all runs.
    pub events: u64,
    /// The number of messages sent in all runs.
    pub messages: u64,
    /// How far an exhaustive exploration went, if the scenario has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explored: Option<Explored>,
    /// The number of faults in a replayed plan that matched no message or timer.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub unmatched: u64,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// How far an exhaustive exploration went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Explored {
    /// The number of distinct states.
    pub states: u64,
    /// The number of steps from the start to the farthest state.
    pub steps: u32,
    /// Why the exploration ended.
    pub extent: Extent,
}

/// Why an exploration ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extent {
    /// It visited everything in its scope, or everything before the failure that it found.
    Everything,
    /// It reached the maximum number of states.
    States,
    /// It ran out of memory.
    Memory,
    /// It proves nothing: the nodes need more timeouts to do anything than it could afford.
    Inconclusive,
}
