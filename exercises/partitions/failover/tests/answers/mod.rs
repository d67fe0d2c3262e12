//! Checks that the answers are those of one machine with one log.
//!
//! No entry is requested twice, so the longest `Log` shows the order of the appends, and no search is needed.

use failover::api::{Request, Response};
use simulator::history::CallRecord;
use simulator::{Time, assert_kept, broken};

use crate::{Sim, other};

type Record = CallRecord<Request, Response>;

const ONE_LOG: &str = "the two servers answer like one log";

/// A `Read` that was answered with a `Log`.
struct Shown<'a> {
    server: &'a str,
    log: &'a [u64],
    called: Time,
    at: Time,
}

/// Checks every answer so far.
pub fn are_those_of_one_log(sim: &Sim) {
    let history = sim.history();
    let mut reads = Vec::new();
    for (call, response, at) in history.answered() {
        let (server, called) = (sim.name(call.node), call.called);
        match (call.request, response) {
            (Request::Read, Response::Log(log)) => reads.push(Shown {
                server,
                log,
                called,
                at,
            }),
            (Request::Append(_), Response::Done) | (_, Response::Refused | Response::Unknown) => {}
            (request, _) => broken!(
                "every answer fits its request",
                "Expected an answer that fits {request:?}; at {at}, {server} answered {response:?}."
            ),
        }
    }
    reads.sort_by_key(|read| read.at);
    let entry = |call: &Record| match call.request {
        Request::Append(entry) => Some(entry),
        Request::Read => None,
    };
    let appends: Vec<(u64, &Record)> = history
        .calls()
        .filter_map(|call| Some((entry(call)?, call)))
        .collect();
    for (index, read) in reads.iter().enumerate() {
        has_every_confirmed_entry(sim, read, &appends);
        let checked = reads[..index]
            .last()
            .map(|it| it.log)
            .filter(|log| read.log.starts_with(log));
        has_only_accepted_entries(sim, read, checked.map_or(0, <[u64]>::len), &appends);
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
    let outcome = &call.outcome;
    outcome
        .answered_at()
        .filter(|_| outcome.response() == Some(&response))
}

fn has_every_confirmed_entry(sim: &Sim, read: &Shown, appends: &[(u64, &Record)]) {
    let Shown {
        server, log, at, ..
    } = read;
    for (entry, call) in appends {
        if let Some(done) = when(call, Response::Done).filter(|done| *done < read.called) {
            // A short story keeps a row for the node that follows "Expected": its last change to the field `log`.
            let (confirmer, peer) = (sim.name(call.node), sim.name(other(call.node)));
            assert_kept!(
                "an entry that was answered with Done is in every later Log",
                log.contains(entry),
                "Expected {confirmer} and {peer} to show entry {entry} in the log, because {confirmer} answered Done at \
                 {done}; at {at}, {server} showed {log:?}."
            );
        }
    }
}

/// An earlier read has shown the first `checked` entries, too.
fn has_only_accepted_entries(sim: &Sim, read: &Shown, checked: usize, appends: &[(u64, &Record)]) {
    let Shown {
        server, log, at, ..
    } = read;
    for (place, entry) in log.iter().enumerate().skip(checked) {
        assert_kept!(
            ONE_LOG,
            !log[..place].contains(entry),
            "Expected entry {entry} at most once; at {at}, {server} showed {log:?}."
        );
        let request = appends
            .iter()
            .find(|(it, call)| it == entry && call.called <= *at);
        let Some((_, call)) = request else {
            broken!(
                ONE_LOG,
                "Expected only requested entries; at {at}, {server} showed {log:?}, and no client had requested {entry}."
            )
        };
        if let Some(refused) = when(call, Response::Refused) {
            broken!(
                "a call that was answered with Refused never takes effect",
                "Expected no log with entry {entry}, because {} answered Refused at {refused}; at {at}, {server} showed {log:?}.",
                sim.name(call.node)
            );
        }
    }
}

fn continues(read: &Shown, earlier: &Shown) {
    let Shown {
        server, log, at, ..
    } = read;
    let overlap = read.called <= earlier.at;
    assert_kept!(
        ONE_LOG,
        log.starts_with(earlier.log) || (overlap && earlier.log.starts_with(log)),
        "Expected a log that begins with {:?}, which {} showed at {}; at {at}, {server} showed {log:?}.",
        earlier.log,
        earlier.server,
        earlier.at
    );
}

fn is_in_order(sim: &Sim, read: &Shown, appends: &[(u64, &Record)]) {
    let Shown {
        server, log, at, ..
    } = read;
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
                "Expected entry {first} before entry {second}, which was requested after {} answered Done at {done}; at \
                 {at}, {server} showed {log:?}.",
                sim.name(call.node)
            );
        }
    }
}
