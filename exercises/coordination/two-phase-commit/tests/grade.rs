//! How two-phase-commit is graded. The suite sees requests and responses, but never a message between nodes, so any design
//! that keeps the promises passes.

use std::collections::BTreeMap;
use std::time::Duration;

use simulator::history::CallOutcome;
use simulator::trace::SCRIPT;
use simulator::{
    Detours, Faults, NodeId, Random, Scenario, Scope, Simulation, Time, Workload, ms, scenario,
    secs,
};
use two_phase_commit::Site;
use two_phase_commit::api::{COORDINATOR, PARTICIPANTS, PLACES, Request, Response, Trip};

const NODES: [NodeId; 3] = [COORDINATOR, PARTICIPANTS[0], PARTICIPANTS[1]];

/// Nodes that refuse everything keep most promises, and so does a coordinator that tells nobody. Hence the witness.
fn sites() -> Scenario<Site> {
    scenario(Site::new)
        .names(&["agency", "hotel", "airline"])
        .operation_is_a("request")
        // Longer than the faults below and the second after them, by the end of which every trip must be decided.
        .client_patience(secs(3))
        .witness("a participant knows of a committed trip", |sim| {
            sim.history().answered().any(|(call, response, _)| {
                *response == Response::Committed && PARTICIPANTS.contains(&call.node)
            })
        })
}

/// Numbers for the trips of a run: either 1, 2, 3 and so on, or any numbers in any order.
fn numbers(w: &mut Workload<Request>) -> Vec<u64> {
    let count = w.size().max(8) as u64;
    if w.random().chance(0.6) {
        return (1..=count).collect();
    }
    // Some of them differ only in their upper bits.
    let number = |index| match (index / 4, index % 4) {
        (low, 0) => low,
        (low, 1) => low + (1 << 8),
        (low, 2) => low + (1 << 32),
        (low, _) => u64::MAX - low,
    };
    let mut numbers = (0..count).map(number).collect::<Vec<_>>();
    w.random().shuffle(&mut numbers);
    numbers
}

/// A trip that fits if nothing else is booked, or one that needs many places. The first trip always fits.
fn trip(w: &mut Workload<Request>, number: u64, is_first: bool) -> Trip {
    let mut places = [w.random().within(1..3), w.random().within(1..3)];
    if !is_first && w.random().chance(0.3) {
        let most = *w.random().pick(&[PLACES, PLACES + 1, u64::MAX]);
        places[w.random().below(2) as usize] = most;
    }
    let [rooms, seats] = places;
    Trip {
        number,
        rooms,
        seats,
    }
}

/// Clients that book trips, and others that ask about their outcome. Each client makes one call, so that none waits for an
/// earlier one. No client asks about a trip before it is booked.
fn bookings(w: &mut Workload<Request>) {
    let numbers = numbers(w);
    let mut booked = 0;
    for client in 0..w.size() {
        let node = *w.random().pick(&NODES);
        if booked == 0 || w.random().chance(0.6) {
            let trip = trip(w, numbers[booked], booked == 0);
            booked += 1;
            w.ask(client, COORDINATOR, Request::Book(trip));
        } else if node != COORDINATOR && w.random().chance(0.3) {
            w.ask(client, node, Request::Free);
        } else {
            let trip = *w.random().pick(&numbers[..booked]);
            w.ask(client, node, Request::Outcome { trip });
        }
    }
}

/// A small workload for exploration, which tries every order of events: one trip, and questions that can come at any time.
fn one_trip(w: &mut Workload<Request>, rooms: u64, seats: u64) {
    let trip = Trip {
        number: 1,
        rooms,
        seats,
    };
    w.ask(0, COORDINATOR, Request::Book(trip));
    w.ask(1, PARTICIPANTS[0], Request::Outcome { trip: 1 });
    w.ask(2, PARTICIPANTS[1], Request::Outcome { trip: 1 });
}

