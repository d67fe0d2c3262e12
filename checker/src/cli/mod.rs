//! The command line. The doc comments of these types are the text of `--help`.

mod added;
mod authoring;
mod book;
mod class;
mod flags;
mod help;
mod level;
mod name;
mod play;
mod quiz;
mod roster;
mod update;

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};
use clap_complete::Shell;

pub use added::{
    AdoptArgs, AssessmentArgs, DataArgs, DebugArgs, DebuggerName, DiffArgs, ExperimentArgs,
    FileArgs, MissedArgs, PracticeArgs, ProjectArgs, RepositoryArgs, ScenarioArgs, SelectionArgs,
    TextArgs,
};
pub use authoring::{
    AuthoringCommand, ExportArgs, NewArgs, NewKind, RecordArgs, RemoveArgs, RenameArgs, SchemaArgs,
    StubArgs, VerifyArgs, VerifyPart, WrongAddArgs, WrongCommand, WrongEditArgs, WrongRecordArgs,
    WrongRefreshArgs,
};
pub use book::BookArgs;
pub use class::{
    AuditArgs, ClassCommand, Count, DecideArgs, GradeArgs, GradeCommand, MergeArgs, Shard,
    SubmitArgs,
};
pub use flags::added_flags;
pub use level::Level;
pub use name::{Name, parse};
pub use play::{PlayArgs, PlayCommand};
pub use quiz::QuizArgs;
pub use roster::RosterArgs;
pub use update::UpdateArgs;

use crate::color::When;
use crate::terminal::plain;

/// Learn distributed systems by breaking them
///
/// Without a command, grades the current exercise every time you save it. Without a terminal, grades it once. If you
/// name an exercise or a chapter, switches to it first.
#[derive(Clone, Debug, PartialEq, Eq, Parser)]
#[command(name = "checker", bin_name = "cargo checker", version, after_help = EXIT_CODES, max_term_width = 80)]
#[command(override_usage = USAGE, arg = plain::flag())]
pub struct Cli {
    /// When to use color
    #[arg(long, global = true, value_enum, value_name = "WHEN", default_value_t = When::Auto)]
    pub color: When,

    /// The command to run
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The command line of a program that [`crate::subcommand`] starts. This program has already parsed it and passes it on
/// unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Parser)]
#[command(name = "checker", bin_name = "cargo checker", arg = plain::flag())]
pub struct Entered<C: Subcommand> {
    /// When to use color
    #[arg(long, global = true, value_enum, value_name = "WHEN", default_value_t = When::Auto)]
    pub color: When,

    /// The command to run
    #[command(subcommand)]
    pub command: C,
}

/// The commands.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum Command {
    /// Grade an exercise once
    #[command(args = added::flags::<ScenarioArgs>())]
    Run(RunArgs),
    /// List the exercises with their points and your progress
    List(ListArgs),
    /// Open the book in a browser, at the page of an exercise
    #[command(args = added::flags::<TextArgs>())]
    Book(BookArgs),
    /// Show the next hint for an exercise
    Hint(HintArgs),
    /// Show the debrief of an exercise you have passed
    #[command(args = added::flags::<ExperimentArgs>())]
    Debrief(DebriefArgs),
    /// Show the annotated solution to an exercise you have passed
    #[command(args = added::flags::<DiffArgs>(), args = added::flags::<AdoptArgs>())]
    Solution(SolutionArgs),
    /// After a pass: read the story of a failure, and name its bug
    Hunt(HuntArgs),
    /// After a pass: break a copy of your code, and predict what fails
    Sabotage(SabotageArgs),
    /// Restore an exercise to its original state and back up your code
    #[command(args = added::flags::<FileArgs>())]
    Reset(ResetArgs),
    /// Start an exercise with your own code from an earlier one
    Continue(ContinueArgs),
    /// Run a scenario again and show the story of its failure
    #[command(args = added::flags::<DebugArgs>())]
    Replay(ReplayArgs),
    /// The page on which the reader is the network
    #[command(flatten)]
    Play(PlayCommand),
    /// Run your nodes as processes, with real sockets and disks
    #[command(args = added::flags::<DataArgs>())]
    Live(LiveArgs),
    /// Answer questions about the ideas in each chapter
    #[command(args = added::flags::<MissedArgs>(), args = added::flags::<PracticeArgs>())]
    Quiz(QuizArgs),
    /// Update the course, and keep your work
    Update(UpdateArgs),
    /// Print completions for your shell
    Completions {
        /// Your shell
        #[arg(value_enum)]
        shell: Shell,
    },
    /// Check this machine and print details for a bug report
    Doctor,
    /// Commands for authors
    #[command(flatten)]
    Authoring(AuthoringCommand),
    /// Commands for instructors
    #[command(flatten)]
    Class(ClassCommand),
}

