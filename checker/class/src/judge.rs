//! Grades one student's work on one exercise: takes the file, compiles it, and runs it on the usual seeds and on hidden
//! ones.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::{Arc, Mutex, PoisonError};

use simulator::plan::Fault;
use simulator::record::Extent;
use tempfile::TempDir;

use super::compile::{Build, Contract, Program, Stop};
use super::line::{Basis, Finding, LINE_FORMAT, Line, Scenario, cut};
use super::seal::{Secret, digest};
use super::similar;
use super::submission::Taken;
use super::toolchain::{Material, Toolchain};
use crate::confine::{Confinement, Level, Limits, Purpose, runtime, starters};
use checker::grading::outcome::{Crash, Kind, Outcome, ScenarioResult};
use checker::grading::{self, Graded, Launch, ScenarioRun, Settings};
use checker::report::{Next, Report, in_full};
use checker::stub::{stub_of, without_api_path};
use course::error::{Error, Result};
use course::model::{self, Course, Exercise};
use course::source::{Source, TEXT_LIMIT};
use course::text::count;

/// The limit on processor time for one scenario, in seconds.
const PROCESSOR: u64 = 300;

/// How long a scenario can sleep in all, in multiples of the course's patience. A single endless sleep is noticed sooner,
/// and gets a better message.
const SLEEP: u32 = 5;

/// The maximum length of a story, in bytes.
const STORY: usize = 32 * 1024;

