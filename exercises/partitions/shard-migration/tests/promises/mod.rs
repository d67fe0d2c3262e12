//! The promises of the contract, as checks of a run.

use std::collections::BTreeSet;
use std::time::Duration;

use shard_migration::Server;
use shard_migration::api::{PROMPTLY, Request, Response, SOON, first_owner, shard_of};
use simulator::history::{CallRecord, History, LinearizabilityError};
use simulator::{
    Blame, NodeId, Simulation, Time, assert_kept, broken, in_words, ms, suite_is_at_fault,
};

use crate::one_store::linearizable;
use crate::{KEYS, SERVERS, add, get, move_to, others};

pub type Sim = Simulation<Server>;
type Call = CallRecord<Request, Response>;

const OWNER_SERVES: &str = "the owner serves its shard by itself; after Done, that is `to`";
pub const CALLS_END: &str = "once all faults have ended, every call gets a result within 2 s";

/// A request as a story shows it.
fn words(request: &Request) -> String {
    match request {
        Request::Add { key, amount, id } => format!("`Add key={key} amount={amount} id={id}`"),
        Request::Get { key } => format!("`Get key={key}`"),
        Request::Move { shard, to } => format!("`Move shard={shard} to={to}`"),
    }
}

fn said(response: Response) -> String {
    match response {
        Response::TryAt(server) => format!("TryAt({server})"),
        other => format!("{other:?}"),
    }
}

fn shard_in(request: &Request) -> usize {
    match request {
        Request::Add { key, .. } | Request::Get { key } => shard_of(key),
        Request::Move { shard, .. } => *shard,
    }
}

fn is_move(call: &Call) -> bool {
    matches!(call.request, Request::Move { .. })
}

/// Whether a call was answered before another, which comes later in the history, was made.
fn precedes(earlier: &Call, later: &Call) -> bool {
    let answered = earlier.outcome.answered_at();
    answered.is_some_and(|at| at < later.called || earlier.client == later.client)
}

/// The servers that may own a shard after these calls, when no move is in progress anymore.
fn possible_owners<'a>(
    calls: impl DoubleEndedIterator<Item = &'a Call>,
    shard: usize,
) -> BTreeSet<NodeId> {
    let mut owners = BTreeSet::new();
    let mut last_done = None;
    for call in calls.rev() {
        match (&call.request, call.outcome.response()) {
            (request, _) if shard_in(request) != shard => {}
            (Request::Move { to, .. }, None | Some(Response::Done))
                if last_done.is_none_or(|last| !precedes(call, last)) =>
            {
                owners.insert(*to);
                last_done = last_done.or(call.outcome.response().map(|_| call));
            }
            _ => {}
        }
    }
    owners.extend(last_done.is_none().then(|| first_owner(shard)));
    owners
}

/// The answered calls that certainly went to the owner, while no other move that `matters` to them was in progress.
fn calls_to_owners(
    history: &History<Request, Response>,
    matters: fn(&Call, &Call) -> bool,
) -> impl Iterator<Item = (&Call, Response, Duration)> {
    let moves: Vec<&Call> = history.calls().filter(|call| is_move(call)).collect();
    let mut seen = 0;
    history.calls().filter_map(move |call| {
        let before = moves[..seen].iter().copied();
        seen += usize::from(is_move(call));
        let (response, at) = call.outcome.response().zip(call.outcome.answered_at())?;
        let is_alone = before
            .clone()
            .all(|it| precedes(it, call) || !matters(call, it))
            && moves[seen..]
                .iter()
                .all(|it| precedes(call, it) || !matters(call, it));
        (is_alone && possible_owners(before, shard_in(&call.request)) == [call.node].into())
            .then(|| (call, *response, at - call.called))
    })
}

fn same_shard(one: &Call, other: &Call) -> bool {
    shard_in(&one.request) == shard_in(&other.request)
}

fn fits(server: NodeId, request: &Request, response: Response) {
    let is_move = matches!(request, Request::Move { .. });
    let fits = match response {
        Response::Value(_) => !is_move,
        Response::Done => is_move,
        Response::TryAt(other) => SERVERS.contains(&other),
    };
    assert_kept!(
        "every answer fits its request",
        fits,
        "Expected {server} to answer {} with {}, or with TryAt and one of the three servers; it answered {}.",
        words(request),
        if is_move { "Done" } else { "Value" },
        said(response),
    );
}

/// What holds for the answers so far, whatever went wrong.
pub fn answers_are_true(sim: &Sim) {
    let history = sim.history();
    for (call, response, _) in history.answered() {
        fits(call.node, &call.request, *response);
    }
    match linearizable(&history) {
        Ok(()) => {}
        Err(LinearizabilityError::Violated(violation)) => broken!(
            "the servers answer like one store, and each id counts once",
            "{violation}"
        ),
        Err(undecided) => suite_is_at_fault(&undecided),
    }
}