/// An answer that reports the outcome of a trip.
#[derive(Clone, Copy)]
struct Told {
    node: NodeId,
    at: Time,
    committed: bool,
}

/// The trips that reached the coordinator.
fn trips(sim: &Simulation<Site>) -> Vec<Trip> {
    let history = sim.history();
    let booked = history.calls().filter_map(|call| match call.request {
        Request::Book(trip) => Some(trip),
        Request::Outcome { .. } | Request::Free => None,
    });
    booked.collect()
}

/// A request in words: "`Outcome` for trip 1".
fn in_words(request: Request) -> String {
    match request {
        Request::Book(Trip { number, .. }) => format!("`Book` for trip {number}"),
        Request::Outcome { trip } => format!("`Outcome` for trip {trip}"),
        Request::Free => "`Free`".to_owned(),
    }
}

/// The answers that fit a request.
fn fitting(request: Request) -> &'static str {
    match request {
        Request::Book(_) => "`Committed` or `Aborted`",
        Request::Outcome { .. } => "`Committed`, `Aborted` or `Undecided`",
        Request::Free => "the number of free places",
    }
}

/// The outcomes that were reported for each trip, in order. Checks that every answer fits its request, and that no node goes
/// back to `Undecided`.
fn told(sim: &Simulation<Site>) -> BTreeMap<u64, Vec<Told>> {
    let history = sim.history();
    let mut told: BTreeMap<u64, Vec<Told>> = BTreeMap::new();
    let mut undecided = Vec::new();
    for call in history.calls() {
        let node = sim.name(call.node);
        let CallOutcome::Answered { response, at } = call.outcome else {
            // The node has crashed, or has not answered yet.
            continue;
        };
        assert!(
            at == call.called || matches!(call.request, Request::Book(_)),
            "Expected the {node} to answer {} at once, at {}; it answered at {at}.",
            in_words(call.request),
            call.called
        );
        let (number, committed) = match (call.request, response) {
            (Request::Book(Trip { number, .. }), Response::Committed) => (number, true),
            (Request::Book(Trip { number, .. }), Response::Aborted) => (number, false),
            (Request::Outcome { trip }, Response::Committed) => (trip, true),
            (Request::Outcome { trip }, Response::Aborted) => (trip, false),
            (Request::Outcome { trip }, Response::Undecided) => {
                undecided.push((trip, call.node, at));
                continue;
            }
            (Request::Free, Response::Free(_)) => continue,
            (request, response) => panic!(
                "Expected the {node} to answer {} with {}; it answered `{response:?}`.",
                in_words(request),
                fitting(request)
            ),
        };
        told.entry(number).or_default().push(Told {
            node: call.node,
            at,
            committed,
        });
    }
    for answers in told.values_mut() {
        answers.sort_by_key(|told| told.at);
    }
    for (trip, node, at) in undecided {
        let before = told.get(&trip).into_iter().flatten();
        if let Some(before) = before
            .filter(|told| told.node == node)
            .find(|told| told.at < at)
        {
            panic!(
                "Expected the {} to answer `{}` for trip {trip} at {at}, as it did at {}; it answered `Undecided`.",
                sim.name(node),
                words(before.committed),
                before.at
            );
        }
    }
    told
}

fn words(committed: bool) -> &'static str {
    match committed {
        true => "Committed",
        false => "Aborted",
    }
}

