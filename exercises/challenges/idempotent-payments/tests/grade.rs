//! How idempotent-payments is graded. The suite sees only the requests of clients to the service and the bank, and the
//! answers. It never sees a message between the two nodes, so any design that keeps the promises passes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use idempotent_payments::Payments;
use idempotent_payments::api::{BANK, Bank, Machine, Payment, Request, Response, SERVICE};
use simulator::history::History;
use simulator::{
    Blame, Deadline, Detours, Faults, Generator, NodeId, Random, Scenario, Simulation,
    Specification, Time, Workload, assert_kept, broken, ms, secs, specification,
};

type Sim = Simulation<Machine<Payments>>;

const IS_ANSWERED: &str = "every call is answered within two seconds after the last fault";
const ONE_OUTCOME: &str = "a key has one payment and one outcome, and all answers agree with them";
const NEEDS_NO_BANK: &str = "a known outcome is repeated within 50 ms, even without the bank";

/// The size of the largest runs. A service may save all its payments at every change, so thousands would be slow.
const MAX_REQUESTS: usize = 700;

/// The size of the one run that has more than 1,024 keys. It costs as much as four of those runs.
const LONGEST_RUN: usize = 1_400;

fn contract() -> Specification<Machine<Payments>> {
    specification(Machine::new)
        .names(&["service", "bank"])
        .requests(any_request)
        .reads(|g| {
            let key = key_of(g.retry()?)?.clone();
            (g.node() == SERVICE).then_some(Request::Find { key })
        })
        .clients(32)
        .max_requests(MAX_REQUESTS)
        .faults(all_faults())
        .safety(known_outcomes_are_repeated_at_once)
        .deadline(Deadline::new(IS_ANSWERED, secs(2)))
        .eventually(Duration::ZERO, the_books_agree)
}

/// Everything that the contract allows the network to do.
fn bad_network() -> Faults {
    Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(80))
        .partitions(1)
        .one_way_partitions(1)
}

fn all_faults() -> Faults {
    bad_network()
        .crashes_of(2, [SERVICE])
        .lose_unsynced()
        .pauses(1)
}

fn crashes(most: u32, longest: Duration) -> Faults {
    let crashes = Faults::none().crashes_of(most, [SERVICE]).lose_unsynced();
    crashes.down_for(ms(1)..longest)
}

fn payments(promise: &str) -> Scenario<Machine<Payments>> {
    contract()
        .scenario()
        .promise(promise)
        .operation_is_a("call")
        .client_patience(secs(5))
}

/// Small enough for an account to pay it three times.
const LITTLE: u64 = 30;
/// How soon the service must answer if it knows the outcome.
const AT_ONCE: Duration = ms(50);
/// More than the initial balance of an account.
const MUCH: u64 = 150;

/// Keys with this number or a larger one have unusual names.
const ODD: u64 = 1_000;

/// A payment for the key with this number. Two keys share an account, so different payments can look alike.
fn payment(key: u64, amount: u64) -> Payment {
    Payment {
        account: key / 2,
        amount,
    }
}

/// A different payment, for which a client uses the same key by mistake.
fn other(key: u64, in_account: bool) -> Payment {
    match in_account {
        true => payment(key + 10, LITTLE),
        false => payment(key, LITTLE + 5),
    }
}

fn pay(key: u64, payment: Payment) -> Request {
    let key = name(key);
    Request::Pay { key, payment }
}

fn find(key: u64) -> Request {
    Request::Find { key: name(key) }
}

fn name(key: u64) -> String {
    match key.checked_sub(ODD) {
        None => format!("k{key}"),
        Some(0) => String::new(),
        Some(1) => "order/7".to_owned(),
        Some(2) => "7".to_owned(),
        Some(3) => "Order/7 ".to_owned(),
        Some(odd) => format!("{odd}.\u{fc}\n"),
    }
}

