//! The commands for a class. `cargo checker` compiles and starts this program when one of them is used.

use std::io;
use std::process::ExitCode;

use checker::cli::{ClassCommand, Entered, SubmitArgs};
use checker::program;
use checker::terminal::plain;
use clap::Parser;
use class::cli::Command;
use class::commands;
use course::error::Result;
use course::exit::Exit;
use course::model::Course;

fn main() -> ExitCode {
    let Entered {
        appearance,
        command,
    } = Entered::<Command>::parse();
    program::run(appearance, |_| {
        let out = &mut io::stdout().lock();
        match command {
            Command::Class(ClassCommand::Grade(args)) => {
                commands::grade(&read_course()?, &args, out)
            }
            Command::Class(ClassCommand::Submit(args)) => submit(&args, out),
            Command::Confined(args) => commands::confined(&args),
            Command::Probe(args) => commands::probe(&args, out),
        }
    })
}

/// The course around the current folder. `confined` and `probe` must work without one.
fn read_course() -> Result<Course> {
    course::read(&course::find_root()?)
}

fn submit(args: &SubmitArgs, out: &mut dyn io::Write) -> Result<Exit> {
    let course = read_course()?;
    match &args.repository {
        Some(folder) => commands::repository(&course, args, folder, &mut plain::Stdout),
        None => commands::submit(&course, args, out),
    }
}
