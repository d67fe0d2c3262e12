//! Each of the three searches, by itself, against trying every order.

use std::cell::Cell;
use std::rc::Rc;

use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use super::allowance::{Allowance, with_cheap_explanations};
use super::best_first::BestFirst;
use super::just_in_time::AlongTime;
use super::problem::{Call, Problem};
use super::transitions::{Known, Object, OutOfSteps, Step, Steps, Transitions};
use super::{Outcome, wing_gong_lowe};
use crate::Time;
use crate::basics::pulse;

const VALUES: u32 = 3;
const READ: u32 = VALUES;
const SWAPS: u32 = READ + 1;
const OPERATIONS: u32 = SWAPS + VALUES * VALUES;
const DONE: u32 = VALUES;
const SWAPPED: u32 = VALUES + 1;
const NOT_SWAPPED: u32 = VALUES + 2;

/// A register of three values: writes, a read, and every compare-and-set.
struct SmallRegister;

impl Object for SmallRegister {
    fn step(&mut self, state: u32, operation: u32) -> Step {
        if operation < VALUES {
            return Step {
                state: operation,
                answer: DONE,
            };
        }
        if operation == READ {
            return Step {
                state,
                answer: state,
            };
        }
        let (expected, new) = ((operation - SWAPS) / VALUES, (operation - SWAPS) % VALUES);
        if state == expected {
            Step {
                state: new,
                answer: SWAPPED,
            }
        } else {
            Step {
                state,
                answer: NOT_SWAPPED,
            }
        }
    }
}

/// Whether one call comes before another by the rule that the module's documentation states.
fn precedes(calls: &[Call], earlier: usize, later: usize) -> bool {
    let Some(returned) = calls[earlier].returned else {
        return false;
    };
    let called = calls[later].called;
    returned < called
        || returned == called && earlier < later && calls[earlier].client == calls[later].client
}

fn every_order_fails(calls: &[Call], done: &mut Vec<bool>, state: u32) -> bool {
    if (0..calls.len()).all(|call| done[call] || calls[call].returned.is_none()) {
        return false;
    }
    for call in 0..calls.len() {
        if done[call] || (0..calls.len()).any(|other| !done[other] && precedes(calls, other, call))
        {
            continue;
        }
        let step = SmallRegister.step(state, calls[call].operation);
        if calls[call]
            .answer
            .is_some_and(|answer| answer != step.answer)
        {
            continue;
        }
        done[call] = true;
        let fails = every_order_fails(calls, done, step.state);
        done[call] = false;
        if !fails {
            return false;
        }
    }
    true
}

fn random_calls(
    random: &mut Xoshiro256PlusPlus,
    calls: usize,
    clients: usize,
    unknown: f64,
) -> Vec<Call> {
    let mut free = vec![0; clients];
    // Few moments for some histories, so that many things happen at the same one.
    let longest = *[1, 3, 9].get(random.random_range(0..3)).unwrap_or(&1);
    // A model need not say which calls only read or overwrite.
    let says = random.random_bool(0.7);
    let mut made: Vec<Call> = (0..calls)
        .map(|_| {
            let client = random.random_range(0..clients);
            let called = free[client] + random.random_range(0..=1);
            let returned = called + random.random_range(0..=longest);
            free[client] = returned;
            let operation = match random.random_range(0..4) {
                0 | 1 => READ,
                2 => random.random_range(0..VALUES),
                _ => random.random_range(SWAPS..OPERATIONS),
            };
            let answer = match operation {
                READ => random.random_range(0..VALUES),
                write if write < VALUES => DONE,
                _ => random.random_range(SWAPPED..=NOT_SWAPPED),
            };
            let is_unknown = random.random_bool(unknown);
            let answer = (!is_unknown && random.random_bool(0.9)).then_some(answer);
            let only_reads = operation == READ || answer == Some(NOT_SWAPPED);
            Call {
                client,
                called: Time::from_micros(called),
                returned: (!is_unknown).then_some(Time::from_micros(returned)),
                part: 0,
                operation,
                answer,
                only_reads: says && only_reads,
                overwrites: says && operation < VALUES,
            }
        })
        .collect();
    made.sort_by_key(|call| call.called);
    made
}

