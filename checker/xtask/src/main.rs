//! `cargo xtask`: runs the project's checks, regenerates its files, and prepares releases.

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
    #[command(flatten)]
    Task(tasks::Task),
}

fn run(command: Command) -> Result<()> {
    let shell = Shell::new()?;
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    shell.change_dir(root.context("xtask is not in `checker/xtask`")?);
    match command {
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
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
