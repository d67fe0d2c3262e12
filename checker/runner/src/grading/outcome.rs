//! The results of grading.

use std::path::PathBuf;

use course::model::Scenario;
use formats::record::{Difference, Effort, Invocation, Place, Story};

/// Where `replay` finds the run of a result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum RunSource {
    /// In the plan that was saved for the result, or else by the scenario's usual search.
    #[default]
    Scenario,
    /// In the random run with this seed.
    Seed(u64),
    /// In the plan in this file.
    Plan(PathBuf),
    /// Nowhere: the grading saves its plans when it ends, and may find a different run by then.
    Unsaved,
}

/// The result of one scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct ScenarioResult {
    /// The test function's name.
    pub test: String,
    /// What it checks, in words.
    pub title: String,
    /// The points it is worth.
    pub points: u32,
    /// The hint to show when it fails.
    pub hint: String,
    /// The outcome.
    pub outcome: Outcome,
    /// The effort it took, such as the number of runs.
    pub effort: Effort,
    /// The picture of its failure, an HTML file, if one was drawn.
    pub picture: Option<PathBuf>,
    /// Where `replay` finds its run.
    pub source: RunSource,
}

impl ScenarioResult {
    pub(super) fn new(scenario: &Scenario, outcome: Outcome, effort: Effort) -> ScenarioResult {
        ScenarioResult {
            test: scenario.test.clone(),
            title: scenario.title.clone(),
            points: scenario.points,
            hint: scenario.hint.clone(),
            outcome,
            effort,
            picture: None,
            source: RunSource::Scenario,
        }
    }
}

/// The outcome of a scenario.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// Every run kept the promise.
    Passed,
    /// A promise was broken.
    Broken(Box<Story>),
    /// A `todo!()` was reached.
    NotImplemented {
        /// Its place and its text.
        place: Place,
        /// The function that contains it, if known.
        function: Option<String>,
    },
    /// Two runs of the same plan differed.
    NotDeterministic(Difference),
    /// A callback was still running at the time limit.
    NeverReturns(Invocation),
    /// Messages or timers multiplied without end.
    Storm(Box<Story>),
    /// The learner's code panicked or crashed the process.
    Crashed(Crash),
    /// The suite ended without a verdict, and the learner's code might not be the cause.
    NoVerdict {
        /// The reason, in words.
        reason: String,
    },
    /// The suite itself is at fault.
    CourseFault {
        /// The reason, in words.
        reason: String,
    },
    /// The saved plan does not fit its scenario.
    UnfitPlan {
        /// Why.
        reason: String,
    },
}

/// How the learner's code crashed.
#[derive(Clone, Debug, PartialEq)]
pub enum Crash {
    /// It panicked; the run was shrunk.
    Panicked(Box<Story>),
    /// The stack overflowed.
    StackOverflow(Option<Invocation>),
    /// It tried to allocate more memory than the limit.
    OutOfMemory {
        /// The limit, in bytes.
        limit: u64,
        /// The callback that was running, if known.
        at: Option<Invocation>,
    },
    /// It ended the process.
    Exited {
        /// The exit code.
        code: i32,
        /// The callback that was running, if known.
        at: Option<Invocation>,
    },
    /// The system killed it because of its own actions.
    Killed {
        /// The signal, or the system's equivalent.
        by: String,
        /// The callback that was running, if known.
        at: Option<Invocation>,
    },
}

impl Outcome {
    /// The kind of this outcome.
    pub fn kind(&self) -> Kind {
        match self {
            Outcome::Passed => Kind::Passed,
            Outcome::Broken(_) => Kind::Broken,
            Outcome::NotImplemented { .. } => Kind::NotImplemented,
            Outcome::NotDeterministic(_) => Kind::NotDeterministic,
            Outcome::NeverReturns(_) => Kind::NeverReturns,
            Outcome::Storm(_) => Kind::Storm,
            Outcome::Crashed(_) => Kind::Crashed,
            Outcome::NoVerdict { .. } => Kind::NoVerdict,
            Outcome::CourseFault { .. } | Outcome::UnfitPlan { .. } => Kind::CourseFault,
        }
    }
}

/// The kinds of outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Every run kept the promise.
    Passed,
    /// A promise was broken.
    Broken,
    /// A `todo!()` was reached.
    NotImplemented,
    /// Two runs of the same plan differed.
    NotDeterministic,
    /// A callback was still running at the time limit.
    NeverReturns,
    /// Messages or timers multiplied without end.
    Storm,
    /// The learner's code panicked or crashed the process.
    Crashed,
    /// There is no verdict.
    NoVerdict,
    /// The suite is at fault.
    CourseFault,
}

impl Kind {
    /// The machine-readable name.
    pub fn id(self) -> &'static str {
        match self {
            Kind::Passed => "passed",
            Kind::Broken => "broken",
            Kind::NotImplemented => "not-implemented",
            Kind::NotDeterministic => "not-deterministic",
            Kind::NeverReturns => "never-returns",
            Kind::Storm => "storm",
            Kind::Crashed => "crashed",
            Kind::NoVerdict => "no-verdict",
            Kind::CourseFault => "course-fault",
        }
    }

    /// The name for people.
    pub fn words(self) -> &'static str {
        match self {
            Kind::Passed => "passed",
            Kind::Broken => "broken",
            Kind::NotImplemented => "not implemented yet",
            Kind::NotDeterministic => "not deterministic",
            Kind::NeverReturns => "takes too long",
            Kind::Storm => "message storm",
            Kind::Crashed => "crashed",
            Kind::NoVerdict => "no verdict",
            Kind::CourseFault => "the course is at fault",
        }
    }

    /// The mark at the start of its line.
    pub fn mark(self) -> char {
        match self {
            Kind::Passed => '✓',
            Kind::NotImplemented => '•',
            Kind::NoVerdict | Kind::CourseFault => '?',
            _ => '✗',
        }
    }
}

/// The counterexample in an outcome, if it has one.
pub fn story(outcome: &Outcome) -> Option<&Story> {
    match outcome {
        Outcome::Broken(story)
        | Outcome::Storm(story)
        | Outcome::Crashed(Crash::Panicked(story)) => Some(story),
        _ => None,
    }
}
