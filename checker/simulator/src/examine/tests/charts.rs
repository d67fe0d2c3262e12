//! Runs that are told as a chart.

use super::{SALT, broken, replay, verdict};
use crate::examine::{Experiment, Order, Which, trace};
use crate::record::Verdict;
use crate::{Call, Chart, Context, Faults, Node, NodeId, Simulation, Time, ms, scenario};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);
const CALLS: u64 = 2_000;

/// Passes each request on, and counts those that reach it. A request for `true` makes it panic.
#[derive(Debug, Default)]
struct Relay {
    heard: u64,
}

impl Node for Relay {
    type Message = ();
    type Timer = ();
    type Request = bool;
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, panics: bool) {
        assert!(!panics, "asked to");
        ctx.broadcast(());
        ctx.reply(call, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {
        self.heard += 1;
    }
}

/// Makes many calls over a lossy network, charts them, and ends with `check`.
fn loaded(check: fn(&mut Simulation<Relay>)) -> impl Experiment {
    let lossy = scenario(|_| Relay::default()).faults(Faults::none().loss(0.2));
    lossy.nodes(2).schedules(0).seeds(4).ready(move |sim| {
        sim.pause(N1);
        for call in 0..CALLS {
            if call == 100 {
                sim.resume(N1);
            }
            sim.request(N0, false);
            sim.run_for(ms(1));
        }
        sim.run_for(ms(100));
        let offered = Vec::from_iter(sim.history().calls().map(|call| call.called));
        sim.chart(Chart::new(ms(1_000), sim.now()).rate("offered", "calls/s", offered));
        check(sim);
    })
}

fn nothing_is_lost(sim: &mut Simulation<Relay>) {
    assert_eq!(sim.node(N1).map(|node| node.heard), Some(CALLS));
}

#[test]
fn a_failure_is_its_chart_and_is_not_shrunk() {
    let experiment = loaded(nothing_is_lost);
    let (Verdict::Broken(story), effort) = verdict(&experiment) else {
        panic!("messages are lost");
    };
    assert_eq!(effort.shrinks, 1);
    assert_eq!(story.chart().unwrap().series[0].values, [1_000, 1_000]);
    let lost = format!("{} messages are lost", story.plan.faults.len());
    assert_eq!(story.faults, ["n1 is paused from 0 to 100 ms", &lost]);
    assert_eq!(story.operations, [""; 0]);
    assert!(story.to_string().contains("offered ┤███"), "{story}");
    assert!(serde_json::to_string(&story.trace).unwrap().len() < 1_000);
    let Verdict::Broken(again) = replay(&experiment, story.plan) else {
        panic!("the plan fails, too");
    };
    assert_eq!(again.trace, story.trace);
}

#[test]
fn random_faults_are_left_out_if_the_load_is_enough() {
    let story = broken(&loaded(|sim| assert_eq!(sim.now(), Time::ZERO)));
    assert_eq!((story.plan.faults.len(), story.faults.len()), (0, 1));
}

#[test]
fn a_passing_run_has_its_chart() {
    let order = Order {
        which: Which::Seed(1),
        salt: SALT,
        is_untrusted: false,
    };
    let trace = trace(&loaded(|_| {}), &order).unwrap();
    assert!(trace.chart.is_some() && trace.violation.is_none() && trace.calls.is_empty());
}

#[test]
fn a_panic_of_a_node_is_told_event_by_event() {
    let experiment = loaded(|sim| assert!(sim.ask(N0, true, ms(1)).is_ok()));
    let Verdict::Crashed(story) = verdict(&experiment).0 else {
        panic!("the node panics");
    };
    assert_eq!(story.chart(), None);
}

#[test]
fn a_class_sees_that_the_promise_is_broken() {
    let verdict = crate::basics::cut::verdict(verdict(&loaded(nothing_is_lost)).0);
    assert!(
        matches!(verdict, Verdict::Broken(story) if story.trace.as_ref().unwrap().violation.is_some())
    );
}

#[test]
fn the_analysis_traces_the_blamed_call_however_late_it_is() {
    let experiment = loaded(|sim| {
        let history = sim.history();
        let blame = crate::Blame::wrong_answer(history.calls().nth(1_200).unwrap());
        crate::broken!("calls succeed", blame => "too slow");
    });
    let analysis = super::analysis::analysis(&experiment, &broken(&experiment));
    let trace = serde_json::from_str(analysis.failed_call.as_ref().unwrap()).unwrap();
    let selection = formats::selection::Selection::of(&trace, &analysis);
    let wrong = &selection.callbacks[selection.blame.wrong.unwrap()];
    assert_eq!((&wrong.answered[..], wrong.sent.len()), (&[1_200][..], 1));
    assert_ne!(
        trace.events[wrong.event].gap,
        Some(crate::trace::Gap::Around)
    );
}
