//! `cargo checker EXERCISE`: a name in the place of a command.

use std::env;
use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{CommandFactory, Parser};

use super::Cli;
use super::help::{with_manual, with_summary};
use course::diagnostics::problem::closest;

/// A word that is not a command, and so may name an exercise or a chapter.
#[derive(Debug)]
pub struct Name {
    /// The word.
    pub word: String,
    /// The error to show if it names nothing, and looks like a mistyped command.
    pub typo: Option<clap::Error>,
}

/// Parses the command line, or exits with its error. Commands come first: only what is refused as one can be a name.
pub fn parse() -> (Cli, Option<Name>) {
    let mut error = match Cli::try_parse() {
        Ok(cli) => return (cli, None),
        Err(error) if error.kind() == ErrorKind::DisplayHelp => {
            let program = if env::args_os().any(|word| word == "-h" || word == "--help") {
                with_summary(Cli::command())
            } else {
                with_manual(Cli::command())
            };
            program.try_get_matches().err().unwrap_or(error).exit()
        }
        Err(error) => error,
    };
    let word = error.get(ContextKind::InvalidSubcommand);
    let Some(word) = word.filter(|_| error.kind() == ErrorKind::InvalidSubcommand) else {
        error.exit()
    };
    let word = word.to_string();
    let all = Cli::command();
    let commands = || {
        all.get_subcommands()
            .map(|it| it.get_name())
            .chain(["help"])
    };
    let mut rest: Vec<OsString> = env::args_os().collect();
    let is_command = |it: &OsString| commands().any(|command| it == command);
    match rest
        .iter()
        .skip(1)
        .position(|it| *it == *word || is_command(it))
    {
        Some(at) if rest[at + 1] == *word => rest.remove(at + 1),
        // The word follows a command that has commands of its own.
        _ => error.exit(),
    };
    let close = closest(&word, commands());
    if let Some(close) = close {
        error.insert(
            ContextKind::SuggestedSubcommand,
            ContextValue::String(close.to_owned()),
        );
    }
    let is_typo = close.is_some() || commands().any(|it| it.starts_with(&word));
    match Cli::try_parse_from(rest) {
        Ok(cli) if cli.command.is_none() => {
            let typo = is_typo.then_some(error);
            (cli, Some(Name { word, typo }))
        }
        Err(_) if is_typo => error.exit(),
        _ => {
            let text = format!(
                "`{}` is not a command\n{COMMAND_FIRST}\n",
                word.escape_debug()
            );
            clap::Error::raw(ErrorKind::InvalidSubcommand, text).exit()
        }
    }
}

const COMMAND_FIRST: &str = "\
Name an exercise alone, or after a command, as in `cargo checker run EXERCISE`.
`cargo checker --help` lists the commands.";
