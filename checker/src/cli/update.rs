//! The arguments of `update`.

use clap::Args;

/// `update`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct UpdateArgs {
    /// Where the newer course is [default: where this one came from]
    #[arg(long, value_name = "URL|FOLDER")]
    pub from: Option<String>,
    /// Take the course that the installed `faultline` carries
    #[arg(long, conflicts_with = "from")]
    pub installed: bool,
    /// Take the course even if it looks older than yours, or like another one
    #[arg(long)]
    pub force: bool,
}
