//! Confirms a pass in a *judge*: the exercise's suite, linked against a stand-in for the student's
//! crate. Each node is a process of the student's *node program*, which a simulated crash ends.
//!
//! **No code of the student's runs in the judge**, and no node learns the judge's secret.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::Arc;

use course::error::{Error, Result};
use course::model::{Course, Exercise, Scenario};
use runner::grading::grader::run_own;
use runner::grading::outcome::{Crash, Outcome, ScenarioResult};
use runner::grading::{Launch, Options};
use runner::stub::stub_of;

use crate::compile::{Build, Program, Sources, Stop, course_fault};
use crate::confine::{JudgeLaunch, Level};
use crate::stand_in::{Messages, StandIn};
use crate::text::digest;
use crate::time_limit::TimeLimit;
use crate::toolchain::{Material, Toolchain, boundary_folder};

/// What an author can do about an exercise whose suite does not compile with a stand-in.
const ADVICE: &str = "A suite can call the stub's functions, `Node`, and the traits of the contract. \
    They cannot be generic or asynchronous. Their arguments and results must be plain data, or the \
    stub's own types. A context must have the student's timers: wrap them with `Context::delegate`.";

/// An exercise's judge.
pub struct Judge {
    program: PathBuf,
    /// The source of the node program, and the contract that it needs.
    node_source: String,
    contract: Vec<(String, Vec<u8>)>,
}

/// Why an exercise has no judge, and what to change.
pub struct Unconfirmable(pub String);

/// A judge with one student's node program.
pub struct Confirmation<'j> {
    judge: &'j Judge,
    node: Program,
    level: Option<Level>,
    shrinks: bool,
}

impl Judge {
    /// Builds the judge of an exercise, unless an earlier command has.
    ///
    /// # Errors
    /// If the machine fails.
    pub fn of(
        course: &Course,
        toolchain: &Toolchain,
        exercise: &Exercise,
        material: &Material,
    ) -> Result<std::result::Result<Judge, Unconfirmable>> {
        if boundary_folder(course).is_none() {
            let reason = "the folder `boundary` is missing beside the course's simulator";
            return Ok(Err(Unconfirmable(reason.to_owned())));
        }
        let stub = stub_of(course, exercise)?;
        let stand_in = match StandIn::new(&stub, &material.contract, &material.suite_text()) {
            Ok(stand_in) => stand_in,
            Err(reason) => return Ok(Err(Unconfirmable(reason))),
        };
        let contract = stand_in.contract();

        let folder = private_folder(course).map_err(storage_fault)?;
        let key = key(&stand_in, &contract, toolchain, material);
        let program = folder.join(format!("{}-{key}", exercise.id));
        if !program.exists() {
            let tree = tempfile::tempdir_in(&folder).map_err(storage_fault)?;
            let build = Build::new(toolchain, exercise, material, tree.path(), None);
            let built = match build.judge(&stand_in.library(Messages::Free), &contract) {
                Err(Stop::Failed(_)) => {
                    build.judge(&stand_in.library(Messages::AsInStub), &contract)
                }
                built => built,
            };
            match built {
                Ok(built) => fs::rename(built.executable, &program).map_err(storage_fault)?,
                Err(Stop::Failed(messages)) if crate::machine::is_cleared(&messages) => {
                    return Ok(Err(explain(&stand_in, &messages)));
                }
                Err(stop) => return Err(course_fault(stop)),
            }
        }

        let node_source = stand_in.node_program(&fs::read(&program).map_err(storage_fault)?);
        Ok(Ok(Judge {
            program,
            node_source,
            contract,
        }))
    }

    /// Builds the node program of this code.
    ///
    /// # Errors
    /// If there is none. The code must be known to compile with the suite.
    pub fn prepare(
        &self,
        build: Build<'_>,
        code: Sources<'_>,
    ) -> std::result::Result<Confirmation<'_>, Stop> {
        let level = build.level();
        match build.node_program(&self.node_source, &self.contract, code) {
            Ok(node) => Ok(Confirmation {
                judge: self,
                node,
                level,
                shrinks: true,
            }),
            Err(Stop::Failed(messages)) if crate::machine::is_cleared(&messages) => {
                Err(Stop::Refused(format!(
                    "it cannot run in separate processes: keep the signatures of the functions that the suite calls \
                 ({})",
                    messages.lines().next().unwrap_or_default()
                )))
            }
            Err(Stop::Failed(messages) | Stop::Exhausted(messages)) => Err(Stop::Unknown(messages)),
            Err(stop) => Err(stop),
        }
    }
}

