//! The right answer to a problem.

use std::fmt;

use crate::words::{joined, listed};

/// The right answer, in the form that the problem asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// A whole number.
    Number(usize),
    /// A percentage, in tenths of a percent. One tenth more or less counts as right, so that
    /// intermediate results can be rounded.
    Percent(usize),
    /// Numbers whose order matters.
    Sequence(Vec<usize>),
    /// Some of the numbers that the problem offers, in any order.
    Subset {
        /// The right ones, in ascending order. There may be none.
        right: Vec<usize>,
        /// All that are offered.
        among: Vec<usize>,
        /// What the problem writes before each number, such as the `n` of `n2`.
        prefix: &'static str,
    },
}

impl Answer {
    pub(crate) fn probability(probability: f64) -> Answer {
        // The first rounding removes the error of binary fractions, so that a half rounds up.
        let billionths = (probability * 1e9).round() as usize;
        Answer::Percent((billionths + 500_000) / 1_000_000)
    }

    pub(crate) fn subset(
        prefix: &'static str,
        right: impl IntoIterator<Item = usize>,
        among: impl IntoIterator<Item = usize>,
    ) -> Answer {
        let (mut right, mut among) = (Vec::from_iter(right), Vec::from_iter(among));
        right.sort_unstable();
        among.sort_unstable();
        Answer::Subset {
            right,
            among,
            prefix,
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Number(number) => write!(f, "{number}"),
            Answer::Percent(tenths) => write!(f, "{}.{}%", tenths / 10, tenths % 10),
            Answer::Sequence(numbers) => f.write_str(&joined(numbers, " ")),
            Answer::Subset { right, prefix, .. } => {
                let names = right.iter().map(|number| format!("{prefix}{number}"));
                f.write_str(&listed(names))
            }
        }
    }
}