/// Clients that pay again and again with a few keys. Now and then, they ask for the outcome of a payment or use a key for
/// another payment. In runs with very many calls, nearly every call has its own key.
fn few_keys(clients: u64, keys: u64, mistakes: f64) -> impl Fn(&mut Workload<Request>) {
    move |w| {
        let first = *w.random().pick(&[0, 0, 0, ODD]);
        let amount = *w
            .random()
            .pick(&[LITTLE, LITTLE, LITTLE, LITTLE, 0, Bank::INITIAL_BALANCE]);
        for number in 0..w.size() {
            let client = w.random().below(clients) as usize;
            let key = match w.size() < 100 || w.random().chance(0.05) {
                true => first + w.random().below(keys),
                false => first + number as u64,
            };
            let request = if number > 0 && w.random().chance(mistakes) {
                let in_account = w.random().chance(0.5);
                pay(key, other(key, in_account))
            } else if number > 0 && w.random().chance(0.2) {
                find(key)
            } else {
                pay(key, payment(key, amount))
            };
            w.ask(client, SERVICE, request);
        }
    }
}

/// Whether a client got an answer like this.
fn was_told(sim: &Sim, like: fn(&Response) -> bool) -> bool {
    sim.calls().any(|(.., response)| response.is_some_and(like))
}

fn was_paid(sim: &Sim) -> bool {
    was_told(sim, |response| matches!(response, Response::Paid(_)))
}

/// Clients wait for five seconds, which must be enough even while some messages are lost.
fn no_client_gave_up(sim: &Sim) {
    for call in sim.history().calls() {
        assert_kept!(
            "every call is answered in time",
            call.outcome.response().is_some(),
            Blame::missed_deadline(call) =>
            "Expected the service to answer {:?}, sent at {}; it did not answer in time.",
            call.request,
            call.called
        );
    }
}

/// The key of every `Pay` so far.
fn pay_keys(sim: &Sim) -> impl Iterator<Item = &String> {
    sim.calls().filter_map(|(_, request, _)| match request {
        Request::Pay { key, .. } => Some(key),
        _ => None,
    })
}

/// Ends all faults, and immediately asks for the outcome of each payment that a client requested.
fn outcomes(sim: &mut Sim) -> BTreeMap<String, Response> {
    sim.heal();
    let keys: BTreeSet<String> = pay_keys(sim).cloned().collect();
    let mut outcomes = BTreeMap::new();
    for key in keys {
        let request = Request::Find { key: key.clone() };
        match sim.ask(SERVICE, request, secs(2)) {
            Ok(outcome) => outcomes.insert(key, outcome),
            Err(_) => broken!(
                IS_ANSWERED, Blame::no_progress(&[SERVICE]) =>
                "Expected the service to answer Find for {key:?} within 2 s while everything works; it did not answer."
            ),
        };
    }
    outcomes
}

/// All charges that the bank has carried out by the end.
fn charges(sim: &mut Sim) -> Vec<Payment> {
    // Let messages in flight arrive.
    sim.run_for(ms(500));
    match sim.ask(BANK, Request::Statement, ms(1)) {
        Ok(Response::Charges(charges)) => charges,
        _ => unreachable!("the bank answers every Statement"),
    }
}

/// The answers to clients, the outcomes of the payments and the charges of the bank must agree.
fn the_books_agree(sim: &mut Sim) {
    let pays = pay_keys(sim).count();
    let (outcomes, charges) = (outcomes(sim), charges(sim));
    // After a detour, clients of the workload may still be at work.
    if pay_keys(sim).count() > pays {
        sim.await_answers();
        return the_books_agree(sim);
    }
    let mut books: BTreeMap<Payment, (usize, Vec<&String>)> = BTreeMap::new();
    for payment in charges {
        books.entry(payment).or_default().0 += 1;
    }
    for (key, outcome) in &outcomes {
        if let Response::Paid(payment) = outcome {
            books.entry(*payment).or_default().1.push(key);
        }
    }
    for (payment, (charged, keys)) in books {
        assert_kept!(
            "the bank charges once for each paid key, and for no other",
            charged == keys.len(),
            "Expected the bank to take {} from account {} once for each key that is Paid at the end ({}); it did so {}.",
            payment.amount,
            payment.account,
            match keys.is_empty() {
                true => "there is none".to_owned(),
                false => format!("{keys:?}"),
            },
            match charged {
                1 => "1 time".to_owned(),
                _ => format!("{charged} times"),
            },
        );
    }
    answers_match_the_outcomes(sim, &outcomes);
}

