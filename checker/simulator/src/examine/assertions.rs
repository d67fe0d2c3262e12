//! Keeps the run of a search that broke an assertion of its nodes soonest.

use formats::assertion::{AssertionNote, Mode};

use super::experiment::{Cause, Experiment, FaultChoice, Input, Outcome, Watch};
use super::to_plan::plan_of;
use super::work_budget::as_made;
use crate::world::Allowance;
use crate::world::assertions::with_mode;

pub(super) struct BreakingRun {
    input: Input,
    outage_limit: Option<u64>,
    events_until_broken: u64,
    events: u64,
}

impl BreakingRun {
    /// Replaces `soonest` if this run broke an assertion sooner.
    pub fn keep(soonest: &mut Option<BreakingRun>, input: &Input, outcome: &Outcome) {
        let Some(conflict) = &outcome.conflict else {
            return;
        };
        let [_, events_until_broken] = conflict.events;
        let is_sooner = |known: &BreakingRun| events_until_broken < known.events_until_broken;
        if !conflict.assertion.ends_run && soonest.as_ref().is_none_or(is_sooner) {
            *soonest = Some(BreakingRun {
                input: input.clone(),
                outage_limit: outcome.outage_limit,
                events_until_broken,
                events: outcome.events,
            });
        }
    }

    /// Repeats the run up to the assertion, to learn its plan. This is no part of the search, and
    /// runs no callback that the search has not run.
    pub fn note(self, experiment: &dyn Experiment) -> Option<AssertionNote> {
        let watch = Watch {
            faults: true,
            outage_limit: self.outage_limit,
            allowance: Allowance::Events(self.events + 1),
            ..Watch::default()
        };
        let mut outcome = with_mode(Mode::Stop, || experiment.run(&self.input, watch));
        if !matches!(outcome.failure.as_ref()?.cause, Cause::NodeAssertion(_)) {
            return None;
        }

        let input = match outcome.replay.take() {
            Some(input) => *input,
            None => as_made(self.input, &outcome),
        };
        let faults = match &input.faults {
            FaultChoice::Given(faults) => faults,
            FaultChoice::Seeded(_) | FaultChoice::Nemesis { .. } => &outcome.happened,
        };
        Some(AssertionNote {
            events: self.events_until_broken,
            plan: plan_of(experiment.settings(), &input, faults),
        })
    }
}
