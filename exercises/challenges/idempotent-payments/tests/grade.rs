//! How idempotent-payments is graded. The suite sees only the requests of clients to the service and the bank, and the
//! answers. It never sees a message between the two nodes, so any design that keeps the promises passes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use idempotent_payments::Payments;
use idempotent_payments::api::{BANK, Bank, Machine, Payment, Request, Response, SERVICE};
use simulator::trace::SCRIPT;
use simulator::{
    Detours, Faults, NodeId, Random, Scenario, Simulation, Workload, in_words, ms, scenario, secs,
};

type Sim = Simulation<Machine<Payments>>;

fn payments() -> Scenario<Machine<Payments>> {
    scenario(Machine::new)
        .names(&["service", "bank"])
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
fn was_told(sim: &Sim, like: impl Fn(&Response) -> bool) -> bool {
    let history = sim.history();
    history.answered().any(|(_, response, _)| like(response))
}

fn is_paid(response: &Response) -> bool {
    matches!(response, Response::Paid(_))
}

/// Every call must have been answered. This is for scenarios in which the service does not crash.
fn all_answered(sim: &Sim) {
    for call in sim.history().calls() {
        assert!(
            call.outcome.response().is_some(),
            "Expected the service to answer {:?}, sent at {}; it did not answer in time.",
            call.request,
            call.called
        );
    }
}

/// The outcome of each payment that a client requested, after all faults have ended.
fn outcomes(sim: &mut Sim) -> BTreeMap<String, Response> {
    sim.heal();
    let history = sim.history();
    let keys: BTreeSet<String> = history
        .calls()
        .filter_map(|call| match &call.request {
            Request::Pay { key, .. } => Some(key.clone()),
            _ => None,
        })
        .collect();
    let mut outcomes = BTreeMap::new();
    for key in keys {
        let request = Request::Find { key: key.clone() };
        match sim.ask(SERVICE, request, secs(2)) {
            Ok(outcome) => outcomes.insert(key, outcome),
            Err(_) => panic!(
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
        Ok(other) => {
            panic!("Expected the bank to answer Statement with its charges; it answered {other:?}.")
        }
        Err(_) => {
            panic!("Expected the bank to answer Statement with its charges; it did not answer.")
        }
    }
}

/// The answers to clients, the outcomes of the payments and the charges of the bank must agree.
fn the_books_agree(sim: &mut Sim) {
    let outcomes = outcomes(sim);
    let charges = charges(sim);
    let paid = |payment: Payment| {
        let is_paid =
            move |(_, outcome): &(&String, &Response)| **outcome == Response::Paid(payment);
        outcomes.iter().filter(is_paid).map(|(key, _)| key)
    };
    let told = outcomes.values().filter_map(|outcome| match outcome {
        Response::Paid(payment) => Some(*payment),
        _ => None,
    });
    let payments: BTreeSet<Payment> = told.chain(charges.iter().copied()).collect();
    for payment in payments {
        let charged = charges.iter().filter(|charge| **charge == payment).count();
        let keys: Vec<&String> = paid(payment).collect();
        assert!(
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
    for (key, outcome) in &outcomes {
        answers_match_the_outcome(sim, key, outcome);
    }
}

/// All answers for this key must match the outcome of its payment.
fn answers_match_the_outcome(sim: &Sim, key: &str, outcome: &Response) {
    let history = sim.history();
    // The payment that the key belongs to, if the service knows one.
    let became = match outcome {
        Response::Paid(payment) | Response::Declined(payment) => Some(*payment),
        _ => None,
    };
    // When a client first got an answer that shows that the service had begun the payment.
    let mut known_since = None;
    for (call, response, at) in history.answered() {
        let fits = match &call.request {
            Request::Pay { key: of, payment } if of == key => match response {
                Response::KeyTaken => became.is_some_and(|became| became != *payment),
                _ => response == outcome && became == Some(*payment),
            },
            Request::Find { key: of } if of == key => match response {
                Response::NotSeen => known_since.is_none_or(|since| call.called <= since),
                _ => response == outcome,
            },
            _ => continue,
        };
        let request = &call.request;
        let expected = match (request, became) {
            (Request::Pay { payment, .. }, Some(became)) if became != *payment => {
                &Response::KeyTaken
            }
            _ => outcome,
        };
        match became {
            Some(_) => assert!(
                fits,
                "Expected the service to answer {request:?} with {expected:?}, because it answers Find for {key:?} with \
                 {outcome:?} at the end; at {at}, it answered {response:?}."
            ),
            None => assert!(
                fits,
                "Expected the service to know the outcome for {key:?} at the end, because it answered {request:?} with \
                 {response:?} at {at}; it answers Find with {outcome:?}."
            ),
        }
        if *response != Response::NotSeen {
            known_since = Some(known_since.map_or(at, |since: simulator::Time| since.min(at)));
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

/// After a client has been told the outcome of a payment, every request with its key must be answered at once.
fn known_outcomes_are_answered_at_once(sim: &Sim) {
    let history = sim.history();
    let mut told = BTreeMap::new();
    for (call, response, at) in history.answered() {
        if matches!(response, Response::Paid(_) | Response::Declined(_)) {
            let first = told.entry(key_of(&call.request)).or_insert(at);
            *first = at.min(*first);
        }
    }
    for (call, response, at) in history.answered() {
        let Some(told) = told.get(&key_of(&call.request)) else {
            continue;
        };
        assert!(
            call.called <= *told || at - call.called <= AT_ONCE,
            "Expected the service to answer {:?}, sent at {}, within {}, because it told a client the outcome at {told}; it \
             answered {response:?} at {at}.",
            call.request,
            call.called,
            in_words(AT_ONCE),
        );
    }
}

#[test]
fn every_payment_is_answered() {
    payments()
        .promise("on a working network, every payment is answered, and Find returns its outcome")
        .workload(few_keys(2, 3, 0.1))
        .operations(1, 16)
        .many_operations(300)
        .seeds(150)
        .witness("a payment was made", |sim| was_told(sim, is_paid))
        .check(|sim| {
            all_answered(sim);
            the_books_agree(sim);
        });
}

#[test]
fn retries_over_an_unreliable_network_never_charge_twice() {
    payments()
        .promise(
            "a payment is made only once, even if several clients request it repeatedly and at the same time",
        )
        .workload(few_keys(3, 2, 0.0))
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.2)
                .delay(ms(1)..ms(80)),
        )
        .operations(1, 8)
        .witness("a payment was made", |sim| was_told(sim, is_paid))
        .detours(
            Detours::new(bad_network(), waiting_calls_are_answered)
                .promise("a payment is made only once, and every call is answered within two seconds after the last fault")
                .requests(any_request)
                .runs(200),
        )
        .check(|sim| {
            all_answered(sim);
            the_books_agree(sim);
        });
}

#[test]
fn a_key_reused_for_another_payment_is_rejected() {
    payments()
        .promise("a request that uses a key for a different payment is answered with KeyTaken, and nothing is charged for it")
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
        .faults(
            Faults::none()
                .loss(0.1)
                .delay(ms(1)..ms(40))
                .crashes_of(1, [SERVICE])
                .down_for(ms(1)..ms(20))
                .lose_unsynced(),
        )
        .operations(2, 6)
        .witness("a client was told that the key is taken", |sim| {
            was_told(sim, |response| *response == Response::KeyTaken)
        })
        .check(the_books_agree);
}

#[test]
fn a_declined_payment_stays_declined() {
    payments()
        .promise(
            "a payment that the bank has declined is never made, even if the account has enough money now",
        )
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
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.1)
                .delay(ms(1)..ms(40))
                .crashes_of(1, [SERVICE])
                .down_for(ms(1)..ms(20))
                .lose_unsynced(),
        )
        .operations(2, 5)
        .witness("a payment was declined", |sim| {
            was_told(sim, |response| matches!(response, Response::Declined(_)))
        })
        .check(the_books_agree);
}

#[test]
fn a_crash_neither_loses_nor_repeats_a_charge() {
    payments()
        .promise("whenever the service crashes, a payment is charged at most once, and the service finds out its outcome")
        .workload(few_keys(2, 2, 0.05))
        .faults(
            Faults::none()
                .crashes_of(2, [SERVICE])
                .down_for(ms(1)..ms(30))
                .lose_unsynced()
                .delay(ms(1)..ms(60)),
        )
        .operations(1, 8)
        .witness("a payment was made", |sim| was_told(sim, is_paid))
        .check(the_books_agree);
}

#[test]
fn known_outcomes_are_returned_even_if_the_bank_is_unreachable() {
    payments()
        .promise("once a client has been told an outcome, the service repeats it without the bank, even after a crash")
        .workload(|w| {
            let first = *w.random().pick(&[0, ODD]);
            let amount = *w.random().pick(&[LITTLE, LITTLE, MUCH]);
            for number in 0..w.size() as u64 {
                let key = first + w.random().below(1 + number / 2);
                let client = w.random().below(2) as usize;
                w.ask(client, SERVICE, pay(key, payment(key, amount)));
            }
        })
        .faults(
            Faults::none()
                .crashes_of(1, [SERVICE])
                .down_for(ms(1)..ms(20))
                .lose_unsynced()
                .partitions(1)
                .partition_for(ms(100)..ms(400)),
        )
        .operations(2, 6)
        .many_operations(30)
        .spacing(ms(30))
        // Some bugs show only with two faults, one of them at a sync.
        .schedules(6_000)
        .witness("a client was told the outcome of a payment", |sim| {
            was_told(sim, |response| {
                matches!(response, Response::Paid(_) | Response::Declined(_))
            })
        })
        .check(|sim| {
            known_outcomes_are_answered_at_once(sim);
            sim.heal();
            let told: Vec<(Request, Response)> = sim
                .history()
                .answered()
                .map(|(call, response, _)| (call.request.clone(), response.clone()))
                .collect();
            // The service must never forget a key. But if a service is never idle, simulating a long time is slow. So a few
            // runs wait for more than a day, some for more than a minute, and the rest not at all.
            sim.run_for(secs(match told.len() {
                1 => 100,
                0..=6 => 0,
                _ => 100_000,
            }));
            sim.partition(&[SERVICE], &[BANK]);
            for crashes in 0..2 {
                if crashes > 0 {
                    sim.crash_losing_unsynced(SERVICE);
                    sim.restart(SERVICE);
                }
                let when = ["", ", after a restart"][crashes];
                for (request, response) in &told {
                    let Request::Pay { key, payment } = request else {
                        continue;
                    };
                    let mistake = Payment {
                        amount: payment.amount + 1,
                        ..*payment
                    };
                    let asked = [
                        (request.clone(), response.clone()),
                        (Request::Find { key: key.clone() }, response.clone()),
                        (
                            Request::Pay {
                                key: key.clone(),
                                payment: mistake,
                            },
                            Response::KeyTaken,
                        ),
                    ];
                    for (request, expected) in asked {
                        let answer = sim.ask(SERVICE, request.clone(), secs(1));
                        assert!(
                            answer.as_ref() == Ok(&expected),
                            "Expected the service to answer {request:?} with {expected:?} while the bank is \
                             unreachable{when}; it {}.",
                            match &answer {
                                Ok(answer) => format!("answered {answer:?}"),
                                Err(_) => "did not answer".to_owned(),
                            }
                        );
                    }
                }
            }
            known_outcomes_are_answered_at_once(sim);
            the_books_agree(sim);
        });
}

#[test]
fn waiting_clients_are_answered_soon_after_a_bank_outage() {
    payments()
        .promise("once the bank is reachable again, every waiting client is answered within two seconds")
        .workload(few_keys(2, 3, 0.0))
        .operations(1, 4)
        .seeds(60)
        .witness("a payment was made", |sim| was_told(sim, is_paid))
        .check(|sim| {
            // This makes the outages of each run differ in length.
            let more = sim.now().as_micros() % 5_000;
            let outages = [(4_000, false), (300, true), (2_000, false), (20, false)];
            for (key, (outage, crashes)) in (100..).zip(outages) {
                sim.partition(&[SERVICE], &[BANK]);
                let mut waiting = sim.request(SERVICE, pay(key, payment(key, LITTLE)));
                if crashes {
                    sim.run_for(ms(10));
                    sim.crash(SERVICE);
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
                assert!(
                    sim.run_until(is_answered, secs(2).saturating_sub(sim.now() - over)).is_ok(),
                    "Expected the service to answer the call for {:?} within 2 s after a bank outage of {}; it did not \
                     answer.",
                    name(key),
                    in_words(ms(outage + more)),
                );
            }
            the_books_agree(sim);
        });
}

#[test]
fn payments_happen_once_whatever_goes_wrong() {
    payments()
        .promise("whatever goes wrong, the bank charges at most once per key, and clients are told what it did")
        .workload(few_keys(3, 3, 0.1))
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.1)
                .delay(ms(1)..ms(80))
                .partitions(1)
                .one_way_partitions(1)
                .crashes_of(2, [SERVICE])
                .lose_unsynced()
                .pauses(1),
        )
        .operations(1, 10)
        .witness("a payment was made", |sim| was_told(sim, is_paid))
        .detours(
            Detours::new(bad_network().crashes_of(1, [SERVICE]).lose_unsynced().pauses(1), last_check)
                .requests(any_request)
                .runs(300)
                .many_operations(140),
        )
        .check(the_books_agree);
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

/// A request of a detour: mostly about the keys of the workload, sometimes with a key of its own.
fn any_request(random: &mut Random, node: NodeId, number: usize) -> Option<Request> {
    let key = match random.chance(0.3) {
        true => 100 + number as u64,
        false => random.below(3),
    };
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

/// The last check of detours without crashes, in which every call must be answered.
fn waiting_calls_are_answered(sim: &mut Sim) {
    let since = sim.now();
    sim.run_for(secs(2));
    // The clients of the workload may have given up during a long fault.
    for call in sim.history().calls().filter(|call| call.client >= SCRIPT) {
        assert!(
            call.outcome.response().is_some(),
            "Expected the service to answer {:?}, sent at {}, within 2 s after all faults ended at {since}; it did not.",
            call.request,
            call.called
        );
    }
    wait_for_all_clients(sim);
    the_books_agree(sim);
}

fn last_check(sim: &mut Sim) {
    let random = &mut sim.random();
    sim.run_for(Duration::ZERO);
    if random.chance(0.6) {
        return told_outcomes_need_no_bank(sim);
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
    all_are_answered_after(sim, finds.collect(), Duration::ZERO);
    let long = |middle| format!("{0}{middle}{0}", "-".repeat(70));
    let twins = match random.chance(0.06) {
        true => ["1", "2"].map(long),
        false => random.pick(&TWINS).map(str::to_owned),
    };
    let pay_alike = |key| Request::Pay {
        key,
        payment: payment(5_000, LITTLE),
    };
    let longest = *random.pick(&[50, 50, 6_000]);
    all_are_answered_after(
        sim,
        twins.map(pay_alike).to_vec(),
        ms(random.below(longest)),
    );
    the_books_agree(sim);
    if random.chance(0.1) {
        let count = if random.chance(0.12) { 260 } else { 20 };
        many_payments_outlast_an_outage(sim, count);
    }
}

/// Cuts the bank off before a restarted service can ask it again.
fn told_outcomes_need_no_bank(sim: &mut Sim) {
    sim.partition(&[SERVICE], &[BANK]);
    let history = sim.history();
    let told = history.answered().filter_map(|(call, response, _)| {
        let is_outcome = matches!(response, Response::Paid(_) | Response::Declined(_));
        Some((key_of(&call.request).filter(|_| is_outcome)?, response))
    });
    for (key, response) in told.collect::<BTreeMap<_, _>>() {
        let request = Request::Find { key: key.clone() };
        let answer = sim.ask(SERVICE, request.clone(), ms(50));
        assert!(
            answer.as_ref() == Ok(response),
            "Expected the service to answer {request:?} with {response:?} within 50 ms and without the bank, because a client \
             was told so before; {}.",
            answer.map_or("it did not answer".to_owned(), |it| format!(
                "it answered {it:?}"
            ))
        );
    }
}

/// Many payments wait for the bank at the same time. Their accounts have enough money, so each must be charged once.
fn many_payments_outlast_an_outage(sim: &mut Sim, count: usize) {
    let before = charges(sim).len();
    let requests = (500..)
        .take(count)
        .map(|key| pay(key, payment(key, LITTLE)));
    all_are_answered_after(sim, requests.collect(), ms(30));
    let charged = charges(sim).len() - before;
    assert!(
        charged == count,
        "Expected the bank to carry out {count} charges, one for each payment that waited for it; it carried out {charged}."
    );
}

/// Sends these requests while the bank's answers are lost for this long. Each must be answered within two seconds after that.
fn all_are_answered_after(sim: &mut Sim, requests: Vec<Request>, outage: Duration) {
    if !outage.is_zero() {
        sim.cut(&[BANK], &[SERVICE]);
    }
    let calls: Vec<_> = requests
        .iter()
        .map(|request| sim.request(SERVICE, request.clone()))
        .collect();
    sim.run_for(outage);
    sim.mend();
    let since = sim.now();
    sim.run_for(secs(2));
    for (call, request) in calls.into_iter().zip(requests) {
        assert!(
            sim.response(call).is_some(),
            "Expected the service to answer {request:?} within 2 s after all faults ended at {since}; it did not."
        );
    }
    wait_for_all_clients(sim);
}

/// Lets time pass for as long as clients that got a late answer go on with their next calls.
fn wait_for_all_clients(sim: &mut Sim) {
    while sim
        .history()
        .calls()
        .any(|call| sim.now() < call.called + secs(2))
    {
        sim.run_for(secs(2));
    }
}
