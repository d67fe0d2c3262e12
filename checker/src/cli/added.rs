//! More flags for commands whose arguments are released types, which cannot get fields.

use std::path::PathBuf;

use clap::{Arg, Args, Command, ValueEnum};

/// The flags of `T`, to be added to a command.
pub fn flags<T: Args>() -> Vec<Arg> {
    let command = T::augment_args(Command::new(""));
    command
        .get_arguments()
        .map(|flag| flag.clone().display_order(100))
        .collect()
}

/// More flags of `run`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct ScenarioArgs {
    /// Run only this scenario or test of your own: its name, or any unique prefix of it; does not affect your points
    #[arg(long, value_name = "NAME", conflicts_with_all = ["all", "deep"])]
    pub scenario: Option<String>,
}

/// More flags of `replay`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct DebugArgs {
    /// Start gdb or lldb, stopped at a row of the story
    #[arg(
        long,
        value_enum,
        value_name = "DEBUGGER",
        require_equals = true,
        conflicts_with = "open"
    )]
    pub debug: Option<Option<DebuggerName>>,
    /// Stop at this row, instead of listing the rows and asking
    #[arg(long, value_name = "N", requires = "debug")]
    pub row: Option<usize>,
}

/// Which debugger to start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum DebuggerName {
    /// The first choice on Linux
    Gdb,
    /// The first choice elsewhere
    Lldb,
    /// Only write the scripts, for an editor's debugger
    Editor,
}

/// More flags of `solution`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct DiffArgs {
    /// Show only how the solution differs from your code
    #[arg(long)]
    pub diff: bool,
}

/// The flags of `solution` that replace a project's program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct AdoptArgs {
    /// In a project: back up your program, and replace it with this design for the milestone [default: list the designs]
    #[arg(
        long,
        value_name = "DESIGN",
        group = "replacement",
        conflicts_with = "diff"
    )]
    pub adopt: Option<Option<String>>,
    /// In a project: back up your program, and replace it with this backup [default: list the backups]
    #[arg(
        long,
        value_name = "BACKUP",
        group = "replacement",
        conflicts_with = "diff"
    )]
    pub restore: Option<Option<String>>,
    /// Do not ask for confirmation
    #[arg(long, short, requires = "replacement")]
    pub yes: bool,
}

/// More arguments of `reset`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct FileArgs {
    /// Restore only these files that came with the exercise, such as `src/api.rs`, and leave your code alone
    #[arg(value_name = "FILE", index = 2)]
    pub files: Vec<String>,
}

/// More flags of `submit`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct RepositoryArgs {
    /// Write your project to this new folder instead, as a standalone repository with its test results; covers the milestones up to the named one, or the last that you passed
    #[arg(long, value_name = "FOLDER", conflicts_with = "out")]
    pub repository: Option<PathBuf>,
}

/// More flags of `quiz`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct MissedArgs {
    /// Ask only the questions that you got wrong last time
    #[arg(long, conflicts_with_all = ["review", "again", "export", "lint"])]
    pub missed: bool,
}

/// The arguments of `quiz` for generated problems.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct PracticeArgs {
    /// With --practice or --export exam: more chapters, or kinds of problems such as `paxos`, which can also come first; each mention of a kind adds a problem
    #[arg(value_name = "MORE", index = 2)]
    pub chapters: Vec<String>,
    /// Solve generated problems, with new values every time and a worked answer for each
    #[arg(long, conflicts_with_all = ["review", "again", "missed", "export", "lint"])]
    pub practice: bool,
}

/// More flags of `book`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct TextArgs {
    /// Print the page as text, without its spoilers; this needs no mdBook
    #[arg(long, conflicts_with_all = ["port", "no_open"])]
    pub text: bool,
}

/// More flags of `debrief`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct ExperimentArgs {
    /// Compare the messages, syncs and latency of your design with those of others
    #[arg(long)]
    pub costs: bool,
    /// Break an assumption of the contract, and see whether your design fails
    #[arg(long, conflicts_with = "costs")]
    pub what_if: bool,
}

/// More flags of `new`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct ProjectArgs {
    /// Add the next milestone to this project; the new exercise's own id starts a project
    #[arg(long, value_name = "FIRST_MILESTONE")]
    pub project: Option<String>,
}

/// More flags of `export`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct SelectionArgs {
    /// Store this selection in `export.toml`, for later exports that select nothing
    #[arg(long)]
    pub remember: bool,
    /// Export the whole course, even if a selection is remembered
    #[arg(long, conflicts_with_all = ["through", "chapter", "exercise"])]
    pub all: bool,
    /// Leave out the folds with a design's messages, state and invariants; with --remember, in all later exports
    #[arg(long)]
    pub omit_design_folds: bool,
}

/// More flags of `grade`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct AssessmentArgs {
    /// Award at most this share of the points to code that breaks a safety promise; kept for these exercises [default: as before, at first 100]
    #[arg(long, value_name = "PERCENT", value_parser = clap::value_parser!(u8).range(..=100))]
    pub safety_cap: Option<u8>,
    /// Also write three questions for each student about runs of their own code, and a separate key
    #[arg(long, conflicts_with = "dry_run")]
    pub interviews: bool,
}

/// More flags of `live`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
pub struct DataArgs {
    /// Keep the data in this folder [default: every run starts empty]
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["storm", "replay"])]
    pub data: Option<PathBuf>,
}
