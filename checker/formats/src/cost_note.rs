//! What a suite says about a pass that took unusually much work.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::plural::count;

/// What made a scenario expensive, and what its search left out for that reason.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct CostNote {
    /// The work of the most expensive run, in events or their equivalent in data.
    pub work: u64,
    /// The kind of message that took the most bytes in that run.
    pub message: Option<Expense>,
    /// The key that took the most bytes of writes in that run, if the disk cost more than messages.
    pub write: Option<Expense>,
    /// The number of runs whose crashes, pauses and partitions were made shorter.
    pub shortened_runs: u64,
    /// The number of runs that were left out, or stopped before they could be judged.
    pub skipped_runs: u64,
}

/// How much one kind of message, or one key on the disk, was used in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Expense {
    /// The variants of the message, outermost first; or the key, with `#` for each number.
    pub name: String,
    /// How often it was sent or written.
    pub count: u64,
    /// The total size of its numbers and strings.
    pub bytes: u64,
}

impl CostNote {
    /// Returns whether the search tested less than the scenario asks for.
    pub fn is_cut_short(&self) -> bool {
        self.shortened_runs > 0 || self.skipped_runs > 0
    }

    /// Adds the note of another search. The more expensive run stands for both.
    #[must_use]
    pub fn merge(self, other: CostNote) -> CostNote {
        CostNote {
            shortened_runs: self.shortened_runs.saturating_add(other.shortened_runs),
            skipped_runs: self.skipped_runs.saturating_add(other.skipped_runs),
            ..if other.work > self.work { other } else { self }
        }
    }
}

impl fmt::Display for CostNote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("This code is expensive to test.")?;
        match (&self.message, &self.write) {
            (Some(sent), Some(written)) => write!(f, " One run sent {sent}, and wrote {written}.")?,
            (Some(sent), None) => write!(f, " One run sent {sent}.")?,
            (None, Some(written)) => write!(f, " One run wrote {written}.")?,
            (None, None) => {}
        }

        let shortened = format!(
            "shortened the outages of {}",
            count(self.shortened_runs, "run")
        );
        let skipped = format!("skipped {}", count(self.skipped_runs, "run"));
        let omissions = match (self.shortened_runs, self.skipped_runs) {
            (0, 0) => return Ok(()),
            (_, 0) => shortened,
            (0, _) => skipped,
            _ => format!("{shortened} and {skipped}"),
        };
        write!(
            f,
            " The search was cut short: it {omissions}, so it may have missed a bug."
        )
    }
}

impl fmt::Display for Expense {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (times, size) = (count(self.count, "time"), bytes_in_words(self.bytes));
        write!(f, "`{}` {times} ({size} in all)", self.name)
    }
}

/// Returns a size with at least two significant digits, rounded down.
pub fn bytes_in_words(bytes: u64) -> String {
    match bytes {
        ..10_000 => count(bytes, "byte"),
        10_000..10_000_000 => format!("{} kB", bytes / 1_000),
        _ => format!("{} MB", bytes / 1_000_000),
    }
}
