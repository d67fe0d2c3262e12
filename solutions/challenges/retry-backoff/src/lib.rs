//! Whether to try again, and when.
//!
//! A call seldom fails alone. What made it fail made a thousand others fail at the same time, and all of their clients now
//! have the same decision to make. A good decision is one that is still good when every client makes it.

use std::time::Duration;

use simulator::Random;

#[path = "../../../../exercises/challenges/retry-backoff/src/api.rs"]
pub mod api;

use api::{Attempt, Decision, Effect, Outcome, Policy};

/// Decides which of a client's calls are tried again.
#[derive(Debug)]
pub struct Retrier {
    policy: Policy,
    // BEGIN SOLUTION
    // STUB: // What does it have to remember about the budget?
    /// What is left of the budget, counted in answers: a retry costs `answers_for_one` of them. This is a whole number,
    /// because ten tenths do not add up to one in floating point.
    saved: u64,
    // END SOLUTION
}

impl Retrier {
    /// Creates a retrier with a full budget.
    pub fn new(policy: Policy) -> Retrier {
        // BEGIN SOLUTION
        // STUB: Retrier { policy }
        let saved = u64::from(policy.budget.full) * u64::from(policy.budget.answers_for_one);
        Retrier { policy, saved }
        // END SOLUTION
    }

    /// An attempt has ended. Decides whether to try again, and when.
    pub fn ended(&mut self, attempt: Attempt, random: &mut Random) -> Decision {
        if attempt.outcome == Outcome::Answered {
            self.answered();
        }
        // The budget comes last: a call that is not tried again for another reason must not cost a retry.
        let again = may_help(attempt.outcome, attempt.effect)
            && attempt.number < self.policy.attempts
            && self.take_from_budget();
        match again {
            true => Decision::Retry(self.wait(attempt.number, random)),
            false => Decision::Stop,
        }
    }

    /// An attempt was answered.
    fn answered(&mut self) {
        // BEGIN SOLUTION credit the budget
        // STUB: let _ = self.policy.budget;
        // Only answers fill the budget. So a client whose calls all fail soon stops retrying, and the server gets only the
        // calls themselves. And the budget never grows beyond full: otherwise, what a good day had saved would be spent in
        // the first minute of an outage.
        let budget = self.policy.budget;
        let full = u64::from(budget.full) * u64::from(budget.answers_for_one);
        self.saved = (self.saved + 1).min(full);
        // END SOLUTION
    }

    /// Takes one retry from the budget, if there is one.
    fn take_from_budget(&mut self) -> bool {
        // BEGIN SOLUTION pay for a retry, if the budget allows it
        let cost = u64::from(self.policy.budget.answers_for_one);
        match self.saved.checked_sub(cost) {
            Some(rest) => {
                self.saved = rest;
                true
            }
            None => false,
        }
        // END SOLUTION
    }

    /// Returns the longest possible wait after the attempt with this number.
    fn ceiling(&self, number: u32) -> Duration {
        // BEGIN SOLUTION return the ceiling for this attempt
        // STUB: let _ = (number, self.policy.base, self.policy.cap);
        // After a day of attempts, no integer type can hold the power of two. If the ceiling is cut off after every
        // doubling, it always fits. And even one nanosecond grows beyond any cap long before the 64th attempt.
        let Policy { base, cap, .. } = self.policy;
        let doublings = 1..number.min(64);
        doublings.fold(base.min(cap), |ceiling, _| (ceiling * 2).min(cap))
        // END SOLUTION
    }

    /// Draws how long to wait after the attempt with this number.
    fn wait(&self, number: u32, random: &mut Random) -> Duration {
        // BEGIN SOLUTION choose the wait
        // STUB: let _ = (number, random, self.ceiling(number));
        // Apply the cap first, then draw. The other way around, nearly every wait would be drawn above the cap, and every
        // client would wait for exactly the cap. Draw from zero, not from half the ceiling: the wider the retries are
        // spread, the fewer come at the same time.
        let ceiling = u64::try_from(self.ceiling(number).as_nanos()).unwrap_or(u64::MAX);
        Duration::from_nanos(random.below(ceiling.saturating_add(1)))
        // END SOLUTION
    }
}

/// Whether another attempt can help, and does no harm.
fn may_help(outcome: Outcome, effect: Effect) -> bool {
    // BEGIN SOLUTION decide whether to try again
    // STUB: let _ = (outcome, effect);
    match outcome {
        Outcome::Answered => false,
        // Not carried out: nothing can happen twice.
        Outcome::Refused => true,
        // Perhaps carried out.
        Outcome::TimedOut => effect == Effect::Idempotent,
        // The request will be just as wrong next time.
        Outcome::Invalid => false,
    }
    // END SOLUTION
}