/// All answers for a key must match the outcome of its payment.
fn answers_match_the_outcomes(sim: &Sim, outcomes: &BTreeMap<String, Response>) {
    // When a client first got an answer that shows that the service had begun the payment.
    let mut known_since: BTreeMap<&String, Time> = BTreeMap::new();
    for (call, response, at) in sim.history().answered() {
        let Some((key, outcome)) =
            key_of(&call.request).and_then(|key| outcomes.get_key_value(key))
        else {
            assert!(
                call.node == BANK || *response == Response::NotSeen,
                "Expected the service to answer {:?} with NotSeen, because no Pay has that key; at {at}, it answered {response:?}.",
                call.request
            );
            continue;
        };
        // The payment that the key belongs to, if the service knows one.
        let became = match outcome {
            Response::Paid(payment) | Response::Declined(payment) => Some(*payment),
            _ => None,
        };
        let fits = match (&call.request, response) {
            (Request::Pay { payment, .. }, Response::KeyTaken) => {
                became.is_some_and(|became| became != *payment)
            }
            (Request::Pay { payment, .. }, _) => response == outcome && became == Some(*payment),
            (_, Response::NotSeen) => known_since
                .get(key)
                .is_none_or(|since| call.called <= *since),
            _ => response == outcome,
        };
        let request = &call.request;
        let expected = match (request, became) {
            (Request::Pay { payment, .. }, Some(became)) if became != *payment => {
                &Response::KeyTaken
            }
            _ => outcome,
        };
        // The answer is wrong only in view of the last `Find`, so the story must go that far.
        let blame = || {
            let (history, find) = (sim.history(), Request::Find { key: key.clone() });
            let finds = history
                .answered()
                .filter(|(other, ..)| other.request == find);
            let last = finds.last().map_or(call, |(last, ..)| last);
            Blame::wrong_answer(call).and(last)
        };
        match became {
            _ if fits => {}
            Some(_) => broken!(ONE_OUTCOME, blame() =>
                "Expected the service to answer {request:?} with {expected:?}, because it answers Find for {key:?} with \
                 {outcome:?} at the end; at {at}, it answered {response:?}."),
            None => broken!(ONE_OUTCOME, blame() =>
                "Expected the service to know the outcome for {key:?} at the end, because it answered {request:?} with \
                 {response:?} at {at}; it answers Find with {outcome:?}."),
        }
        if *response != Response::NotSeen {
            let since = known_since.entry(key).or_insert(at);
            *since = at.min(*since);
        }
    }
}

/// The key in a request.
fn key_of(request: &Request) -> Option<&String> {
    match request {
        Request::Pay { key, .. } | Request::Find { key } => Some(key),
        Request::Deposit(_) | Request::Statement => None,
    }
}

/// Returns the first outcome that a client was told for each key, and when.
fn told(history: &History<Request, Response>) -> BTreeMap<&String, (&Response, Payment, Time)> {
    let mut told = BTreeMap::new();
    for (call, response, at) in history.answered() {
        if let Response::Paid(payment) | Response::Declined(payment) = *response
            && let Some(key) = key_of(&call.request)
            && told.get(key).is_none_or(|(_, _, first)| at < *first)
        {
            told.insert(key, (response, payment, at));
        }
    }
    told
}

