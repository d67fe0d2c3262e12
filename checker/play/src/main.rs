//! `cargo checker play`. The checker compiles and starts this program when the command is used.

use std::io;
use std::process::ExitCode;

use checker::cli::{Entered, PlayCommand};
use checker::program;
use clap::Parser;

fn main() -> ExitCode {
    let Entered {
        appearance,
        command,
    } = Entered::parse();
    let PlayCommand::Play(args) = command;
    program::run(appearance, |color| {
        let course = course::read(&course::find_root()?)?;
        play::play(&course, &args, color, &mut io::stdout())
    })
}
