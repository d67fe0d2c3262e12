//! A client's retry is executed only once.

use super::basics::{N0, N1, ask, simulate, value};
use super::*;

#[test]
fn a_retry_at_another_node_gets_the_saved_response() {
    simulate(3, |sim| {
        let increment = |number| Request::Increment((7, number), "x".into(), 1);
        assert_eq!(ask(sim, N0, increment(1)), value("1"));
        assert_eq!(ask(sim, N1, increment(1)), value("1"));

        assert_eq!(ask(sim, N0, increment(2)), value("2"));
        assert_eq!(ask(sim, N1, increment(1)), Response::Expired);
    });
}
