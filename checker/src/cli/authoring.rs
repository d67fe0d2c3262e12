//! The command line of `checker/authoring`.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};

/// Commands for authors. They need the solutions.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum AuthoringCommand {
    /// For authors: create a complete example exercise to replace piece by piece
    New(NewArgs),
    /// For authors: rename an exercise or a chapter everywhere, or move an exercise
    Rename(RenameArgs),
    /// For authors: remove an exercise or a chapter and all references to it
    Remove(RemoveArgs),
    /// For authors: generate the stub from the solution
    Stub(StubArgs),
    /// For authors: manage the wrong implementations that the suite must catch
    Wrong {
        /// The command to run
        #[command(subcommand)]
        command: WrongCommand,
    },
    /// For authors: record the runs for pages, quizzes, hunts and hints
    Record(RecordArgs),
    /// For authors: generate the schemas that let editors complete manifest keys
    Schema(SchemaArgs),
    /// For authors: export the course without solutions, for students
    Export(ExportArgs),
    /// For authors: check that exercises are sound
    Verify(VerifyArgs),
}

impl AuthoringCommand {
    /// Its name.
    pub fn name(&self) -> &'static str {
        match self {
            AuthoringCommand::New(_) => "new",
            AuthoringCommand::Rename(_) => "rename",
            AuthoringCommand::Remove(_) => "remove",
            AuthoringCommand::Stub(_) => "stub",
            AuthoringCommand::Wrong { .. } => "wrong",
            AuthoringCommand::Record(_) => "record",
            AuthoringCommand::Schema(_) => "schema",
            AuthoringCommand::Export(_) => "export",
            AuthoringCommand::Verify(_) => "verify",
        }
    }
}

/// `new`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct NewArgs {
    /// The chapter and the new id, like `replication/chain-replication`
    #[arg(value_name = "CHAPTER/EXERCISE")]
    pub name: String,
    /// The kind of exercise
    #[arg(long, value_enum, default_value_t = NewKind::Node)]
    pub kind: NewKind,
    /// The exercise's title [default: derived from its id]
    #[arg(long, value_name = "TITLE")]
    pub title: Option<String>,
    /// The title of the chapter, if the chapter is new too
    #[arg(long, value_name = "TITLE")]
    pub new_chapter: Option<String>,
    /// Add the next milestone to this project; the new exercise's own id starts a project
    #[arg(long, value_name = "FIRST_MILESTONE", display_order = 100)]
    pub project: Option<String>,
}

/// The kinds of exercise that `new` can create.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum NewKind {
    /// An actor under faults
    Node,
    /// Functions and types, tested with generated inputs
    Function,
    /// A service that works until a fault occurs, for the learner to repair
    Incident,
}

/// `rename`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct RenameArgs {
    /// The full id of the exercise or the chapter
    #[arg(value_name = "OLD")]
    pub old: String,
    /// The new id; `CHAPTER/EXERCISE` moves an exercise to that chapter
    #[arg(value_name = "NEW")]
    pub new: String,
}

/// `remove`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct RemoveArgs {
    /// The full id of the exercise or the chapter
    #[arg(value_name = "NAME")]
    pub name: String,
    /// Remove files even if they have uncommitted changes
    #[arg(long)]
    pub force: bool,
}

/// The commands for wrong implementations.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum WrongCommand {
    /// Save an edited solution as a patch, after finding the scenario that catches it
    Add(WrongAddArgs),
    /// Edit a wrong implementation: the first call creates a draft, the second saves it as the patch
    Edit(WrongEditArgs),
    /// Rebase the patches after their solution has changed
    Refresh(WrongRefreshArgs),
    /// Record how each wrong implementation fails, so that learners get the right hint
    Record(WrongRecordArgs),
}

/// `wrong add`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct WrongAddArgs {
    /// The name of the patch, like `never-sends-again`
    #[arg(value_name = "SLUG")]
    pub slug: String,
    /// One line that describes the bug
    #[arg(long, value_name = "TEXT")]
    pub bug: String,
    /// The promise that it breaks: words quoted from the contract
    #[arg(long, value_name = "QUOTE")]
    pub breaks: Option<String>,
    /// The exercise whose solution you edited [default: the one with changes in git]
    #[arg(long, value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Use this edited copy of the solution, instead of the solution itself
    #[arg(long, value_name = "FILE")]
    pub from: Option<PathBuf>,
}

/// `wrong edit`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct WrongEditArgs {
    /// The name of the patch, like `never-sends-again`
    #[arg(value_name = "SLUG")]
    pub slug: String,
    /// Its exercise [default: the one with a patch of this name]
    #[arg(long, value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `wrong refresh`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct WrongRefreshArgs {
    /// The exercise's id, or any unique prefix of it [default: every exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `wrong record`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct WrongRecordArgs {
    /// The exercise's id, or any unique prefix of it [default: every exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `stub`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct StubArgs {
    /// The exercise's id, or any unique prefix of it [default: every exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Write nothing; fail if something would change
    #[arg(long)]
    pub check: bool,
}

