//! Checks the reads that may be stale.
//!
//! Values repeat, so a read may have come from any of several writes. It fails only if every one of them is certainly too old.

use std::collections::BTreeSet;
use std::time::Duration;

use simulator::{Blame, Simulation, Time, assert_kept, broken, secs};

use super::Database;
use super::api::{Request, Response, Step, Token};
use super::executions::{Call, Execution, may_be_stale};
use super::model::steps_of;
use super::specification::{key_of, key_of_step, keys_of};

pub const TIME_TO_SETTLE: Duration = secs(5);
const MAX_TOKEN_LENGTH: usize = 8;
/// Among the latest calls of six clients, one has seen the latest value.
const CONCURRENT_CALLS: usize = 6;

#[derive(PartialEq)]
enum Written {
    Value(Option<String>),
    /// By an increment that was not answered.
    AnyNumber,
}

struct Write {
    written: Written,
    called: Time,
    /// It had taken effect by this time, if that is known.
    done_by: Option<Time>,
    /// It was the key's value at this time or later, if ever.
    current_until: Time,
}

/// A call that has seen or made one of these writes.
struct Observation<'h> {
    call: &'h Call,
    writes: Vec<usize>,
}

/// What the linearizable calls show about one key.
struct Versions<'h> {
    /// The first stands for the key's absence at the start.
    writes: Vec<Write>,
    observations: Vec<Observation<'h>>,
}