/// `list`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct ListArgs {
    /// Show this route and follow it from now on; `all` returns to the whole course
    #[arg(long, value_name = "ROUTE")]
    pub route: Option<String>,
}

/// `hint`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct HintArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Show the hint for this scenario instead: its name, or any unique prefix of it
    #[arg(long, value_name = "NAME")]
    pub scenario: Option<String>,
}

/// `debrief`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct DebriefArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `run`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct RunArgs {
    /// The id of an exercise or a chapter, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Grade every exercise that you have started, and restore its progress
    #[arg(long, conflicts_with_all = ["exercise", "deep"])]
    pub all: bool,
    /// How to print the result
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// Run each scenario with N random seeds, instead of its default number
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=1_000_000_000))]
    pub seeds: Option<u64>,
    /// Use new, randomly chosen seeds
    #[arg(long)]
    pub fresh: bool,
    /// After a pass, keep searching with fresh seeds until something fails; does not affect your points [default: until Ctrl-C]
    #[arg(long, value_name = "SECONDS", require_equals = true, conflicts_with_all = ["format", "seeds"], value_parser = clap::value_parser!(u64).range(1..))]
    pub deep: Option<Option<u64>>,
}

/// How `run` prints its result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// For people
    #[default]
    Text,
    /// For programs
    Json,
    /// For CI systems
    Junit,
}

/// `solution`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct SolutionArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Show the solution even if you have not passed the exercise
    #[arg(long)]
    pub reveal: bool,
}

/// `hunt`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct HuntArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `sabotage`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct SabotageArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `reset`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ResetArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE", conflicts_with = "all")]
    pub exercise: Option<String>,
    /// Reset every exercise
    #[arg(long)]
    pub all: bool,
    /// Do not ask for confirmation
    #[arg(long, short)]
    pub yes: bool,
}

/// `continue`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ContinueArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Do not ask for confirmation
    #[arg(long, short)]
    pub yes: bool,
}

/// `replay`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ReplayArgs {
    /// The exercise's id, or any unique prefix of it [default: the current exercise]
    #[arg(value_name = "EXERCISE", default_value = "", hide_default_value = true)]
    pub exercise: String,
    /// The scenario's name, or any unique prefix of it [default: the scenarios that failed]
    #[arg(long, value_name = "NAME")]
    pub scenario: Option<String>,
    /// Repeat the run with this seed
    #[arg(long, value_name = "N", conflicts_with = "plan")]
    pub seed: Option<u64>,
    /// Run this saved plan [default: the plan of the last failure]
    #[arg(long, value_name = "FILE")]
    pub plan: Option<PathBuf>,
    /// Open the picture of the run in a browser, even if it passes
    #[arg(long)]
    pub open: bool,
    /// Show every callback of the run, not only those that matter most
    #[arg(long)]
    pub all: bool,
}

/// `live`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct LiveArgs {
    /// The exercise's id, or any unique prefix of it
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
    /// Run clients and faults for this long, and check the responses [default: 10]
    #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "10", value_parser = clap::value_parser!(u64).range(1..=3_600))]
    pub storm: Option<u64>,
    /// Replay the last storm failure in the simulator
    #[arg(long, conflicts_with_all = ["storm", "port"])]
    pub replay: bool,
    /// Listen on one port per node, from this one [default: 7001, or the next free ones]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1_024..=65_533))]
    pub port: Option<u16>,
    /// Run this file instead of the exercise's `src/lib.rs`
    #[arg(long, value_name = "FILE")]
    pub code: Option<PathBuf>,
}

const USAGE: &str = "\
cargo checker [OPTIONS] [COMMAND]
       cargo checker [OPTIONS] <EXERCISE|CHAPTER>";

const EXIT_CODES: &str = "\
Exit codes:
  0  all passed
  1  something is broken or not implemented yet
  2  the command line is wrong or names something that does not exist
  3  your code does not compile
  4  the course is broken
  5  no verdict was reached

You can name an exercise by any unique prefix of its id.
Start with `cargo checker list`.";

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }
}
