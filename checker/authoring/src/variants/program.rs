//! An implementation with its suite, ready to run.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::slice;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use formats::analysis::Analysis;
use tokio::time::timeout;

use super::batch::Seat;
use super::variant::Variant;
use course::error::Result;
use course::model::{Course, Exercise, Scenario};
use runner::grading::deep::{self, DeepFailure, Depth};
use runner::grading::outcome::Crash;
use runner::grading::process_options::{ignoring_request, with_only};
use runner::grading::{self, Outcome, ScenarioResult, ScenarioRun, Settings, cancellable};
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
    settings: Settings,
    /// The results with the usual settings, by test.
    known: Mutex<BTreeMap<String, ScenarioRun>>,
}

impl<'c> Program<'c> {
    pub(super) fn new(
        course: &Course,
        variant: Variant<'c>,
        executable: PathBuf,
        seat: Option<Seat>,
    ) -> Program<'c> {
        let settings = Settings {
            // Several programs run at the same time instead.
            jobs: 1,
            patience: PATIENCE * course.grading.patience,
            idle: IDLE,
            switch: seat.as_ref().map(|seat| seat.switch),
            ..Settings::new(&course.grading)
        };
        Program {
            variant,
            warnings: Vec::new(),
            executable,
            seat,
            settings,
            known: Mutex::default(),
        }
    }

    /// The results that a learner with this code gets. Each scenario runs only the first time that it is asked for.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn usual(&self, scenarios: &[Scenario]) -> Result<Vec<ScenarioRun>> {
        // Each result is inserted in one step, so all of them are complete even if a thread panicked.
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let mut new = scenarios.to_vec();
        new.retain(|scenario| !known.contains_key(&scenario.test));
        for run in self.run(&new, |_| {})? {
            known.insert(run.result.test.clone(), run);
        }
        let runs = scenarios.iter().filter_map(|it| known.get(&it.test));
        Ok(runs.cloned().collect())
    }

    /// The usual results in the scenarios that the implementation is judged by.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn results(&self) -> Result<Vec<ScenarioResult>> {
        let runs = self.usual(&self.variant.scenarios())?;
        Ok(runs.into_iter().map(|run| run.result).collect())
    }

    /// Runs scenarios, with the settings that `change` leaves. The results are in the same order.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn run(
        &self,
        scenarios: &[Scenario],
        change: impl FnOnce(&mut Settings),
    ) -> Result<Vec<ScenarioRun>> {
        let mut settings = self.settings.clone();
        change(&mut settings);
        let folder = &self.variant.exercise.folder;
        let mut runs =
            grading::run_recorded(&self.executable, folder, scenarios, &settings, &|_| {})?;
        for run in &mut runs {
            self.bring_home(&mut run.result.outcome);
        }
        Ok(runs)
    }

    /// Analyzes one of its failures, as watch mode would.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn analyze(&self, failure: &ScenarioResult) -> Result<Analysis> {
        block_on(cancellable::analyze(
            &self.executable,
            self.variant.exercise,
            failure,
            &self.settings,
        ))
    }

    /// Like [`Program::run`], for one scenario.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn run_one(
        &self,
        scenario: &Scenario,
        change: impl FnOnce(&mut Settings),
    ) -> Result<ScenarioResult> {
        Ok(self
            .run(slice::from_ref(scenario), change)?
            .remove(0)
            .result)
    }

    /// Whether a scenario passes on the usual seeds, with this patience. `None` if that is not known after `limit`.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn passes(
        &self,
        scenario: &Scenario,
        patience: Duration,
        limit: Duration,
    ) -> Result<Option<bool>> {
        let settings = Settings {
            shrinks: false,
            patience,
            ..self.settings.clone()
        };
        let (folder, scenarios) = (&self.variant.exercise.folder, slice::from_ref(scenario));
        let run =
            cancellable::run_recorded(&self.executable, folder, scenarios, &settings, &|_| {});
        let runs = block_on(async { timeout(limit, run).await })?.ok();
        Ok(runs.map(|runs| runs[0].result.outcome == Outcome::Passed))
    }

    /// Whether a scenario passes even if the nodes never get this variant of the requests.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn passes_ignoring(&self, scenario: &Scenario, variant: &str) -> Result<bool> {
        let run = self.run_unshrunk(scenario);
        let outcome = block_on(ignoring_request(variant, run))?
            .remove(0)
            .result
            .outcome;
        // One useless message would get a node past this complaint.
        let only_lacks_messages = matches!(&outcome, Outcome::Broken(story) if story.broken.starts_with("the nodes sent no messages"));
        Ok(outcome == Outcome::Passed || only_lacks_messages)
    }

    /// Runs a standard scenario with only one of its kinds of runs.
    ///
    /// # Errors
    /// If the reader interrupts it.
    #[doc(hidden)]
    pub fn run_only(&self, scenario: &Scenario, run_kind: &str) -> Result<ScenarioResult> {
        let run = self.run_unshrunk(scenario);
        Ok(block_on(with_only(run_kind, run))?.remove(0).result)
    }

    /// Runs a scenario only to learn whether it fails.
    async fn run_unshrunk(&self, scenario: &Scenario) -> Vec<ScenarioRun> {
        let settings = Settings {
            shrinks: false,
            ..self.settings.clone()
        };
        let (folder, scenarios) = (&self.variant.exercise.folder, slice::from_ref(scenario));
        cancellable::run_recorded(&self.executable, folder, scenarios, &settings, &|_| {}).await
    }

    /// Searches on one processor for a failure that the usual seeds miss, for up to `limit`.
    ///
    /// # Errors
    /// If the reader interrupts it.
    pub fn search(&self, limit: Duration, on_depth: &dyn Fn(Depth)) -> Result<Option<DeepFailure>> {
        let Exercise {
            folder, scenarios, ..
        } = self.variant.exercise;
        deep::search(
            &self.executable,
            folder,
            scenarios,
            &self.settings,
            limit,
            on_depth,
        )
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
        let Some(seat) = &self.seat else {
            place.file = self.variant.at_home(&place.file);
            return;
        };
        let Some(file) = place.file.strip_prefix(&seat.folder) else {
            return;
        };

        // In a batch, even a later milestone has a `src` of its own.
        let exercise = self.variant.exercise;
        let sources = format!("exercises/{}/{}/src/", exercise.chapter, exercise.id);
        match file.replace('\\', "/").strip_prefix(&sources) {
            Some("lib.rs") => {
                (place.file, place.line) = (self.variant.file(), seat.lines.own(place.line));
            }
            Some(name) => place.file = format!("{}/src/{name}", self.variant.code_folder()),
            None => place.file = file.to_owned(),
        }
    }
}
