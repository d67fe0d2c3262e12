//! `cargo checker`: watches the current exercise, or runs one of the commands that `--help` lists.

use std::io;
use std::process::ExitCode;

use checker::cli::{ClassCommand, Cli, Command, RunArgs};
use checker::color::Color;
use checker::quiz::ask::at_desk;
use checker::rooms::{self, Room};
use checker::{commands, program, watch};
use clap::Parser;
use course::error::Result;
use course::exit::Exit;

fn main() -> ExitCode {
    let Cli { color, command } = Cli::parse();
    program::run(color, |color| carry_out(command, color))
}

fn carry_out(command: Option<Command>, color: Color) -> Result<Exit> {
    let course = || course::read(&course::find_root()?);
    let out = || io::stdout().lock();
    match command {
        None if watch::has_terminal() => watch::watch(&course()?, color),
        None => commands::run(&course()?, &RunArgs::default(), color, &mut out()),
        Some(Command::Run(args)) => commands::run(&course()?, &args, color, &mut out()),
        Some(Command::Replay(args)) => commands::replay(&course()?, &args, color, &mut out()),
        Some(Command::Live(args)) => commands::live(&course()?, &args, color),
        Some(Command::List) => commands::list(&course()?, &mut out()),
        Some(Command::Book(args)) => commands::book(&course()?, &args, &mut out()),
        Some(Command::Update(args)) => commands::update(&args, color, &mut out()),
        Some(Command::Quiz(args)) => commands::quiz(&course()?, &args, &mut out()),
        Some(Command::Hint(args)) => commands::hint(&course()?, &args, &mut out()),
        Some(Command::Debrief(args)) => commands::debrief(&course()?, &args, &mut out()),
        Some(Command::Solution(args)) => commands::solution(&course()?, &args, &mut out()),
        Some(Command::Hunt(args)) => at_desk(|desk| commands::hunt(&course()?, &args, desk)),
        Some(Command::Sabotage(args)) => {
            at_desk(|desk| commands::sabotage(&course()?, &args, color, desk))
        }
        Some(Command::Reset(args)) => commands::reset(&course()?, &args, &mut out()),
        Some(Command::Continue(args)) => commands::continue_exercise(&course()?, &args, &mut out()),
        Some(Command::Completions { shell }) => commands::completions(shell, &mut out()),
        Some(Command::Doctor) => commands::doctor(&mut out()),
        Some(Command::Play(_)) => rooms::enter(Room::Play, "play"),
        Some(Command::Authoring(command)) => rooms::enter(Room::Authoring, command.name()),
        Some(Command::Class(ClassCommand::Submit(_))) => rooms::enter(Room::Submit, "submit"),
        Some(Command::Class(command)) => rooms::enter(Room::Class, command.name()),
    }
}
