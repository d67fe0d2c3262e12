//! The released [`Cli`] has no fields for later flags, so each program's `main` reads them here.

use clap::{CommandFactory, FromArgMatches};

use crate::cli::Cli;

/// The flags that the command has in addition to its released arguments. Call it after
/// [`crate::cli::parse`].
pub fn added_flags<T: FromArgMatches + Default>() -> T {
    let matches = Cli::command().get_matches();
    matches
        .subcommand()
        .and_then(|(_, flags)| T::from_arg_matches(flags).ok())
        .unwrap_or_default()
}
