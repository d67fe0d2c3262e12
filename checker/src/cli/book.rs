//! The arguments of `book`.

use clap::Args;

/// `book`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct BookArgs {
    /// The id of an exercise or a chapter, or any unique prefix of it; with --text, also the name of any page [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Listen on this port; 0 picks any free port [default: 3737, or the next free one]
    #[arg(long, value_name = "PORT")]
    pub port: Option<u16>,
    /// Print the address without opening a browser
    #[arg(long)]
    pub no_open: bool,
    /// Print the page as text, without its spoilers; this needs no mdBook
    #[arg(long, conflicts_with_all = ["port", "no_open"], display_order = 100)]
    pub text: bool,
}
