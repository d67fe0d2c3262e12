//! Checks and chores that take more than a few commands.

mod commands;
mod cross_check;
mod edition;
mod files;
mod lint_scripts;
mod oldest_rust;
mod package;
mod share_build;
mod tikv_raft;
mod try_installer;

use anyhow::Result;
use std::path::{PathBuf, absolute};
use xshell::Shell;

#[derive(clap::Subcommand)]
pub enum Task {
    /// Check that the oldest Rust that Cargo.toml allows compiles the project
    OldestRust {
        /// Also check the wrong and zero implementations
        #[arg(long)]
        all: bool,
        /// Use the toolchain in FOLDER
        #[arg(long, value_name = "FOLDER")]
        toolchain: Option<PathBuf>,
    },
    /// Run shellcheck, eslint, ruff and mypy on the project's scripts
    LintScripts,
    /// Give a copy of the course the libraries that are already built here
    ShareBuild {
        /// The copy's folder
        folder: PathBuf,
    },
    /// Export the students' edition, and use it as a student would
    Edition,
    /// Build the package of `faultline` from the last commit, and print its path
    Package {
        /// Options for `cargo package`
        #[arg(allow_hyphen_values = true)]
        options: Vec<String>,
    },
    /// Install the course from git and from a package, solve an exercise, and update
    TryInstaller {
        /// Start the new course with the libraries that are already built here
        #[arg(long)]
        share_build: bool,
    },
    /// Follow the page "Test your own protocol"; INSTA_UPDATE=always rewrites the output that it quotes
    TikvRaft,
    /// Check that the project compiles for another system
    CrossCheck {
        /// The system, such as aarch64-apple-darwin
        target: String,
    },
}

impl Task {
    /// Runs the task. The shell is at the root of the course; the process is still in the folder where it was started.
    pub fn run(self, shell: &Shell) -> Result<()> {
        let result = match self {
            Task::OldestRust { all, toolchain } => {
                oldest_rust::run(shell, all, toolchain.map(absolute).transpose()?)
            }
            Task::LintScripts => lint_scripts::run(shell),
            Task::ShareBuild { folder } => share_build::run(shell, &absolute(folder)?),
            Task::Edition => edition::run(shell),
            Task::Package { options } => {
                package::build(shell, &options).map(|file| println!("{}", file.display()))
            }
            Task::TryInstaller { share_build } => try_installer::run(shell, share_build),
            Task::TikvRaft => tikv_raft::run(shell),
            Task::CrossCheck { target } => cross_check::run(shell, &target),
        };
        result.inspect_err(|error| {
            if let Some(commands::ExitCode(code)) = error.downcast_ref() {
                eprintln!("error: {error:#}");
                std::process::exit(*code);
            }
        })
    }
}
