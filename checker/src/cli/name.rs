//! `cargo checker EXERCISE`: a name in the place of a command.

use std::env;
use std::ffi::OsString;

use clap::error::{ContextKind, ErrorKind};
use clap::{CommandFactory, Parser};

use super::Cli;
use course::problem::closest;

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
    let error = match Cli::try_parse() {
        Ok(cli) => return (cli, None),
        Err(error) => error,
    };
    let word = error.get(ContextKind::InvalidSubcommand);
    let Some(word) = word.filter(|_| error.kind() == ErrorKind::InvalidSubcommand) else {
        error.exit()
    };
    let word = word.to_string();
    let mut rest: Vec<OsString> = env::args_os().collect();
    if let Some(at) = rest.iter().skip(1).position(|it| *it == *word) {
        rest.remove(at + 1);
    }
    let all = Cli::command();
    let commands = || {
        all.get_subcommands()
            .map(|it| it.get_name())
            .chain(["help"])
    };
    let is_typo =
        closest(&word, commands()).is_some() || commands().any(|it| it.starts_with(&word));
    match Cli::try_parse_from(rest) {
        Ok(cli) if cli.command.is_none() => {
            let typo = is_typo.then_some(error);
            (cli, Some(Name { word, typo }))
        }
        Ok(_) if !is_typo => {
            let advice = "the command comes first, as in `cargo checker run EXERCISE`\n";
            clap::Error::raw(ErrorKind::InvalidSubcommand, advice).exit()
        }
        _ => error.exit(),
    }
}
