//! How cancelled-charge is graded. The suite sees requests, responses and the bank's records.

use std::ops::Range;
use std::time::Duration;

use cancelled_charge::Wallet;
use cancelled_charge::api::Request::{Balance, Pay, TopUp};
use cancelled_charge::api::bank::{Bank, Message};
use cancelled_charge::api::{executor::Executor, *};
use simulator::{AnyNode, Blame, Deadline, Faults, NodeId, Simulation, Specification, Time};
use simulator::{Random, assert_kept, ms, secs, specification};

type Machine = AnyNode<Message, Request, Response>;
type Call = simulator::history::CallRecord<Request, Response>;

/// The most payments in a run.
const MAX_PAYMENTS: u64 = 40;

fn machine(node: NodeId) -> Machine {
    let decide = |id| [Decision::Paid, Decision::Declined][usize::from(id % 3 == 0)];
    let charges = Default::default();
    match node {
        WALLET => AnyNode::new(Executor::<Wallet>::start()),
        _ => AnyNode::new(Bank { decide, charges }),
    }
}

fn contract() -> Specification<Machine> {
    specification(machine)
        .names(&["wallet", "bank"])
        .requests(|g| {
            let amounts = [1, 10, 10, 30, 40, 60, 60, 100, 1_000_000];
            // The first ids are easy to read in a story, and the rest count down from `u64::MAX`.
            let first = [1, 2, 3, 7, 6, 5, 4, 0].get(g.number()).copied();
            let id = first.unwrap_or_else(|| u64::MAX - (g.number() as u64 - 8));
            let amount = *g.random().pick(&amounts);
            let requests = [Pay { id, amount }, Pay { id, amount }, TopUp(amount)];
            (g.node() == WALLET).then(|| *g.random().pick(&requests))
        })
        .reads(|g| (g.node() == WALLET).then_some(Balance))
        .clients(5)
        .max_requests(30)
        .deadline(Deadline::new("responses take at most 100 ms", RESPOND_WITHIN).despite_faults())
        .always("the card is never overdrawn", is_covered)
        .safety(responses_are_true)
        .safety(only_open_payments_are_paid)
        // `recover` ends with a read, for which no payment may be open.
        .eventually(SETTLE_WITHIN + RESPOND_WITHIN, |_| ())
}

fn bank(sim: &Simulation<Machine>) -> &Bank {
    let bank = sim.node(BANK).and_then(AnyNode::get);
    bank.expect("the bank never crashes")
}

fn funds(sim: &Simulation<Machine>) -> u64 {
    let top_ups = sim.calls().map(|(_, request, _)| match request {
        TopUp(amount) => *amount,
        _ => 0,
    });
    OPENING_BALANCE + top_ups.sum::<u64>()
}

fn is_covered(sim: &Simulation<Machine>) -> Result<(), String> {
    let (funds, paid) = (funds(sim), bank(sim).paid());
    let error = || format!("Expected the bank to pay at most {funds} in total; it paid {paid}.");
    (paid <= funds).then_some(()).ok_or_else(error)
}

fn is_open(sim: &Simulation<Machine>, call: &Call, now: Time) -> bool {
    let is_pending = call.outcome.response() == Some(&Response::Pending);
    let is_open = |end| now <= end || is_pending && sim.healthy_time(end, now) <= SETTLE_WITHIN;
    call.outcome.answered_at().is_none_or(is_open)
}

/// The lowest and the highest balance that a call may see before it ends.
fn balances(sim: &Simulation<Machine>, calls: &[&Call], call: &Call, end: Time) -> (i64, i64) {
    let (mut low, mut high) = (OPENING_BALANCE as i64, OPENING_BALANCE as i64);
    for other in calls.iter().filter(|other| other.called <= end) {
        let (change, took_effect) = match other.request {
            TopUp(amount) => (amount as i64, true),
            Pay { id, amount } if other.request != call.request => {
                let is_paid = decision(sim, id, end) == Some(Decision::Paid);
                (-(amount as i64), is_paid)
            }
            _ => continue,
        };
        if is_open(sim, other, call.called) {
            (low, high) = (low + change.min(0), high + change.max(0));
        } else if took_effect {
            (low, high) = (low + change, high + change);
        }
    }
    (low.max(0), high)
}

fn decision(sim: &Simulation<Machine>, id: u64, now: Time) -> Option<Decision> {
    let charge = bank(sim).charges.get(&id)?;
    (charge.at <= now).then_some(charge.decision)
}

