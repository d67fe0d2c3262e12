//! Ways to run a command and judge how it ended.

use anyhow::{Context, Result, anyhow, ensure};
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Command;
use std::{env, fmt};
use xshell::{Cmd, Shell, cmd};

/// An error that ends xtask with this exit code.
#[derive(Debug)]
pub struct ExitCode(pub i32);

impl fmt::Display for ExitCode {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "exit code {}", self.0)
    }
}

/// Runs a command. If it fails, its exit code becomes the task's.
pub fn forward_exit_code(command: Cmd) -> Result<()> {
    let mut command = Command::from(command);
    let program = command.get_program().display().to_string();
    let advice = || format!("cannot start `{program}`; check that it is installed");
    match command.status().with_context(advice)?.code().unwrap_or(1) {
        0 => Ok(()),
        code => Err(anyhow!(ExitCode(code)).context(format!("`{program}` failed"))),
    }
}

/// A command line for bash, which fails if any part of it fails.
pub fn bash<'a>(shell: &'a Shell, line: &str) -> Cmd<'a> {
    cmd!(shell, "bash -euo pipefail -c {line}").quiet()
}

/// Runs a command silently, and returns whether it exists and succeeds.
pub fn succeeds(command: Cmd) -> bool {
    command.output().is_ok()
}

/// Returns a command's standard output, followed by its standard error. Fails unless it exits with `code` and prints `text`.
pub fn expect(code: i32, text: &str, command: Cmd) -> Result<String> {
    eprintln!("$ {command}");
    let output = command.ignore_status().output()?;
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    ensure!(
        output.status.code() == Some(code) && printed.contains(text),
        "expected exit code {code} and `{text}`, got {} and:\n{printed}",
        output.status
    );
    Ok(printed)
}

/// `PATH`, with these folders in front.
pub fn path_with(folders: impl IntoIterator<Item = PathBuf>) -> Result<OsString> {
    let path = env::var_os("PATH").unwrap_or_default();
    let all = folders.into_iter().chain(env::split_paths(&path));
    Ok(env::join_paths(all)?)
}