/// Checks that all reported outcomes of a trip are the same, and that both participants had room for every committed trip.
fn all_say_the_same(sim: &Simulation<Site>) {
    let told = told(sim);
    for (number, answers) in &told {
        let first = answers[0];
        if let Some(other) = answers
            .iter()
            .find(|told| told.committed != first.committed)
        {
            let earlier = match other.node == first.node {
                true => "it".to_owned(),
                false => format!("the {}", sim.name(first.node)),
            };
            panic!(
                "Expected the {} to answer `{}` for trip {number} at {}, as {earlier} did at {}; it answered `{}`.",
                sim.name(other.node),
                words(first.committed),
                other.at,
                first.at,
                words(other.committed)
            );
        }
    }
    let committed: Vec<Trip> = trips(sim)
        .into_iter()
        .filter(|trip| told.get(&trip.number).is_some_and(|told| told[0].committed))
        .collect();
    for participant in PARTICIPANTS {
        let name = sim.name(participant);
        let places = |trip: &Trip| trip.places_at(participant);
        if let Some(trip) = committed.iter().find(|trip| places(trip) > PLACES) {
            panic!(
                "Expected trip {} to be aborted, because it needs {} places and the {name} has {PLACES}; it is committed.",
                trip.number,
                places(trip)
            );
        }
        let taken: u64 = committed.iter().map(places).sum();
        assert!(
            taken <= PLACES,
            "Expected the committed trips to take at most {PLACES} places at the {name}; they take {taken}."
        );
        for (call, response, at) in sim.history().answered() {
            let Response::Free(free) = *response else {
                continue;
            };
            // The participant has voted yes on these trips, so it holds their places even if it does not know the decision.
            let known = committed
                .iter()
                .filter(|trip| told[&trip.number][0].at < at);
            let taken: u64 = known.map(places).sum();
            assert!(
                call.node != participant || free + taken <= PLACES,
                "Expected the {name} to answer at most `Free({})` at {at}, because committed trips take {taken} of its \
                 {PLACES} places; it answered `Free({free})`.",
                PLACES - taken
            );
        }
    }
}

/// Asks every node that is up about every trip, and checks the answers.
fn look(sim: &mut Simulation<Site>) {
    for Trip { number: trip, .. } in trips(sim) {
        for node in NODES {
            if sim.is_up(node) {
                let answer = sim.ask(node, Request::Outcome { trip }, Duration::ZERO);
                assert!(
                    answer.is_ok(),
                    "Expected the {} to answer `Outcome` for trip {trip} at once; it did not answer.",
                    sim.name(node)
                );
            }
        }
    }
    all_say_the_same(sim);
}

/// Asks this participant how many places are free.
fn free(sim: &mut Simulation<Site>, participant: NodeId) -> u64 {
    match sim.ask(participant, Request::Free, Duration::ZERO) {
        Ok(Response::Free(free)) => free,
        Ok(other) => panic!(
            "Expected the {} to answer `Free` with {}; it answered `{other:?}`.",
            sim.name(participant),
            fitting(Request::Free)
        ),
        Err(_) => panic!(
            "Expected the {} to answer `Free` at once; it did not answer.",
            sim.name(participant)
        ),
    }
}

/// Ends all faults. One second later, every trip must be decided, and every node must know what it has to know.
fn all_is_decided(sim: &mut Simulation<Site>) {
    let long = "a second after all faults ended";
    sim.heal();
    sim.run_for(secs(1));
    look(sim);
    let told = told(sim);
    let knows = |trip: &Trip, node: NodeId| {
        let mut answers = told.get(&trip.number).into_iter().flatten();
        answers.any(|told| told.node == node)
    };
    let trips = trips(sim);
    for trip in &trips {
        assert!(
            knows(trip, COORDINATOR),
            "Expected the {} to have decided on trip {} {long}; it answered `Undecided`.",
            sim.name(COORDINATOR),
            trip.number
        );
    }
    let is_committed = |trip: &&Trip| told[&trip.number][0].committed;
    for participant in PARTICIPANTS {
        let name = sim.name(participant).to_owned();
        for trip in trips.iter().filter(is_committed) {
            assert!(
                knows(trip, participant),
                "Expected the {name} to know {long} that trip {} is committed; it answered `Undecided`.",
                trip.number
            );
        }
        let committed = trips.iter().filter(is_committed);
        let taken: u64 = committed.map(|trip| trip.places_at(participant)).sum();
        let free = free(sim, participant);
        assert!(
            free + taken == PLACES,
            "Expected the {name} to answer `Free({})` {long}, because committed trips take {taken} of its {PLACES} places; \
             it answered `Free({free})`.",
            PLACES - taken
        );
    }
}

