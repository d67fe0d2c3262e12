//! Grades one student's work on one exercise: takes the file, compiles it, and runs it on the usual seeds and on hidden
//! ones.

mod finding;
mod reach;
mod scratch;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::{Arc, Mutex, PoisonError};

use tempfile::TempDir;

use self::finding::{Examined, found};
pub use self::finding::{FURTHER_ON, ON_HIDDEN_SEEDS, STOPPED_EARLY};
use self::reach::Reach;
use self::scratch::scratch;
pub use self::scratch::sweep;
use super::compile::{Build, Contract, Program, Stop};
use super::line::{Basis, Finding, LINE_FORMAT, Line};
use super::seal::{Secret, digest};
use super::similar;
use super::submission::Taken;
use super::toolchain::{Material, Toolchain};
use crate::confine::{Confinement, Level, Limits, Purpose, runtime, starters};
use checker::grading::outcome::{Outcome, ScenarioResult};
use checker::grading::{self, Launch, Settings};
use checker::stub::{stub_of, without_api_path};
use course::error::{Error, Result};
use course::model::{self, Course, Exercise};
use course::source::{Source, TEXT_LIMIT};

/// The limit on processor time for one scenario, in seconds.
const PROCESSOR: u64 = 300;

/// How long a scenario can sleep in all, in multiples of the course's patience. A single endless sleep is noticed sooner,
/// and gets a better message.
const SLEEP: u32 = 5;

/// What all submissions have in common.
pub struct Desk<'c> {
    /// The course.
    pub course: &'c Course,
    /// The compiler and the libraries for submissions.
    pub toolchain: Toolchain,
    /// The course's secret.
    pub secret: Secret,
    /// The level of isolation.
    pub level: Level,
}

/// An exercise, with everything needed to grade it.
pub struct Task<'c> {
    /// The exercise.
    pub exercise: &'c Exercise,
    /// The files that are compiled with the student's file.
    pub material: Material,
    /// The fingerprint of the code that everyone was given. It does not count as copied.
    pub given: Vec<u32>,
    /// The contract, once a submission has needed it.
    contract: Mutex<Option<Arc<Contract>>>,
    /// How far the course's own designs get, by file, scenario and search, once a submission has needed it.
    reaches: Mutex<BTreeMap<(PathBuf, String, Search), Reach>>,
}

/// How a scenario is run. The default is how it runs at home.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Search {
    /// What the seeds are derived from, if they are hidden.
    secret: Option<String>,
    /// Whether the exploration gets more room.
    is_thorough: bool,
}

