//! A course, after its files have been read and validated.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::experiments::Experiments;
use crate::paths::name_in;
use formats::Family;
use formats::evidence::FailureKind;

/// The flawed service of an incident, in the folder of its solution.
pub const GIVEN_FILE: &str = "given.rs";

/// The file with the promises of a milestone.
pub const CONTRACT_FILE: &str = "contract.md";

/// A course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Course {
    /// The folder that holds `course.toml`.
    pub root: PathBuf,
    /// Its title.
    pub title: String,
    /// The chapters, in order.
    pub chapters: Vec<Chapter>,
    /// The routes that a reader can follow. There can be none.
    pub routes: Vec<Route>,
    /// The default settings for grading.
    pub grading: Grading,
    /// Who this folder is for.
    pub edition: Edition,
}

/// Who the folder of a course is for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Edition {
    /// Authors. The folder is complete, and stubs are generated from solutions.
    #[default]
    Authors,
    /// Students. The folder has no solutions, and each exercise has its stub in [`STUB_FILE`].
    Students,
}

/// The file with the stub of an exercise in the students' edition, which `reset` restores.
pub const STUB_FILE: &str = "stub.rs";

/// The default settings for grading. The command line can override them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grading {
    /// The number of random runs per scenario. `None` uses the scenario's own number.
    pub seeds: Option<u64>,
    /// How long a suite can be silent before it is investigated. Never decides between right and wrong.
    pub patience: Duration,
    /// How many bytes a suite can have allocated at once.
    pub memory: u64,
    /// The exercises that a class is graded on although their passes cannot be confirmed.
    pub unconfirmed: Vec<String>,
}

/// A chapter: a group of exercises.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// Its folder's name, in kebab-case.
    pub id: String,
    /// Its title.
    pub title: String,
    /// The exercises, in order.
    pub exercises: Vec<Exercise>,
}

/// A route: a choice of exercises that a reader can follow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Route {
    /// Its name, in kebab-case.
    pub id: String,
    /// Its title.
    pub title: String,
    /// Who it is for, in one sentence.
    pub summary: String,
    /// The ids of its exercises, in the order of the course. They include every exercise that one of them continues.
    pub exercises: Vec<String>,
}

/// One exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exercise {
    /// Its folder's name, in kebab-case; also the name of its package.
    pub id: String,
    /// The id of its chapter.
    pub chapter: String,
    /// Its title.
    pub title: String,
    /// Its earlier titles.
    pub former_titles: Vec<String>,
    /// What the learner builds, in one sentence.
    pub summary: String,
    /// The kind of exercise.
    pub kind: Kind,
    /// Roughly how many minutes it takes.
    pub minutes: u32,
    /// The id of the earlier exercise that it continues.
    pub continues: Option<String>,
    /// Its page in the book, relative to `book/src`.
    pub page: Option<PathBuf>,
    /// Its place in a project, if it is a milestone.
    pub milestone: Option<Milestone>,
    /// The scenarios that grade it, in order.
    pub scenarios: Vec<Scenario>,
    /// Hints for specific broken promises and kinds of failure.
    pub failure_hints: Vec<FailureHint>,
    /// Mistakes that have their own hints.
    pub mistakes: Vec<Mistake>,
    /// The ladder of hints, from a nudge to a sketch.
    pub hints: Vec<String>,
    /// What a reader can try after a pass.
    pub experiments: Experiments,
    /// The absolute path of `exercises/<chapter>/<id>`.
    pub folder: PathBuf,
    /// The absolute path of `solutions/<chapter>/<id>`.
    pub solution: PathBuf,
}

/// The kinds of exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An actor under faults.
    Node,
    /// A function or data structure, property-tested.
    Function,
    /// A plan of faults that breaks a given design.
    BreakIt,
    /// Histories that keep one consistency model and break another.
    History,
    /// A scenario that tells wrong designs from right ones.
    Scenario,
    /// A service that works until a fault comes. The stub is that service, and the reader repairs it.
    Incident,
}

/// An exercise's place in a project.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Milestone {
    /// The id of the project's first milestone, which can be this one.
    pub project: String,
    /// The variants of `Request` that no earlier milestone sends.
    pub requests: Vec<String>,
}

/// A hint for every failure of some promises and kinds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailureHint {
    /// The promises that it is for; empty for all.
    pub promises: Vec<String>,
    /// The kinds that it is for; empty for all.
    pub kinds: Vec<FailureKind>,
    /// The faults of which a story must have one; empty if it needs none.
    pub faults: Vec<Family>,
    /// The facts that must all hold in a story.
    pub history: Vec<HistoryFact>,
    /// The hint.
    pub hint: String,
}

/// Something that can be true of a failing run, whatever the design of its nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HistoryFact {
    /// The run has only one call.
    SingleCall,
    /// The blamed call made its node do nothing at all.
    IgnoredCall,
    /// The blamed call got its response before its node heard from any other.
    LocalAnswer,
    /// The check cites an earlier call with the blamed call's request, and another response.
    ChangedAnswer,
    /// The check cites two answered calls that overlap, with other requests than the blamed one.
    ConcurrentCalls,
    /// A node restarted, and not only after the blamed call got its response.
    Restart,
    /// A crash lost a write that was not synced.
    LostWrite,
    /// A node received a message again: as a duplicate, or as a retry that changed the node.
    RepeatedMessage,
}

