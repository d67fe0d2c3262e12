//! One call of a client.

use std::rc::Rc;

use crate::node::payload::Payload;
use crate::trace::Client;
use crate::{NodeId, Time, in_words};

/// A call, from its plan to its end.
#[derive(Clone)]
pub(crate) struct CallState {
    pub client: Client,
    /// Whether the check only inspects a node. Such a call is not in the history.
    pub is_peek: bool,
    pub node: NodeId,
    /// The earliest time at which the client makes the call.
    pub earliest: u64,
    /// How long the client waits for an answer.
    pub patience: u64,
    pub request: Rc<dyn Payload>,
    pub called: Option<Time>,
    /// Orders the calls that reach their nodes at the same time.
    pub arrival: u64,
    pub status: Status,
    /// When the node answered or was down, in microseconds, even if the client had given up before.
    pub ended: Option<u64>,
    /// Its index among the calls of the trace, if it is there.
    pub(super) traced: Option<usize>,
    /// When the client gave up, until the node answers after all.
    pub(super) given_up: Option<Time>,
}

impl CallState {
    #[inline]
    pub fn new(
        client: Client,
        node: NodeId,
        earliest: u64,
        patience: u64,
        request: Rc<dyn Payload>,
    ) -> CallState {
        CallState {
            client,
            is_peek: false,
            node,
            earliest,
            patience,
            request,
            called: None,
            arrival: 0,
            status: Status::Pending,
            ended: None,
            traced: None,
            given_up: None,
        }
    }

    /// Returns whether the call has yet to be made, or its client is still waiting.
    #[inline]
    pub fn is_pending(&self) -> bool {
        matches!(self.status, Status::Pending)
    }

    /// Returns whether the call has been made, and to this node.
    #[inline]
    pub fn has_reached(&self, node: NodeId) -> bool {
        self.node == node && self.called.is_some()
    }

    /// Describes the first answer after the client gave up. It is not in the history, so without a
    /// note, the story would show a node that never answers.
    pub(super) fn late_answer(
        &mut self,
        response: &dyn Payload,
        words: fn(&dyn Payload) -> String,
    ) -> Option<String> {
        let waited = self.given_up.take()?.since(self.called?);
        Some(format!(
            "answers {} with {}, but the client gave up after {}",
            words(&*self.request),
            words(response),
            in_words(waited)
        ))
    }
}

/// The status of a call.
#[derive(Clone)]
pub(crate) enum Status {
    /// The call was not made yet, or not answered yet.
    Pending,
    Answered {
        response: Rc<dyn Payload>,
        at: Time,
    },
    /// The node was down when the client sent its request, so nothing happened.
    Unreachable,
    /// The node crashed, or the client gave up waiting. The operation may or may not have happened.
    Unknown,
}
