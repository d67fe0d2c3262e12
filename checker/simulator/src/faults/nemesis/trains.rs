//! Trains of requests: calls at a steady pace that never wait for an answer.

use std::rc::Rc;

use super::{Nemesis, RequestSort};
use crate::NodeId;
use crate::node::payload::Payload;

/// How often a request is drawn again to get one of the wanted shape.
const DRAWS: usize = 8;

/// Calls to one node at a steady pace. Times are in microseconds.
#[derive(Clone, Copy)]
pub(super) struct Train {
    pub node: NodeId,
    pub next: u64,
    pub period: u64,
    /// How many calls are made in the same microsecond.
    pub together: usize,
    /// The shape that its requests have if possible, such as that of a write. `None` mixes all.
    pub shape: Option<u64>,
}

impl Nemesis<'_> {
    /// Makes the calls that are due. Returns when the next ones are.
    pub(super) fn serve_trains(&mut self) -> u64 {
        let mut next = u64::MAX;
        for index in 0..self.trains.len() {
            let mut train = self.trains[index];
            if train.next <= self.now() {
                self.call_together(train);
                train.next = (train.next + train.period).max(self.now() + 1);
                self.trains[index] = train;
            }
            next = next.min(train.next);
        }
        next
    }

    /// Makes as many of one beat's calls as the contract allows.
    fn call_together(&mut self, train: Train) {
        self.collect_answers();
        let mut moment = None;
        for _ in 0..train.together {
            let Some(client) = self.idle_client(train.node) else {
                break;
            };
            let Some(request) = self.draw_request(train.node, train.shape) else {
                break;
            };
            if !self.target.is_within_rate(&*request) {
                break;
            }

            let at = *moment.get_or_insert_with(|| self.next_free_moment());
            let world = self.target.world();
            self.waiting.push(world.calls().len());
            world.plan_call(client, train.node, at, self.patience, request);
        }
        if let Some(at) = moment {
            while self.target.step(at) {}
        }
    }

    /// Draws a request for a node, if possible one of this shape. `None` if the node takes none.
    pub(super) fn draw_request(
        &mut self,
        node: NodeId,
        shape: Option<u64>,
    ) -> Option<Rc<dyn Payload>> {
        let mut any = None;
        for _ in 0..DRAWS {
            match self
                .target
                .request(&mut self.random, node, self.size, RequestSort::Any)
            {
                Some(request) if shape.is_none_or(|it| it == request.shape()) => {
                    return Some(request);
                }
                other => any = any.or(other),
            }
        }
        any
    }
}
