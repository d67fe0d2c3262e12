//! A transaction takes effect whole or not at all.

use super::api::Step;
use super::basics::{N0, N1, ask, get, simulate, value};
use super::*;

#[test]
fn a_transaction_writes_only_if_its_expectation_holds() {
    simulate(9, |sim| {
        let write_if_y_is = |number, expected| {
            let write = Step::Put("x".into(), "a".into());
            let condition = Step::Expect("y".into(), expected);
            Request::Transaction((7, number), vec![write, condition])
        };

        let response = ask(sim, N0, write_if_y_is(1, Some("b".into())));
        assert_eq!(response, Response::Rejected);
        assert_eq!(ask(sim, N1, get()), Response::Value(None));

        ask(sim, N0, write_if_y_is(2, None));
        assert_eq!(ask(sim, N1, get()), value("a"));
    });
}