/// An owner serves its shard promptly. Until the first fault, it also executes a `Move`.
pub fn owners_answer(sim: &Sim) {
    let (history, periods) = (sim.history(), sim.stable_periods());
    for (call, response, took) in calls_to_owners(&history, same_shard) {
        let (blame, instead) = match response {
            _ if is_move(call) => continue,
            Response::Value(_) if took <= PROMPTLY || !was_running(sim, call) => continue,
            Response::Value(_) => (
                Blame::missed_deadline(call),
                format!("after {}", in_words(took)),
            ),
            _ => (Blame::wrong_answer(call), said(response)),
        };
        broken!(
            OWNER_SERVES,
            blame => "Expected {} to answer {} at {} with Value within {}, because it owns shard {} and no move of it is in \
             progress; it answered {instead}.",
            call.node,
            words(&call.request),
            call.called,
            in_words(PROMPTLY),
            shard_in(&call.request),
        );
    }
    let Some((Time::ZERO, end, faults)) = periods.first() else {
        return;
    };
    let is_faultless =
        |at| faults.is_healthy() && (at < *end || periods.len() == 1 && *end == sim.now());
    for (call, response, took) in calls_to_owners(&history, |call, _| is_move(call)) {
        assert_kept!(
            "without faults, the owner carries out a Move",
            !is_move(call) || response == Response::Done || !is_faultless(call.called + took),
            Blame::wrong_answer(call) => "Expected the owner, {}, to answer {} with Done while nothing is wrong; it answered {}.",
            call.node,
            words(&call.request),
            said(response),
        );
    }
}

/// Whether the server of a call ran without a pause for the time that it has to answer.
fn was_running(sim: &Sim, call: &Call) -> bool {
    let changes = sim.fault_changes();
    let first = changes.partition_point(|(at, _)| *at <= call.called) - 1;
    changes[first..]
        .iter()
        .all(|(at, faults)| *at > call.called + PROMPTLY || faults.is_running(call.node))
}

/// A server that executes a new `Add` while it is cut off is the owner, so a `Move` to it must have taken effect.
pub fn only_moves_make_owners(sim: &Sim) {
    let (history, periods) = (sim.history(), sim.stable_periods());
    for (call, response, at) in history.answered() {
        let (Request::Add { key, .. }, Response::Value(_)) = (&call.request, response) else {
            continue;
        };
        let (shard, to) = (shard_of(key), call.node);
        let is_cut_off = periods.iter().any(|(start, end, faults)| {
            let is_linked = |it| faults.can_reach(to, it) || faults.can_reach(it, to);
            *start <= call.called && at < *end && !others(to).into_iter().any(is_linked)
        });
        let earlier = || history.calls().take_while(|it| it.called <= at);
        let may_have_moved = |it: &Call| {
            it.request == move_to(shard, to)
                && !matches!(it.outcome.response(), Some(Response::TryAt(_)))
        };
        assert_kept!(
            "a Move that has changed the owner is answered with Done",
            !is_cut_off
                || to == first_owner(shard)
                || earlier().any(may_have_moved)
                || earlier().filter(|it| it.request == call.request).count() > 1,
            Blame::wrong_answer(call) =>
            "Expected a `Move shard={shard} to={to}` to get Done, because {to} served the shard by itself at {at}; none did. \
             TryAt says that a call had no effect.",
        );
    }
}

/// Waits until no move can be in progress: for `SOON` after this time, and after the last call.
pub fn await_moves(sim: &mut Sim, since: Time) {
    // In a detour, the workload's clients go on with their next requests.
    loop {
        let history = sim.history();
        let end = history.calls().map(|it| it.called).fold(since, Time::max) + SOON;
        if sim.now() >= end {
            return sim.await_answers();
        }
        sim.run_for(end - sim.now());
    }
}

/// Every shard has all its data and one owner, and can move.
pub fn shards_are_usable(sim: &mut Sim) {
    await_moves(sim, Time::ZERO);
    totals_are_kept(sim);
    ids_are_kept(sim);
    owners_serve_alone(sim);
    // A move that was left half done may show only at the next one.
    let random = &mut sim.random();
    for shard in used_shards(sim) {
        let [first, to] = [(); 2].map(|()| *random.pick(&SERVERS));
        follow(sim, first, &move_to(shard, to));
        serves(sim, to, shard, "after the move");
    }
}

pub fn restarts_change_no_owner(sim: &mut Sim) {
    // After overlapping moves, the answers alone leave the owner open.
    let owners = owners_serve_alone(sim);
    for server in SERVERS {
        sim.reboot(server);
        sim.run_for(ms(500));
        for &(shard, owner) in &owners {
            serves(sim, owner, shard, &format!("after a restart of {server}"));
        }
    }
}

