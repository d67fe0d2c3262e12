//! Confirms a pass with a sample of a scenario's runs, in a judge whose nodes are other processes.
//!
//! An event takes about a hundred times as long there, so the sample has a budget. It is counted in
//! events, so the same code and secret give the same sample. Measurements of growth need a node's
//! memory, and are left out.

use super::determinism;
use super::inquiry::{Inquiry, Stop};
use super::kinds::schedule;
use crate::record::Verdict;

/// What shrinking a failure may cost.
const SHRINKING: u64 = 300_000;

impl Inquiry<'_> {
    pub(super) fn confirm(&mut self) -> Verdict {
        let ending = if self.experiment.settings().is_script() {
            self.script()
        } else {
            schedule::sample(self)
        };

        self.work.cost_limit = Some(self.work.cost() + SHRINKING);
        match ending {
            Err(Stop::Failed(found)) => self.judge(*found),
            Err(Stop::Differed(run, input)) => determinism::explain(self, run, &input),
            Err(Stop::Unjudged) => self.unless_unjudged(),
            Ok(()) => match self.sum_up() {
                Verdict::Passed if self.lacks_evidence() => self.without_evidence(),
                Verdict::Passed => self.unless_unjudged(),
                failed => failed,
            },
        }
    }
}
