//! Judges the answers that clients got. All requests with the same id count as one command.

use std::collections::{BTreeMap, BTreeSet};

use simulator::history::{CallOutcome, CallRecord, History, Meaning, Model};
use simulator::{Blame, NodeId, Simulation, Time, assert_kept, broken};

use crate::Server;
use crate::api::{Command, CommandId, Request, Response};
use crate::cluster::{OneStore, Record, store};

type Call = CallRecord<Request, Response>;

/// Ends all faults. Soon after, all nodes must have the same store, which has carried out each command at most once.
pub fn settles(record: &mut Record, sim: &mut Simulation<Server>) {
    // A story is shortest if it ends with the wrong answer.
    let history = judge(sim);
    let commands = history.calls().filter_map(|call| command(&call.request));
    let keys: BTreeSet<String> = commands.map(|command| OneStore.key(&command)).collect();
    record.converges(sim, keys);
    let may_count = |call: &&Call| {
        !is_without_effect(call) && !matches!(command(&call.request), None | Some(Command::Get(_)))
    };
    let most = judge(sim).calls().filter(may_count).count() as u64;
    let revision = store(sim, NodeId::new(0)).map_or(0, |store| store.revision);
    if revision > most {
        let text = format!(
            "Expected the stores to be at revision {most} at most, because each command takes effect once, and an outdated one \
             never; they are at revision {revision}."
        );
        let blame = Blame::wrong_answer_at(NodeId::new(0), sim.now());
        panic!("{}", blame.attach_to(text));
    }
}

/// Fails unless one store explains all answers so far. Returns the history with one call per id.
pub fn judge(sim: &Simulation<Server>) -> History<Request, Response> {
    let history = one_call_per_id(&sim.history());
    let meaning = |request: &Request, response: &Response| match (request, response) {
        (_, Response::Value(value)) => Meaning::Answered(value.clone()),
        (_, Response::Refused) | (Request::Once(..), Response::Outdated) => Meaning::DidNotHappen,
        _ => panic!("Expected a value or a refusal for {request:?}, got {response:?}."),
    };
    history
        .translate(command, meaning)
        .assert_linearizable(OneStore);
    history
}

/// What a request does with the store.
fn command(request: &Request) -> Option<Command> {
    match request {
        Request::Command(command) | Request::Once(_, command) => Some(command.clone()),
        Request::Read(key) => Some(Command::Get(key.clone())),
        Request::Leader { .. } | Request::Store => None,
    }
}

fn is_without_effect(call: &Call) -> bool {
    matches!(
        call.outcome.response(),
        Some(Response::Refused | Response::Outdated)
    )
}

/// When a session first sent a greater number, and when it first got a value for one.
#[derive(Clone, Copy, Default)]
struct Later {
    sent: Option<Time>,
    answered: Option<Time>,
}

fn one_call_per_id(history: &History<Request, Response>) -> History<Request, Response> {
    let mut calls: Vec<Option<Call>> = history.calls().cloned().map(Some).collect();
    let mut places: BTreeMap<CommandId, Vec<usize>> = BTreeMap::new();
    for (place, call) in history.calls().enumerate() {
        if let Request::Once(id, _) = call.request {
            places.entry(id).or_default().push(place);
        }
    }
    let mut sessions: BTreeMap<u64, Later> = BTreeMap::new();
    for (id, places) in places.iter().rev() {
        let later = sessions.entry(id.session).or_default();
        let attempts: Vec<Call> = places.iter().filter_map(|it| calls[*it].take()).collect();
        let call = one_call(&attempts, *later);
        let answered = call.iter().filter_map(value).map(|(at, _)| at);
        later.answered = answered.chain(later.answered).min();
        later.sent = later.sent.into_iter().chain([attempts[0].called]).min();
        // A client's calls at the same moment are ordered by their places.
        let begins = |attempt: &Call| {
            call.as_ref()
                .is_some_and(|call| call.called == attempt.called && call.node == attempt.node)
        };
        let first = attempts.iter().position(begins).unwrap_or(0);
        calls[places[first]] = call;
    }
    History::new(calls.into_iter().flatten().collect())
}

/// When a call was answered with a value, and with which.
fn value(call: &Call) -> Option<(Time, &Option<String>)> {
    match (&call.outcome, call.outcome.response()?) {
        (CallOutcome::Answered { at, .. }, Response::Value(value)) => Some((*at, value)),
        _ => None,
    }
}

/// Combines the requests with one id into a call that lasts from the first that can have had an effect to the first answer.
fn one_call(attempts: &[Call], later: Later) -> Option<Call> {
    let answered = attempts.iter().filter_map(|it| Some((it, value(it)?)));
    let first = answered.min_by_key(|(_, (at, _))| *at);
    for call in attempts {
        let Call { node, request, .. } = call;
        if let (Some((first, (then, expected))), Some((at, got))) = (first, value(call)) {
            assert_kept!(
                "a repeated command gets the same answer",
                got == expected,
                Blame::wrong_answer(call).and(first) =>
                "Expected {node} to answer {request:?} with {expected:?}, as {} did at {then}; at {at}, it answered {got:?}.", first.node
            );
        }
        if let CallOutcome::Answered { response, at } = &call.outcome {
            assert_kept!(
                "only a greater number makes a command outdated",
                *response != Response::Outdated || later.sent.is_some_and(|sent| sent <= *at),
                Blame::wrong_answer(call) =>
                "Expected {node} not to call {request:?} outdated, because its session has sent no greater number; it did."
            );
        }
    }
    let is_in_time = |call: &Call| later.answered.is_none_or(|at| call.called <= at);
    let may_have_effect = |call: &&Call| is_in_time(call) && !is_without_effect(call);
    let begun = attempts.iter().find(may_have_effect);
    match (begun, first) {
        (Some(begun), Some((first, _))) => Some(Call {
            called: begun.called,
            ..first.clone()
        }),
        (None, Some((call @ Call { node, request, .. }, (_, got)))) => broken!(
            "a session never goes back",
            Blame::wrong_answer(call) =>
            "Expected {node} to answer {request:?} with Outdated, because a command with a greater number was carried out \
             first; it answered {got:?}."
        ),
        (_, None) => begun
            .or(attempts.iter().find(|call| is_without_effect(call)))
            .cloned(),
    }
}
