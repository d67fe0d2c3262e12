//! Starts a judge, and tells it how to start the student's processes.
//!
//! They inherit the judge's limits on files and resources. The judge adds what it cannot have
//! itself, because it starts programs: a seccomp filter, and another user.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use formats::confirmation::{
    FILTER_VARIABLE, MEMORY_VARIABLE, PROGRAM_VARIABLE, SECONDS_VARIABLE, USER_VARIABLE,
};
use runner::grading::Confine;

use super::{Confinement, Level, Limits, NOBODY, Purpose, runtime, starters};

/// How long a judge waits for the student's processes in one scenario, in seconds.
const SECONDS: u64 = 600;

/// How to start a judge.
#[derive(Debug)]
pub struct JudgeLaunch {
    /// `None` for the user's own code.
    pub level: Option<Level>,
    /// The student's program.
    pub node_program: PathBuf,
    /// How many bytes a suite can have allocated at once. Each node can have as many.
    pub memory: u64,
}

impl Confine for JudgeLaunch {
    fn command(&self, judge: &Path, record: &Path) -> io::Result<Command> {
        let mut command = match self.level {
            Some(level) => self.confined(level, judge, record)?,
            None => unconfined(judge, record)?,
        };
        command.env(PROGRAM_VARIABLE, &self.node_program);
        command.env(SECONDS_VARIABLE, SECONDS.to_string());
        Ok(command)
    }
}

impl JudgeLaunch {
    fn confined(&self, level: Level, judge: &Path, record: &Path) -> io::Result<Command> {
        let confinement = Confinement {
            level,
            purpose: Purpose::Judge,
            read: runtime(),
            execute: [starters(judge), vec![self.node_program.clone()]].concat(),
            write: vec![PathBuf::from("/dev/null")],
            limits: Limits {
                processor: SECONDS,
                memory: self.memory.saturating_mul(4),
                file: 512 << 20,
                files: 1024,
            },
        };
        let mut command = confinement.helper(judge, Some(record), &[])?;

        if level >= Level::Limits {
            // The program and the system's libraries take address space, too.
            command.env(MEMORY_VARIABLE, (self.memory + (64 << 20)).to_string());
        }
        if level >= Level::Unprivileged {
            command.env(FILTER_VARIABLE, node_filter()?);
        }
        if level == Level::Unprivileged {
            command.env(USER_VARIABLE, NOBODY.to_string());
        }
        Ok(command)
    }
}

#[cfg(target_os = "linux")]
fn node_filter() -> io::Result<String> {
    super::calls::for_nodes().map_err(|error| io::Error::other(error.to_string()))
}

#[cfg(not(target_os = "linux"))]
fn node_filter() -> io::Result<String> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Passes the record as the helper does, which only the program `class` has.
#[cfg(unix)]
fn unconfined(judge: &Path, record: &Path) -> io::Result<Command> {
    use std::os::fd::AsRawFd;
    use std::os::unix::process::CommandExt;

    use rustix::io::{FdFlags, fcntl_setfd};

    let file = std::fs::OpenOptions::new().append(true).open(record)?;
    let mut command = Command::new(judge);
    command.env_clear().arg(file.as_raw_fd().to_string());
    // SAFETY: the closure makes one system call, on a file that it owns.
    unsafe { command.pre_exec(move || Ok(fcntl_setfd(&file, FdFlags::empty())?)) };
    Ok(command)
}

#[cfg(not(unix))]
fn unconfined(_: &Path, _: &Path) -> io::Result<Command> {
    Err(io::ErrorKind::Unsupported.into())
}