/// `record`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct RecordArgs {
    /// The exercise's id, or any unique prefix of it [default: every exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Write nothing; fail if a recording would change
    #[arg(long)]
    pub check: bool,
    /// Rebuild every WebAssembly module, even if its behavior has not changed
    #[arg(long, conflicts_with = "check")]
    pub modules: bool,
}

/// `schema`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct SchemaArgs {
    /// Write nothing; fail if a schema would change
    #[arg(long)]
    pub check: bool,
}

/// `export`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ExportArgs {
    /// The folder to write to: a new one, an empty one, or an earlier export
    #[arg(long, value_name = "DIR")]
    pub students: PathBuf,
    /// Export the course up to and including this exercise or chapter [default: the whole course]
    #[arg(long, value_name = "EXERCISE|CHAPTER")]
    pub through: Option<String>,
    /// Export this chapter, and omit anything that no option selects; can be repeated
    #[arg(long, value_name = "CHAPTER")]
    pub chapter: Vec<String>,
    /// Export this exercise, and omit anything that no option selects; can be repeated
    #[arg(long, value_name = "EXERCISE")]
    pub exercise: Vec<String>,
    /// Show the code of this exercise in the ones that continue it; can be repeated
    #[arg(long, value_name = "EXERCISE")]
    pub reveal: Vec<String>,
    /// Store this selection in `export.toml`, for later exports that select nothing
    #[arg(long, display_order = 100)]
    pub remember: bool,
    /// Export the whole course, even if a selection is remembered or the folder has only a part
    #[arg(long, conflicts_with_all = ["through", "chapter", "exercise"], display_order = 100)]
    pub all: bool,
    /// Leave out the folds with a design's messages, state and invariants; with --remember, in all later exports
    #[arg(long, display_order = 100)]
    pub omit_design_folds: bool,
}

/// `verify`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct VerifyArgs {
    /// The exercise's id, or any unique prefix of it [default: every exercise]
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Verify again whenever a file of the exercise or of its solution is saved
    #[arg(long, requires = "exercise", conflicts_with = "mutants")]
    pub watch: bool,
    /// Make small changes to the solution and to every right design, and list the changes that no scenario catches
    #[arg(long)]
    pub mutants: bool,
    /// Grade only N mutants per exercise, spread over all operators and designs
    #[arg(long, value_name = "N", requires = "mutants")]
    pub sample: Option<usize>,
    /// Choose the sample with this seed
    #[arg(long, value_name = "N", requires = "sample", default_value_t = 1)]
    pub seed: u64,
    /// Search this long for a failure of each mutant that survives; 0 skips the search
    #[arg(
        long,
        value_name = "SECONDS",
        requires = "mutants",
        default_value_t = 60
    )]
    pub deep: u64,
    /// Search for every wrong implementation with N other secrets, and list the run that finds it
    #[arg(long, value_name = "N", conflicts_with_all = ["mutants", "watch"])]
    pub secrets: Option<u32>,
    /// Run only the standard scenarios, and list how many wrong implementations they catch
    #[arg(long, conflicts_with_all = ["mutants", "watch", "separately", "only", "strict"])]
    pub standard: bool,
    /// Verify only the exercises that the changes since a commit can affect [default: the branch's upstream, or HEAD]
    #[arg(
        long,
        value_name = "COMMIT",
        require_equals = true,
        conflicts_with = "exercise"
    )]
    pub changed: Option<Option<String>>,
    /// Build every implementation as its own package; this is slower, and must give the same results
    #[arg(long, conflicts_with_all = ["mutants", "secrets"])]
    pub separately: bool,
    /// Run only one part of the checks
    #[arg(long, value_name = "PART", conflicts_with_all = ["mutants", "secrets"])]
    pub only: Option<VerifyPart>,
    /// Fail, instead of warning, if a file that `record` writes is out of date, if a node may ignore a kind of request, if a directive is empty or ambiguous, or if a page or starter file shows code of a solution; also check each story against its trace
    #[arg(long, conflicts_with_all = ["mutants", "secrets"])]
    pub strict: bool,
}

/// A part of the checks of `verify`. Together, the parts are all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum VerifyPart {
    /// Manifests, pages, quizzes and leaked solutions; builds nothing
    Files,
    /// Right designs pass, wrong ones are caught, and the code is clean
    Verdicts,
    /// Failures shrink, are reproducible, and match their hints, hunts and recordings
    Stories,
    /// The solution passes with a process for each node, as `grade` requires
    Confirmation,
}