/// The promise *Without the bank*.
fn known_outcomes_are_repeated_at_once(sim: &Sim) {
    let (history, waiting) = (sim.history(), sim.waiting());
    let told = told(&history);
    for call in history.answered().map(|it| it.0).chain(waiting.calls()) {
        let (request, called) = (&call.request, call.called);
        let known = key_of(request).and_then(|key| told.get(key));
        let Some(&(outcome, first, since)) = known.filter(|(.., since)| *since < called) else {
            continue;
        };
        let expected = match request {
            Request::Pay { payment, .. } if *payment != first => &Response::KeyTaken,
            _ => outcome,
        };
        let at = call.outcome.answered_at().unwrap_or(sim.now());
        if let Some(response) = call.outcome.response().filter(|it| *it != expected) {
            broken!(ONE_OUTCOME, Blame::wrong_answer(call) =>
                "Expected the service to answer {request:?} with {expected:?}, because it told a client {outcome:?} at \
                 {since}; at {at}, it answered {response:?}.");
        }
        if at > called + AT_ONCE && was_running(sim, called) {
            broken!(NEEDS_NO_BANK, Blame::missed_deadline(call) =>
                "Expected the service to answer {request:?}, sent at {called}, within 50 ms, because it told a client the \
                 outcome at {since}; it did not.");
        }
    }
}

/// Whether the service ran without a pause, from this time until after `AT_ONCE`.
fn was_running(sim: &Sim, from: Time) -> bool {
    let changes = sim.fault_changes();
    let first = changes.partition_point(|(at, _)| *at <= from) - 1;
    changes[first..]
        .iter()
        .all(|(at, faults)| *at > from + AT_ONCE || faults.is_running(SERVICE))
}

/// Cuts the bank off, and sends every kind of request for each key whose outcome a client was told.
fn ask_without_the_bank(sim: &mut Sim) {
    sim.partition(&[SERVICE], &[BANK]);
    let history = sim.history();
    // A call that begins at the very time of an answer does not begin after it.
    sim.run_for(Duration::from_micros(1));
    for (key, (_, payment, _)) in told(&history) {
        let amount = payment.amount + 1;
        let [again, mistake] = [payment, Payment { amount, ..payment }].map(|payment| {
            let key = key.clone();
            Request::Pay { key, payment }
        });
        let mut requests = [again, Request::Find { key: key.clone() }, mistake];
        // The first request may restore what the service has forgotten.
        requests.rotate_left(history.len() % 2);
        for request in requests {
            if sim.ask(SERVICE, request, 2 * AT_ONCE).is_err() {
                sim.check_promises();
            }
        }
    }
    sim.check_promises();
}

#[test]
fn every_payment_is_answered() {
    payments("on a working network, every payment is answered, and Find returns its outcome")
        .workload(few_keys(2, 3, 0.1))
        .operations(1, 16)
        .many_operations(LONGEST_RUN)
        // The next seed would be a second long run.
        .seeds(95)
        .witness("a payment was made", was_paid)
        .check(|sim| {
            sim.recover();
            let random = &mut sim.random();
            if random.chance(0.12) {
                many_calls_wait_for_few_payments(sim, random);
            }
        });
}

#[test]
fn retries_over_an_unreliable_network_never_charge_twice() {
    payments("a payment is made only once, even if several clients request it repeatedly and at the same time")
        .workload(few_keys(3, 2, 0.0))
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.2)
                .delay(ms(1)..ms(80)),
        )
        .operations(1, 8)
        .witness("a payment was made", was_paid)
        .detours(
            Detours::new(bad_network(), Sim::recover)
                .promise("a payment is made only once, and every call is answered within two seconds after the last fault")
                .requests(detour_request)
                .runs(200),
        )
        .check(|sim| {
            no_client_gave_up(sim);
            the_books_agree(sim);
        });
}