impl FailureHint {
    /// Whether it is for this failure. One without evidence has no kind.
    pub fn matches(&self, promise: &str, kind: Option<FailureKind>) -> bool {
        (self.promises.is_empty() || self.promises.iter().any(|own| own == promise))
            && (self.kinds.is_empty() || kind.is_some_and(|kind| self.kinds.contains(&kind)))
    }

    /// Whether it is for a story with these faults.
    pub fn matches_faults(&self, seen: &BTreeSet<Family>) -> bool {
        self.faults.is_empty() || self.faults.iter().any(|fault| seen.contains(fault))
    }

    /// Whether it is for a story in which these facts hold.
    pub fn matches_history(&self, facts: &BTreeSet<HistoryFact>) -> bool {
        self.history.iter().all(|fact| facts.contains(fact))
    }
}

/// A scenario that grades an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scenario {
    /// The test function's name in `tests/grade.rs`.
    pub test: String,
    /// The names that the test had before. They are accepted wherever a scenario is named.
    pub formerly: Vec<String>,
    /// What it checks, in words.
    pub title: String,
    /// Its stage, if the exercise is solved in stages.
    pub stage: Option<u64>,
    /// The points it is worth. None if the stub of an incident passes it already; then it must go on passing.
    pub points: u32,
    /// The hint shown when it fails.
    pub hint: String,
}

/// A common mistake, which can show in any scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// Its name, in kebab-case.
    pub id: String,
    /// The hint for a failure that looks like it.
    pub hint: String,
}

impl Course {
    /// All exercises, in order.
    pub fn exercises(&self) -> impl Iterator<Item = &Exercise> {
        self.chapters.iter().flat_map(|chapter| &chapter.exercises)
    }

    /// The exercise that `exercise` continues.
    pub fn continued_by(&self, exercise: &Exercise) -> Option<&Exercise> {
        let id = exercise.continues.as_ref()?;
        self.exercises().find(|earlier| earlier.id == *id)
    }
}

impl Exercise {
    /// The annotated solution.
    pub fn solution_file(&self) -> PathBuf {
        self.solution.join("src").join("lib.rs")
    }

    /// The service that the reader is given, if the stub is not made from the solution.
    pub fn given_file(&self) -> Option<PathBuf> {
        (self.kind == Kind::Incident).then(|| self.solution.join(GIVEN_FILE))
    }

    /// The correct designs in `right/`, ordered by name.
    pub fn other_designs(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.solution.join("right"))
            .into_iter()
            .flatten();
        let mut files: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
        files.retain(|file| file.extension().is_some_and(|end| end == "rs"));
        files.sort();
        files
    }

    /// The stub, in the students' edition.
    pub fn stub_file(&self) -> PathBuf {
        self.folder.join(STUB_FILE)
    }

    /// The points for passing all scenarios.
    pub fn points(&self) -> u32 {
        self.scenarios.iter().map(|scenario| scenario.points).sum()
    }

    /// The scenario that has this name, or had it before.
    pub fn scenario(&self, name: &str) -> Option<&Scenario> {
        let is_named = |scenario: &&Scenario| scenario.names().any(|known| known == name);
        self.scenarios.iter().find(is_named)
    }

    /// The current name of the scenario that had this name. Any other name is returned as it is.
    pub fn current_name(&self, name: &str) -> String {
        let current = self.scenario(name).map(|scenario| &*scenario.test);
        current.unwrap_or(name).to_owned()
    }

    /// The hint of the mistake or scenario with this name.
    pub fn hint(&self, name: &str) -> Option<&str> {
        match self.mistakes.iter().find(|mistake| mistake.id == name) {
            Some(mistake) => Some(&mistake.hint),
            None => Some(&self.scenario(name)?.hint),
        }
    }

    /// `path` relative to `root`, with `/` on every system.
    pub fn relative(&self, root: &Path, path: &Path) -> String {
        name_in(root, path)
    }
}

impl Scenario {
    /// Its name, then its former names.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let names = std::iter::once(&self.test).chain(&self.formerly);
        names.map(String::as_str)
    }
}

impl Kind {
    /// Whether the reader's code is nodes, which run under the suite's faults.
    pub fn has_nodes(self) -> bool {
        matches!(self, Kind::Node | Kind::Incident)
    }

    /// Whether the suite decides what happens in a run. In the other kinds the reader does, so a saved plan says nothing
    /// about the code as it is now.
    pub fn is_replayed(self) -> bool {
        self.has_nodes() || self == Kind::Function
    }

    /// A description for readers who have not seen such an exercise yet.
    pub fn words(self) -> &'static str {
        match self {
            Kind::Node => "a node under faults",
            Kind::Function => "functions and types",
            Kind::BreakIt => "a plan of faults that breaks a given design",
            Kind::History => "histories, written by hand",
            Kind::Scenario => "a scenario that judges given designs",
            Kind::Incident => "a service to repair",
        }
    }
}
