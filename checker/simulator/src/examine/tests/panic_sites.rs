//! What the story of a panic knows about the node. `tests/library` has the stack, because the nodes
//! here belong to the simulator's own crate.

use std::fmt;

use super::{SALT, panicked};
use crate::examine::{Experiment, Order, Which, examine};
use crate::record::{Story, Verdict};
use crate::{Call, Context, Node, NodeId, scenario};

/// Panics halfway through its first request.
struct Fragile {
    calls: u64,
    is_printable: bool,
}

impl fmt::Debug for Fragile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        assert!(self.is_printable || self.calls == 0, "in Debug");
        write!(f, "Fragile {{ calls: {} }}", self.calls)
    }
}

impl Node for Fragile {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = ();

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, (): ()) {
        self.calls += 1;
        panic!("in the callback");
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

fn fragile(is_printable: bool) -> impl Experiment {
    scenario(move |_| Fragile {
        calls: 0,
        is_printable,
    })
    .nodes(2)
    .workload(|workload| workload.ask(0, NodeId::new(1), ()))
    .ready(|_| ())
}

fn site(story: &Story) -> Option<(usize, String)> {
    let site = story.trace.as_ref()?.panic_site()?;
    Some((site.node, site.state.clone()))
}

#[test]
fn the_state_is_that_at_the_panic() {
    let story = panicked(&fragile(true));
    assert_eq!(site(&story), Some((1, "calls=1".to_owned())));
}

#[test]
fn a_state_that_cannot_be_printed_does_not_replace_the_panic() {
    let story = panicked(&fragile(false));
    assert_eq!(story.broken, "in the callback");
    assert_eq!(site(&story), Some((1, String::new())));
}

#[test]
fn the_record_of_a_submission_has_nothing_that_depends_on_the_build() {
    let order = Order {
        which: Which::All { seeds: None },
        salt: SALT,
        is_untrusted: true,
    };
    let (Verdict::Crashed(story), _) = examine(&fragile(true), &order, &mut |_| {}, None) else {
        panic!("the node should have panicked");
    };
    assert_eq!(site(&story), None);
}
