//! What runs may cost.

use super::nodes::{Bug, Copier, PRIMARY, Request};
use super::outcomes::{copier, value_is_everywhere};
use super::{broken, replay, verdict, verdict_of_seed};
use crate::record::Verdict;
use crate::suite::run::Ready;
use crate::{Call, Context, Faults, Node, NodeId, ms, scenario};

fn within(bug: Bug, messages: f64) -> Ready<Copier> {
    copier(bug)
        .operation_is_a("write")
        .messages_per_operation(messages)
        .ready(value_is_everywhere)
}

fn holding(bug: Bug) -> Ready<Copier> {
    copier(bug)
        .state_is_bounded_at([PRIMARY])
        .ready(value_is_everywhere)
}

#[test]
fn what_the_solution_takes_is_not_too_much() {
    assert_eq!(verdict(&within(Bug::None, 10.0)).0, Verdict::Passed);
    assert_eq!(verdict(&holding(Bug::None)).0, Verdict::Passed);
}

#[test]
fn too_many_messages_are_told_without_a_fault_if_none_is_needed() {
    let experiment = within(Bug::None, 2.0);
    let story = broken(&experiment);
    assert_eq!(story.promise, "nodes send no more messages than they need");
    assert_eq!(
        story.broken,
        "Expected at most 2 messages per answered write; the nodes sent 4.5\n\
         (the average of 1600 runs; in this one: 4 messages, 1 answered)"
    );
    assert_eq!(
        (story.faults.len(), story.operations.len()),
        (0, 1),
        "{story}"
    );
    match replay(&experiment, story.plan) {
        Verdict::Broken(again) => assert_eq!(
            again.broken,
            "Expected at most 2 messages per answered write; the nodes sent 4.0\n(in this run: 4 messages, 1 answered)"
        ),
        other => panic!("the plan gave {other}"),
    }
}

#[test]
fn too_many_messages_after_a_fault_are_told_with_that_fault() {
    let experiment = within(Bug::Impatient, 8.0);
    let story = broken(&experiment);
    assert_eq!(
        story.broken,
        "Expected at most 8 messages per answered write; the nodes sent 8.9\n\
         (the average of 1600 runs; in this one: 23 messages, 1 answered)"
    );
    assert_eq!(
        (story.faults.len(), story.operations.len()),
        (1, 1),
        "{story}"
    );
    // The right node exceeds the average in this run as well, for a reason: that alone breaks no budget.
    assert_eq!(replay(&experiment, story.plan), Verdict::Passed);
}

#[test]
fn messages_of_the_check_are_not_counted() {
    let experiment = copier(Bug::None)
        .faults(Faults::none())
        .messages_per_operation(4.0)
        .ready(|sim| {
            sim.run_for(ms(50));
            for value in 0..50 {
                // Each takes the place of the one before, which is never answered.
                sim.request(PRIMARY, Request::Write(value));
            }
            sim.run_for(ms(50));
        });
    assert_eq!(verdict(&experiment).0, Verdict::Passed);
}

#[test]
fn messages_per_operation_need_operations() {
    let script = scenario(Copier::with(Bug::None))
        .messages_per_operation(4.0)
        .ready(|_| {});
    match verdict(&script).0 {
        Verdict::SuiteFault(text) => assert!(text.contains("give it a workload"), "{text}"),
        other => panic!("it was {other}"),
    }
}

#[test]
fn a_state_that_grows_with_the_operations_is_told() {
    let experiment = holding(Bug::ForgetsNothing);
    let story = broken(&experiment);
    assert_eq!(
        story.promise,
        "what a node holds does not grow with the number of operations"
    );
    assert!(story.broken.starts_with("n0 holds "), "{}", story.broken);
    assert!(
        story.broken.contains("\nThe field `old` grows from "),
        "{story}"
    );
    assert_eq!(
        (story.faults.len(), story.operations.len()),
        (0, 1),
        "{story}"
    );
    for again in [
        verdict_of_seed(&experiment, 1),
        replay(&experiment, story.plan),
    ] {
        match again {
            Verdict::Broken(again) => assert_eq!(again.broken, story.broken),
            other => panic!("it gave {other}"),
        }
    }
}

#[test]
#[ignore = "slow: simulates long runs"]
fn a_node_that_only_fails_after_many_operations_is_told_as_failed() {
    match verdict(&holding(Bug::WearsOut)).0 {
        Verdict::Crashed(story) => assert_eq!(story.operations.len(), 150, "{story}"),
        other => panic!("it was {other}"),
    }
}

/// Keeps every call until it has a batch of this size.
#[derive(Debug)]
struct Batcher(usize, Vec<Call>);

impl Node for Batcher {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
        self.1.push(call);
        if self.1.len() == self.0 {
            self.1.clear();
        }
        ctx.reply(call, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

#[test]
fn the_capacity_of_an_emptied_list_is_not_growth() {
    let batches_of = |size| {
        scenario(move |_| Batcher(size, Vec::new()))
            .nodes(1)
            .workload(|w| {
                for _ in 0..w.size() {
                    w.ask(0, PRIMARY, ());
                }
            })
            .state_is_bounded_at([PRIMARY])
            .ready(|_| {})
    };
    assert_eq!(verdict(&batches_of(600)).0, Verdict::Passed);
    assert!(
        broken(&batches_of(usize::MAX))
            .promise
            .contains("does not grow")
    );
}

/// Keeps every read until the next write, which is `true`.
#[derive(Debug, Default)]
struct Hoarder(Vec<Call>);

impl Node for Hoarder {
    type Message = ();
    type Timer = ();
    type Request = bool;
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, is_write: bool) {
        self.0.push(call);
        self.0.retain(|_| !is_write);
        ctx.reply(call, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

#[test]
fn growth_that_a_mixed_workload_hides_shows_with_one_kind_of_request() {
    let mixed = || {
        scenario(|_| Hoarder::default())
            .nodes(1)
            .workload(|w| (0..w.size()).for_each(|number| w.ask(0, PRIMARY, number % 2 == 0)))
            .state_is_bounded_at([PRIMARY])
    };
    assert_eq!(verdict(&mixed().ready(|_| {})).0, Verdict::Passed);
    let story = broken(&mixed().also_for_each_kind_of_request().ready(|_| {}));
    assert!(story.broken.contains("all of them like `false`"), "{story}");
}
