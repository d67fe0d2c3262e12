//! The command line of this program: the commands that `cargo checker` passes on, and those with which it starts
//! itself.

use std::ffi::OsString;
use std::path::PathBuf;

use checker::cli::ClassCommand;
use clap::{Args, Subcommand};

/// The commands.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum Command {
    /// Commands for instructors
    #[command(flatten)]
    Class(ClassCommand),
    /// Drop privileges and execute another program
    #[command(hide = true)]
    Confined(ConfinedArgs),
    /// Try forbidden actions from inside the isolation
    #[command(hide = true)]
    Probe(ProbeArgs),
}

/// `confined`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ConfinedArgs {
    /// A [`sandbox::confine::Confinement`], as JSON
    #[arg(long)]
    pub confinement: String,
    /// A file to which the program can append lines
    #[arg(long)]
    pub record: Option<PathBuf>,
    /// The program to execute, and its arguments
    #[arg(required = true, last = true)]
    pub program: Vec<OsString>,
}

/// `probe`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ProbeArgs {
    /// A file that must not be readable
    pub secret: PathBuf,
    /// A port that must not be reachable
    pub port: u16,
}