impl<'h> Versions<'h> {
    fn new(key: &str, executions: &[&Execution<'h>]) -> Self {
        let absence = Write {
            written: Written::Value(None),
            called: Time::ZERO,
            done_by: None,
            current_until: Time::ZERO,
        };
        let mut versions = Versions {
            writes: vec![absence],
            observations: Vec::new(),
        };

        for execution in executions {
            versions.add_write(key, execution);
        }
        for execution in executions {
            versions.add_get(execution.first);
        }
        versions
    }

    /// Keeps the observations in the order of their responses.
    fn observe(&mut self, call: &'h Call, writes: Vec<usize>) {
        let is_earlier =
            |other: &Observation| other.call.outcome.answered_at() <= call.outcome.answered_at();
        let place = self.observations.partition_point(is_earlier);
        self.observations
            .insert(place, Observation { call, writes });
    }

    fn add_write(&mut self, key: &str, execution: &Execution<'h>) {
        let (call, called) = (execution.decisive(), execution.first.called);
        let Some(written) = written_by(call, key) else {
            return;
        };

        let done_by = call.outcome.answered_at();
        if done_by.is_some() {
            let writes = vec![self.writes.len()];
            self.observe(call, writes);
        }
        self.writes.push(Write {
            written,
            called,
            done_by,
            current_until: called,
        });
    }

    fn add_get(&mut self, call: &'h Call) {
        let (Request::Get(_), Some(Response::Value(value))) =
            (&call.request, call.outcome.response())
        else {
            return;
        };

        let writes = self.sources(call, value);
        if let [only] = writes[..] {
            let write = &mut self.writes[only];
            write.done_by = write
                .done_by
                .into_iter()
                .chain(call.outcome.answered_at())
                .min();
            write.current_until = write.current_until.max(call.called);
        }
        self.observe(call, writes);
    }

    /// Returns the writes from which a read may have got this value.
    fn sources(&self, read: &Call, value: &Option<String>) -> Vec<usize> {
        let is_source = |write: &Write| {
            let fits = match &write.written {
                Written::Value(written) => written == value,
                Written::AnyNumber => value.is_some(),
            };
            fits && Some(write.called) <= read.outcome.answered_at()
        };
        (0..self.writes.len())
            .filter(|it| is_source(&self.writes[*it]))
            .collect()
    }

    fn is_older(&self, write: usize, than: &Observation) -> bool {
        let done_by = self.writes[write].done_by;
        than.writes.iter().all(|&other| {
            let is_earlier = done_by.is_some_and(|at| at < self.writes[other].current_until);
            other != write && (write == 0 || is_earlier)
        })
    }
}

fn written_by(call: &Call, key: &str) -> Option<Written> {
    let steps = steps_of(&call.request);
    let is_write = |step: &Step| !matches!(step, Step::Get(_) | Step::Expect(..));
    let last = steps
        .iter()
        .rposition(|step| key_of_step(step) == key && is_write(step))?;

    let value = match (&steps[last], call.outcome.response()) {
        (_, Some(Response::Rejected)) => return None,
        (Step::Put(_, value), _) => Some(value.clone()),
        (Step::Delete(_), _) => None,
        (_, Some(Response::Value(value))) => value.clone(),
        (_, Some(Response::Values(values))) => values.get(last)?.clone(),
        _ => return Some(Written::AnyNumber),
    };
    Some(Written::Value(value))
}

pub fn token_in(response: &Response) -> Option<&Token> {
    match response {
        Response::Token(token) | Response::ValueAndToken(_, token) => Some(token),
        _ => None,
    }
}

pub fn check(sim: &Simulation<Database>, executions: &[Execution]) {
    let periods = sim.stable_periods().into_iter();
    let long_enough = periods
        .filter(|(start, end, faults)| faults.is_healthy() && end.since(*start) >= TIME_TO_SETTLE);
    let healthy = Vec::from_iter(long_enough.map(|(start, end, _)| (start, end)));
    check_reads(executions, &healthy);
}

/// Values settle only during the `healthy` periods.
pub fn check_reads(executions: &[Execution], healthy: &[(Time, Time)]) {
    let calls = executions.iter().map(|execution| execution.first);
    calls.clone().for_each(check_form);

    let reads = calls.filter(|call| may_be_stale(&call.request));
    let mut keys = BTreeSet::new();
    keys.extend(reads.map(|call| key_of(&call.request)));
    for key in keys {
        let uses_key = |it: &&Execution| keys_of(&it.first.request).contains(&key);
        check_key(
            key,
            &Vec::from_iter(executions.iter().filter(uses_key)),
            healthy,
        );
    }
}

fn check_form(call: &Call) {
    let Some(response) = call.outcome.response() else {
        return;
    };
    let (expected, fits) = match call.request {
        Request::GetStale(_) => ("Value", matches!(response, Response::Value(_))),
        Request::SessionWrite(..) => ("Token", matches!(response, Response::Token(_))),
        Request::SessionRead(..) => (
            "ValueAndToken",
            matches!(response, Response::ValueAndToken(..)),
        ),
        _ => return,
    };
    assert_kept!(
        "each request gets its kind of response",
        fits,
        Blame::wrong_answer(call) => "Expected {expected}(..) for {:?}; got {response:?}.", call.request
    );

    let length = token_in(response).map_or(0, Vec::len);
    assert_kept!(
        "a token stays small",
        length <= MAX_TOKEN_LENGTH,
        Blame::wrong_answer(call) => "Expected a token of at most {MAX_TOKEN_LENGTH} numbers; got {length}."
    );
}

fn check_key(key: &str, executions: &[&Execution], healthy: &[(Time, Time)]) {
    let versions = Versions::new(key, executions);
    let mut earlier_reads = Vec::new();

    let calls = executions.iter().map(|execution| execution.first);
    for read in calls.filter(|call| may_be_stale(&call.request)) {
        let Some(Response::Value(value) | Response::ValueAndToken(value, _)) =
            read.outcome.response()
        else {
            continue;
        };
        let mut writes = versions.sources(read, value);
        assert_kept!(
            "a stale read returns a value that was written",
            !writes.is_empty(),
            Blame::wrong_answer(read) => "Expected a value that a call has left in {key:?}; got {value:?}."
        );

        let settled = versions
            .observations
            .iter()
            .rev()
            .filter(|it| has_settled(it.call, read.called, healthy));
        for seen in settled.take(CONCURRENT_CALLS) {
            writes.retain(|write| !versions.is_older(*write, seen));
            if writes.is_empty() {
                broken!(
                    "a stale read returns nothing older than a settled value",
                    Blame::wrong_answer(read).and(seen.call) =>
                    "Expected nothing older than {}, after 5 s without faults; got {value:?}.", describe(seen.call)
                );
            }
        }

        let all = versions.observations.iter().chain(&earlier_reads);
        for seen in all.filter(|it| has_token_of(read, it.call)) {
            writes.retain(|write| !versions.is_older(*write, seen));
            if writes.is_empty() {
                broken!(
                    "a read returns nothing older than its token",
                    Blame::wrong_answer(read).and(seen.call) =>
                    "Expected nothing older than {}; got {value:?}.", describe(seen.call)
                );
            }
        }
        earlier_reads.push(Observation { call: read, writes });
    }
}

fn has_settled(call: &Call, by: Time, healthy: &[(Time, Time)]) -> bool {
    call.outcome.answered_at().is_some_and(|answered| {
        healthy
            .iter()
            .any(|&(start, end)| start.max(answered) + TIME_TO_SETTLE <= end.min(by))
    })
}

/// If several calls got the same token, a node cannot tell whose it is, and must satisfy them all.
fn has_token_of(read: &Call, earlier: &Call) -> bool {
    let Request::SessionRead(_, token) = &read.request else {
        return false;
    };
    earlier.precedes(read) && earlier.outcome.response().and_then(token_in) == Some(token)
}

fn describe(call: &Call) -> String {
    match call.outcome.response() {
        None | Some(Response::Done) => format!("{:?}", call.request),
        Some(response) => format!("{:?} → {response:?}", call.request),
    }
}
