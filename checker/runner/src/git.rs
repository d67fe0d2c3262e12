//! Starts git, in the same way for every command.

use std::path::Path;
use std::process::{Command, Stdio};

/// Git in this folder, without input and without a subcommand yet.
pub fn command(folder: &Path) -> Command {
    let mut git = command_with_users_variables(folder);
    // In a hook, these may name another repository.
    for variable in ["GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"] {
        git.env_remove(variable);
    }
    git
}

/// Like [`command`], but a variable such as `GIT_DIR` can say where the repository is.
pub fn command_with_users_variables(folder: &Path) -> Command {
    let mut git = Command::new("git");
    git.current_dir(folder)
        // Git must not start a daemon, or leave a lock behind if a question is killed.
        .args(["-c", "core.fsmonitor=false"])
        .env("GIT_OPTIONAL_LOCKS", "0")
        .stdin(Stdio::null());
    git
}

/// The output of git in this folder; `None` if it fails or is not installed.
pub fn ask(folder: &Path, arguments: &[&str]) -> Option<String> {
    output(command(folder).args(arguments))
}

/// The output of this command; `None` if it fails or git is not installed.
pub fn output(git: &mut Command) -> Option<String> {
    let output = git.output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    output.status.success().then_some(text)
}
