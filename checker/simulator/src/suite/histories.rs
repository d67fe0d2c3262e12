//! Restores the types of a run's calls.

use std::rc::Rc;

use formats::order::OrderBy;

use crate::Node;
use crate::history::{CallOutcome, CallRecord, History};
use crate::node::payload::unwrap;
use crate::world::{CallState, Status, World};

/// Returns all calls, in the order in which they reached their nodes.
pub(super) fn by_arrival(world: &World) -> Vec<&CallState> {
    let mut calls = Vec::from_iter(world.calls());
    calls.order_by_key(|call| call.arrival);
    calls
}

/// Returns the history of these calls, without those that no client made or no node received.
pub(super) fn history_of<N: Node>(
    world: &World,
    calls: &mut dyn Iterator<Item = &CallState>,
) -> History<N::Request, N::Response> {
    let mut records: Vec<CallRecord<N::Request, N::Response>> = Vec::new();
    for call in calls {
        let Some(called) = call.called else { continue };
        if call.is_peek || call.node.index() >= world.nodes.count() {
            continue;
        }
        let outcome = match &call.status {
            Status::Unreachable => continue,
            Status::Pending | Status::Unknown => CallOutcome::Unknown,
            Status::Answered { response, at } => CallOutcome::Answered {
                response: unwrap(Rc::clone(response)),
                at: *at,
            },
        };
        let request = unwrap(Rc::clone(&call.request));
        records.push(CallRecord {
            client: call.client.number(),
            node: call.node,
            request,
            called,
            outcome,
        });
    }
    History::new(records).with_names(world.nodes.names().clone())
}
