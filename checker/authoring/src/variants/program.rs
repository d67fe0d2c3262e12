//! An implementation with its suite, ready to run.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::slice;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::time::timeout;

use super::batch::Seat;
use super::variant::Variant;
use course::error::Result;
use course::model::{Course, Exercise, Scenario};
use course::paths::forward_slashes;
use formats::record::Notes;
use runner::grading::deep::{self, DeepFailure, Depth};
use runner::grading::outcome::Crash;
use runner::grading::{Options, Outcome, ScenarioResult, ScenarioRun, grader};
use runner::processes::block_on;

/// How many times longer a suite can be silent here than when a learner waits for it. A proof must not depend on how
/// busy the machine is.
const PATIENCE: u32 = 6;
/// At the lowest priority, a suite can wait minutes for a processor.
const IDLE: u32 = 40;

/// An implementation with its suite. Its results are the same however it was built.
pub struct Program<'c> {
    /// The implementation.
    pub variant: Variant<'c>,
    /// The compiler's warnings about it. Only a package of its own has any.
    pub warnings: Vec<String>,
    executable: PathBuf,
    seat: Option<Seat>,
    options: Options,
    /// The results of the scenarios' own runs with the usual options.
    known_own: KnownRuns,
    /// The same after their extended searches.
    known_extended: KnownRuns,
}

/// Results by test.
#[derive(Default)]
struct KnownRuns(Mutex<BTreeMap<String, ScenarioRun>>);

impl KnownRuns {
    /// The results of these scenarios. Calls `run` for those that are not known yet.
    fn get_or_run(
        &self,
        scenarios: &[Scenario],
        run: impl FnOnce(&[Scenario]) -> Result<Vec<ScenarioRun>>,
    ) -> Result<Vec<ScenarioRun>> {
        // Each result is inserted in one step, so all of them are complete even if a thread panicked.
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut new = scenarios.to_vec();
        new.retain(|scenario| !known.contains_key(&scenario.test));
        for run in run(&new)? {
            known.insert(run.result.test.clone(), run);
        }

        let runs = scenarios
            .iter()
            .filter_map(|scenario| known.get(&scenario.test));
        Ok(runs.cloned().collect())
    }
}