/// Sends a request, and follows `TryAt`. Nothing may be wrong meanwhile.
pub fn follow(sim: &mut Sim, first: NodeId, request: &Request) {
    let deadline = sim.now() + SOON;
    let mut path = vec![first];
    let mut server = first;
    while sim.now() <= deadline {
        let Ok(response) = sim.ask(server, request.clone(), deadline - sim.now()) else {
            broken!(
                CALLS_END,
                "Expected a result for {} within {} while nothing is wrong; {server} did not answer in time.",
                words(request),
                in_words(SOON),
            );
        };
        fits(server, request, response);
        let Response::TryAt(next) = response else {
            return;
        };
        server = next;
        path.push(next);
        sim.run_for(ms(10));
    }
    let path: Vec<String> = path.iter().take(5).map(NodeId::to_string).collect();
    broken!(
        CALLS_END,
        "Expected a result for {} within {} while nothing is wrong; TryAt kept sending the client on: {} → …",
        words(request),
        in_words(SOON),
        path.join(" → "),
    );
}

/// An `Add` with an id that no other request has.
pub fn new_add(sim: &Sim, key: &str) -> Request {
    add(key, 100, 1_000 + sim.calls().count() as u64)
}

/// The owner answers a `Get` and an `Add` promptly, in this situation.
pub fn serves(sim: &mut Sim, owner: NodeId, shard: usize, situation: &str) {
    for request in [get(KEYS[shard]), new_add(sim, KEYS[shard])] {
        let instead = match sim.ask(owner, request.clone(), PROMPTLY) {
            Ok(Response::Value(_)) => continue,
            Ok(other) => format!("it answered {}", said(other)),
            Err(_) => "it did not answer in time".to_owned(),
        };
        broken!(
            OWNER_SERVES,
            "Expected {owner}, the owner of shard {shard}, to answer {} with Value within {} {situation}; {instead}.",
            words(&request),
            in_words(PROMPTLY),
        );
    }
}

/// The shards that clients have used.
pub fn used_shards(sim: &Sim) -> BTreeSet<usize> {
    sim.calls()
        .map(|(_, request, _)| shard_in(request))
        .collect()
}

/// Reads every key that clients have used, beginning at each server.
pub fn totals_are_kept(sim: &mut Sim) {
    let mut keys: BTreeSet<String> = BTreeSet::new();
    for call in sim.history().calls() {
        keys.insert(match &call.request {
            Request::Add { key, .. } | Request::Get { key } => key.clone(),
            Request::Move { shard, .. } => KEYS[*shard].to_owned(),
        });
    }
    for key in keys {
        for server in SERVERS {
            follow(sim, server, &get(&key));
        }
    }
    answers_are_true(sim);
}

/// Repeats every `Add` so far, and reads its key.
pub fn ids_are_kept(sim: &mut Sim) {
    let mut ids = BTreeSet::new();
    for call in sim.history().calls() {
        if let Request::Add { key, id, .. } = &call.request
            && ids.insert(*id)
        {
            follow(sim, call.node, &call.request);
            follow(sim, call.node, &get(key));
        }
    }
    answers_are_true(sim);
}

pub fn cut_all_links(sim: &mut Sim) {
    sim.partition(&SERVERS[..1], &SERVERS[1..]);
    sim.partition(&SERVERS[1..2], &SERVERS[2..]);
}

/// Cuts all links. Each shard is served where the moves have left it, and no other server shows an older total.
/// Returns the shards with their owners.
pub fn owners_serve_alone(sim: &mut Sim) -> Vec<(usize, NodeId)> {
    let mut found = Vec::new();
    let shards = used_shards(sim);
    cut_all_links(sim);
    for shard in shards {
        let owners = Vec::from_iter(possible_owners(sim.history().calls(), shard));
        let mut has_it = |server: &&NodeId| {
            let answer = sim.ask(**server, get(KEYS[shard]), PROMPTLY);
            matches!(answer, Ok(Response::Value(_)))
        };
        let Some(&owner) = owners.iter().find(|it| owners.len() == 1 || has_it(it)) else {
            let names: Vec<String> = owners.iter().map(NodeId::to_string).collect();
            broken!(
                OWNER_SERVES,
                "Expected {} to own shard {shard} after these moves, and to serve it while all links are cut; none of them did.",
                names.join(" or "),
            );
        };
        serves(sim, owner, shard, "while all links are cut");
        found.push((shard, owner));
        sim.run_for(ms(1));
        for server in others(owner) {
            sim.request(server, get(KEYS[shard]));
        }
        sim.run_for(ms(1));
    }
    sim.mend();
    await_moves(sim, sim.now());
    answers_are_true(sim);
    found
}
