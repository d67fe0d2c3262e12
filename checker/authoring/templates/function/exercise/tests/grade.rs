//! How __EXERCISE__ is graded. The suite calls only public functions and never looks at fields, so any
//! representation passes.

use __CRATE__::Received;
use __CRATE__::api::Number;
use simulator::{actual_state, cases, row, table};

/// The right acknowledgment, found in the simplest way: count up while the next message has arrived.
fn complete_up_to(arrived: &[Number]) -> Number {
    (1..).take_while(|number| arrived.contains(number)).last().unwrap_or(0)
}

/// The acknowledgment must be right after every arrival.
fn assert_acknowledged(arrived: &[Number]) {
    let mut received = Received::default();
    // A failure shows this table, with the changes in the `Debug` text of `received`.
    table(["arrives", "expected", "actual"]);
    actual_state!(received);

    for (index, &number) in arrived.iter().enumerate() {
        received.arrive(number);
        let so_far = &arrived[..=index];
        let (said, expected) = (received.acknowledgment(), complete_up_to(so_far));
        row(|| [number, expected, said].map(|cell| cell.to_string()));
        actual_state!(received);
        assert!(
            said == expected,
            "Expected the acknowledgment {expected} after {so_far:?} have arrived; it is {said}."
        );
    }
}

#[test]
fn messages_in_order_are_acknowledged_one_by_one() {
    cases(|_, size| (1..=size as Number).collect())
        .promise("messages that arrive in order are acknowledged one by one")
        .step_is_a("arrival")
        .steps(1, 12)
        .seeds(50)
        .check(assert_acknowledged);
}

#[test]
fn messages_after_a_gap_wait_until_it_is_filled() {
    cases(|random, size| {
        let mut numbers: Vec<Number> = (1..=size as Number).collect();
        random.shuffle(&mut numbers);
        numbers
    })
    .promise("messages after a gap are acknowledged as soon as the gap is filled, and not before")
    .step_is_a("arrival")
    .steps(1, 12)
    .check(assert_acknowledged);
}

#[test]
fn duplicates_count_once() {
    cases(|random, size| (0..size).map(|_| 1 + random.below(6)).collect())
        .promise("a message that arrives again changes nothing")
        .step_is_a("arrival")
        .steps(1, 16)
        .check(assert_acknowledged);
}
