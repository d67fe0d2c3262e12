//! Strings that many clients append to. Every order of the appends leaves another state, so there is no end to a
//! search that guesses wrong, and the answers are long.

use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use simulator::history::{
    CallOutcome, CallRecord, DEFAULT_STEPS, History, LinearizabilityError, Meaning, Model,
    SequentialError, Violation,
};
use simulator::{NodeId, Time};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Operation {
    Get(usize),
    Put(usize, String),
    Append(usize, String),
}

use Operation::{Append, Get, Put};

/// A model as one first writes it: it does not say which operations only read or overwrite.
struct Strings;

impl Model for Strings {
    type Operation = Operation;
    type Answer = String;
    type State = String;
    type Key = usize;

    fn key(&self, (Get(key) | Put(key, _) | Append(key, _)): &Operation) -> usize {
        *key
    }

    fn start(&self, _: &usize) -> String {
        String::new()
    }

    fn step(&self, value: &String, operation: &Operation) -> (String, String) {
        match operation {
            Get(_) => (value.clone(), value.clone()),
            Put(_, new) => (String::new(), new.clone()),
            Append(_, more) => (String::new(), value.clone() + more),
        }
    }
}

type Call = CallRecord<Operation, String>;

fn call(client: usize, (called, at): (u64, u64), request: Operation, response: &str) -> Call {
    CallRecord {
        client,
        node: NodeId::new(0),
        request,
        called: Time::from_micros(called * 1_000),
        outcome: CallOutcome::Answered {
            response: response.to_owned(),
            at: Time::from_micros(at * 1_000),
        },
    }
}

/// What a store answered to 50 clients on 10 keys. One call in ten is slow, and takes effect at any moment of that time.
fn fifty_clients(seed: u64) -> Vec<Call> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut made = Vec::new();
    for client in 0..50 {
        let mut called = random.random_range(0..500);
        for number in 0..20 {
            let longest = if random.random_bool(0.1) { 5_000 } else { 200 };
            let at = called + random.random_range(1..longest);
            let (key, text) = (random.random_range(0..10), format!("[{client}.{number}]"));
            let request = match random.random_range(0..20) {
                0 => Put(key, text),
                1..10 => Append(key, text),
                _ => Get(key),
            };
            made.push((
                random.random_range(called..at),
                client,
                (called, at),
                request,
            ));
            called = at + 1;
        }
    }
    made.sort_by_key(|&(effective, ..)| effective);
    let mut values = vec![String::new(); 10];
    let calls = made.into_iter().map(|(_, client, times, request)| {
        let value = &mut values[Strings.key(&request)];
        let (answer, next) = Strings.step(value, &request);
        *value = next;
        call(client, times, request, &answer)
    });
    calls.collect()
}

/// Appends that all overlap, each by a client of its own, and then a read that misses them. It takes every order of
/// them to prove it wrong.
fn lost_appends(key: usize, appends: usize) -> Vec<Call> {
    let append = |number| {
        call(
            100 * key + number,
            (0, 1),
            Append(key, format!("[{number}]")),
            "",
        )
    };
    let read = call(100 * key, (2, 3), Get(key), "");
    (0..appends).map(append).chain([read]).collect()
}

/// Keys that no limit suffices for, and among them one that is wrong after some turns.
fn one_easy_key(keys: usize, easy: usize, appends: usize) -> Vec<Call> {
    let of_key = |key| lost_appends(key, if key == easy { appends } else { 14 });
    (0..keys).flat_map(of_key).collect()
}

fn decide(calls: &[Call], steps: u64) -> Result<u64, LinearizabilityError> {
    History::new(calls.to_vec())
        .translate(
            |request| Some(request.clone()),
            |_, answer| Meaning::Answered(answer.clone()),
        )
        .linearizable_within(steps, Strings)
}

#[track_caller]
fn violation(calls: &[Call], steps: u64) -> Violation {
    match decide(calls, steps) {
        Err(LinearizabilityError::Violated(violation)) => violation,
        other => panic!("an answer is wrong, yet {other:?}"),
    }
}

#[test]
fn a_right_history_of_fifty_clients_takes_few_steps() {
    for seed in 0..3 {
        let steps = decide(&fifty_clients(seed), DEFAULT_STEPS);
        assert!(matches!(steps, Ok(..100_000)), "seed {seed}: {steps:?}");
    }
}

#[test]
fn a_wrong_answer_among_fifty_clients_is_found_and_shown() {
    for key in [0, 4, 9] {
        let mut calls = fifty_clients(key as u64);
        let mut reads = calls.iter_mut().filter(|call| call.request == Get(key));
        if let Some(CallOutcome::Answered { response, .. }) =
            reads.nth(8).map(|call| &mut call.outcome)
        {
            response.push_str("[wrong]");
        }
        let violation = violation(&calls, DEFAULT_STEPS);
        let steps = (violation.steps(), violation.explanation_steps());
        assert!(
            steps.0 < 100_000 && steps.1 < 250_000,
            "key {key}: {steps:?}"
        );
        let text = violation.to_string();
        assert!(text.contains("[wrong]"), "{text}");
        assert!(
            text.lines().count() <= 9 && text.lines().all(|line| line.chars().count() <= 80),
            "{text}"
        );
    }
}

