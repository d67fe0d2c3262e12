//! Finds the calls that a check blames in the trace.
//!
//! A trace omits the calls of `Simulation::peek`, except those that its failure blames. These are
//! known only when the run ends, so the story's run is repeated, and records them as calls of the
//! check. They stay out of the history, so the run itself is the same.
//!
//! Prints, call sites and breakpoints must all count the callbacks of that second run. The analysis
//! finds the blamed peeks again. A debugger's run is made only once, so its breakpoint lists them,
//! from the `peeks` of the evidence.

use super::{CallState, Clients, Status};
use crate::Time;
use crate::basics::blame::{Blame, BlamedCall, CallKey};
use crate::evidence::Evidence;

impl CallState {
    pub fn key(&self) -> CallKey {
        CallKey {
            client: self.client.number(),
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

impl Clients {
    /// Returns the numbers of the peeks that a failure is about. A trace has them only if it knows them from the start.
    pub fn blamed_peeks(&self, blame: &Blame) -> Vec<usize> {
        let calls = blame.calls.iter();
        calls
            .filter(|call| !matches!(call, BlamedCall::Recorded(_)))
            .filter_map(|call| self.find_call(call))
            .filter(|call| self.calls[*call].is_peek)
            .collect()
    }

    /// Returns `None` if the blame names a call of another history, which a check can make up.
    pub fn evidence(&self, blame: &Blame) -> Option<Evidence> {
        let mut blamed = Vec::new();
        for call in &blame.calls {
            match (self.find_call(call), call) {
                (Some(found), _) => blamed.push(&self.calls[found]),
                (None, BlamedCall::Recorded(_)) => return None,
                // The next call must not take the place of a wrong answer.
                (None, _) => break,
            }
        }

        let calls = distinct(blamed.iter().map_while(|call| call.traced));
        let nodes = blame.nodes.iter().chain(blamed.iter().map(|it| &it.node));
        let nodes = distinct(nodes.map(|node| node.index()));

        let mut evidence = Evidence::new(blame.kind, calls, nodes);
        evidence.peeks.clone_from(&self.shown_peeks);
        Some(evidence)
    }

    fn find_call(&self, blamed: &BlamedCall) -> Option<usize> {
        let mut calls = self.calls.iter();
        match blamed {
            BlamedCall::AnsweredAt(node, time) => calls.rposition(|call| {
                call.node == *node
                    && matches!(call.status, Status::Answered { at, .. } if at == *time)
            }),
            BlamedCall::LastPeek(node) => {
                calls.rposition(|call| call.node == *node && call.is_peek)
            }
            BlamedCall::Recorded(key) => {
                let candidates = calls.enumerate().filter(|(_, it)| {
                    !it.is_peek
                        && (it.client.number(), it.node, it.called)
                            == (key.client, key.node, Some(key.called))
                });
                let best = candidates.max_by_key(|(_, call)| {
                    let own = call.key();
                    (own.request == key.request, own.response == key.response)
                });
                best.map(|(index, _)| index)
            }
        }
    }
}

fn distinct(numbers: impl Iterator<Item = usize>) -> Vec<usize> {
    let mut kept = Vec::new();
    for number in numbers {
        if !kept.contains(&number) {
            kept.push(number);
        }
    }
    kept
}
