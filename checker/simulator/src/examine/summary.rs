//! The verdict on all runs together, if none of them failed.

use super::budget::Excess;
use super::determinism;
use super::experiment::{Cause, Failure};
use super::inquiry::Inquiry;
use super::shrink::{Goal, shrink};
use super::tell::{Finding, tell};
use crate::basics::salt::Salt;
use crate::record::{Run, Verdict};
use crate::world::Kinds;

impl Inquiry<'_> {
    /// Judges an examination in which no run failed. That means something only if enough happened in the runs.
    pub(super) fn sum_up(&mut self) -> Verdict {
        if let Some(fault) = self.cannot_judge() {
            return fault;
        }
        let settings = self.experiment.settings();
        let idle = self
            .witnessed
            .iter()
            .zip(&settings.witnesses)
            .find(|(count, _)| **count * 2 < self.judged);
        if let Some((count, witness)) = idle {
            let text = format!(
                "nothing to judge: \"{witness}\" held in only {count} of {} runs",
                self.judged
            );
            return self.tell_plain(idleness(text));
        }
        if settings.messages_per_operation.is_some() && !settings.has_workload {
            return Verdict::SuiteFault(format!(
                "`{}` limits messages per operation, but has no operations; give it a workload, or let its check \
                 count with `sim.messages()`",
                settings.scenario
            ));
        }
        if let Some(excess) = self.costs.excess(settings) {
            return self.tell_excess(excess);
        }
        if let Some(verdict) = self.growth() {
            return verdict;
        }
        if self.effort.seeds < settings.seeds {
            // With fewer runs than the author chose, not everything can be expected to happen.
            return Verdict::Passed;
        }
        if self.experiment.is_standard() {
            // A contract lists the faults that are allowed, even if they cannot affect some designs.
            return Verdict::Passed;
        }
        let declared = settings.faults.declared();
        for (kind, name, over_messages) in Kinds::NAMED {
            if declared.has(kind) && !self.kinds.has(kind) {
                if over_messages && self.effort.messages == 0 {
                    if crate::world::ignored::is_active() {
                        // One useless message would get a node past this complaint.
                        return Verdict::Passed;
                    }
                    let text = "the nodes sent no messages, so no fault could affect one";
                    return self.tell_plain(idleness(text.to_owned()));
                }
                if over_messages && self.experiment.has_specification() {
                    // A right design may batch its messages until after the faults have ended.
                    continue;
                }
                if matches!(self.salt, Salt::Secret(_)) {
                    // The usual seeds judge the suite. If a secret's seeds miss a rare fault, that is only chance.
                    continue;
                }
                return Verdict::SuiteFault(format!(
                    "`{}` declares {name}, but it happened in none of {} runs; remove the declaration, or make sure that it happens",
                    settings.scenario, self.judged
                ));
            }
        }
        Verdict::Passed
    }

    /// Judges a single requested run that did not fail. It may still exceed the budget by itself.
    pub(super) fn one_passed(&mut self) -> Verdict {
        if let Some(fault) = self.cannot_judge() {
            return fault;
        }
        let excess = self.costs.excess(self.experiment.settings());
        if let Some(excess) = excess.filter(Excess::is_proof) {
            return self.tell_excess(excess);
        }
        self.growth().unwrap_or(Verdict::Passed)
    }

    /// Returns a verdict that the suite is at fault, if its check could not judge most of the runs.
    fn cannot_judge(&self) -> Option<Verdict> {
        let why = self.undecided.first()?;
        let is_at_fault = self.is_mostly_undecided(0);
        is_at_fault.then(|| Verdict::SuiteFault(why.clone()))
    }

    /// Reports that the budget was exceeded, with a run that shows it and is as small as possible.
    fn tell_excess(&mut self, excess: Excess) -> Verdict {
        let Excess { run, input, budget } = excess;
        let input = if self.shrinks() {
            shrink(self, run, input, Goal::Excess(budget))
        } else {
            input
        };
        let traced = self.traced(&input, run);
        if !budget.is_shown_by(&traced) {
            return determinism::explain(self, run, &input);
        }
        let settings = self.experiment.settings();
        Verdict::Broken(tell(Finding {
            settings,
            found: run,
            input: &input,
            failure: budget.failure(settings, &traced),
            traced,
        }))
    }

    /// Reports a failure of all runs together, with the smallest run there is.
    pub(super) fn tell_plain(&mut self, failure: Failure) -> Verdict {
        let run = Run::Example;
        let mut input = self.smallest(1);
        if self.experiment.settings().is_script() {
            input.operations.clear();
        }
        let traced = self.traced(&input, run);
        let settings = self.experiment.settings();
        Verdict::Broken(tell(Finding {
            settings,
            found: run,
            input: &input,
            failure,
            traced,
        }))
    }
}

/// The failure if too little happened.
fn idleness(text: String) -> Failure {
    Failure {
        cause: Cause::Idle,
        text,
        place: None,
    }
}
