//! Finds the calls that a check blames in the trace.

use super::{CallState, Status, World};
use crate::Time;
use crate::basics::blame::{Blame, CallKey};
use crate::evidence::Evidence;

impl CallState {
    pub fn key(&self) -> CallKey {
        CallKey {
            client: self.client,
            node: self.node,
            called: self.called.unwrap_or(Time::MAX),
            request: self.request.debug(),
            response: match &self.status {
                Status::Answered { response, .. } => Some(response.debug()),
                _ => None,
            },
        }
    }
}

impl World {
    /// Returns `None` if a call is not from this run: a check can make up a history.
    pub(super) fn evidence(&self, blame: &Blame) -> Option<Evidence> {
        let (mut calls, mut nodes) = (Vec::new(), Vec::new());
        for key in &blame.calls {
            let candidates = self.calls().iter().filter(|it| {
                (it.client, it.node, it.called) == (key.client, key.node, Some(key.called))
            });
            let call = candidates.max_by_key(|call| {
                let own = call.key();
                (own.request == key.request, own.response == key.response)
            })?;
            if !calls.contains(&call.traced) {
                calls.push(call.traced);
            }
        }
        for node in blame
            .nodes
            .iter()
            .chain(blame.calls.iter().map(|it| &it.node))
        {
            if !nodes.contains(&node.index()) {
                nodes.push(node.index());
            }
        }
        Some(Evidence::new(blame.kind, calls, nodes))
    }
}
