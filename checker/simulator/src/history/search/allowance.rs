//! Limits the work on an explanation. If it does not suffice, the explanation says less, but the verdict stays the same.
//!
//! Steps alone are a poor limit. A register has few states, so its steps are cheap, and many of them buy a short
//! reason. A string that is appended to has a state for every order of its calls: an attempt that is not sure of a
//! dozen of them calls the model at every step, and never ends. So new states are limited, too.

use std::cell::Cell;

use super::transitions::{OutOfSteps, Steps, Transitions};

/// The step limit of one attempt among many.
const STEPS_PER_ATTEMPT: u64 = 300_000;
/// The step limit of all such attempts to answer one question.
const STEPS_FOR_ALL: u64 = 2_000_000;
/// One attempt may reach this many new states, plus one per call.
const STATES_PER_ATTEMPT: u64 = 2_000;
/// For at most this many calls, as in a shrunk failure, it may reach this many instead. The shortest reason is often
/// within that reach.
const FEW_CALLS: usize = 16;
const STATES_FOR_FEW_CALLS: u64 = 10_000;
/// The attempts to answer one question may reach as many new states as this many attempts.
const ATTEMPTS_WORTH_OF_STATES: u64 = 3;
/// The number of steps between two looks at the number of states.
const TURN: u64 = 256;
/// The step limit of an explanation that nobody will read.
const STEPS_IF_UNREAD: u64 = 20_000;

thread_local! {
    static MOST_STEPS: Cell<u64> = const { Cell::new(u64::MAX) };
}

/// Calls `run`, and spends little on explanations meanwhile. They can cost far more than the verdict. `run` must not panic.
pub(crate) fn with_cheap_explanations<T>(run: impl FnOnce() -> T) -> T {
    let before = MOST_STEPS.replace(STEPS_IF_UNREAD);
    let result = run();
    MOST_STEPS.set(before);
    result
}

/// The work that is left for an explanation, and for the question that it is answering.
pub(super) struct Allowance {
    most: u64,
    taken: u64,
    /// The states that the verdict took.
    known_states: u64,
    states_per_attempt: u64,
    per_attempt: Work,
    for_question: Work,
}

#[derive(Clone, Copy, Default)]
struct Work {
    steps: u64,
    states: u64,
}

impl Allowance {
    /// Allows this many steps in all, to explain a verdict on this many calls.
    pub(super) fn new(most: u64, calls: usize, transitions: &Transitions<'_>) -> Allowance {
        Allowance {
            most: most.min(MOST_STEPS.get()),
            taken: 0,
            known_states: transitions.states(),
            states_per_attempt: if calls <= FEW_CALLS {
                STATES_FOR_FEW_CALLS
            } else {
                STATES_PER_ATTEMPT + calls as u64
            },
            per_attempt: Work::default(),
            for_question: Work::default(),
        }
    }

    /// Begins a question that is about as hard as the verdict was. It may use half of the steps that are left.
    pub(super) fn begin_hard_question(&mut self) {
        self.for_question = Work {
            steps: (self.most - self.taken).div_ceil(2),
            states: ATTEMPTS_WORTH_OF_STATES * self.states_per_attempt + self.known_states,
        };
        self.per_attempt = self.for_question;
    }

    /// Begins a question that takes many attempts, any of which may be hopeless.
    pub(super) fn begin_attempts(&mut self) {
        self.per_attempt = Work {
            steps: STEPS_PER_ATTEMPT,
            states: self.states_per_attempt,
        };
        self.for_question = Work {
            // The rest is for the questions after this one.
            steps: STEPS_FOR_ALL.min((self.most - self.taken) / 4 * 3),
            states: ATTEMPTS_WORTH_OF_STATES * self.per_attempt.states,
        };
    }

    /// Returns whether nothing is left for this question. Even to prepare an attempt would be a waste then.
    pub(super) fn is_used_up(&self) -> bool {
        self.for_question.steps == 0 || self.for_question.states == 0
    }

    pub(super) fn taken(&self) -> u64 {
        self.taken
    }

    /// Runs a search, turn after turn. Returns its outcome, or `None` if that takes more work than is allowed.
    pub(super) fn attempt<T>(
        &mut self,
        transitions: &mut Transitions<'_>,
        mut turn: impl FnMut(&mut Transitions<'_>, &mut Steps) -> Result<Option<T>, OutOfSteps>,
    ) -> Option<T> {
        let left = &mut self.for_question;
        let mut steps =
            Steps::at_most(self.per_attempt.steps.min(left.steps)).counting_comparisons();
        let states = transitions.states();
        let most_states = states + self.per_attempt.states.min(left.states);
        let outcome = loop {
            steps.begin_turn(TURN);
            match turn(transitions, &mut steps) {
                Ok(None) if transitions.states() < most_states => {}
                ended => break ended.ok().flatten(),
            }
        };
        left.steps -= steps.taken();
        left.states = left.states.saturating_sub(transitions.states() - states);
        self.taken += steps.taken();
        outcome
    }
}