#[test]
fn a_key_reused_for_another_payment_is_rejected() {
    payments("a request that uses a key for a different payment is answered with KeyTaken, and nothing is charged for it")
        .workload(|w| {
            w.ask(0, SERVICE, pay(0, payment(0, LITTLE)));
            let in_account = w.random().chance(0.5);
            for number in 1..w.size() {
                let client = w.random().below(2) as usize;
                let request = match number == 1 || w.random().chance(0.5) {
                    true => pay(0, other(0, in_account)),
                    false => pay(0, payment(0, LITTLE)),
                };
                w.ask(client, SERVICE, request);
            }
        })
        .faults(crashes(1, ms(20)).loss(0.1).delay(ms(1)..ms(40)))
        .operations(2, 6)
        .witness("a client was told that the key is taken", |sim| {
            was_told(sim, |response| *response == Response::KeyTaken)
        })
        .check(the_books_agree);
}

#[test]
fn a_declined_payment_stays_declined() {
    payments("a payment that the bank has declined is never made, even if the account has enough money now")
        .workload(|w| {
            w.ask(0, SERVICE, pay(0, payment(0, MUCH)));
            for _ in 1..w.size() {
                let client = w.random().below(2) as usize;
                if w.random().chance(0.4) {
                    w.ask(client, BANK, Request::Deposit(payment(0, MUCH)));
                }
                w.ask(client, SERVICE, pay(0, payment(0, MUCH)));
            }
        })
        .faults(crashes(1, ms(20)).loss(0.1).duplication(0.1).delay(ms(1)..ms(40)))
        .operations(2, 5)
        .witness("a payment was declined", |sim| {
            was_told(sim, |response| matches!(response, Response::Declined(_)))
        })
        .check(the_books_agree);
}

#[test]
fn a_crash_neither_loses_nor_repeats_a_charge() {
    payments("whenever the service crashes, a payment is charged at most once, and the service finds out its outcome")
        .workload(few_keys(2, 2, 0.05))
        .faults(crashes(2, ms(30)).delay(ms(1)..ms(60)))
        .operations(1, 8)
        .witness("a payment was made", was_paid)
        .detours(Detours::new(all_faults(), the_bank_fails_next).requests(detour_request).runs(300).many_operations(140))
        .check(the_books_agree);
}

#[test]
fn known_outcomes_are_returned_even_if_the_bank_is_unreachable() {
    payments("once a client has been told an outcome, the service repeats it without the bank, even after a crash")
        .workload(|w| {
            let first = *w.random().pick(&[0, ODD]);
            let amount = *w.random().pick(&[LITTLE, LITTLE, MUCH]);
            for number in 0..w.size() as u64 {
                let key = first + w.random().below(1 + number / 2);
                let client = w.random().below(2) as usize;
                w.ask(client, SERVICE, pay(key, payment(key, amount)));
            }
        })
        .faults(crashes(1, ms(20)).partitions(1).partition_for(ms(100)..ms(400)))
        .operations(2, 6)
        .many_operations(30)
        .spacing(ms(30))
        // Some bugs show only with two faults, one of them at a sync.
        .schedules(4_000)
        .witness("a client was told the outcome of a payment", |sim| !told(&sim.history()).is_empty())
        .check(|sim| {
            sim.check_promises();
            sim.heal();
            // The service must never forget a key. But if a service is never idle, simulating a long time is slow. So a few
            // runs wait for more than a day, some for more than a minute, and the rest not at all.
            match sim.history().answered().count() {
                1 => sim.run_for(secs(100)),
                0..=6 => sim.run_for(Duration::ZERO),
                _ => {
                    sim.run_for(secs(100_000));
                    // A paused service is idle, so another week costs nothing.
                    sim.pause(SERVICE);
                    sim.run_for(secs(700_000));
                    sim.resume(SERVICE);
                }
            }
            ask_without_the_bank(sim);
            sim.reboot(SERVICE);
            ask_without_the_bank(sim);
            the_books_agree(sim);
        });
}