#[test]
fn hard_keys_do_not_hold_up_a_wrong_one_wherever_it_is() {
    let alone = violation(&lost_appends(0, 6), DEFAULT_STEPS).steps();
    for easy in [0, 2, 4] {
        let violation = violation(&one_easy_key(5, easy, 6), DEFAULT_STEPS);
        assert!(
            violation
                .to_string()
                .contains(&format!("about key {easy} ")),
            "{violation}"
        );
        assert!(
            violation.steps() <= 6 * alone,
            "{} against {alone}",
            violation.steps()
        );
    }
}

#[test]
fn each_of_many_hard_keys_costs_one_short_turn() {
    let steps = violation(&one_easy_key(50, 49, 2), DEFAULT_STEPS).steps();
    assert!(steps < 50 * 2_500, "{steps}");
}

#[test]
fn the_first_key_that_is_not_decided_is_named() {
    let mut calls = vec![call(0, (0, 1), Get(0), "")];
    calls.extend([1, 2].into_iter().flat_map(|key| lost_appends(key, 14)));
    let error = decide(&calls, 5_000).unwrap_err().to_string();
    assert!(
        error.contains("15 calls about key 1\nwere too many for 5000 steps"),
        "{error}"
    );
}

/// One client appends 40 words, and another reads them all but one.
fn one_word_lost(lost: u64) -> Vec<Call> {
    let word = |number| format!("word{number} ");
    let append = |number| call(0, (2 * number, 2 * number + 1), Append(0, word(number)), "");
    let read: String = (0..40).filter(|&number| number != lost).map(word).collect();
    (0..40)
        .map(append)
        .chain([call(1, (90, 91), Get(0), &read)])
        .collect()
}

#[test]
fn a_long_answer_is_shown_where_it_is_wrong_with_the_call_that_it_misses() {
    let violation = violation(&one_word_lost(17), DEFAULT_STEPS);
    assert_eq!(
        violation.to_string(),
        "\
No order of these 41 calls explains their answers:
    … 36 more …
    34 ms – 35 ms  client 0 → n0  Append(0, \"word17 \") → \"\"
    36 ms – 37 ms  client 0 → n0  Append(0, \"word18 \") → \"\"
    76 ms – 77 ms  client 0 → n0  Append(0, \"word38 \") → \"\"
    78 ms – 79 ms  client 0 → n0  Append(0, \"word39 \") → \"\"
  ✗ 90 ms – 91 ms  client 1 → n0  Get(0) → …ord15 word16 word18 word19 word20 w…
Expected …word15 word16 word17 word18 word19 word20 word21 word22 …,
but got  …word15 word16 word18 word19 word20 word21 word22 word23 …"
    );
    assert!(
        violation.explanation_steps() < 50_000,
        "{}",
        violation.explanation_steps()
    );
    for lost in [0, 39] {
        let text = self::violation(&one_word_lost(lost), DEFAULT_STEPS).to_string();
        let has = |start: &str, part: &str| {
            text.lines()
                .any(|line| line.starts_with(start) && line.contains(part))
        };
        assert!(has("Expected", &format!("word{lost} ")), "{text}");
        assert!(has("  ", &format!("Append(0, \"word{lost} \")")), "{text}");
    }
}

#[test]
fn the_callers_limit_also_bounds_the_explanation() {
    for limit in [200, 1_000] {
        let violation = violation(&one_word_lost(17), limit);
        assert!(
            violation.explanation_steps() <= limit,
            "{}",
            violation.explanation_steps()
        );
        assert_eq!(violation.unexplained(), 40);
    }
}

#[test]
fn an_explanation_without_steps_keeps_the_open_calls_whose_answers_the_verdict_needed() {
    // The read is right if the append went first. It is the append's answer, which arrives later, that is wrong.
    let calls = [
        call(0, (0, 9), Append(0, "a".to_owned()), "?"),
        call(1, (1, 2), Get(0), "a"),
    ];
    assert_eq!(violation(&calls, DEFAULT_STEPS).unexplained(), 0);
    let barely = (1..).find_map(|limit| match decide(&calls, limit) {
        Err(LinearizabilityError::Violated(violation)) => Some(violation),
        _ => None,
    });
    assert_eq!(barely.expect("a limit suffices").enough(), [0, 1]);
}

#[test]
fn hard_keys_do_not_hold_up_one_that_is_not_sequentially_consistent() {
    for easy in [0, 1, 2] {
        let history = History::new(one_easy_key(3, easy, 2));
        let translated = history.translate(
            |request| Some(request.clone()),
            |_, answer| Meaning::Answered(answer.clone()),
        );
        let Err(SequentialError::Violated(violation)) =
            translated.sequential_within(20_000, Strings)
        else {
            panic!("a client does not read its own append to key {easy}");
        };
        let request = |&place: &usize| history.calls().nth(place).map(|call| call.request.clone());
        let shown: Vec<_> = violation.enough().iter().filter_map(request).collect();
        assert_eq!(shown, [Append(easy, "[0]".to_owned()), Get(easy)]);
        assert!(violation.explanation_steps() <= 20_000);
    }
}
