//! The size of the counterexamples that readers see: the smaller they are, the more they teach.

use runner::grading::story_size;
use story::text::count;

use super::judge::{Caught, caught};
use super::runs::Observed;
use crate::variants::{Kind, Variant};

/// The numbers of faults, operations and rows in counterexamples.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counterexamples {
    all: Vec<[usize; 3]>,
    /// The smallest of each wrong implementation: the one that a reader with this bug sees.
    told: Vec<[usize; 3]>,
}

impl Counterexamples {
    /// Adds the counterexamples of a wrong implementation, one per scenario that catches it. Ignores other variants.
    pub fn add(&mut self, variant: &Variant, observed: &Observed) {
        if !matches!(variant.kind, Kind::Wrong(_)) {
            return;
        }
        let before = self.all.len();
        for run in &observed.first {
            if let Caught::With(story) = caught(&run.result.outcome) {
                self.all.push(story_size(story));
            }
        }
        self.told.extend(self.all[before..].iter().min());
    }

    /// Their usual and largest sizes, in words; `None` if there are no counterexamples.
    pub fn summary(&self) -> Option<String> {
        let [faults, operations, _] = percentile(&self.all, 50)?;
        let [most_faults, most_operations, _] = percentile(&self.all, 100)?;
        let [told_faults, told_operations, rows] = percentile(&self.told, 50)?;
        let [.., most_rows] = percentile(&self.told, 95)?;
        Some(format!(
            "{}: a median of {} and {}, and at most {most_faults} and {most_operations}.\n\
             The smallest of each bug: a median of {}, {} and {}; 95% have at most {}.",
            count(self.all.len() as u64, "counterexample"),
            count(faults, "fault"),
            count(operations, "operation"),
            count(told_faults, "fault"),
            count(told_operations, "operation"),
            count(rows, "row"),
            count(most_rows, "row"),
        ))
    }
}

/// The percentile of each number alone. Between two values it is the larger, so that it never makes counterexamples look
/// smaller than they are.
fn percentile(sizes: &[[usize; 3]], percent: usize) -> Option<[u64; 3]> {
    let place = (sizes.len() * percent / 100).min(sizes.len().checked_sub(1)?);
    Some(std::array::from_fn(|column| {
        let mut numbers: Vec<usize> = sizes.iter().map(|size| size[column]).collect();
        numbers.sort_unstable();
        numbers[place] as u64
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_median_is_of_each_number_alone_and_the_larger_of_two() {
        let all = vec![[2, 1, 9], [0, 5, 4], [1, 2, 7], [6, 1, 30]];
        let told = all[..3].to_vec();
        assert_eq!(
            Counterexamples { all, told }.summary().as_deref(),
            Some(
                "4 counterexamples: a median of 2 faults and 2 operations, and at most 6 and 5.\n\
                 The smallest of each bug: a median of 1 fault, 2 operations and 7 rows; 95% have at most 9 rows."
            )
        );
    }

    #[test]
    fn without_a_counterexample_there_is_nothing_to_say() {
        assert_eq!(Counterexamples::default().summary(), None);
    }
}
