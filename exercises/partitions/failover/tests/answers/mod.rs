//! Checks that the answers are those of one machine with one log.
//!
//! No entry is requested twice, so the longest `Log` shows the order of the appends, and no search is needed.

use std::fmt;

use failover::api::{Request, Response};
use simulator::history::CallRecord;
use simulator::{Blame, Time, assert_kept, broken};

use crate::{Sim, other};

type Record = CallRecord<Request, Response>;

const ONE_LOG: &str = "the two servers answer like one log";

/// A `Read` that was answered with a `Log`.
struct Shown<'a> {
    server: &'a str,
    log: &'a [u64],
    call: &'a Record,
    at: Time,
}

impl fmt::Display for Shown<'_> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "at {}, {} showed {:?}", self.at, self.server, self.log)
    }
}

/// Checks every answer so far.
pub fn are_those_of_one_log(sim: &Sim) {
    let history = sim.history();
    let (mut appends, mut reads) = (Vec::new(), Vec::new());
    for call in history.calls() {
        if let Request::Append(entry) = call.request {
            appends.push((entry, call));
        }
    }
    for (call, response, at) in history.answered() {
        let server = sim.name(call.node);
        match (call.request, response) {
            (Request::Read, Response::Log(log)) => reads.push(Shown {
                server,
                log,
                call,
                at,
            }),
            (Request::Append(_), Response::Done) | (_, Response::Refused | Response::Unknown) => {}
            (request, _) => broken!(
                "every answer fits its request",
                Blame::wrong_answer(call) => "Expected an answer that fits {request:?}; at {at}, {server} answered {response:?}."
            ),
        }
    }
    reads.sort_by_key(|read| read.at);
    let mut previous: &[u64] = &[];
    for (index, read) in reads.iter().enumerate() {
        has_every_confirmed_entry(sim, read, &appends);
        let checked = read.log.starts_with(previous).then_some(previous.len());
        has_only_accepted_entries(sim, read, checked.unwrap_or(0), &appends);
        previous = read.log;
        for earlier in &reads[..index] {
            continues(read, earlier);
        }
    }
    if let Some(longest) = reads.iter().max_by_key(|read| read.log.len()) {
        is_in_order(sim, longest, &appends);
    }
}

/// When this call was answered with `response`, if it was.
fn when(call: &Record, response: Response) -> Option<Time> {
    let is_meant = call.outcome.response() == Some(&response);
    call.outcome.answered_at().filter(|_| is_meant)
}

fn has_every_confirmed_entry(sim: &Sim, read: &Shown, appends: &[(u64, &Record)]) {
    for (entry, call) in appends {
        if let Some(done) = when(call, Response::Done).filter(|done| *done < read.call.called) {
            // A short story keeps a row for the node that follows "Expected": its last change to the field `log`.
            let (confirmer, peer) = (sim.name(call.node), sim.name(other(call.node)));
            assert_kept!(
                "an entry that was answered with Done is in every later Log",
                read.log.contains(entry),
                Blame::wrong_answer(read.call).and(call) => "Expected {confirmer} and {peer} to show entry {entry} in the \
                 log, because {confirmer} answered Done at {done}; {read}."
            );
        }
    }
}

/// An earlier read has shown the first `checked` entries, too.
fn has_only_accepted_entries(sim: &Sim, read: &Shown, checked: usize, appends: &[(u64, &Record)]) {
    for (place, entry) in read.log.iter().enumerate().skip(checked) {
        assert_kept!(
            ONE_LOG,
            !read.log[..place].contains(entry),
            Blame::wrong_answer(read.call) => "Expected entry {entry} at most once; {read}."
        );
        let request = appends
            .iter()
            .find(|(it, call)| it == entry && call.called <= read.at);
        let Some((_, call)) = request else {
            broken!(
                ONE_LOG,
                Blame::wrong_answer(read.call) => "Expected only requested entries; {read}, and no client had requested {entry}."
            )
        };
        if let Some(refused) = when(call, Response::Refused) {
            broken!(
                "a call that was answered with Refused never takes effect",
                Blame::wrong_answer(read.call).and(call) =>
                "Expected no log with entry {entry}, because {} answered Refused at {refused}; {read}.",
                sim.name(call.node)
            );
        }
    }
}

fn continues(read: &Shown, earlier: &Shown) {
    let (server, log, at) = (earlier.server, earlier.log, earlier.at);
    let overlap = read.call.called <= at;
    assert_kept!(
        ONE_LOG,
        read.log.starts_with(log) || (overlap && log.starts_with(read.log)),
        Blame::wrong_answer(read.call).and(earlier.call) => "Expected a log that begins with {log:?}, which {server} showed at {at}; {read}."
    );
}

fn is_in_order(sim: &Sim, read: &Shown, appends: &[(u64, &Record)]) {
    let log = read.log;
    let place = |entry: &u64| log.iter().position(|it| it == entry).unwrap_or(usize::MAX);
    let places: Vec<usize> = appends.iter().map(|(entry, _)| place(entry)).collect();
    for ((first, call), before) in appends.iter().zip(&places) {
        let Some(done) = when(call, Response::Done) else {
            continue;
        };
        for ((second, later), after) in appends.iter().zip(&places) {
            assert_kept!(
                ONE_LOG,
                later.called <= done || before <= after,
                Blame::wrong_answer(read.call).and(call).and(later) =>
                "Expected entry {first} before entry {second}, which was requested after {} answered Done at {done}; {read}.",
                sim.name(call.node)
            );
        }
    }
}
