//! Whether to try again, and when.
//!
//! A call seldom fails alone. What made it fail made a thousand others fail at the same time, and all of their clients now
//! have the same decision to make. A good decision is one that is still good when every client makes it.

use std::time::Duration;

use simulator::Random;

pub mod api;

use api::{Attempt, Decision, Effect, Outcome, Policy};

/// Decides which of a client's calls are tried again.
#[derive(Debug)]
pub struct Retrier {
    policy: Policy,
    // What does it have to remember about the budget?
}

impl Retrier {
    /// Creates a retrier with a full budget.
    pub fn new(policy: Policy) -> Retrier {
        Retrier { policy }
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
        let _ = self.policy.budget;
        todo!("credit the budget")
    }

    /// Takes one retry from the budget, if there is one.
    fn take_from_budget(&mut self) -> bool {
        todo!("pay for a retry, if the budget allows it")
    }

    /// Returns the longest possible wait after the attempt with this number.
    fn ceiling(&self, number: u32) -> Duration {
        let _ = (number, self.policy.base, self.policy.cap);
        todo!("return the ceiling for this attempt")
    }

    /// Draws how long to wait after the attempt with this number.
    fn wait(&self, number: u32, random: &mut Random) -> Duration {
        let _ = (number, random, self.ceiling(number));
        todo!("choose the wait")
    }
}

/// Whether another attempt can help, and does no harm.
fn may_help(outcome: Outcome, effect: Effect) -> bool {
    let _ = (outcome, effect);
    todo!("decide whether to try again")
}
