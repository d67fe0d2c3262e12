//! `cargo xtask`: runs the project's checks, regenerates its files, and prepares releases.

mod ci;
mod commands;
mod files;
mod reader;
mod skip;
mod tasks;

use anyhow::{Context, Result};
use clap::Parser;
use std::path::Path;
use std::process::ExitCode;
use xshell::Shell;

/// Run the project's checks, regenerate its files, and prepare releases
#[derive(Parser)]
#[command(bin_name = "cargo xtask")]
enum Command {
    /// Run the core checks, and as many other jobs as fit into the time budget
    ///
    /// Outside the core, a job is skipped if it has already passed with the same files, commands,
    /// compiler and settings. After you upgrade another tool, such as Chromium, use --force.
    ///
    /// --changed runs the jobs that have a changed file among their `inputs`. It only lists those
    /// that have it under `reads`, so run them by name if your change concerns them.
    ///
    /// A job that cannot run on this machine appears as NOT CHECKED. On GitHub Actions, that makes
    /// --all fail.
    Ci(ci::Options),
    #[command(flatten)]
    Task(tasks::Task),
}

fn run(command: Command) -> Result<()> {
    let shell = Shell::new()?;
    // Not the folder at compile time: checkouts can share a build folder.
    let package = shell
        .var_os("CARGO_MANIFEST_DIR")
        .context("start this with `cargo xtask`")?;
    let root = Path::new(&package).ancestors().nth(3);
    shell.change_dir(root.context("xtask is not in `checker/dev/xtask`")?);
    match command {
        Command::Ci(options) => ci::run(&shell, &options),
        Command::Task(task) => task.run(&shell),
    }
}

fn main() -> ExitCode {
    match run(Command::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) if error.is::<skip::Skipped>() => {
            println!("{error}");
            ExitCode::from(skip::EXIT_CODE)
        }
        Err(error) => {
            if let Some(commands::ExitCode(code)) = error.downcast_ref() {
                eprintln!("error: {error}");
                std::process::exit(*code);
            }
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