const STOPPED_EARLY: &str =
    "  No run broke the promise, but the exploration had to stop early, so it proves
  less than it does for the course's solution. Your nodes have too many
  different states, or use too much memory. Remove counters, logs and random
  numbers that they do not need, until `cargo checker run` reports \"all\" states.";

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
    /// How deep the solution's explorations go on the usual seeds, by scenario, once a submission has needed it.
    depths: Mutex<BTreeMap<String, u32>>,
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
            depths: Mutex::default(),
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
        if task.exercise.optimize || !matches!(finding, Finding::NoVerdict { .. }) {
            return Ok(finding);
        }
        // Without optimization, honest code can be so slow that it seems stuck.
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
        let (mut runs, mut unproven) = (Vec::new(), Vec::new());
        for scenario in &exercise.scenarios {
            // What fails on the usual seeds also fails for the student, who can replay it. Only scenarios that pass are
            // worth running on hidden seeds.
            let (mut run, mut is_early) = self.examine(task, program, scenario, None)?;
            if !is_early && run.result.outcome == Outcome::Passed {
                (run, is_early) = self.examine(task, program, scenario, Some(&hidden))?;
            }
            unproven.extend(is_early.then_some(scenario.test.as_str()));
            runs.push(run);
        }
        Ok(found(self.course, exercise, runs, &unproven))
    }

    /// Runs a scenario, and says whether it passed with an exploration that stopped early. One that is not as deep as the
    /// solution's gets more room, and must then be as deep as that of one of the course's right designs.
    fn examine(
        &self,
        task: &Task<'_>,
        program: &Program,
        scenario: &model::Scenario,
        secret: Option<&str>,
    ) -> Result<(ScenarioRun, bool)> {
        let run = self.scenario(program, scenario, secret, false)?;
        if depth(&run) == COMPLETE || depth(&run) >= self.usual_depth(task, scenario)? {
            return Ok((run, false));
        }
        let run = self.scenario(program, scenario, secret, true)?;
        if depth(&run) >= self.usual_depth(task, scenario)? {
            return Ok((run, false));
        }
        for file in right_designs(task.exercise) {
            if depth(&run) >= self.depth_of(task, &file, scenario, secret, true)? {
                return Ok((run, false));
            }
        }
        Ok((run, true))
    }

    fn usual_depth(&self, task: &Task<'_>, scenario: &model::Scenario) -> Result<u32> {
        let mut known = task.depths.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(depth) = known.get(&scenario.test) {
            return Ok(*depth);
        }
        let solution = task.exercise.solution_file();
        let depth = self.depth_of(task, &solution, scenario, None, false)?;
        Ok(*known.entry(scenario.test.clone()).or_insert(depth))
    }

    /// Builds one of the course's own designs, and returns how deep its exploration goes.
    fn depth_of(
        &self,
        task: &Task<'_>,
        file: &Path,
        scenario: &model::Scenario,
        secret: Option<&str>,
        is_thorough: bool,
    ) -> Result<u32> {
        let source = Source::read(file, &file.to_string_lossy(), TEXT_LIMIT)?;
        let tree = scratch(self.course)?;
        let design = self
            .build(task, &tree)
            .submission(&*self.contract(task)?, &without_api_path(&source.text))
            .map_err(course_fault)?;
        Ok(depth(&self.scenario(
            &design,
            scenario,
            secret,
            is_thorough,
        )?))
    }

    fn scenario(
        &self,
        program: &Program,
        scenario: &model::Scenario,
        secret: Option<&str>,
        is_thorough: bool,
    ) -> Result<ScenarioRun> {
        let settings = Settings {
            secret: secret.map(str::to_owned),
            is_thorough,
            ..self.settings(&program.suite)
        };
        let (Program { suite, folder }, scenarios) = (program, slice::from_ref(scenario));
        Ok(grading::run_recorded(suite, folder, scenarios, &settings, &|_| {})?.remove(0))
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

/// The files of the solution and of the other correct designs.
fn right_designs(exercise: &Exercise) -> impl Iterator<Item = PathBuf> {
    let others = fs::read_dir(exercise.solution.join("right"))
        .into_iter()
        .flatten()
        .flatten();
    let others = others
        .map(|entry| entry.path())
        .filter(|file| file.extension().is_some_and(|end| end == "rs"));
    others.chain([exercise.solution_file()])
}

/// The depth of a scenario that has nothing left to explore.
const COMPLETE: u32 = u32::MAX;

/// How many steps deep the exploration went, if the scenario passed without finishing it.
fn depth(run: &ScenarioRun) -> u32 {
    match (&run.result.outcome, run.result.effort.explored) {
        (Outcome::Passed, Some(explored)) if explored.extent != Extent::Everything => {
            explored.steps
        }
        _ => COMPLETE,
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

/// An empty folder to work in, which is removed when it is dropped.
fn scratch(course: &Course) -> Result<TempDir> {
    let folder = work(course).join(std::process::id().to_string());
    fs::create_dir_all(&folder)
        .and_then(|()| TempDir::new_in(&folder))
        .map_err(|error| {
            Error::system(
                format!("create a folder in `{}`", folder.display()),
                error,
                "Check that you can write to the folder `target` and that the disk is not full.",
            )
        })
}

fn work(course: &Course) -> PathBuf {
    course.root.join("target/faultline/class/work")
}

/// Removes the folders that killed runs left behind, whose processes no longer exist.
pub fn sweep(course: &Course) {
    let Ok(entries) = fs::read_dir(work(course)) else {
        return;
    };
    for entry in entries.flatten() {
        let alive = entry.file_name().to_str().is_none_or(is_alive);
        if !alive {
            // A folder that cannot be removed only takes up space.
            let _ = fs::remove_dir_all(entry.path());
        }
    }
}

#[cfg(unix)]
fn is_alive(process: &str) -> bool {
    let id = process
        .parse()
        .ok()
        .and_then(rustix::process::Pid::from_raw);
    id.is_none_or(|id| rustix::process::test_kill_process(id) != Err(rustix::io::Errno::SRCH))
}

#[cfg(not(unix))]
fn is_alive(_process: &str) -> bool {
    true
}

fn found(
    course: &Course,
    exercise: &Exercise,
    runs: Vec<ScenarioRun>,
    unproven: &[&str],
) -> Finding {
    let results: Vec<ScenarioResult> = runs.into_iter().map(|run| run.result).collect();
    // If one scenario has no verdict, the exercise has none, and will be graded again.
    let unknown = results.iter().find_map(|result| match &result.outcome {
        Outcome::NoVerdict { reason } => Some(reason.clone()),
        Outcome::CourseFault { reason } => Some(format!("the suite is at fault: {reason}")),
        _ => None,
    });
    if let Some(reason) = unknown {
        return Finding::NoVerdict { reason };
    }
    let graded = Graded::Ran(results);
    let report = Report {
        root: &course.root,
        exercise,
        graded: &graded,
        edition: course.edition,
        next: Next::Elsewhere,
    };
    let Graded::Ran(results) = &graded else {
        return Finding::Ran {
            scenarios: Vec::new(),
        };
    };
    let scenario = |result: &ScenarioResult| {
        let (kind, told) = match result.outcome.kind() {
            Kind::Passed if unproven.contains(&result.test.as_str()) => {
                (Kind::Broken, STOPPED_EARLY.to_owned())
            }
            Kind::Passed => (Kind::Passed, String::new()),
            kind => (kind, cut(in_full(&report, result).join("\n"), STORY)),
        };
        let passed = kind == Kind::Passed;
        Scenario {
            test: result.test.clone(),
            title: result.title.clone(),
            points: if passed { result.points } else { 0 },
            possible: result.points,
            outcome: kind.id().to_owned(),
            told,
            counterexample: counterexample(&result.outcome),
        }
    };
    Finding::Ran {
        scenarios: results.iter().map(scenario).collect(),
    }
}

/// What it takes to break the promise, without the numbers that differ between two runs of the same mistake.
fn counterexample(outcome: &Outcome) -> Option<String> {
    let (Outcome::Broken(story) | Outcome::Storm(story) | Outcome::Crashed(Crash::Panicked(story))) =
        outcome
    else {
        return None;
    };
    let mut kinds: Vec<&str> = story.plan.faults.iter().map(kind).collect();
    kinds.sort_unstable();
    kinds.dedup();
    let faults = match kinds.is_empty() {
        true => "no faults".to_owned(),
        false => kinds.join(", "),
    };
    let operations = count(story.operations.len() as u64, &story.operation_noun);
    Some(format!("{faults}; {operations}"))
}

/// The kind of a fault, without names of nodes, times and numbers, which differ from run to run.
fn kind(fault: &Fault) -> &'static str {
    match fault {
        Fault::Lose { .. } => "a lost message",
        Fault::Duplicate { .. } => "a duplicated message",
        Fault::Delay { .. } => "a late message",
        Fault::Late { .. } => "a late timer",
        Fault::Partition { .. } => "a partition",
        Fault::Crash { .. } => "a crash",
        Fault::LoseUnsynced { .. } => "an unsynced write that is lost",
        Fault::Pause { .. } => "a pause",
        Fault::Skew { .. } => "a skewed clock",
    }
}