#[test]
fn waiting_clients_are_answered_soon_after_a_bank_outage() {
    payments(
        "once the bank is reachable again, every waiting client is answered within two seconds",
    )
    .workload(few_keys(2, 3, 0.0))
    .operations(1, 4)
    .seeds(60)
    .witness("a payment was made", was_paid)
    .check(|sim| {
        // This makes the outages of each run differ in length.
        let more = sim.now().as_micros() % 5_000;
        let outages = [(4_000, false), (300, true), (2_000, false), (20, false)];
        for (key, (outage, crashes)) in (100..).zip(outages) {
            sim.partition(&[SERVICE], &[BANK]);
            let mut waiting = sim.request(SERVICE, pay(key, payment(key, LITTLE)));
            if crashes {
                sim.run_for(ms(10));
                sim.crash_keeping_unsynced(SERVICE);
                sim.restart(SERVICE);
                waiting = sim.request(SERVICE, find(key));
            }
            sim.run_for(ms(outage + more));
            sim.mend();
            let over = sim.now();
            let is_answered = |sim: &Sim| sim.response(waiting).is_some();
            if outage == 20 {
                // Other clients keep the service busy.
                let mut others = 200..;
                while !is_answered(sim) && sim.now() - over < secs(2) {
                    let other = others.next().unwrap_or_default();
                    sim.request(SERVICE, pay(other, payment(other, LITTLE)));
                    sim.run_for(ms(10));
                }
            }
            sim.await_answers();
        }
        the_books_agree(sim);
    });
}

/// Clients repeat a few payments, or ask about them, hundreds of times at the same moment.
fn many_calls_wait_for_few_payments(sim: &mut Sim, random: &mut Random) {
    let (calls, keys) = (*random.pick(&[70, 300, 1_100]), *random.pick(&[1, 3]));
    let requests = (0..calls).map(|number| {
        let key = 5_000 + number % keys;
        if number >= keys && random.chance(0.3) {
            find(key)
        } else {
            pay(key, payment(key, LITTLE))
        }
    });
    all_are_answered_after(sim, requests, Duration::ZERO);
}

#[test]
fn payments_happen_once_whatever_goes_wrong() {
    contract().safe_with_clients(300)
        .standard()
        .extended_search(4_000_000)
        .promise("whatever goes wrong, the bank charges at most once per key, and clients are told what it did")
        .operation_is_a("call")
        .client_patience(secs(5))
        .workload(few_keys(3, 3, 0.1))
        .operations(1, 10)
        .seeds(800)
        .witness("a payment was made", was_paid)
        .check(Sim::recover);
}

/// Pairs of keys that a service may take for one key if it derives a short reference from them.
const TWINS: [[&str; 2]; 16] = [
    // The same in another case, the same sum of bytes, and the same polynomial in 31.
    ["order", "ORDER"],
    ["ab", "ba"],
    ["Aa", "BB"],
    ["8", "08"],
    // The same hash of 32 bits: FNV-1a, FNV-1, djb2 and CRC-32.
    ["costarring", "liquid"],
    ["creamwove", "quists"],
    ["hetairas", "mentioner"],
    ["plumless", "buckeroo"],
    // The same lower half, upper half, XOR of both halves, and last nine digits of FNV-1a with 64 bits.
    ["7ed86484", "7c581bb8"],
    ["6acbcc57", "26bafd6a"],
    ["336963ee", "fc488217"],
    ["aaaa3eca", "7b66380f"],
    // Likewise for SipHash-1-3, which is the standard library's `DefaultHasher`.
    ["5f45f408", "c3e03434"],
    ["b6507660", "9d3441b3"],
    ["25e9b6d7", "390e7f5d"],
    ["ebfdb9a4", "fb0776c7"],
];

