//! Blames calls of a history.

use std::fmt::Debug;

use super::CallRecord;
use crate::basics::blame::{Blame, BlamedCall, CallKey};
use crate::evidence::FailureKind;

impl Blame {
    /// Blames the answer to this call.
    pub fn wrong_answer<Q: Debug, R: Debug>(call: &CallRecord<Q, R>) -> Blame {
        Blame::new(FailureKind::WrongAnswer, Vec::new(), &[call.node]).and(call)
    }

    /// Blames this call for an answer that is late or missing.
    pub fn missed_deadline<Q: Debug, R: Debug>(call: &CallRecord<Q, R>) -> Blame {
        Blame::new(FailureKind::MissedDeadline, Vec::new(), &[call.node]).and(call)
    }

    /// Adds a call that helps to prove the failure. Only the first few count.
    pub fn and<Q: Debug, R: Debug>(self, call: &CallRecord<Q, R>) -> Blame {
        self.with(BlamedCall::Recorded(CallKey {
            client: call.client,
            node: call.node,
            called: call.called,
            request: format!("{:?}", call.request),
            response: call.outcome.response().map(|it| format!("{it:?}")),
        }))
    }
}
