//! Requests that depend on earlier responses.

use super::{broken, replay};
use crate::record::Verdict;
use crate::{Call, Context, Node, NodeId, specification};

/// Responds with the request plus 10.
#[derive(Debug)]
struct Adder;

impl Node for Adder {
    type Message = ();
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, number: u64) {
        ctx.reply(call, number + 10);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

#[test]
fn adapted_requests_are_shrunk_shown_and_replayed() {
    let scenario = specification(|_| Adder)
        .before_sending(|_, earlier| earlier.last()?.1.copied())
        .scenario()
        .workload(|w| (0..9).for_each(|_| w.ask(0, NodeId::new(0), 1)))
        .ready(|sim| assert!(sim.calls().all(|(_, request, _)| *request < 20)));

    let story = broken(&scenario);
    let requests = story
        .operations
        .iter()
        .filter_map(|it| it.split('`').nth(1));
    assert_eq!(Vec::from_iter(requests), ["1", "11", "21"]);
    assert!(matches!(
        replay(&scenario, story.plan.unwrap()),
        Verdict::Broken(_)
    ));
}