/// A request of a standard run. Long runs also have keys that are easy to confuse.
fn any_request(g: &mut Generator<Machine<Payments>>) -> Option<Request> {
    let (node, size, number) = (g.node(), g.size(), g.number());
    let key = match size {
        MAX_REQUESTS => g.key() % ODD,
        100.. => g.key() % ODD / 8,
        _ => return detour_request(g.random(), node, number),
    };
    let random = g.random();
    if node == BANK || random.chance(0.9) {
        return request_about(random, node, key);
    }
    let (pair, twin) = (random.below(TWINS.len() as u64 + 1), random.below(2));
    let key = match TWINS.get(pair as usize) {
        Some(twins) => twins[twin as usize].to_owned(),
        None => format!("{0}{twin}{0}", "-".repeat(70)),
    };
    let payment = payment(5_000 + 2 * pair, LITTLE);
    Some(Request::Pay { key, payment })
}

/// A request of a detour: mostly about the keys of the workload, sometimes with a key of its own.
fn detour_request(random: &mut Random, node: NodeId, number: usize) -> Option<Request> {
    let key = match random.chance(0.3) {
        true => 100 + number as u64,
        false => random.below(3),
    };
    request_about(random, node, key)
}

fn request_about(random: &mut Random, node: NodeId, key: u64) -> Option<Request> {
    if node == BANK {
        return random
            .chance(0.3)
            .then(|| Request::Deposit(payment(key, MUCH)));
    }
    Some(match random.below(8) {
        0 | 1 => find(key),
        2 => pay(key, other(key, random.chance(0.5))),
        3 => pay(key, payment(key, MUCH)),
        _ => pay(key, payment(key, LITTLE)),
    })
}

/// The last check of a detour: the bank becomes unreachable while the service recovers, or soon afterward.
fn the_bank_fails_next(sim: &mut Sim) {
    let random = &mut sim.random();
    sim.run_for(Duration::ZERO);
    if random.chance(0.6) {
        // A restarted service has had no time to ask the bank again.
        return ask_without_the_bank(sim);
    }
    // A crash may have ended earlier calls, so ask again about all keys, and at the same time.
    let history = sim.history();
    let keys: BTreeSet<&String> = history
        .calls()
        .filter_map(|call| key_of(&call.request))
        .collect();
    let finds = keys
        .into_iter()
        .map(|key| Request::Find { key: key.clone() });
    all_are_answered_after(sim, finds, Duration::ZERO);
    let alike = [900, 901].map(|key| pay(key, payment(key, LITTLE)));
    let longest = *random.pick(&[50, 50, 6_000]);
    all_are_answered_after(sim, alike, ms(random.below(longest)));
    the_books_agree(sim);
    if random.chance(0.1) {
        let count = if random.chance(0.12) { 260 } else { 20 };
        many_payments_outlast_an_outage(sim, count);
    }
}

/// Many payments wait for the bank at the same time. Their accounts have enough money, so each must be charged once.
fn many_payments_outlast_an_outage(sim: &mut Sim, count: usize) {
    let before = charges(sim).len();
    let requests = (500..)
        .take(count)
        .map(|key| pay(key, payment(key, LITTLE)));
    all_are_answered_after(sim, requests, ms(30));
    let charged = charges(sim).len() - before;
    assert!(
        charged == count,
        "Expected the bank to carry out {count} charges, one for each payment that waited for it; it carried out {charged}."
    );
}

/// Sends these requests while the bank's answers are lost for this long. Each must be answered within two seconds after that.
fn all_are_answered_after(
    sim: &mut Sim,
    requests: impl IntoIterator<Item = Request>,
    outage: Duration,
) {
    if !outage.is_zero() {
        sim.cut(&[BANK], &[SERVICE]);
    }
    for request in requests {
        sim.request(SERVICE, request);
    }
    sim.run_for(outage);
    sim.mend();
    sim.run_for(secs(2));
    sim.await_answers();
}
