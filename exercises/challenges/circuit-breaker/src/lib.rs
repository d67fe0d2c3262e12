//! A circuit breaker: it leaves a server that does not answer alone for a while.
//!
//! This helps both sides. The client learns at once that a call is pointless, instead of holding a thread and a connection
//! until the timeout. And the server, which may be down because it was overloaded, gets no more work for now.
//!
//! The pattern, with these three states, became known through Michael Nygard's *Release It!* (Pragmatic Bookshelf, 2007).

use simulator::Time;

pub mod api;

use api::{Outcome, Policy};

/// Decides which calls are let through.
#[derive(Debug)]
pub struct Breaker {
    policy: Policy,
    state: State,
}

/// Permission to make a call. It is handed back when the call has ended. Change it as you like.
#[derive(Debug)]
pub struct Permit {}

/// The state of a breaker. Add to each state what the breaker has to know in it.
#[derive(Debug)]
enum State {
    /// Every call is let through.
    Closed {},
    /// No call is let through.
    Open {},
    /// A few calls, the probes, test whether the server works again.
    HalfOpen {},
}

impl Breaker {
    /// Creates a closed breaker.
    pub fn new(policy: Policy) -> Breaker {
        let state = State::Closed {};
        Breaker { policy, state }
    }

    /// A client wants to make a call. Returns a permit if it may.
    pub fn ask(&mut self, now: Time) -> Option<Permit> {
        let _ = (now, self.policy, State::HalfOpen {});
        let _ = (&mut self.state, Permit {});
        todo!("let the call through, or refuse it")
    }

    /// A call that was let through has ended.
    pub fn ended(&mut self, permit: Permit, outcome: Outcome, now: Time) {
        let _ = (permit, outcome, now, State::Open {});
        todo!("take the result into account")
    }
}
