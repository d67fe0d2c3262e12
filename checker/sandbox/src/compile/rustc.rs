//! Calls the compiler, confined.

use std::ffi::OsString;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::time::Duration;

use super::Stop;
use crate::confine::{Confinement, Level, Limits, Purpose, runtime};
use crate::machine;
use crate::time_limit::TimeLimit;
use crate::toolchain::Toolchain;
use course::error::Error;
use runner::rustc::{self, Extern, Invocation, OPTIMIZED, QUICK};

/// The limit on processor time for a quick build of one file, in seconds: twenty times what an honest file needs.
const PROCESSOR: u64 = 20;

/// The limit on address space, in bytes.
const MEMORY: u64 = 6 << 30;

/// The maximum size of a file that the compiler writes, in bytes.
const FILE: u64 = 256 << 20;

/// How long to wait for a compiler that does not even use processor time.
const WALL: Duration = Duration::from_secs(600);

/// How much of its messages to keep, in bytes.
const MESSAGES: usize = 16 * 1024;

/// How many times longer an optimized build takes.
const SLOWER: u64 = 3;

/// The compiler, in a folder that is the only place that it can write to.
#[derive(Clone)]
pub struct Rustc<'a> {
    pub toolchain: &'a Toolchain,
    /// The names and files of the libraries that the code can use.
    pub externs: Vec<Extern>,
    /// The name that cargo would give the code.
    pub package: &'a str,
    pub tree: &'a Path,
    /// `None` on a learner's own machine.
    pub level: Option<Level>,
    pub is_optimized: bool,
    pub time_limit: TimeLimit,
}

impl Rustc<'_> {
    /// Compiles `file` as the crate `name`. Paths are relative to the tree. Returns the warnings.
    pub fn run(&self, file: &str, name: &str, options: &[&str]) -> Result<String, Stop> {
        let invocation = Invocation {
            file,
            optimization: if self.is_optimized { OPTIMIZED } else { QUICK },
            options: &[&["--crate-name", name], options].concat(),
            target: &self.toolchain.platform,
            externs: &self.externs,
            folders: &self.toolchain.libraries,
        };
        let failed = |error| Error::system("start the compiler", error, "Run the command again.");
        let mut command = self.command(&invocation.arguments()).map_err(failed)?;
        command
            .env("CARGO_PKG_NAME", self.package)
            .env("CARGO_CRATE_NAME", name)
            .env("TMPDIR", self.tree);
        let wall = self.time_limit.remaining().unwrap_or(WALL).min(WALL);
        let ended = rustc::run(command, self.tree, wall)?.map_err(failed)?;
        // Remove the path of the tree. It is private, and differs from run to run.
        let messages = ended.stderr.replace(&*self.tree.to_string_lossy(), "");
        let messages = crate::text::cut(messages, MESSAGES);
        match ended.status {
            None => Err(Stop::Unknown(format!(
                "the compiler did not finish within {} s",
                wall.as_secs()
            ))),
            Some(status) if status.success() => Ok(messages),
            Some(_) if !self.tree.join(file).exists() => Err(Stop::Unknown(
                "the folder of the build has vanished".to_owned(),
            )),
            Some(status) => Err(refused(status, messages, self.processor())),
        }
    }

    /// Writes a file into the tree.
    pub fn write(&self, file: &str, contents: impl AsRef<[u8]>) -> Result<(), Error> {
        let path = self.tree.join(file);
        fs::create_dir_all(path.parent().unwrap_or(self.tree))
            .and_then(|()| fs::write(&path, contents))
            .map_err(|error| {
                Error::system(format!("write `{}`", path.display()), error, DISK_ADVICE)
            })
    }

    /// Reads a file that the compiler wrote, unless it has more than `limit` bytes.
    pub fn read(&self, file: &str, limit: u64) -> Result<String, Stop> {
        let path = self.tree.join(file);
        let failed =
            |error| Error::system(format!("read `{}`", path.display()), error, DISK_ADVICE);
        if fs::metadata(&path).map_err(failed)?.len() > limit {
            return Err(Stop::Refused(
                "it expands to too much code to check: use fewer macros".to_owned(),
            ));
        }
        Ok(fs::read_to_string(&path).map_err(failed)?)
    }

    fn processor(&self) -> u64 {
        PROCESSOR * if self.is_optimized { SLOWER } else { 1 }
    }

    fn command(&self, arguments: &[OsString]) -> io::Result<Command> {
        let Some(level) = self.level else {
            let mut command = Command::new(&self.toolchain.rustc);
            command.args(arguments);
            return Ok(command);
        };
        let confinement = self.confinement(level);
        let mut command = confinement.helper(&self.toolchain.rustc, None, arguments)?;
        command.env("PATH", &self.toolchain.linker.path);
        Ok(command)
    }

    fn confinement(&self, level: Level) -> Confinement {
        Confinement {
            level,
            purpose: Purpose::Compile,
            read: readable(self.toolchain),
            execute: Vec::new(),
            write: vec![self.tree.to_owned()],
            limits: Limits {
                processor: self.processor(),
                memory: MEMORY,
                file: FILE,
                files: 1024,
            },
        }
    }
}

const DISK_ADVICE: &str =
    "Check that you can write to the folder `target` and that the disk is not full.";

/// What the compiler can read: itself, the system's linker and libraries, and the libraries that exercises use.
fn readable(toolchain: &Toolchain) -> Vec<PathBuf> {
    let mut readable = runtime();
    readable.extend(
        [
            "/usr/bin",
            "/bin",
            "/usr/libexec",
            "/usr/local/lib",
            "/etc/alternatives",
            "/dev/null",
        ]
        .map(PathBuf::from),
    );
    readable.push(toolchain.sysroot.clone());
    readable.extend(toolchain.linker.folders.iter().cloned());
    readable.extend(toolchain.libraries.iter().cloned());
    readable
}

/// Finds out why there is no program. If the student's code drove the compiler into a limit, the message says so;
/// otherwise, the compiler's messages say why.
fn refused(status: ExitStatus, messages: String, processor: u64) -> Stop {
    match killed_by(status) {
        _ if machine::is_blamed(&messages) => Stop::Unknown(messages),
        None if messages.contains("error") => Stop::Failed(messages),
        None => Stop::Unknown(format!("the compiler failed with {status}:\n{messages}")),
        Some(signal) if LIMIT_SIGNALS.contains(&signal) => Stop::Exhausted(format!(
            "error: it does not compile within {processor} s of processor time and {} GiB of memory\n",
            MEMORY >> 30
        )),
        Some(KILLED) => Stop::Unknown(
            "the compiler was killed from outside, by SIGKILL; the system does this when it runs out of memory: grade with fewer `--jobs`"
                .to_owned(),
        ),
        Some(signal) => Stop::Unknown(format!("the compiler was killed by signal {signal}")),
    }
}

/// The signals that end a process at its limits: SIGXCPU for processor time; SIGABRT, SIGSEGV and SIGBUS for memory and
/// stack; SIGXFSZ for a file that is too long.
const LIMIT_SIGNALS: [i32; 5] = [24, 6, 11, 7, 25];

/// SIGKILL, which does not come from a limit, but from outside.
const KILLED: i32 = 9;

#[cfg(unix)]
fn killed_by(status: ExitStatus) -> Option<i32> {
    use std::os::unix::process::ExitStatusExt;
    status.signal()
}

#[cfg(not(unix))]
fn killed_by(_status: ExitStatus) -> Option<i32> {
    None
}
