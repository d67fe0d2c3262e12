//! How ask-again is graded. The suite sees only requests, responses and the number of messages, so any design that keeps
//! the promises passes.
//!
//! Every scenario loses messages, because the stub already works on a perfect network.

use ask_again::Peer;
use ask_again::api::{Request, Response};
use simulator::{Detours, Faults, NodeId, Scenario, Simulation, Workload, ms, scenario, secs};

const SERVER: NodeId = NodeId::new(0);
const KIOSK: NodeId = NodeId::new(1);

/// Each scenario has its own price, so that a kiosk cannot know it without asking.
fn peers(price: u64) -> Scenario<Peer> {
    let peer = move |id| match id {
        SERVER => Peer::server(price),
        _ => Peer::kiosk(),
    };
    scenario(peer)
        .names(&["server", "kiosk"])
        .operation_is_a("call")
        .client_patience(secs(3_600))
        .spacing(ms(1))
        .witness("a call was answered", |sim| {
            sim.history().answered().count() > 0
        })
}

fn calls(w: &mut Workload<Request>) {
    // Some clients call again as soon as they have an answer.
    let longest_rest = *w.random().pick(&[1, 40]);
    for _ in 0..w.size() {
        w.ask(0, KIOSK, Request::HowMuch);
        let rest = w.random().below(longest_rest);
        w.wait(ms(rest));
    }
}

/// Ends all faults. Every call so far must be answered within a second, and with this price.
fn calls_are_answered(sim: &mut Simulation<Peer>, price: u64) {
    sim.heal();
    let since = sim.now();
    let _ = sim.run_until(|sim| sim.waiting().calls().count() == 0, secs(1));
    for call in sim.history().calls() {
        match call.outcome.response() {
            Some(Response::Price(answer)) => assert!(
                *answer == price,
                "Expected the kiosk to answer with the server's price, {price}; it answered with {answer}."
            ),
            None => assert!(
                call.called > since,
                "Expected an answer within 1 s after the network works again; the client is still waiting."
            ),
        }
    }
}

/// The client calls while the network is down, for this many seconds.
fn an_outage(sim: &mut Simulation<Peer>, seconds: u64, price: u64) {
    const MOST: u64 = 200;
    sim.partition(&[KIOSK], &[SERVER]);
    sim.request(KIOSK, Request::HowMuch);
    // The first attempt is not counted: a kiosk that asks every 5 ms sends at both ends of a second.
    sim.run_for(ms(2));
    for _ in 0..seconds {
        let before = sim.messages();
        sim.run_for(secs(1));
        let sent = sim.messages() - before;
        assert!(
            sent <= MOST,
            "Expected at most {MOST} messages per second while the network is down; there were {sent}."
        );
    }
    // The worst moment for the network to work again is just after an attempt.
    let before = sim.messages();
    let _ = sim.run_until(|sim| sim.messages() > before, secs(2));
    sim.run_for(ms(2));
    sim.mend();
    calls_are_answered(sim, price);
}

/// The network works, and no call is waiting. After a second, the nodes must be quiet.
fn the_nodes_fall_silent(sim: &mut Simulation<Peer>) {
    sim.run_for(secs(1));
    let before = sim.messages();
    let _ = sim.run_until(|sim| sim.messages() > before, secs(60));
    assert!(
        sim.messages() == before,
        "Expected no more messages 1 s after the last answer; the nodes are still sending."
    );
}

#[test]
fn a_call_survives_lost_messages() {
    const PRICE: u64 = 250;
    peers(PRICE)
        .promise("every call is answered, even if messages are lost")
        .workload(calls)
        .operations(1, 4)
        .faults(Faults::none().loss(0.25))
        .check(|sim| calls_are_answered(sim, PRICE));
}

#[test]
fn a_call_survives_an_outage_without_a_flood() {
    const PRICE: u64 = 380;
    peers(PRICE)
        .promise("the kiosk keeps asking during an outage, but not too often")
        .check(|sim| {
            // The long outage comes first, because a kiosk may remember the price afterward.
            an_outage(sim, 600, PRICE);
            an_outage(sim, 1, PRICE);
        });
}

#[test]
fn the_kiosk_stops_asking_once_it_has_an_answer() {
    const PRICE: u64 = 420;
    fn check(sim: &mut Simulation<Peer>) {
        calls_are_answered(sim, PRICE);
        // A client that got a late answer has gone on with its next calls.
        while sim.waiting().calls().count() > 0 {
            calls_are_answered(sim, PRICE);
        }
        the_nodes_fall_silent(sim);
    }
    let faults = || {
        Faults::none()
            .loss(0.2)
            .duplication(0.1)
            .delay(ms(1)..ms(60))
    };
    // Detours add no calls, because the kiosk has only one client.
    let detours = Detours::new(faults().partitions(1).one_way_partitions(1), check);
    peers(PRICE)
        .promise("every call is answered, and then the nodes fall silent")
        .workload(calls)
        .operations(1, 4)
        .many_operations(300)
        .faults(faults())
        .detours(detours.runs(300))
        .check(check);
}
