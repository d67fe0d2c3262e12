//! Groups a request with its retries, and checks that they get the same response.

use std::collections::BTreeMap;

use simulator::history::{CallRecord, History};
use simulator::{Blame, assert_kept};

use super::api::{Request, RequestId, Response};

pub type Call = CallRecord<Request, Response>;

/// The calls that must take effect once between them.
pub struct Execution<'h> {
    pub first: &'h Call,
    pub retries: Vec<&'h Call>,
}

impl<'h> Execution<'h> {
    fn calls(&self) -> impl Iterator<Item = &'h Call> {
        [self.first].into_iter().chain(self.retries.iter().copied())
    }

    /// Returns the call that was answered first, or else the one that was made first.
    pub fn decisive(&self) -> &'h Call {
        let answered = self
            .calls()
            .filter(|call| call.outcome.response().is_some());
        let order = |call: &&Call| {
            (
                call.outcome.answered_at(),
                call.outcome.response() == Some(&Response::Expired),
            )
        };
        answered.min_by_key(order).unwrap_or(self.first)
    }
}

pub fn id_of(request: &Request) -> Option<RequestId> {
    match request {
        Request::Swap(id, ..) | Request::Increment(id, ..) | Request::Transaction(id, _) => {
            Some(*id)
        }
        _ => None,
    }
}

pub fn may_be_stale(request: &Request) -> bool {
    matches!(request, Request::GetStale(_) | Request::SessionRead(..))
}

pub fn of(history: &History<Request, Response>) -> Vec<Execution<'_>> {
    let mut executions: Vec<Execution> = Vec::new();
    let mut places = BTreeMap::new();
    for call in history.calls() {
        let end = executions.len();
        let place = id_of(&call.request).map_or(end, |id| *places.entry(id).or_insert(end));
        match executions.get_mut(place) {
            Some(execution) => execution.retries.push(call),
            None => executions.push(Execution {
                first: call,
                retries: Vec::new(),
            }),
        }
    }
    executions
}

pub fn check_retries(history: &History<Request, Response>, executions: &[Execution]) {
    for execution in executions {
        let decisive = execution.decisive();
        for call in execution.calls() {
            let (Some(expected), Some(response)) =
                (decisive.outcome.response(), call.outcome.response())
            else {
                continue;
            };

            if *response == Response::Expired {
                assert_kept!(
                    "a client's latest request does not expire",
                    client_had_moved_on(history, call),
                    Blame::wrong_answer(call) =>
                    "Expected the result of {:?}; got Expired, but its client has sent no newer request.",
                    call.request
                );
            } else {
                assert_kept!(
                    "a retry gets the same response",
                    response == expected,
                    Blame::wrong_answer(call).and(decisive) =>
                    "Expected {expected:?} again for {:?}; got {response:?}.",
                    call.request
                );
            }
        }
    }
}

fn client_had_moved_on(history: &History<Request, Response>, call: &Call) -> bool {
    let Some((client, number)) = id_of(&call.request) else {
        return false;
    };
    let in_time = history.calls().filter(|other| !call.precedes(other));
    let mut ids = in_time.filter_map(|other| id_of(&other.request));
    ids.any(|other| other.0 == client && other.1 > number)
}
