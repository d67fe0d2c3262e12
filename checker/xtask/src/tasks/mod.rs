//! Checks and chores that take more than a few commands.

use anyhow::Result;
use xshell::Shell;

#[derive(clap::Subcommand)]
pub enum Task {}

impl Task {
    /// Runs the task. The shell is at the root of the course; the process is still in the folder where it was started.
    pub fn run(self, _shell: &Shell) -> Result<()> {
        match self {}
    }
}