/// Runs a search to its end, and interrupts it wherever it can be.
fn in_turns(
    mut turn: impl FnMut(&mut Transitions<'_>, &mut Steps) -> Result<Option<Outcome>, OutOfSteps>,
) -> Outcome {
    let (mut known, mut steps) = (Known::default(), Steps::at_most(u64::MAX));
    loop {
        steps.begin_turn(1);
        let mut object = SmallRegister;
        let outcome = turn(&mut Transitions::new(&mut object, &mut known), &mut steps);
        if let Some(outcome) = outcome.expect("there is no limit") {
            return outcome;
        }
    }
}

/// Whether there is an order. The searches must agree on that, and on the return that no order gets past.
fn is_explained(calls: &[Call]) -> bool {
    let problem = Rc::new(Problem::new(calls.to_vec()));
    let mut search = AlongTime::new(Rc::clone(&problem), None);
    let breadth_first = in_turns(|transitions, steps| search.run(transitions, steps));
    let mut search = BestFirst::new(Rc::clone(&problem));
    let best_first = in_turns(|transitions, steps| search.run(transitions, steps));
    assert_eq!(best_first, breadth_first, "{calls:#?}");

    let depth_first = wing_gong_lowe::search(
        &problem,
        &mut Transitions::new(&mut SmallRegister, &mut Known::default()),
        &mut Steps::at_most(u64::MAX),
    );
    let is_explained = depth_first == wing_gong_lowe::Outcome::Explained;
    assert_eq!(is_explained, best_first == Outcome::Explained, "{calls:#?}");
    is_explained
}

#[test]
fn each_search_agrees_with_trying_every_order() {
    compare_with_trying_every_order(4_000);
}

#[test]
#[ignore = "slow: tries every order of many histories"]
fn each_search_agrees_with_trying_every_order_of_many_histories() {
    compare_with_trying_every_order(40_000);
}

fn compare_with_trying_every_order(histories: usize) {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let (mut explained, mut impossible) = (0, 0);
    for _ in 0..histories {
        let size = random.random_range(1..=7);
        let clients = random.random_range(1..=4);
        let calls = random_calls(&mut random, size, clients, 0.2);
        let fails = every_order_fails(&calls, &mut vec![false; size], 0);
        assert_eq!(is_explained(&calls), !fails, "{calls:#?}");
        explained += usize::from(!fails);
        impossible += usize::from(fails);
    }
    assert!(
        explained > histories / 4 && impossible > histories / 4,
        "{explained} explained, {impossible} impossible"
    );
}

#[test]
#[ignore = "slow: checks many long histories"]
fn the_searches_agree_on_longer_histories() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(2);
    let (mut explained, mut impossible) = (0, 0);
    for _ in 0..20_000 {
        let size = random.random_range(8..=16);
        let clients = random.random_range(2..=8);
        let calls = random_calls(&mut random, size, clients, 0.4);
        if is_explained(&calls) {
            explained += 1;
        } else {
            impossible += 1;
        }
    }
    assert!(
        explained > 3_000 && impossible > 3_000,
        "{explained} explained, {impossible} impossible"
    );
}

#[test]
fn equal_writes_that_end_at_one_moment_are_not_interchangeable() {
    let call = |client, (called, returned), operation, answer| Call {
        client,
        called: Time::from_micros(called),
        returned: Some(Time::from_micros(returned)),
        part: 0,
        operation,
        answer: Some(answer),
        only_reads: operation == READ,
        overwrites: operation < VALUES,
    };
    let swap_1_for_2 = SWAPS + VALUES + 2;
    // Only client 1's own write must come before its swap; the read says that the other one came after it.
    for first_writer in [0, 1] {
        let calls = [
            call(first_writer, (0, 5), 1, DONE),
            call(1 - first_writer, (0, 5), 1, DONE),
            call(1, (5, 6), swap_1_for_2, SWAPPED),
            call(2, (7, 8), READ, 1),
        ];
        assert!(is_explained(&calls));
    }
}

struct Sum;

impl Object for Sum {
    fn step(&mut self, state: u32, amount: u32) -> Step {
        Step {
            state: state + amount,
            answer: state + amount,
        }
    }
}

/// Many sets of these additions have the same sum, but none explains the only answer.
fn equal_sums() -> Rc<Problem> {
    let calls = (0..14).map(|amount| Call {
        client: amount as usize,
        called: Time::ZERO,
        returned: (amount == 0).then(|| Time::from_micros(1)),
        part: 0,
        operation: amount,
        answer: (amount == 0).then_some(1_000),
        only_reads: false,
        overwrites: false,
    });
    Rc::new(Problem::new(calls.collect()))
}

#[test]
fn a_verdict_with_many_comparisons_gives_signs_of_life_and_an_explanation_gives_up() {
    let signs = Rc::new(Cell::new(0));
    let counter = Rc::clone(&signs);
    pulse::listen(move || counter.set(counter.get() + 1));
    let (object, known) = (&mut Sum, &mut Known::default());
    let transitions = &mut Transitions::new(object, known);
    let verdict = AlongTime::new(equal_sums(), None).run(transitions, &mut Steps::at_most(100_000));
    assert_eq!(verdict, Ok(Some(Outcome::Stuck(0))));
    assert!(signs.get() > 0);

    let mut explain = |most| {
        let mut allowance = Allowance::new(most, 14, transitions);
        allowance.begin_hard_question();
        let mut search = AlongTime::new(equal_sums(), None);
        allowance.attempt(transitions, |transitions, steps| {
            search.run(transitions, steps)
        })
    };
    assert_eq!(explain(200_000), None);
    assert_eq!(with_cheap_explanations(|| explain(20_000_000)), None);
    assert_eq!(explain(20_000_000), Some(Outcome::Stuck(0)));
}
