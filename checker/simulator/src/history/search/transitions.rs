//! Remembers what the object does, and counts the steps of a search.

use std::collections::HashMap;

use formats::order::OrderBy;

use super::super::fixed_hash::FixedState;
use crate::basics::pulse;

/// A step includes this many comparisons of configurations.
const COMPARISONS_PER_STEP: u64 = 64;

/// The effect of an operation in one state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in super::super) struct Step {
    pub(in super::super) state: u32,
    pub(in super::super) answer: u32,
}

/// A sequential object whose states, operations and answers are numbers. It starts in state 0.
pub(in super::super) trait Object {
    /// Returns the effect of the operation in this state.
    fn step(&mut self, state: u32, operation: u32) -> Step;
}

/// The transitions that an object has made so far. They outlast a turn of the search.
#[derive(Default)]
pub(super) struct Known {
    steps: HashMap<u64, Step, FixedState>,
    last_state: u32,
}

/// An object that remembers its transitions.
pub(super) struct Transitions<'o> {
    object: &'o mut dyn Object,
    known: &'o mut Known,
}

impl<'o> Transitions<'o> {
    pub(super) fn new(object: &'o mut dyn Object, known: &'o mut Known) -> Transitions<'o> {
        Transitions { object, known }
    }

    pub(super) fn step(&mut self, state: u32, operation: u32) -> Step {
        let key = u64::from(state) << 32 | u64::from(operation);
        *self.known.steps.entry(key).or_insert_with(|| {
            let step = self.object.step(state, operation);
            self.known.last_state = self.known.last_state.max(step.state);
            step
        })
    }

    /// Returns how many states the object has been in.
    pub(super) fn states(&self) -> u64 {
        u64::from(self.known.last_state) + 1
    }

    /// Returns every answer that the operation has given in any state so far, in a fixed order.
    pub(super) fn answers(&self, operation: u32) -> Vec<u32> {
        let mut answers: Vec<u32> = self
            .known
            .steps
            .iter()
            .filter(|&(key, _)| *key as u32 == operation)
            .map(|(_, step)| step.answer)
            .collect();
        answers.order_by(Ord::cmp);
        answers.dedup();
        answers
    }

    /// Returns the step if it gives this answer, or `None` if it gives another one.
    ///
    /// # Panics
    /// If the operation is marked as only reading but changes the state.
    pub(super) fn step_answering(
        &mut self,
        state: u32,
        operation: u32,
        answer: Option<u32>,
        only_reads: bool,
    ) -> Option<Step> {
        let step = self.step(state, operation);
        if answer.is_some_and(|answer| answer != step.answer) {
            return None;
        }
        assert!(
            !only_reads || step.state == state,
            "`Model::only_reads` says that an operation leaves every state as it was, but `Model::step` changes \
             the state: correct one of them",
        );
        Some(step)
    }
}

/// Counts steps. A step is one attempt to make a call the next one.
#[derive(Clone, Copy, Debug)]
pub(super) struct Steps {
    taken: u64,
    most: u64,
    /// From here on, a search returns at the next point at which it can be resumed.
    end_of_turn: u64,
    counts_comparisons: bool,
}

/// The search has no steps left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct OutOfSteps;

impl Steps {
    pub(super) fn at_most(most: u64) -> Steps {
        Steps {
            taken: 0,
            most,
            end_of_turn: u64::MAX,
            counts_comparisons: false,
        }
    }

    /// Also counts comparisons beyond the usual number. If many sets of calls lead to the same state, as with a counter,
    /// one step can take thousands of them.
    pub(super) fn counting_comparisons(self) -> Steps {
        Steps {
            counts_comparisons: true,
            ..self
        }
    }

    pub(super) fn note_comparisons(&mut self, count: u64) {
        if self.counts_comparisons {
            self.spend(count.saturating_sub(COMPARISONS_PER_STEP));
        }
    }

    /// Begins a turn of about this many steps.
    pub(super) fn begin_turn(&mut self, steps: u64) {
        self.end_of_turn = self.taken.saturating_add(steps);
    }

    pub(super) fn is_turn_over(&self) -> bool {
        self.taken >= self.end_of_turn
    }

    pub(super) fn take(&mut self) -> Result<(), OutOfSteps> {
        if self.taken == self.most {
            return Err(OutOfSteps);
        }
        self.taken += 1;
        pulse::beat(self.taken);
        Ok(())
    }

    /// Adds steps that were taken elsewhere, up to the limit.
    pub(super) fn spend(&mut self, taken: u64) {
        self.taken = self.most.min(self.taken + taken);
    }

    pub(super) fn taken(&self) -> u64 {
        self.taken
    }
}