/// Books one more trip without faults. It must be committed if there is room for it.
fn one_more_can_be_booked(sim: &mut Simulation<Site>) {
    can_be_booked(sim, 1_000);
}

/// The same for the trip with this number.
fn can_be_booked(sim: &mut Simulation<Site>, number: u64) {
    if trips(sim).is_empty() {
        // Without this, a story could consist of nothing but this last trip.
        return;
    }
    let (rooms, seats) = (1, 1);
    let trip = Trip {
        number,
        rooms,
        seats,
    };
    let fits = PARTICIPANTS.map(|participant| free(sim, participant) > 0) == [true, true];
    let answer = sim.ask(COORDINATOR, Request::Book(trip), secs(1));
    let (expected, because) = match fits {
        true => (Response::Committed, "both participants had room"),
        false => (Response::Aborted, "a participant was full"),
    };
    assert!(
        answer == Ok(expected),
        "Expected the {} to answer `{expected:?}` for one more trip after all faults had ended, because {because}; it {}.",
        sim.name(COORDINATOR),
        match answer {
            Ok(answer) => format!("answered `{answer:?}`"),
            Err(_) => "did not answer within 1 s".to_owned(),
        }
    );
    all_is_decided(sim);
}

/// Checks that every booking has been answered, for scenarios in which the coordinator does not crash.
fn all_bookings_are_answered(sim: &Simulation<Site>) {
    bookings_are_answered(sim, 0);
}

/// The same for the clients with this number or a larger one.
fn bookings_are_answered(sim: &Simulation<Site>, first: usize) {
    for call in sim.history().calls().filter(|call| call.client >= first) {
        if let Request::Book(trip) = call.request {
            assert!(
                call.outcome.response().is_some(),
                "Expected the {} to answer `Committed` or `Aborted` to the client that booked trip {}; it did not answer in time.",
                sim.name(call.node),
                trip.number
            );
        }
    }
}

/// Checks that no node sends a message for a minute.
fn all_are_silent(sim: &mut Simulation<Site>) {
    let before = sim.messages();
    sim.run_for(secs(60));
    let sent = sim.messages() - before;
    assert!(
        sent == 0,
        "Expected no more messages once every trip was decided; in the next minute, the nodes sent {sent}."
    );
}

/// Trips that are booked this far apart do not compete for places, unless the earlier one is committed.
const APART: Duration = secs(1);

/// Two vote requests, two votes and two decisions are six messages. Some designs also send acknowledgments.
const MESSAGES: f64 = 12.0;

/// Without faults, checks that a trip is committed if there was room for it and all others booked at about the same time.
fn what_fits_is_committed(sim: &Simulation<Site>) {
    let told = told(sim);
    let history = sim.history();
    let booked: Vec<(Trip, Time)> = history
        .calls()
        .filter_map(|call| match call.request {
            Request::Book(trip) => Some((trip, call.called)),
            _ => None,
        })
        .collect();
    for (trip, at) in &booked {
        let competes = |(other, when): &&(Trip, Time)| {
            *when < *at + APART && (*at < *when + APART || told[&other.number][0].committed)
        };
        let fits = PARTICIPANTS.iter().all(|participant| {
            let wanted = booked.iter().filter(competes);
            let wanted = wanted.map(|(other, _)| u128::from(other.places_at(*participant)));
            wanted.sum::<u128>() <= u128::from(PLACES)
        });
        assert!(
            !fits || told[&trip.number][0].committed,
            "Expected trip {} to be committed, because nothing went wrong and both participants had room; it is aborted.",
            trip.number
        );
    }
}

