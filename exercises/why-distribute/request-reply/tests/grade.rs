//! How request-reply is graded. The suite sees only requests and responses, never the messages between nodes, so any
//! design that keeps the promises passes.

use request_reply::Peer;
use request_reply::api::{Request, Response};
use simulator::history::{Counter, Meaning, counter};
use simulator::{Detours, Faults, NodeId, Scenario, Simulation, Workload, ms, scenario, secs};

const SERVER: NodeId = NodeId::new(0);
const STUB_A: NodeId = NodeId::new(1);
const STUB_B: NodeId = NodeId::new(2);
const TWO_STUBS: &[&str] = &["server", "stub-a", "stub-b"];
/// More stubs than a server would remember by chance.
const MANY_STUBS: &[&str] = &[
    "server", "stub-a", "stub-b", "stub-c", "stub-d", "stub-e", "stub-f", "stub-g", "stub-h",
    "stub-i", "stub-j", "stub-k", "stub-l", "stub-m", "stub-n", "stub-o", "stub-p", "stub-q",
];

fn peers(names: &'static [&'static str]) -> Scenario<Peer> {
    assert_eq!(request_reply::SERVER, SERVER);
    scenario(Peer::new)
        .names(names)
        .operation_is_a("call")
        .client_patience(secs(60))
        .spacing(ms(1))
        .workload(|w| additions(w, names.len() as u64 - 1))
        .witness("a call was answered", |sim| {
            sim.history().answered().count() > 0
        })
}

/// Each client has its own stub. Amounts are powers of two, so a total shows which calls it includes. Some amounts are
/// repeated, because equal requests can be different calls, and some are zero.
fn additions(w: &mut Workload<Request>, stubs: u64) {
    let callers = *w.random().pick(&[1, stubs]);
    // Some clients send their next request as soon as they have an answer.
    let longest_rest = *w.random().pick(&[1, 40]);
    // Short runs become stories, which have no room for long numbers.
    let large = if w.size() > 5 { 1 << 40 } else { 1 };
    let smallest = *w.random().pick(&[1, large]);
    let mut doublings = 0;
    for _ in 0..w.size() {
        let caller = w.random().below(callers) as usize;
        let amount = match w.random().chance(0.1) {
            true => 0,
            false => smallest << (doublings % 8),
        };
        w.ask(caller, NodeId::new(caller + 1), Request::Add(amount));
        doublings += u32::from(w.random().chance(0.7));
        let rest = w.random().below(longest_rest);
        w.wait(ms(rest));
    }
}

/// Every call must be answered, no later than one second after the network is working again.
fn every_call_is_answered(sim: &mut Simulation<Peer>) {
    sim.heal();
    sim.run_for(secs(1));
    let history = sim.history();
    let waiting = history
        .calls()
        .filter(|call| call.outcome.response().is_none());
    let waiting: Vec<String> = waiting
        .map(|call| format!("{:?} at {}", call.request, sim.name(call.node)))
        .collect();
    assert!(
        waiting.is_empty(),
        "Expected every call to be answered within 1 s after the network is working again; there was no answer to {}.",
        waiting.join(", ")
    );
}

/// The totals must come from the server: each includes every earlier addition, though perhaps more than once.
fn every_call_is_counted(sim: &mut Simulation<Peer>) {
    let history = sim.history();
    for (call, Response::Total(total), _) in history.answered() {
        let earlier = history
            .answered()
            .filter(|(_, _, answered)| *answered < call.called);
        let earlier: u64 = earlier.map(|(earlier, _, _)| amount(earlier.request)).sum();
        let added = earlier + amount(call.request);
        let (request, name) = (call.request, sim.name(call.node));
        assert!(
            *total >= added,
            "Expected {name} to answer {request:?} with a total of at least {added}, because that much had been added by \
             then; it answered with Total({total})."
        );
        // Every addition takes a message of its own.
        let most: u64 = history.calls().map(|call| amount(call.request)).sum();
        assert!(
            *total <= most.saturating_mul(sim.messages()),
            "Expected {name} to answer {request:?} with a sum of amounts that clients added, {most} in all; it \
             answered with Total({total})."
        );
    }
}

/// How much a call adds.
fn amount(Request::Add(amount): Request) -> u64 {
    amount
}

/// Makes one more call, which adds nothing. Its answer shows what was added since the previous call.
fn ask_for_the_total(sim: &mut Simulation<Peer>) {
    // No answer is fine here: an answer that never comes cannot be wrong.
    let _ = sim.ask(STUB_A, Request::Add(0), secs(20));
}

/// The totals must be those of a single counter to which every amount is added once.
fn every_call_is_counted_once(sim: &mut Simulation<Peer>) {
    sim.history()
        .translate(
            |Request::Add(amount)| {
                Some(counter::Operation::Add(
                    i64::try_from(*amount).unwrap_or(i64::MAX),
                ))
            },
            |_, Response::Total(total)| {
                Meaning::Answered(i64::try_from(*total).unwrap_or(i64::MAX))
            },
        )
        .assert_linearizable(Counter::starting_with(0));
}

/// A stub that gets no answer must not send too many messages.
fn a_silent_server_is_not_flooded(sim: &mut Simulation<Peer>) {
    const MOST: u64 = 100;
    let before = sim.messages();
    sim.pause(NodeId::new(0));
    sim.request(STUB_A, Request::Add(0));
    sim.run_for(secs(1));
    let sent = sim.messages() - before;
    assert!(
        sent <= MOST,
        "Expected stub-a to send at most {MOST} messages per second while it gets no answer; it sent {sent}."
    );
}

