//! Isolates a program whose code is not trusted.
//!
//! This program starts itself again as a *helper*, which gives up rights and then becomes the program in question. So
//! that program never has more rights, not even for one instruction. The helper gives up resources (`setrlimit`),
//! files, network and signals (Landlock, Linux 5.13 and later), and system calls (seccomp). None of this needs a
//! privileged user. Without Landlock, root can become another user instead. [`probe()`] tries from inside what should be
//! refused, so that the isolation is tested and not just assumed.

#[cfg(unix)]
mod calls;
mod enter;
mod files;
mod judge;
mod limits;
#[cfg(unix)]
mod moves;
mod probe;
#[cfg(unix)]
mod user;

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use runner::grading::Confine;
use serde::{Deserialize, Serialize};

pub use checker::cli::Level;
pub use enter::enter;
pub use files::landlock_abi;
pub use judge::JudgeLaunch;
pub use limits::Limits;
pub use probe::{Attempt, Probed, probe, try_everything};

/// The user and the group `nobody`.
const NOBODY: u32 = 65534;

/// The rights of a program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confinement {
    /// How much of this is enforced.
    pub level: Level,
    /// The purpose of the program, which decides the system calls that it needs.
    pub purpose: Purpose,
    /// The files and folders that it can read. If it is a [`Purpose::Compile`], it can also start programs from there.
    pub read: Vec<PathBuf>,
    /// The only programs that it can start, besides those in `read`.
    pub execute: Vec<PathBuf>,
    /// Folders in which it can do anything, unless it is a [`Purpose::Compute`].
    pub write: Vec<PathBuf>,
    /// The resources that it can use.
    pub limits: Limits,
}

/// The purpose of a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Purpose {
    /// Compute and print, and start nothing but threads, until [`lock_down`].
    Compute,
    /// Compile: start a linker and write files.
    Compile,
    /// Confirm a pass: start the student's processes. It is our own code, so it keeps its user and its system calls.
    Judge,
}

impl Confinement {
    /// A command that runs `program` confined. The helper opens `record` for appending, and passes the number of the
    /// file descriptor to the program as its first argument.
    ///
    /// # Errors
    /// If this program cannot find its own path.
    pub fn helper(
        &self,
        program: &Path,
        record: Option<&Path>,
        arguments: &[OsString],
    ) -> io::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        command.env_clear().arg("confined").arg("--confinement");
        command.arg(serde_json::to_string(self)?);
        if let Some(record) = record {
            command.arg("--record").arg(record);
        }
        command.arg("--").arg(program).args(arguments);
        Ok(command)
    }
}

impl Confine for Confinement {
    fn command(&self, program: &Path, record: &Path) -> io::Result<Command> {
        self.helper(program, Some(record), &[])
    }
}

/// Statements with which a suite gives up starting threads, once its scenario has one. The helper cannot do that for it.
///
/// # Errors
/// If there is no filter for this processor.
pub fn lock_down(level: Level) -> Result<String, String> {
    match level {
        #[cfg(target_os = "linux")]
        Level::Unprivileged | Level::Sandbox => {
            calls::without_threads().map_err(|error| error.to_string())
        }
        _ => Ok(String::new()),
    }
}

/// What every program reads before its own first instruction: the C library, and how to find it.
pub fn runtime() -> Vec<PathBuf> {
    [
        "/lib",
        "/lib64",
        "/usr/lib",
        "/usr/lib64",
        "/etc/ld.so.cache",
    ]
    .map(PathBuf::from)
    .to_vec()
}

/// `program`, and the loader that starts every program. Its path differs between systems, and is a link.
pub fn starters(program: &Path) -> Vec<PathBuf> {
    const LOADERS: [&str; 4] = [
        "/lib64/ld-linux-x86-64.so.2",
        "/lib/ld-linux-aarch64.so.1",
        "/lib/ld-musl-x86_64.so.1",
        "/lib/ld-musl-aarch64.so.1",
    ];
    std::iter::once(program.to_owned())
        .chain(LOADERS.map(PathBuf::from))
        .collect()
}
