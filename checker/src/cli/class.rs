//! The command line of `checker/class`.

use std::fmt;
use std::num::NonZero;
use std::path::PathBuf;
use std::str::FromStr;

use clap::{Args, Subcommand};

use super::{Level, RosterArgs};

/// Commands for instructors.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum ClassCommand {
    /// For instructors: grade a class in isolation, with hidden seeds
    Grade(GradeArgs),
}

impl ClassCommand {
    /// Its name.
    pub fn name(&self) -> &'static str {
        match self {
            ClassCommand::Grade(_) => "grade",
        }
    }
}

/// `grade`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct GradeArgs {
    /// One folder or zip archive per student, as in `class/*`
    #[arg(value_name = "SUBMISSION", required = true)]
    pub submissions: Vec<PathBuf>,
    /// The file with the course's secret, from which hidden seeds and seals are derived
    #[arg(long, value_name = "FILE", required = true)]
    pub course_secret: Option<PathBuf>,
    /// An exercise to grade; can be repeated [default: every exercise]
    #[arg(long, value_name = "EXERCISE")]
    pub exercise: Vec<String>,
    /// The folder for results; an interrupted run continues there
    #[arg(long, value_name = "DIR", default_value = "grades")]
    pub out: PathBuf,
    /// How many submissions to grade at the same time [default: one per processor]
    #[arg(long, value_name = "N")]
    pub jobs: Option<NonZero<usize>>,
    /// Grade only part K of N of the class, counted from one, as in 2/5
    #[arg(long, value_name = "K/N", default_value_t = Shard::WHOLE)]
    pub shard: Shard,
    /// How strictly to isolate submissions; you must ask for anything less than the sandbox
    #[arg(long, value_enum, value_name = "LEVEL", default_value_t = Level::Sandbox)]
    pub isolation: Level,
    /// Grade submissions again even if an earlier run into another folder has graded them
    #[arg(long)]
    pub no_cache: bool,
    /// The platform's gradebook
    #[command(flatten)]
    pub roster: RosterArgs,
    /// The command to run
    #[command(subcommand)]
    pub command: Option<GradeCommand>,
}

/// Other commands for grades.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum GradeCommand {
    /// Merge the results of several machines and write the reports
    Merge(MergeArgs),
    /// Grade a sample again and compare the results
    Audit(AuditArgs),
}

/// `grade merge`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct MergeArgs {
    /// The folders that `grade --shard` wrote to, or their `grades.jsonl` files
    #[arg(value_name = "PART", required = true)]
    pub parts: Vec<PathBuf>,
    /// The file with the course's secret; lines that were not sealed with it are refused
    #[arg(long, value_name = "FILE")]
    pub course_secret: PathBuf,
    /// The folder for the merged results
    #[arg(long, value_name = "DIR", default_value = "grades")]
    pub out: PathBuf,
    /// The platform's gradebook
    #[command(flatten)]
    pub roster: RosterArgs,
}

/// `grade audit`.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct AuditArgs {
    /// The submissions that were graded
    #[arg(value_name = "SUBMISSION", required = true)]
    pub submissions: Vec<PathBuf>,
    /// The folder with the results, or its `grades.jsonl`
    #[arg(long, value_name = "DIR", default_value = "grades")]
    pub grades: PathBuf,
    /// The file with the course's secret
    #[arg(long, value_name = "FILE")]
    pub course_secret: PathBuf,
    /// How many results to grade again
    #[arg(long, value_name = "N", default_value_t = 10)]
    pub sample: usize,
}

/// Part `number` of `of`, counted from one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    /// The number of this part.
    pub number: u64,
    /// The number of parts.
    pub of: u64,
}

impl Shard {
    /// The whole class.
    pub const WHOLE: Shard = Shard { number: 1, of: 1 };
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Shard, String> {
        let numbers = text
            .split_once('/')
            .and_then(|(number, of)| Some((number.parse().ok()?, of.parse().ok()?)));
        match numbers {
            Some((0, of)) => Err(format!("shards are counted from one: 1/{of} to {of}/{of}")),
            Some((number, of)) if number <= of => Ok(Shard { number, of }),
            Some((_, of)) => Err(format!("the last of {of} shards is {of}/{of}")),
            None => {
                Err("write a shard as its number and the number of shards, like 2/5".to_owned())
            }
        }
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_are_counted_from_one() {
        assert_eq!("2/5".parse(), Ok(Shard { number: 2, of: 5 }));
        let refused = |text: &str| text.parse::<Shard>().unwrap_err();
        assert_eq!(refused("0/5"), "shards are counted from one: 1/5 to 5/5");
        assert_eq!(refused("6/5"), "the last of 5 shards is 5/5");
        for text in ["", "2", "2/", "-1/5", "a/b", "1/2/3"] {
            assert!(refused(text).contains("like 2/5"), "{text}");
        }
    }
}