#[test]
fn a_trip_is_booked_at_both_participants_or_at_neither() {
    sites()
        .promise("without faults, a trip is booked at both participants if both have room, and otherwise at neither")
        .operation_is_a("trip")
        .workload(|w| {
            let numbers = numbers(w);
            for (client, number) in numbers.into_iter().take(w.size()).enumerate() {
                let trip = trip(w, number, client == 0);
                w.ask(client, COORDINATOR, Request::Book(trip));
                if w.random().chance(0.7) {
                    w.wait(APART);
                }
            }
        })
        .operations(1, 6)
        .seeds(200)
        .messages_per_operation(MESSAGES)
        .check(|sim| {
            all_is_decided(sim);
            all_bookings_are_answered(sim);
            all_are_silent(sim);
            what_fits_is_committed(sim);
        });
}

#[test]
fn a_trip_is_committed_only_if_all_voted_yes() {
    sites()
        .promise("a trip is committed only if both participants voted yes, even if votes are late or duplicated")
        .workload(bookings)
        .faults(Faults::none().duplication(0.2).delay(ms(1)..ms(100)))
        .operations(1, 7)
        .many_operations(300)
        .seeds(1_200)
        .check(|sim| {
            look(sim);
            all_is_decided(sim);
            one_more_can_be_booked(sim);
            all_bookings_are_answered(sim);
        });
}

#[test]
fn every_trip_is_decided_even_if_messages_are_lost() {
    sites()
        .promise(
            "every trip is decided, and the nodes learn the decision, even if messages are lost",
        )
        .workload(bookings)
        .faults(
            Faults::none()
                .loss(0.15)
                .partitions(1)
                .partition_for(ms(50)..ms(800)),
        )
        .operations(1, 6)
        .check(|sim| {
            look(sim);
            all_is_decided(sim);
            one_more_can_be_booked(sim);
            all_bookings_are_answered(sim);
            all_are_silent(sim);
        });
}

#[test]
fn a_participant_in_doubt_never_decides_alone() {
    sites()
        .promise(
            "a participant that voted yes waits for the decision, however long it hears nothing",
        )
        .workload(bookings)
        .faults(
            Faults::none()
                .loss(0.05)
                .partitions(1)
                .partition_for(secs(1)..secs(4))
                .crashes_of(1, [COORDINATOR])
                .down_for(secs(1)..secs(4)),
        )
        .operations(1, 5)
        .check(|sim| {
            // Long enough for a participant that gives up.
            for _ in 0..4 {
                sim.run_for(ms(500));
                look(sim);
            }
            all_is_decided(sim);
            one_more_can_be_booked(sim);
        });
}

#[test]
fn a_restarted_coordinator_remembers_its_decisions() {
    sites()
        .promise("what the coordinator has told anybody still holds after it crashes")
        .workload(|w| match w.size() {
            // Small enough to try every order of events, with a crash at any point.
            1 => one_trip(w, 1, 2),
            _ => bookings(w),
        })
        .faults(
            Faults::none()
                .crashes_of(2, [COORDINATOR])
                .down_for(ms(5)..ms(120))
                .lose_unsynced()
                .delay(ms(5)..ms(60)),
        )
        .operations(1, 6)
        .explore(Scope::new().faults(1).timeouts(1).states(60_000))
        .check(|sim| {
            look(sim);
            sim.run_for(ms(100));
            look(sim);
            all_is_decided(sim);
            one_more_can_be_booked(sim);
        });
}

#[test]
fn a_restarted_participant_remembers_its_votes() {
    sites()
        .promise("a participant that crashes still stands by its votes and its answers")
        .workload(|w| match w.size() {
            1 => one_trip(w, 1, 2),
            _ => bookings(w),
        })
        .faults(
            Faults::none()
                .crashes_of(2, PARTICIPANTS)
                .down_for(ms(5)..ms(120))
                .lose_unsynced()
                .delay(ms(5)..ms(60)),
        )
        .operations(1, 6)
        .explore(Scope::new().faults(1).timeouts(1).states(60_000))
        .detours(
            detours(bad_network().crashes_of(2, PARTICIPANTS), |sim| {
                all_is_decided(sim);
                // The clients of the workload may have given up during a long fault.
                bookings_are_answered(sim, SCRIPT);
                decisions_survive_a_crash(sim);
            })
            .runs(600),
        )
        .check(|sim| {
            look(sim);
            sim.run_for(ms(100));
            look(sim);
            all_is_decided(sim);
            one_more_can_be_booked(sim);
            all_bookings_are_answered(sim);
        });
}

