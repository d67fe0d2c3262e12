//! The line of a story that stands for several faults.
//!
//! [`Story`](crate::record::Story) cannot get a field for their number, and neither a panic nor a submission has evidence that
//! could hold it. So this type both writes and recognizes the line, and nothing else knows its wording.

use std::fmt;

/// Faults of a script that a story counts instead of listing them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FaultSummary {
    /// This many came before those that are listed.
    Earlier(usize),
    /// This many came in addition to those of the plan.
    Scripted(usize),
}

impl FaultSummary {
    /// Returns how many faults a line stands for, if it is a summary.
    pub fn count_in(line: &str) -> Option<usize> {
        let count = line.split(' ').find_map(|word| word.parse().ok())?;
        let summaries = [FaultSummary::Earlier(count), FaultSummary::Scripted(count)];
        summaries
            .iter()
            .any(|it| it.to_string() == line)
            .then_some(count)
    }
}

impl fmt::Display for FaultSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Earlier(count) => {
                write!(f, "the scenario prepares this with {count} earlier faults")
            }
            Self::Scripted(1) => f.write_str("the scenario adds 1 scripted fault"),
            Self::Scripted(count) => write!(f, "the scenario adds {count} scripted faults"),
        }
    }
}
