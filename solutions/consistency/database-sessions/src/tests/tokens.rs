//! A session never reads what is older than its token.

use simulator::secs;

use super::basics::{N0, N1, ask, simulate};
use super::*;

#[test]
fn a_node_that_is_behind_a_token_does_not_answer() {
    simulate(3, |sim| {
        sim.isolate(N1);
        let write = Request::SessionWrite("x".into(), Some("a".into()));
        let Response::Token(token) = ask(sim, N0, write) else {
            panic!("expected a token");
        };

        let read = Request::SessionRead("x".into(), token);
        assert!(sim.ask(N1, read, secs(1)).is_err());
    });
}