#[test]
fn a_call_is_answered() {
    peers(TWO_STUBS)
        .promise("while the network works, every call is answered with the right total")
        .operations(1, 6)
        .many_operations(1_000)
        .seeds(100)
        // Two to the server and two back.
        .messages_per_operation(4.0)
        .check(|sim| {
            every_call_is_answered(sim);
            every_call_is_counted_once(sim);
        });
}

#[test]
fn a_call_survives_lost_messages() {
    peers(TWO_STUBS)
        .promise("every call is answered, even if messages are lost")
        .faults(Faults::none().loss(0.25))
        .operations(1, 5)
        .check(|sim| {
            every_call_is_answered(sim);
            every_call_is_counted(sim);
        });
}

#[test]
fn a_call_is_carried_out_once() {
    peers(&MANY_STUBS[..simulator::or_five(3)])
        .promise("every call is carried out exactly once")
        .faults(
            Faults::none()
                .loss(0.2)
                .duplication(0.1)
                .delay(ms(1)..ms(30)),
        )
        .operations(1, 6)
        .check(|sim| {
            sim.run_for(ms(200));
            ask_for_the_total(sim);
            every_call_is_counted_once(sim);
        });
}

#[test]
fn late_duplicates_change_nothing() {
    peers(TWO_STUBS)
        .promise("a late duplicate is neither carried out again nor mistaken for the answer to a later call")
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.2)
                .delay(ms(20)..ms(400)),
        )
        .operations(2, 24)
        .many_operations(200)
        .check(|sim| {
            sim.run_for(secs(1));
            ask_for_the_total(sim);
            every_call_is_counted_once(sim);
            every_call_is_answered(sim);
        });
}

#[test]
fn many_stubs_get_correct_totals() {
    peers(MANY_STUBS)
        .promise("late duplicates change nothing, however many stubs there are")
        .faults(Faults::none().duplication(0.2).delay(ms(20)..ms(400)))
        .operations(10, 30)
        .check(|sim| {
            if sim.random().chance(0.05) {
                // Random workloads seldom use every stub.
                for stub in 1..MANY_STUBS.len() {
                    sim.request(NodeId::new(stub), Request::Add(1 << (10 + stub)));
                    sim.run_for(ms(1));
                }
                every_call_is_answered(sim);
            }
            sim.run_for(secs(1));
            ask_for_the_total(sim);
            every_call_is_counted_once(sim);
        });
}

#[test]
fn a_call_survives_a_partition() {
    peers(TWO_STUBS)
        .promise(
            "calls survive a partition: every call is answered, and is carried out exactly once",
        )
        .faults(
            Faults::none()
                .partitions(2)
                .one_way_partitions(1)
                .partition_for(ms(50)..ms(600)),
        )
        .operations(1, 5)
        .detours(detours())
        .check(|sim| {
            every_call_is_answered(sim);
            every_call_is_counted_once(sim);
            a_silent_server_is_not_flooded(sim);
        });
}

/// Detours with every fault that the contract allows. They add no calls, because a stub has only one client.
fn detours() -> Detours<Peer> {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1);
    Detours::new(faults, last_check)
        .promise("whatever the network does, every call is carried out exactly once, and is answered in time")
        .runs(800)
}

fn last_check(sim: &mut Simulation<Peer>) {
    waiting_calls_are_answered(sim);
    // Clients that got a late answer have gone on with their next calls.
    every_call_is_answered(sim);
    let random = &mut sim.random();
    if random.chance(0.3) {
        // The server carries out the call, but its answers are lost while it serves another stub.
        sim.request(STUB_A, Request::Add(3));
        // A design may need a round trip before the one that counts.
        sim.run_for(ms(*random.pick(&[1, 3])));
        sim.cut(&[SERVER], &[STUB_A]);
        let calls = if random.chance(0.08) {
            300
        } else {
            *random.pick(&[0, 20])
        };
        for _ in 0..calls {
            if sim.ask(STUB_B, Request::Add(1), secs(1)).is_err() {
                break;
            }
        }
        sim.run_for(ms(random.below(5_000)));
        // The worst moment for the network to work again is just after an attempt.
        let sent = sim.messages();
        let _ = sim.run_until(|sim| sim.messages() > sent, secs(2));
        sim.run_for(ms(3));
        sim.mend();
        waiting_calls_are_answered(sim);
        // A long outage must not make the stub more patient in the next one.
        sim.cut(&[STUB_A], &[SERVER]);
        sim.request(STUB_A, Request::Add(5));
        sim.run_for(ms(3));
        sim.mend();
        waiting_calls_are_answered(sim);
    }
    ask_for_the_total(sim);
    every_call_is_counted_once(sim);
    every_call_is_answered(sim);
    the_total_can_be_the_largest_number(sim);
}

/// The network has just begun to work again. Every call so far must be answered within a second.
fn waiting_calls_are_answered(sim: &mut Simulation<Peer>) {
    let since = sim.now();
    sim.run_for(secs(1));
    for call in sim.history().calls().filter(|call| call.called <= since) {
        assert!(
            call.outcome.response().is_some(),
            "Expected {} to answer {:?} within 1 s after the network began to work again at {since}; it did not.",
            sim.name(call.node),
            call.request
        );
    }
}

fn the_total_can_be_the_largest_number(sim: &mut Simulation<Peer>) {
    let added: u64 = sim.history().calls().map(|call| amount(call.request)).sum();
    let request = Request::Add(u64::MAX - added);
    match sim.ask(STUB_B, request, secs(1)) {
        Ok(Response::Total(u64::MAX)) => {}
        Ok(answer) => panic!(
            "Expected stub-b to answer {request:?} with Total({}); it answered with {answer:?}.",
            u64::MAX
        ),
        Err(_) => panic!(
            "Expected stub-b to answer {request:?} within 1 s, because the network works; it did not."
        ),
    }
}