impl<'c> Program<'c> {
    pub(super) fn new(
        course: &Course,
        variant: Variant<'c>,
        executable: PathBuf,
        seat: Option<Seat>,
    ) -> Program<'c> {
        let options = Options {
            // Several programs run at the same time instead.
            jobs: 1,
            patience: PATIENCE * course.grading.patience,
            idle: IDLE,
            switch: seat.as_ref().map(|seat| seat.switch),
            ..Options::new(&course.grading)
        };
        Program {
            variant,
            warnings: Vec::new(),
            executable,
            seat,
            options,
            known_own: KnownRuns::default(),
            known_extended: KnownRuns::default(),
        }
    }

    /// The results that a learner with this code gets. Each scenario runs only the first time that it is asked for.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn usual(&self, scenarios: &[Scenario]) -> Result<Vec<ScenarioRun>> {
        let own = self.usual_own(scenarios)?;
        if !own.iter().all(ScenarioRun::has_passed) {
            return Ok(own);
        }
        self.known_extended.get_or_run(scenarios, |new| {
            self.run_extended(new, self.usual_own(new)?, |_| {})
        })
    }

    /// Like [`Program::usual`], without the extended searches.
    pub(crate) fn usual_own(&self, scenarios: &[Scenario]) -> Result<Vec<ScenarioRun>> {
        self.known_own
            .get_or_run(scenarios, |new| self.run_own(new, |_| {}))
    }

    /// The usual results in the scenarios that the implementation is judged by.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn results(&self) -> Result<Vec<ScenarioResult>> {
        let runs = self.usual(&self.variant.scenarios())?;
        Ok(runs.into_iter().map(|run| run.result).collect())
    }

    /// Runs scenarios, with the options that `change` leaves. The results are in the same order.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn run(
        &self,
        scenarios: &[Scenario],
        change: impl FnOnce(&mut Options),
    ) -> Result<Vec<ScenarioRun>> {
        let (folder, options) = (&self.variant.exercise.folder, self.changed_options(change));
        let runs = grader::run_all(&self.executable, folder, scenarios, &options, &|_| {});
        self.wait_for(runs)
    }

    /// Like [`Program::run`], without the extended searches.
    pub(crate) fn run_own(
        &self,
        scenarios: &[Scenario],
        change: impl FnOnce(&mut Options),
    ) -> Result<Vec<ScenarioRun>> {
        let (folder, options) = (&self.variant.exercise.folder, self.changed_options(change));
        let runs = grader::run_own(&self.executable, folder, scenarios, &options, &|_| {});
        self.wait_for(runs)
    }

    /// Adds the extended searches to the `own` runs of these scenarios, which have all passed.
    pub(crate) fn run_extended(
        &self,
        scenarios: &[Scenario],
        own: Vec<ScenarioRun>,
        change: impl FnOnce(&mut Options),
    ) -> Result<Vec<ScenarioRun>> {
        let (folder, options) = (&self.variant.exercise.folder, self.changed_options(change));
        let runs =
            grader::run_extended(&self.executable, folder, scenarios, own, &options, &|_| {});
        self.wait_for(runs)
    }

    fn changed_options(&self, change: impl FnOnce(&mut Options)) -> Options {
        let mut options = self.options.clone();
        change(&mut options);
        // In the recording of a planted bug, an assertion would give away the answer.
        match self.variant.kind {
            super::Kind::Solution | super::Kind::Right => options.checking_assertions(),
            _ => options,
        }
    }

    fn wait_for(&self, runs: impl Future<Output = Vec<ScenarioRun>>) -> Result<Vec<ScenarioRun>> {
        let mut runs = block_on(runs)?;
        for run in &mut runs {
            self.bring_home(&mut run.result.outcome);
            remove_panic_site(&mut run.result.outcome);
        }
        Ok(runs)
    }

    /// Like [`Program::run`], for one scenario.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn run_one(
        &self,
        scenario: &Scenario,
        change: impl FnOnce(&mut Options),
    ) -> Result<ScenarioResult> {
        Ok(self
            .run(slice::from_ref(scenario), change)?
            .remove(0)
            .result)
    }

    /// The unshrunk result of a scenario's own runs on the usual seeds, with this patience. `None`
    /// if it is not known after `limit`.
    pub(crate) fn run_own_within(
        &self,
        scenario: &Scenario,
        patience: Duration,
        limit: Duration,
    ) -> Result<Option<ScenarioRun>> {
        let options = Options {
            shrinks: false,
            patience,
            ..self.options.clone()
        };
        let (folder, scenarios) = (&self.variant.exercise.folder, slice::from_ref(scenario));
        let run = grader::run_own(&self.executable, folder, scenarios, &options, &|_| {});
        let runs = block_on(async { timeout(limit, run).await })?.ok();
        Ok(runs.map(|mut runs| runs.remove(0)))
    }

    /// Whether a scenario passes even if the nodes never get this variant of the requests.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn passes_ignoring(&self, scenario: &Scenario, variant: &str) -> Result<bool> {
        let ignore = |options: &mut Options| {
            options.skips_extended_search = true;
            options.ignored_request = Some(variant.to_owned());
        };
        Ok(self.run_unshrunk(scenario, ignore)?.result.outcome == Outcome::Passed)
    }

    /// What the suite reports about a scenario after a single run.
    pub(crate) fn notes_on(&self, scenario: &Scenario) -> Result<Notes> {
        let run = self.run_unshrunk(scenario, |options| {
            options.skips_extended_search = true;
            options.seed = Some(1);
        });
        Ok(run?.notes)
    }

    /// Runs a standard scenario with only one of its kinds of runs.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn run_only(&self, scenario: &Scenario, run_kind: &str) -> Result<ScenarioResult> {
        let run = self.run_unshrunk(scenario, |options| {
            options.run_kind = Some(run_kind.to_owned());
        });
        Ok(run?.result)
    }

    /// Runs a scenario only to learn whether it fails.
    fn run_unshrunk(
        &self,
        scenario: &Scenario,
        change: impl FnOnce(&mut Options),
    ) -> Result<ScenarioRun> {
        let mut options = self.options.clone();
        options.shrinks = false;
        change(&mut options);
        let (folder, scenarios) = (&self.variant.exercise.folder, slice::from_ref(scenario));
        let runs = grader::run_all(&self.executable, folder, scenarios, &options, &|_| {});
        Ok(block_on(runs)?.remove(0))
    }

    /// Searches on one processor for a failure that the usual seeds miss, for up to `limit`.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn search(&self, limit: Duration, on_depth: &dyn Fn(Depth)) -> Result<Option<DeepFailure>> {
        let Exercise {
            folder, scenarios, ..
        } = self.variant.exercise;
        // The author repeats what this finds with `cargo test`, which has no extended search.
        let mut options = self.options.clone();
        options.skips_extended_search = true;
        let rounds = deep::until_failure(&self.executable, folder, scenarios, &options, on_depth);
        let found = block_on(async { timeout(limit, rounds).await })?;
        found.ok().transpose()
    }

    /// Makes an outcome name the files and lines of the course, instead of those that were compiled.
    fn bring_home(&self, outcome: &mut Outcome) {
        let place = match outcome {
            Outcome::Broken(story)
            | Outcome::Storm(story)
            | Outcome::Crashed(Crash::Panicked(story)) => story.place.as_mut(),
            Outcome::NotImplemented { place, .. } => Some(place),
            _ => None,
        };
        let Some(place) = place else { return };
        let locate = |line: u32| {
            let (file, line) = self.variant.locate(line as usize);
            (file, line as u32)
        };
        let Some(seat) = &self.seat else {
            place.file = self.variant.at_home(&place.file);
            if place.file == self.variant.file() {
                (place.file, place.line) = locate(place.line);
            }
            return;
        };
        let Some(file) = place.file.strip_prefix(&seat.folder) else {
            return;
        };

        // In a batch, even a later milestone has a `src` of its own.
        let exercise = self.variant.exercise;
        let sources = format!("exercises/{}/{}/src/", exercise.chapter, exercise.id);
        match forward_slashes(file).strip_prefix(&sources) {
            Some("lib.rs") => {
                (place.file, place.line) = locate(seat.lines.own(place.line));
            }
            Some(name) => place.file = format!("{}/src/{name}", self.variant.code_folder()),
            None => place.file = file.to_owned(),
        }
    }
}

/// The stack of a panic depends on how the program was built, and so must not be compared or recorded.
fn remove_panic_site(outcome: &mut Outcome) {
    if let Outcome::Crashed(Crash::Panicked(story)) = outcome
        && let Some(trace) = &mut story.trace
    {
        trace.failure.panic_site = None;
    }
}
