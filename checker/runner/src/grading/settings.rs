//! Settings for running a suite.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use course::model::Grading;

use crate::pool;

/// The environment variable with [`Settings::switch`].
pub const SWITCH_VARIABLE: &str = "FAULTLINE_SWITCH";

/// Settings for running a suite.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The number of random runs per scenario. `None` uses the scenario's own number.
    pub seeds: Option<u64>,
    /// The seed of the only random run to do.
    pub seed: Option<u64>,
    /// A saved plan: run exactly this plan.
    pub plan: Option<PathBuf>,
    /// The file for the trace of a repeated run, whether it passes or not.
    pub trace: Option<PathBuf>,
    /// A word that is mixed into every seed. Another word gives other runs.
    pub secret: Option<String>,
    /// Whether a failure is shrunk and drawn. That often takes longer than finding it.
    pub shrinks: bool,
    /// Whether a story gets what its run printed.
    pub keeps_prints: bool,
    /// Whether an exploration may visit several times as many states as its scope allows.
    pub is_thorough: bool,
    /// How long a suite can write nothing to its record before it is investigated.
    pub patience: Duration,
    /// How many times longer it can be silent if it uses little processor time, because it might be waiting to run.
    pub idle: u32,
    /// How long a scenario can sleep in all. `None` sets no limit.
    pub sleep: Option<Duration>,
    /// How many bytes a suite can have allocated at once.
    pub memory: u64,
    /// Whether to color the compiler's messages.
    pub color: bool,
    /// How many scenarios to run at the same time, at least one.
    pub jobs: usize,
    /// How a suite is started.
    pub launch: Launch,
    /// Which implementation to run, if the program has several. It gets the number in [`SWITCH_VARIABLE`].
    pub switch: Option<usize>,
}

/// How a suite is started.
#[derive(Clone, Debug)]
pub enum Launch {
    /// As the test that cargo built, with its orders in environment variables.
    Test,
    /// As a confined program whose code is not trusted. It gets its orders on standard input and its record already open.
    /// See `simulator::graded`.
    Confined(Arc<dyn Confine>),
}

/// Isolates a program whose code is not trusted.
pub trait Confine: fmt::Debug + Send + Sync {
    /// The command that runs `program` confined. The program can append lines to `record`; its first argument is the number
    /// of the file descriptor for this.
    ///
    /// # Errors
    /// If it cannot be confined.
    fn command(&self, program: &Path, record: &Path) -> io::Result<Command>;
}

impl Settings {
    /// The settings of a course, with as many scenarios at the same time as there are processors, and without color.
    pub fn new(grading: &Grading) -> Settings {
        Settings {
            seeds: grading.seeds,
            seed: None,
            plan: None,
            trace: None,
            secret: None,
            shrinks: true,
            keeps_prints: false,
            is_thorough: false,
            patience: grading.patience,
            idle: 4,
            sleep: None,
            memory: grading.memory,
            color: false,
            jobs: pool::processors().get(),
            launch: Launch::Test,
            switch: None,
        }
    }
}
