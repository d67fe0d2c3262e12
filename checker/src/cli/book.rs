//! The arguments of `book`.

use clap::Args;

/// `book`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct BookArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}
