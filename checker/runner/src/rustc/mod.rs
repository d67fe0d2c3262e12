//! Calls the compiler without cargo, with libraries that cargo has built.
//!
//! The caller makes a command from [`Invocation::arguments`], in a sandbox if the code is not trusted, and passes it to [`run`].

mod build_target;
mod libraries;
mod options;

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use course::error::Result;

use crate::processes::{Completion, block_on, run_to_end};

pub use build_target::BuildTarget;
pub use libraries::{Extern, Libraries, dependencies};
pub use options::{OPTIMIZED, OPTIONS, QUICK};

/// What to compile, and how.
#[derive(Clone, Copy, Debug)]
pub struct Invocation<'a> {
    /// The root file of the crate.
    pub file: &'a str,
    /// The options that decide how much is optimized, such as [`QUICK`] or [`OPTIMIZED`].
    pub optimization: &'a [&'a str],
    /// More options. They come after [`OPTIONS`].
    pub options: &'a [&'a str],
    /// The target and the linker.
    pub target: &'a BuildTarget,
    /// The libraries that the code can use.
    pub externs: &'a [Extern],
    /// The folders that contain their dependencies: [`Libraries::folders`].
    pub folders: &'a [PathBuf],
}

impl Invocation<'_> {
    /// The compiler's arguments.
    pub fn arguments(&self) -> Vec<OsString> {
        let words = [&[self.file][..], &OPTIONS, self.optimization, self.options].concat();
        let mut arguments: Vec<OsString> = words.iter().map(OsString::from).collect();
        arguments.append(&mut self.target.options());
        for (name, file) in self.externs {
            arguments.push(path_option(&format!("--extern={name}="), file));
        }
        for folder in self.folders {
            arguments.push(path_option("-Ldependency=", folder));
        }
        arguments
    }
}

/// Runs the compiler's `command` in `folder`, for at most `limit`.
///
/// # Errors
/// The outer one if the user interrupts it, and the inner one if the command cannot be started.
pub fn run(mut command: Command, folder: &Path, limit: Duration) -> Result<io::Result<Completion>> {
    command.current_dir(folder).env("RUSTC_BOOTSTRAP", "1");
    block_on(run_to_end(command, limit))
}

fn path_option(prefix: &str, path: &Path) -> OsString {
    let mut option = OsString::from(prefix);
    option.push(path);
    option
}