fn responses_are_true(sim: &Simulation<Machine>) {
    let history = sim.history();
    let calls = Vec::from_iter(history.calls());
    for (call, &response, end) in history.answered() {
        let blame = || Blame::wrong_answer(call);
        match (call.request, response) {
            (TopUp(_), Response::Added) => {}
            (Balance, Response::Balance(got)) => {
                let (low, high) = balances(sim, &calls, call, end);
                assert_kept!("the balance is right", (low..=high).contains(&(got as i64)), blame() =>
                    "Expected a balance of {low}{}; got {got}.",
                    if low < high { format!(" to {high}") } else { String::new() });
            }
            (Pay { id, amount }, Response::NoFunds) => {
                let (low, _) = balances(sim, &calls, call, end);
                assert_kept!("money on the card can be spent", amount as i64 > low, blame() =>
                    "Expected a balance of {low} to cover a payment of {amount}; got NoFunds.");
                let is_paid = decision(sim, id, end) == Some(Decision::Paid);
                assert_kept!("responses match the bank's decisions", !is_paid, blame() =>
                    "Expected Paid, because the bank paid charge {id}; got NoFunds.");
            }
            (Pay { id, .. }, Response::Paid | Response::Declined) => {
                let expected = match decision(sim, id, end) {
                    Some(Decision::Paid) => Response::Paid,
                    Some(Decision::Declined) => Response::Declined,
                    None => Response::Pending,
                };
                assert_kept!("responses match the bank's decisions", response == expected, blame() =>
                    "Expected {expected:?}, given what the bank knows of charge {id}; got {response:?}.");
            }
            (Pay { id, .. }, Response::Pending) => {
                let start = Time::ZERO + call.called.since(Time::ZERO + SETTLE_WITHIN);
                // Look just past the response, since a fault may begin at the same moment.
                let end = sim.now().min(end + ms(1));
                let had_fault = sim.had_message_fault(start, end)
                    || sim.healthy_time(start, end) < end.since(start)
                    || end == sim.now();
                assert_kept!("only a fault leaves a payment pending", had_fault, blame() =>
                    "Expected a final response to payment {id} on a healthy network; got Pending.");
            }
            (request, _) => panic!("Expected a response to {request:?}; got {response:?}."),
        }
    }
}

fn only_open_payments_are_paid(sim: &Simulation<Machine>) {
    let history = sim.history();
    for (&id, charge) in &bank(sim).charges {
        let (amount, at) = (charge.amount, charge.at);
        let fits = |call: &Call| call.request == Pay { id, amount } && is_open(sim, call, at);
        let is_allowed = charge.decision == Decision::Declined || history.calls().any(fits);
        assert_kept!("only open payments are paid", is_allowed, Blame::wrong_step(&[WALLET, BANK]) =>
            "Expected an open payment {id} of {amount} when the bank paid it at {at}; there was none.");
    }
}

/// A wallet can report the right balance and still hold some of it back, or allow more.
fn recover_and_spend_the_rest(sim: &mut Simulation<Machine>) {
    sim.recover();
    for (id, extra) in [(100_000, 1), (100_001, 0)] {
        let amount = (funds(sim).saturating_sub(bank(sim).paid()) + extra).clamp(1, 1_000_000);
        sim.request(WALLET, Pay { id, amount });
        sim.await_answers();
        sim.run_for(ms(2));
        sim.check_promises();
    }
}

/// Makes payments of 2 while the bank is unreachable, up to `at_once` at a time.
fn pay_in_vain(sim: &mut Simulation<Machine>, ids: Range<u64>, at_once: usize, silence: Duration) {
    for batch in Vec::from_iter(ids).chunks(at_once) {
        for &id in batch {
            sim.request(WALLET, Pay { id, amount: 2 });
        }
        sim.await_answers();
    }
    sim.run_for(silence);
}

/// All or most of a run's payments are pending at once. While the wallet settles them, other
/// requests may keep coming.
fn a_backlog_is_settled(sim: &mut Simulation<Machine>, random: &mut Random, most: u64) {
    // The first id decides which of the payments the bank declines.
    let first = 4 + random.below(3);
    let count = *random.pick(&[3, most, most]);
    let [from, to] = *random.pick(&[[BANK, WALLET], [WALLET, BANK]]);
    sim.cut(&[from], &[to]);
    let at_once = *random.pick(&[1, 6]);
    pay_in_vain(sim, first..first + count, at_once, ms(random.below(2_000)));

    if random.chance(0.6) {
        sim.mend();
        let request = *random.pick(&[Balance, TopUp(1)]);
        let gap = ms(*random.pick(&[9, 24, 90, 450]));
        let settled = sim.now() + SETTLE_WITHIN;
        while sim.now() <= settled {
            sim.request(WALLET, request);
            sim.run_for(gap);
        }
        sim.request(WALLET, Balance);
        sim.await_answers();
    }
    sim.recover();
}

#[test]
fn payments_work_one_at_a_time() {
    let scenario = contract().clients(1).standard();
    scenario.seeds(100).check(recover_and_spend_the_rest);
}

#[test]
fn requests_overlap() {
    let scenario = contract().standard().spacing(ms(1));
    scenario.seeds(400).check(recover_and_spend_the_rest);
}

#[test]
fn the_network_is_unreliable() {
    let messages = Faults::none().loss(0.2).duplication(0.1);
    let faults = messages.delay(ms(1)..ms(300)).partitions(1);
    let scenario = contract().faults(faults.one_way_partitions(1)).standard();
    scenario.check(recover_and_spend_the_rest);
}

#[test]
fn the_bank_is_silent_for_a_long_time() {
    let scenario = contract().scenario().workload(|_| ()).without_witnesses();
    let scenario = scenario.schedules(0).seeds(48).simplest_failure();
    scenario.check(|sim| {
        let mut random = sim.random();
        if random.chance(0.7) {
            return a_backlog_is_settled(sim, &mut random, MAX_PAYMENTS);
        }

        for (ids, seconds) in [(1..2, 1), (2..4, 300)] {
            sim.cut(&[BANK], &[WALLET]);
            pay_in_vain(sim, ids, 1, secs(seconds));
            sim.recover();
        }
        // Three payments are made, and spending the rest takes two more.
        a_backlog_is_settled(sim, &mut random, MAX_PAYMENTS - 5);
        recover_and_spend_the_rest(sim);
    });
}
