//! A circuit breaker: it leaves a server that does not answer alone for a while.
//!
//! This helps both sides. The client learns at once that a call is pointless, instead of holding a thread and a connection
//! until the timeout. And the server, which may be down because it was overloaded, gets no more work for now.
//!
//! The pattern, with these three states, became known through Michael Nygard's *Release It!* (Pragmatic Bookshelf, 2007).

// BEGIN SOLUTION
use std::collections::VecDeque;

// END SOLUTION
use simulator::Time;

#[path = "../../../../exercises/challenges/circuit-breaker/src/api.rs"]
pub mod api;

use api::{Outcome, Policy};

/// Decides which calls are let through.
#[derive(Debug)]
pub struct Breaker {
    policy: Policy,
    state: State,
    // BEGIN SOLUTION
    /// How often the state has changed.
    changes: u64,
    // END SOLUTION
}

/// Permission to make a call. It is handed back when the call has ended. Change it as you like.
#[derive(Debug)]
pub struct Permit {
    // BEGIN SOLUTION
    /// How often the state had changed when the call was let through.
    changes: u64,
    // END SOLUTION
}

/// The state of a breaker. Add to each state what the breaker has to know in it.
#[derive(Debug)]
enum State {
    /// Every call is let through.
    Closed {
        // BEGIN SOLUTION
        /// When calls ended, and how; the oldest first.
        ended: VecDeque<(Time, Outcome)>,
        // END SOLUTION
    },
    /// No call is let through.
    Open {
        // BEGIN SOLUTION
        /// When the breaker becomes half-open.
        until: Time,
        // END SOLUTION
    },
    /// A few calls, the probes, test whether the server works again.
    HalfOpen {
        // BEGIN SOLUTION
        /// How many probes were let through.
        tried: u32,
        /// How many of them have succeeded.
        succeeded: u32,
        // END SOLUTION
    },
}

impl Breaker {
    /// Creates a closed breaker.
    pub fn new(policy: Policy) -> Breaker {
        // BEGIN SOLUTION
        // STUB: let state = State::Closed {};
        // STUB: Breaker { policy, state }
        Breaker {
            policy,
            state: State::closed(),
            changes: 0,
        }
        // END SOLUTION
    }

    /// A client wants to make a call. Returns a permit if it may.
    pub fn ask(&mut self, now: Time) -> Option<Permit> {
        // BEGIN SOLUTION let the call through, or refuse it
        // STUB: let _ = (now, self.policy, State::HalfOpen {});
        // STUB: let _ = (&mut self.state, Permit {});
        // Nothing wakes the breaker when the wait is over. It notices at the next call, and before that, nobody can tell the
        // difference.
        if let State::Open { until } = self.state
            && now >= until
        {
            self.change(State::HalfOpen {
                tried: 0,
                succeeded: 0,
            });
        }
        let through = match &mut self.state {
            State::Closed { .. } => true,
            State::Open { .. } => false,
            // Probes are counted when they are let through, not when they end: in between, a thousand other calls can come
            // in, and all of them would become probes.
            State::HalfOpen { tried, .. } => {
                let through = *tried < self.policy.probes;
                *tried += u32::from(through);
                through
            }
        };
        through.then_some(Permit {
            changes: self.changes,
        })
        // END SOLUTION
    }

    /// A call that was let through has ended.
    pub fn ended(&mut self, permit: Permit, outcome: Outcome, now: Time) {
        // BEGIN SOLUTION take the result into account
        // STUB: let _ = (permit, outcome, now, State::Open {});
        // A call may have been waiting for its timeout since long before the breaker opened. Its result says how the server
        // was then, so it must not close the breaker, open it, or prolong the wait.
        if permit.changes != self.changes {
            return;
        }
        let policy = self.policy;
        let open = State::Open {
            until: now + policy.wait,
        };
        match &mut self.state {
            State::Closed { ended } => {
                ended.push_back((now, outcome));
                while ended
                    .front()
                    .is_some_and(|(at, _)| now - *at >= policy.window)
                {
                    ended.pop_front();
                }
                if outcome == Outcome::Failed && too_many_failed(ended, policy) {
                    self.change(open);
                }
            }
            State::HalfOpen { succeeded, .. } => match outcome {
                Outcome::Failed => self.change(open),
                Outcome::Succeeded => {
                    *succeeded += 1;
                    if *succeeded == policy.probes {
                        // With an empty window: the failures that opened the breaker may still be recent, and one more
                        // would open it again.
                        self.change(State::closed());
                    }
                }
            },
            State::Open { .. } => {}
        }
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Enters this state.
    fn change(&mut self, state: State) {
        self.state = state;
        self.changes += 1;
    }
    // END SOLUTION
}
// BEGIN SOLUTION

impl State {
    fn closed() -> State {
        State::Closed {
            ended: VecDeque::new(),
        }
    }
}

/// Whether enough of these calls failed for the breaker to open.
fn too_many_failed(ended: &VecDeque<(Time, Outcome)>, policy: Policy) -> bool {
    let calls = ended.len() as u64;
    let is_failure = |(_, outcome): &&(Time, Outcome)| *outcome == Outcome::Failed;
    let failures = ended.iter().filter(is_failure).count() as u64;
    // The share alone is not enough: a single failed call is 100 percent of one call.
    calls >= u64::from(policy.fewest) && failures * 100 >= calls * u64::from(policy.percent)
}
// END SOLUTION