#[test]
fn all_nodes_agree_on_every_trip_whatever_goes_wrong() {
    sites()
        .promise("whatever goes wrong, all nodes report the same outcomes forever, and every trip is decided in the end")
        .workload(bookings)
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.1)
                .delay(ms(5)..ms(150))
                .partitions(1)
                .one_way_partitions(1)
                .crashes(2)
                .lose_unsynced(),
        )
        .operations(2, 8)
        .detours(detours(bad_network().crashes(3), last_check).runs(1_200).many_operations(140))
        .check(|sim| {
            look(sim);
            sim.run_for(ms(200));
            look(sim);
            all_is_decided(sim);
            one_more_can_be_booked(sim);
            all_are_silent(sim);
        });
}

/// Everything that the contract allows the network to do.
fn bad_network() -> Faults {
    Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
}

/// Detours ask for no outcomes, because they do not know which trips were booked. Their last checks do.
fn detours(faults: Faults, last_check: fn(&mut Simulation<Site>)) -> Detours<Site> {
    let last_check = move |sim: &mut Simulation<Site>| {
        // A node that has just restarted must stand by its answers before it has heard from the others.
        look(sim);
        last_check(sim);
    };
    Detours::new(faults.lose_unsynced(), last_check).requests(|random, node, number| {
        if node != COORDINATOR {
            return Some(Request::Free);
        }
        // Many trips fit at only one participant, so that the places last.
        let [rooms, seats] =
            *random.pick(&[[1, 1], [1, 1], [2, 1], [1, PLACES + 1], [PLACES + 1, 1]]);
        let number = 2_000 + number as u64;
        Some(Request::Book(Trip {
            number,
            rooms,
            seats,
        }))
    })
}

fn last_check(sim: &mut Simulation<Site>) {
    let random = &mut sim.random();
    all_is_decided(sim);
    if PARTICIPANTS
        .iter()
        .all(|participant| free(sim, *participant) > 0)
        && random.chance(0.7)
    {
        a_trip_outlasts_an_outage(sim, random);
    }
    all_are_silent(sim);
    decisions_survive_a_crash(sim);
    // The scenario's own check may have booked trip 1,000.
    can_be_booked(sim, 1_002);
}

/// Cuts a node off in the middle of a booking. The length varies, so that some outages end just after a node has tried again.
fn a_trip_outlasts_an_outage(sim: &mut Simulation<Site>, random: &mut Random) {
    let (number, rooms, seats) = (1_001, 1, 1);
    let call = sim.request(
        COORDINATOR,
        Request::Book(Trip {
            number,
            rooms,
            seats,
        }),
    );
    sim.run_for(Duration::from_micros(random.below(4_000)));
    let mut nodes = NODES;
    random.shuffle(&mut nodes);
    sim.partition(&nodes[..1], &nodes[1..]);
    sim.run_for(ms(random.below(6_000)));
    all_is_decided(sim);
    assert!(
        sim.response(call).is_some(),
        "Expected the {} to answer `Book` for trip {number} within 1 s after all faults ended; it did not.",
        sim.name(COORDINATOR)
    );
}

/// Restarts all nodes. They must give the same answers as before, and hold no places for aborted trips a second later.
fn decisions_survive_a_crash(sim: &mut Simulation<Site>) {
    for node in NODES {
        sim.crash_losing_unsynced(node);
        sim.restart(node);
    }
    look(sim);
    all_is_decided(sim);
}
