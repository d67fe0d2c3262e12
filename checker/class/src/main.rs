//! The commands for a class. `cargo checker` compiles and starts this program when one of them is used.

use std::io;
use std::process::ExitCode;

use checker::cli::{ClassCommand, Entered, RepositoryArgs, added_flags};
use checker::program;
use checker::terminal::plain;
use clap::Parser;
use class::cli::Command;
use class::commands;

fn main() -> ExitCode {
    let Entered { color, command } = Entered::<Command>::parse();
    program::run(color, |_| {
        let out = &mut io::stdout().lock();
        match command {
            Command::Class(ClassCommand::Grade(args)) => commands::grade_with(
                &course::read(&course::find_root()?)?,
                &args,
                &added_flags(),
                out,
            ),
            Command::Class(ClassCommand::Submit(args)) => {
                let course = course::read(&course::find_root()?)?;
                match added_flags::<RepositoryArgs>().repository {
                    Some(folder) => {
                        commands::repository(&course, &args, &folder, &mut plain::Stdout)
                    }
                    None => commands::submit(&course, &args, out),
                }
            }
            Command::Confined(args) => commands::confined(&args),
            Command::Probe(args) => commands::probe(&args, out),
        }
    })
}