impl Confirmation<'_> {
    /// Reports each failure as it is found, for a caller that needs no story.
    #[must_use]
    pub fn without_shrinking(self) -> Self {
        Confirmation {
            shrinks: false,
            ..self
        }
    }

    /// Runs a sample of a scenario. Without a `secret`, it has the usual seeds.
    ///
    /// # Errors
    /// If the user interrupts it, or the time limit is reached.
    pub fn run(
        &self,
        course: &Course,
        scenario: &Scenario,
        secret: Option<String>,
        time_limit: TimeLimit,
    ) -> Result<ScenarioResult> {
        let mut result =
            self.run_suite(&self.judge.program, course, scenario, secret, time_limit)?;
        match &mut result.outcome {
            Outcome::CourseFault { reason } => {
                let reason = format!("`{}` could not be confirmed: {reason}", scenario.test);
                result.outcome = Outcome::NoVerdict { reason };
            }
            // A process that has failed as a whole has no line to blame.
            Outcome::Crashed(Crash::Panicked(story)) => {
                story.place.take_if(|place| place.file.is_empty());
            }
            _ => {}
        }
        Ok(result)
    }

    /// The failure of the user's own code in a scenario that it passes in one process, with `suite`.
    ///
    /// # Errors
    /// If the user interrupts it.
    pub fn hidden_failure(
        &self,
        course: &Course,
        scenario: &Scenario,
        suite: &Program,
    ) -> Result<Option<ScenarioResult>> {
        assert!(
            self.level.is_none(),
            "a class runs its suites with fewer rights"
        );
        let confirmed = self.run(course, scenario, None, TimeLimit::default())?;
        if confirmed.outcome == Outcome::Passed {
            return Ok(None);
        }
        let usual = self.run_suite(
            &suite.executable,
            course,
            scenario,
            None,
            TimeLimit::default(),
        )?;
        Ok((usual.outcome == Outcome::Passed).then_some(confirmed))
    }

    fn run_suite(
        &self,
        suite: &Path,
        course: &Course,
        scenario: &Scenario,
        secret: Option<String>,
        time_limit: TimeLimit,
    ) -> Result<ScenarioResult> {
        let options = Options::new(&course.grading);
        let launch = JudgeLaunch {
            level: self.level,
            node_program: self.node.executable.clone(),
            memory: options.memory,
        };
        let options = Options {
            jobs: 1,
            secret,
            shrinks: self.shrinks,
            launch: Launch::Confined(Arc::new(launch)),
            ..options
        };

        let scenarios = slice::from_ref(scenario);
        let runs = run_own(suite, &self.node.folder, scenarios, &options, &|_| {});
        Ok(time_limit.block_on(runs)?.remove(0).result)
    }
}

/// A hash of all that a judge is built from.
fn key(
    stand_in: &StandIn,
    contract: &[(String, Vec<u8>)],
    toolchain: &Toolchain,
    material: &Material,
) -> String {
    let library = stand_in.library(Messages::AsInStub);
    let texts = [&library, &toolchain.version, &material.digest];
    let mut parts = Vec::from_iter(texts.map(|text| text.as_bytes()));
    parts.extend(contract.iter().map(|(_, bytes)| bytes.as_slice()));
    digest(&parts.join(&0))[..32].to_owned()
}

fn explain(stand_in: &StandIn, messages: &str) -> Unconfirmable {
    let cause = match stand_in.omissions() {
        // Its place would be a line of the stand-in, which nobody can open.
        [] => messages.lines().next().unwrap_or_default().to_owned(),
        omissions => omissions.join(", and "),
    };
    Unconfirmable(format!("{cause}\n{ADVICE}"))
}

/// The folder of this user's judges. A judge contains its suite, so nobody else may read it.
pub fn folder(course: &Course) -> PathBuf {
    #[cfg(unix)]
    let user = rustix::process::geteuid().as_raw();
    #[cfg(not(unix))]
    let user = 0;
    course
        .root
        .join(format!("target/faultline/class/judges-{user}"))
}

fn private_folder(course: &Course) -> io::Result<PathBuf> {
    let folder = folder(course);
    fs::create_dir_all(&folder)?;
    keep_private(&folder)?;
    Ok(folder)
}

#[cfg(unix)]
fn keep_private(folder: &Path) -> io::Result<()> {
    use std::os::unix::fs::PermissionsExt;
    fs::set_permissions(folder, fs::Permissions::from_mode(0o700))
}

#[cfg(not(unix))]
fn keep_private(_: &Path) -> io::Result<()> {
    Ok(())
}

fn storage_fault(error: io::Error) -> Error {
    let advice = "Check that you can write to the folder `target` and that the disk is not full.";
    Error::system("store the judge of an exercise", error, advice)
}
