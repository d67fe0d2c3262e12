//! The options for a learning platform's gradebook.

use std::path::PathBuf;

use clap::Args;

/// The options of `grade` and `grade merge` for a roster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct RosterArgs {
    /// Fill in this CSV file, exported from the platform's gradebook, as `import.csv` among the results
    #[arg(long, value_name = "FILE")]
    pub roster: Option<PathBuf>,
}
