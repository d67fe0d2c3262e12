//! The promise that certain nodes serve certain requests, instead of rejecting them.

use std::panic::Location;

use crate::basics::promise::break_promise_at;
use crate::evidence::FailureKind;
use crate::node::payload::Payload;
use crate::world::{FaultLog, Status, World};
use crate::{Blame, NodeId};

const PROMISE: &str =
    "while the system is healthy, a node serves the requests that are meant for it";

type MustServe = Box<dyn Fn(NodeId, &dyn Payload) -> bool>;

/// Which node must serve which request.
pub(crate) struct Service {
    pub must_serve: MustServe,
    pub place: &'static Location<'static>,
}

impl Service {
    /// Fails if such a call got no success, although there was no fault from its request to its response.
    pub fn check(&self, world: &World, log: &FaultLog, is_success: &dyn Fn(&dyn Payload) -> bool) {
        let mut healthy = log.stable_periods();
        healthy.retain(|(_, faults)| faults.is_healthy());

        for call in world.calls() {
            let (Some(called), Status::Answered { response, at }) = (call.called, &call.status)
            else {
                continue;
            };
            let was_healthy = || {
                let mut periods = healthy.iter().map(|(period, _)| period);
                periods.any(|it| it.contains(&called.as_micros()) && it.contains(&at.as_micros()))
            };
            if !is_success(&**response)
                && (self.must_serve)(call.node, &*call.request)
                && was_healthy()
            {
                let text = format!(
                    "Expected {} to serve {}, sent at {called}; it answered {}.",
                    world.nodes.name(call.node),
                    call.request.label(60),
                    response.label(60)
                );
                let blame = Blame::new(FailureKind::WrongAnswer, vec![call.key()], &[]);
                break_promise_at(self.place, PROMISE, blame.attach_to(text));
            }
        }
    }
}
