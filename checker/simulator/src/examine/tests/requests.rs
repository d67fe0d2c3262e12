//! The settings that keep stories readable if requests are long, dependent, or made by the check.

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
    assert!(matches!(replay(&scenario, story.plan), Verdict::Broken(_)));
}

#[test]
fn the_simplest_failure_of_a_random_script_is_reported_on_request() {
    let script = || {
        specification(|_| Adder)
            .scenario()
            .workload(|_| {})
            .schedules(0)
    };
    let check = |sim: &mut crate::Simulation<Adder>| {
        for _ in 0..sim.random().within(1..20) {
            sim.reboot(NodeId::new(0));
            sim.run_for(ms(1));
        }
        panic!("wrong");
    };
    assert!(broken(&script().ready(check)).faults.len() > 1);
    assert_eq!(
        broken(&script().simplest_failure().ready(check))
            .faults
            .len(),
        1
    );
}

#[test]
fn a_crowded_diagram_keeps_the_column_of_the_called_node() {
    let scenario = specification(|_| Adder).nodes(9).scenario().ready(|sim| {
        sim.nodes().into_iter().for_each(|node| sim.reboot(node));
        assert_eq!(sim.ask(NodeId::new(8), 1, ms(1)), Ok(0));
    });
    let rows = formats::diagram::draw(&broken(&scenario).trace.unwrap());
    assert!(rows[0].contains("n8"), "{rows:#?}");
    assert!(rows.concat().contains("lack of room"), "{rows:#?}");
}
