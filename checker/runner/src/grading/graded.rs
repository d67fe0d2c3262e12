//! All that the grading of an exercise has found.

use course::exit::Exit;
use formats::cost_note::CostNote;

use super::outcome::{Kind, Outcome, ScenarioResult};
use super::scenario::ScenarioRun;
use crate::interface::CompileErrors;

/// The result for an exercise: whether it compiled and, if so, what its suite has found.
#[derive(Clone, Debug)]
pub enum Graded {
    /// The learner's crate does not compile.
    DoesNotCompile(CompileErrors),
    /// It compiled and its suite ran.
    Ran {
        /// One result per scenario, in the order of the manifest. They alone decide the points and
        /// the exit code.
        results: Vec<ScenarioResult>,
        /// The notes on passes that were expensive or cut short.
        cost_notes: CostNotes,
        /// The story of a broken assertion, unless the primary failure already shows one.
        assertion: Option<Box<ScenarioResult>>,
        /// The tests whose stories are deferred.
        deferred: Vec<String>,
    },
}

impl Graded {
    /// These results, without any notes.
    pub fn ran(results: Vec<ScenarioResult>) -> Graded {
        Graded::Ran {
            results,
            cost_notes: CostNotes::default(),
            assertion: None,
            deferred: Vec::new(),
        }
    }

    /// The notes on passes that were expensive or cut short.
    pub fn cost_notes(&self) -> &CostNotes {
        static NONE: CostNotes = CostNotes {
            by_test: Vec::new(),
        };
        match self {
            Graded::Ran { cost_notes, .. } => cost_notes,
            Graded::DoesNotCompile(_) => &NONE,
        }
    }

    /// The story of a broken assertion, unless the primary failure already shows one.
    pub fn assertion(&self) -> Option<&ScenarioResult> {
        match self {
            Graded::Ran { assertion, .. } => assertion.as_deref(),
            Graded::DoesNotCompile(_) => None,
        }
    }

    /// Whether the story of this test's failure is deferred, because an earlier step fails, too.
    /// Such a story may be huge. To get one that people can read, grade its scenario alone.
    pub fn is_deferred(&self, test: &str) -> bool {
        matches!(self, Graded::Ran { deferred, .. } if deferred.iter().any(|other| other == test))
    }

    /// Replaces a deferred story with the failure of its scenario, graded alone.
    pub fn complete(&mut self, failure: ScenarioResult) {
        if let Graded::Ran {
            results, deferred, ..
        } = self
            && let Some(result) = results.iter_mut().find(|it| it.test == failure.test)
        {
            deferred.retain(|test| *test != failure.test);
            *result = failure;
        }
    }
}

/// The notes on expensive passes, each with the test of its scenario. Default: none.
#[derive(Clone, Debug, Default)]
pub struct CostNotes {
    by_test: Vec<(String, CostNote)>,
}

impl CostNotes {
    pub(super) fn of_runs(runs: &[ScenarioRun]) -> CostNotes {
        let noted = runs
            .iter()
            .filter_map(|run| Some((run.result.test.clone(), run.notes.cost.clone()?)));
        CostNotes {
            by_test: noted.collect(),
        }
    }

    /// The note on the scenario with this test.
    pub fn of(&self, test: &str) -> Option<&CostNote> {
        let (_, note) = self.by_test.iter().find(|(noted, _)| noted == test)?;
        Some(note)
    }

    /// Whether the search of any scenario was cut short.
    pub fn is_cut_short(&self) -> bool {
        self.by_test.iter().any(|(_, note)| note.is_cut_short())
    }

    /// One note for the whole exercise.
    pub fn merged(&self) -> Option<CostNote> {
        self.by_test
            .iter()
            .map(|(_, note)| note.clone())
            .reduce(CostNote::merge)
    }
}

/// The exit code for this result. A fault in the course comes first, because then no verdict can be trusted. A failure that
/// the learner can fix comes before a missing verdict, which might not happen again.
pub fn exit(graded: &Graded) -> Exit {
    let results = match graded {
        Graded::DoesNotCompile(_) => return Exit::DoesNotCompile,
        Graded::Ran { results, .. } => results,
    };
    let any =
        |predicate: fn(&Outcome) -> bool| results.iter().any(|result| predicate(&result.outcome));
    if any(|outcome| outcome.kind() == Kind::CourseFault) {
        Exit::CourseBroken
    } else if any(|outcome| !matches!(outcome, Outcome::Passed | Outcome::NoVerdict { .. })) {
        Exit::Broken
    } else if any(|outcome| matches!(outcome, Outcome::NoVerdict { .. })) {
        Exit::NoVerdict
    } else {
        Exit::AllPassed
    }
}
