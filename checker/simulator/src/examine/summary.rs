//! The verdict on all runs together, if none of them failed.

use super::budget::Excess;
use super::coverage::counted;
use super::determinism;
use super::experiment::{Cause, Failure};
use super::inquiry::Inquiry;
use super::shrink::{Goal, shrink};
use super::tell::{Finding, tell};
use crate::basics::salt::Salt;
use crate::record::{Run, Verdict};
use crate::world::Kinds;

impl Inquiry<'_> {
    /// Returns whether the runs so far do too little, or take too many messages.
    pub(super) fn falls_short(&self) -> bool {
        self.missing_witness().is_some()
            || self.costs.excess(self.experiment.settings()).is_some()
            || self.lacks_evidence()
    }

    /// Returns a witness that held in fewer than half of the runs, and in how many it did.
    fn missing_witness(&self) -> Option<(u64, String)> {
        let witnesses = &self.experiment.settings().witnesses;
        let mut counts = self.witnessed.iter().zip(witnesses);
        let (count, witness) = counts.find(|(count, _)| **count * 2 < self.judged)?;
        Some((*count, witness.to_string()))
    }

    /// Judges an examination in which no run failed. That means something only if enough happened in the runs.
    pub(super) fn sum_up(&mut self) -> Verdict {
        let settings = self.experiment.settings();
        // The runs that could not be judged may have been the ones in which more happened.
        if let Some((count, witness)) = self.missing_witness().filter(|_| self.unjudged.is_empty())
        {
            let activity = self.coverage.activity;
            if activity.calls == 0
                && !activity.has_read_nodes
                && self.experiment.has_specification()
            {
                return self.without_calls();
            }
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
        if self.is_partial() || !self.unjudged.is_empty() {
            return Verdict::Passed;
        }
        self.unused_fault().unwrap_or(Verdict::Passed)
    }

    /// Returns whether there were fewer runs than the author chose. Not everything can then be
    /// expected to happen.
    fn is_partial(&self) -> bool {
        let settings = self.experiment.settings();
        !settings.is_script() && (self.is_confirming || self.effort.seeds < settings.seeds)
    }

    fn without_calls(&self) -> Verdict {
        let line = if self.experiment.is_standard() {
            "`.requests(…)` to the specification"
        } else {
            "`.workload(…)`, or call a node in `check`"
        };
        Verdict::SuiteFault(format!(
            "no run made a call, so there was nothing to judge\nAdd {line}."
        ))
    }

    /// Returns the verdict on a scenario in which a declared fault never happened.
    fn unused_fault(&mut self) -> Option<Verdict> {
        let settings = self.experiment.settings();
        let is_standard = self.experiment.is_standard();
        let claims_all = self
            .experiment
            .claims()
            .is_some_and(|it| !it.has_own_promise);
        if settings.is_script() || is_standard && !claims_all {
            return None;
        }

        let declared = settings.faults.declared();
        for (kind, name, over_messages) in Kinds::NAMED {
            if !declared.has(kind) || self.coverage.faults.has(kind) {
                continue;
            }
            if over_messages && self.experiment.most_nodes() == 1 {
                return Some(Verdict::SuiteFault(format!(
                    "`{}` declares {name}, but has only one node; remove the declaration, or add `.nodes(3)`",
                    settings.scenario
                )));
            }
            if over_messages && is_standard {
                // A contract lists the faults that are allowed, even if they cannot affect some designs.
                continue;
            }
            if over_messages && self.effort.messages == 0 {
                if crate::world::ignored::is_active() {
                    // One useless message would get a node past this complaint.
                    return None;
                }
                let text = "the nodes sent no messages, so no fault could affect one";
                return Some(self.tell_plain(idleness(text.to_owned())));
            }
            if over_messages && self.experiment.has_specification() {
                // A right design may batch its messages until after the faults have ended.
                continue;
            }
            if matches!(self.salt, Salt::Secret(_)) {
                // The usual seeds judge the suite. If a secret's seeds miss a rare fault, that is only chance.
                continue;
            }
            return Some(Verdict::SuiteFault(format!(
                "`{}` declares {name}, but it happened in none of {} runs; remove the declaration, or make sure that it happens",
                settings.scenario, self.judged
            )));
        }
        None
    }

    /// Passes a scenario whose runs have all passed, unless it has left out what it claims to test.
    pub(super) fn unless_untested(&mut self) -> Verdict {
        let (settings, coverage) = (self.experiment.settings(), &self.coverage);
        if self.is_partial() || coverage.runs == 0 && self.effort.explored.is_some() {
            return Verdict::Passed;
        }
        if coverage.runs == 0 {
            return Verdict::SuiteFault("it has no runs\nRemove `.seeds(0)`.".to_owned());
        }
        let Some(claims) = self.experiment.claims() else {
            return Verdict::Passed;
        };

        if self.lacks_evidence() {
            return self.without_evidence();
        }
        let omission = coverage.omission(settings, claims);
        omission.map_or(Verdict::Passed, Verdict::SuiteFault)
    }

    /// Returns whether there were runs, but nothing in them that a check could have judged.
    pub(super) fn lacks_evidence(&self) -> bool {
        let settings = self.experiment.settings();
        let lacks = |claims| self.coverage.lacks_evidence(settings, claims);
        self.coverage.runs > 0 && self.experiment.claims().is_some_and(lacks)
    }

    pub(super) fn without_evidence(&mut self) -> Verdict {
        if self.coverage.activity.calls == 0 {
            self.without_calls()
        } else {
            let text = "nothing to judge: no call got a response, in any run\n\
                        If `ctx.reply` is not needed, add `.without_witnesses()`.";
            self.tell_plain(idleness(text.to_owned()))
        }
    }

    /// Passes a search without a failure, unless the check could not judge one of its runs.
    pub(super) fn unless_unjudged(&self) -> Verdict {
        let Some((run, reason)) = self.unjudged.first() else {
            return Verdict::Passed;
        };
        if self.coverage.runs == 0 {
            return Verdict::SuiteFault(reason.clone());
        }

        let unjudged = self.unjudged.len() as u64;
        Verdict::SuiteFault(format!(
            "{unjudged} of {} could not be decided, such as {run}\n{reason}",
            counted(unjudged + self.coverage.runs, "run")
        ))
    }

    /// Judges a single requested run that did not fail. It may still exceed the budget by itself.
    pub(super) fn one_passed(&mut self) -> Verdict {
        if !self.unjudged.is_empty() {
            return self.unless_unjudged();
        }
        let excess = self.costs.excess(self.experiment.settings());
        if let Some(excess) = excess.filter(Excess::is_proof) {
            return self.tell_excess(excess);
        }
        self.growth().unwrap_or(Verdict::Passed)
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
