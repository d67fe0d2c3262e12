//! Requests that depend on earlier responses, and long ones.

use super::{broken, replay};
use crate::record::Verdict;
use crate::{Call, Context, Node, NodeId, Specification, ms, specification};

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

/// Ignores its requests.
#[derive(Debug)]
struct Silent;

impl Node for Silent {
    type Message = ();
    type Timer = ();
    type Request = Vec<u64>;
    type Response = ();

    fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Vec<u64>) {}

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

#[test]
fn a_long_request_is_shown_whole_only_if_the_specification_says_so() {
    let is_whole = |contract: Specification<Silent>| {
        let scenario = contract.scenario().ready(|sim| {
            assert!(
                sim.ask(NodeId::new(0), Vec::from_iter(100..120), ms(1))
                    .is_ok()
            );
        });
        broken(&scenario).operations[0].contains("119]")
    };
    assert!(!is_whole(specification(|_| Silent)));
    assert!(is_whole(specification(|_| Silent).long_calls_in_stories()));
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