impl Desk<'_> {
    /// Prepares an exercise.
    ///
    /// # Errors
    /// If its files cannot be read.
    pub fn task<'c>(&self, exercise: &'c Exercise) -> Result<Task<'c>> {
        Ok(Task {
            exercise,
            material: self.toolchain.material(self.course, exercise)?,
            given: similar::grams(&stub_of(self.course, exercise)?),
            contract: Mutex::default(),
            reaches: Mutex::default(),
        })
    }

    /// Everything that the finding will depend on.
    pub fn basis(&self, task: &Task<'_>, student: &str, taken: &Taken) -> Basis {
        let file = match taken {
            Taken::File(text) => Some(digest(text.as_bytes())),
            Taken::Missing | Taken::Refused(_) => None,
        };
        let seeds = self.secret.seeds(&task.exercise.id, student);
        Basis {
            file,
            course: task.material.digest.clone(),
            checker: env!("CARGO_PKG_VERSION").to_owned(),
            compiler: self.toolchain.version.clone(),
            seeds: digest(seeds.as_bytes()),
            level: self.level,
        }
    }

    /// Grades what was taken and seals the result.
    ///
    /// # Errors
    /// If files cannot be written or programs cannot be started. Then there is no finding.
    pub fn grade(
        &self,
        task: &Task<'_>,
        student: &str,
        taken: &Taken,
        ignored: Vec<String>,
    ) -> Result<Line> {
        let finding = self.find(task, student, taken)?;
        let points = match &finding {
            Finding::Ran { scenarios } => scenarios.iter().map(|scenario| scenario.points).sum(),
            _ => 0,
        };
        let fingerprint = match taken {
            Taken::File(text) => similar::fingerprint_without(text, &task.given),
            Taken::Missing | Taken::Refused(_) => Vec::new(),
        };
        let mut line = Line {
            format: LINE_FORMAT,
            student: student.to_owned(),
            sender: None,
            path: None,
            exercise: task.exercise.id.clone(),
            basis: self.basis(task, student, taken),
            finding,
            points,
            possible: task.exercise.points(),
            ignored,
            fingerprint,
            seal: String::new(),
        };
        line.seal = self.secret.seal(&line);
        Ok(line)
    }

    fn find(&self, task: &Task<'_>, student: &str, taken: &Taken) -> Result<Finding> {
        let source = match taken {
            Taken::Missing => return Ok(Finding::Missing),
            Taken::Refused(reason) => {
                let reason = reason.clone();
                return Ok(Finding::Refused { reason });
            }
            Taken::File(source) => source,
        };
        let tree = scratch(self.course)?;
        let finding = self.try_with(self.build(task, &tree), task, student, source)?;
        if !matches!(finding, Finding::NoVerdict { .. }) {
            return Ok(finding);
        }
        // In a quick build, honest code can be so slow that it seems stuck.
        let tree = scratch(self.course)?;
        self.try_with(self.build(task, &tree).optimized(), task, student, source)
    }

    fn try_with(
        &self,
        build: Build<'_>,
        task: &Task<'_>,
        student: &str,
        source: &str,
    ) -> Result<Finding> {
        match build.submission(&*self.contract(task)?, source) {
            Ok(program) => self.run(task, student, &program),
            Err(Stop::Failed(messages) | Stop::Exhausted(messages)) => {
                let messages = checker::outdated::with_advice(messages);
                Ok(Finding::DoesNotCompile { messages })
            }
            Err(Stop::Refused(reason)) => Ok(Finding::Refused { reason }),
            Err(Stop::Unknown(reason)) => Ok(Finding::NoVerdict { reason }),
            Err(Stop::System(error)) => Err(error),
        }
    }

    fn build<'a>(&'a self, task: &'a Task<'_>, tree: &'a TempDir) -> Build<'a> {
        Build::new(
            &self.toolchain,
            task.exercise,
            &task.material,
            tree.path(),
            self.level,
        )
    }

    fn contract(&self, task: &Task<'_>) -> Result<Arc<Contract>> {
        let mut known = task.contract.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(contract) = &*known {
            return Ok(Arc::clone(contract));
        }
        let (tree, stub) = (scratch(self.course)?, stub_of(self.course, task.exercise)?);
        let contract = self
            .build(task, &tree)
            .contract(&stub)
            .map_err(course_fault)?;
        Ok(Arc::clone(known.insert(Arc::new(contract))))
    }

    fn run(&self, task: &Task<'_>, student: &str, program: &Program) -> Result<Finding> {
        let exercise = task.exercise;
        let hidden = self.secret.seeds(&exercise.id, student);
        let mut all = Vec::new();
        for scenario in &exercise.scenarios {
            // What fails on the usual seeds also fails for the student, who can replay it. Only scenarios that pass are
            // worth running on hidden seeds.
            let mut search = Search::default();
            let mut examined = self.examine(task, program, scenario, &mut search)?;
            if !examined.is_early && examined.result.outcome == Outcome::Passed {
                search.secret = Some(hidden.clone());
                examined = self.examine(task, program, scenario, &mut search)?;
            }
            all.push(examined);
        }
        Ok(found(self.course, exercise, &all))
    }

    /// Runs a scenario. If its exploration does not get as far as the solution's, the search is thorough from then on, and
    /// must get as far as it does for one of the course's right designs.
    fn examine(
        &self,
        task: &Task<'_>,
        program: &Program,
        scenario: &model::Scenario,
        search: &mut Search,
    ) -> Result<Examined> {
        let result = self.scenario(program, scenario, search)?;
        let reach = Reach::of(&result);
        let covers = |file: &Path, search: &Search| {
            self.reach(task, file, scenario, search)
                .map(|other| reach.covers(other))
        };
        let solution = task.exercise.solution_file();
        let mut is_early = reach != Reach::Complete && !covers(&solution, &Search::default())?;
        if is_early && !search.is_thorough {
            search.is_thorough = true;
            return self.examine(task, program, scenario, search);
        }
        for file in task.exercise.other_designs().iter().chain([&solution]) {
            is_early = is_early && !covers(file, search)?;
        }
        Ok(Examined {
            result,
            is_hidden: search.secret.is_some(),
            is_thorough: search.is_thorough,
            is_early,
        })
    }

    /// How far the exploration of one of the course's own designs gets.
    fn reach(
        &self,
        task: &Task<'_>,
        file: &Path,
        scenario: &model::Scenario,
        search: &Search,
    ) -> Result<Reach> {
        let key = (file.to_owned(), scenario.test.clone(), search.clone());
        let mut known = task.reaches.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(reach) = known.get(&key) {
            return Ok(*reach);
        }
        let source = Source::read(file, &file.to_string_lossy(), TEXT_LIMIT)?;
        let tree = scratch(self.course)?;
        let design = self
            .build(task, &tree)
            .submission(&*self.contract(task)?, &without_api_path(&source.text))
            .map_err(course_fault)?;
        let result = self.scenario(&design, scenario, search)?;
        // A run that was killed would count as complete, and raise the bar for the whole class.
        if let Outcome::NoVerdict { reason } = &result.outcome {
            return Err(Error::Usage(format!(
                "`{}` got no verdict, so submissions cannot be compared with it: {reason}\nRun the command again.",
                task.exercise.relative(&self.course.root, file)
            )));
        }
        Ok(*known.entry(key).or_insert(Reach::of(&result)))
    }

    fn scenario(
        &self,
        program: &Program,
        scenario: &model::Scenario,
        search: &Search,
    ) -> Result<ScenarioResult> {
        let settings = Settings {
            secret: search.secret.clone(),
            is_thorough: search.is_thorough,
            ..self.settings(&program.suite)
        };
        let (Program { suite, folder }, scenarios) = (program, slice::from_ref(scenario));
        Ok(grading::run_suite(suite, folder, scenarios, &settings, &|_| {})?.remove(0))
    }

    fn settings(&self, suite: &Path) -> Settings {
        let settings = Settings::new(&self.course.grading);
        let confinement = Confinement {
            level: self.level,
            purpose: Purpose::Compute,
            read: runtime(),
            execute: starters(suite),
            write: Vec::new(),
            limits: Limits {
                processor: PROCESSOR,
                memory: settings.memory.saturating_mul(4),
                // The record is the only file that it can write.
                file: 512 << 20,
                files: 32,
            },
        };
        Settings {
            jobs: 1,
            sleep: Some(settings.patience * SLEEP),
            launch: Launch::Confined(Arc::new(confinement)),
            ..settings
        }
    }
}

/// The error if the course's own code gives no program.
fn course_fault(stop: Stop) -> Error {
    match stop {
        Stop::Failed(messages)
        | Stop::Exhausted(messages)
        | Stop::Refused(messages)
        | Stop::Unknown(messages) => Error::DoesNotBuild { messages },
        Stop::System(error) => error,
    }
}
