//! Faults at the moments that bugs wait for: in the middle of a callback, for very long, and just after a pause.

use serde::{Deserialize, Serialize};

use super::{broken, replay, verdict, verdict_of_seeds};
use crate::plan::Fault;
use crate::record::{Run, Verdict};
use crate::suite::run::Ready;
use crate::{Call, Context, Faults, Node, NodeId, Scenario, Scope, ms, scenario};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);

/// What is wrong with a node that counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Bug {
    None,
    /// It answers first and syncs afterward, in the same callback.
    TellsTooEarly,
    /// It syncs one half of what belongs together, and then the other.
    SyncsInHalves,
    /// When it starts again, it takes its count from the disk, and puts it back with another sync.
    PutsItBack,
}

/// Counts, on its disk.
#[derive(Clone, Debug, Hash)]
struct Counter {
    bug: Bug,
    count: u64,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Request {
    Add,
    /// Answered with the count, and with what the other half says it is.
    Read,
}

impl Node for Counter {
    type Message = ();
    type Timer = ();
    type Request = Request;
    type Response = (u64, u64);

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.count = ctx.disk().read("count").unwrap_or(0);
        if self.bug == Bug::PutsItBack && self.count > 0 {
            ctx.disk().remove("count");
            ctx.disk().sync();
            let count = self.count;
            ctx.disk().write("count", &count);
            ctx.disk().sync();
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        if let Request::Add = request {
            self.count += 1;
            if self.bug == Bug::TellsTooEarly {
                ctx.reply(call, (self.count, self.count));
            }
            let count = self.count;
            ctx.disk().write("count", &count);
            if self.bug == Bug::SyncsInHalves {
                ctx.disk().sync();
            }
            ctx.disk().write("half", &count);
            ctx.disk().sync();
        }
        let half = ctx.disk().read("half").unwrap_or(0);
        ctx.reply(call, (self.count, half));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

/// One node that may crash, and that knows afterward what it has told before.
fn counting(bug: Bug) -> Scenario<Counter> {
    scenario(move |_| Counter { bug, count: 0 })
        .nodes(1)
        .workload(|w| {
            for _ in 0..w.size() {
                w.ask(0, N0, Request::Add);
            }
        })
        .operations(1, 4)
        .faults(Faults::none().crashes(1).lose_unsynced())
}

fn keeps_what_it_told(scenario: Scenario<Counter>) -> Ready<Counter> {
    scenario.ready(|sim| {
        let told = sim.history().answered().map(|(_, told, _)| told.0).max();
        sim.heal();
        let Ok((count, half)) = sim.ask(N0, Request::Read, ms(1)) else {
            panic!("it did not answer");
        };
        assert!(Some(count) >= told, "it told {told:?} and knows {count}");
        assert_eq!(count, half, "the halves differ");
    })
}

#[test]
fn a_node_crashes_at_each_of_its_syncs() {
    assert_eq!(
        verdict(&keeps_what_it_told(counting(Bug::None))).0,
        Verdict::Passed
    );
    for (bug, sync, losing) in [
        (Bug::TellsTooEarly, 1, true),
        (Bug::SyncsInHalves, 1, false),
    ] {
        let systematic = counting(bug);
        let drawn = counting(bug).schedules(0);
        let explored = counting(bug).schedules(0).explore(Scope::new().faults(1));
        for scenario in [systematic, drawn, explored] {
            let experiment = keeps_what_it_told(scenario);
            let story = broken(&experiment);
            match story.plan.faults.as_slice() {
                [Fault::Crash { sync: Some(at), .. }, rest @ ..] => {
                    assert_eq!((*at, rest.len()), (sync, usize::from(losing)), "{story}");
                }
                other => panic!("{bug:?} took {other:?}"),
            }
            assert!(
                story.faults[0].contains("during a callback's sync"),
                "{story}"
            );
            match replay(&experiment, story.plan.clone()) {
                Verdict::Broken(again) => assert_eq!(again.broken, story.broken),
                other => panic!("the plan gave {other}"),
            }
        }
    }
}

/// Two nodes. The first suspects the other after a minute without a message, or when it is asked before it has read what
/// has come.
#[derive(Debug)]
struct Watcher {
    heard: crate::Time,
    patience: u64,
}

impl Node for Watcher {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = bool;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.heard = ctx.now();
        ctx.set_timer(ms(10), ());
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, (): ()) {
        ctx.broadcast(());
        ctx.set_timer(ms(10), ());
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, (): ()) {
        self.heard = ctx.now();
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
        let silent = ctx.now().since(self.heard);
        ctx.reply(call, silent > ms(self.patience));
    }
}

fn watching(patience: u64, faults: Faults, nobody_is_suspected_in_the_end: bool) -> Ready<Watcher> {
    scenario(move |_| Watcher {
        heard: crate::Time::ZERO,
        patience,
    })
    .nodes(2)
    .seeds(100)
    .workload(|w| {
        // Something has come by then.
        w.wait(ms(15));
        for _ in 0..w.size() {
            w.ask(0, N0, ());
        }
    })
    .faults(faults)
    .ready(move |sim| {
        if nobody_is_suspected_in_the_end {
            let suspects = sim.ask(N0, (), ms(0));
            assert!(suspects != Ok(true), "it suspects the other");
        }
        let mut answered = sim
            .history()
            .answered()
            .map(|(_, suspects, _)| *suspects)
            .collect::<Vec<_>>();
        answered.truncate(12);
        assert!(!answered.contains(&true), "it suspected the other");
    })
}

#[test]
#[ignore = "slow: simulates long runs"]
fn some_silences_outlast_every_patience() {
    let faults = || Faults::none().partitions(1);
    let experiment = watching(60_000, faults(), true);
    let story = broken(&experiment);
    assert!(
        matches!(story.plan.faults.as_slice(), [Fault::Partition { start, end, .. }]
            if end.since(*start) >= ms(60_000)),
        "{story}"
    );
    // A heart that beats for ten minutes is no storm.
    let patient = watching(700_000, faults(), true);
    assert_eq!(verdict(&patient).0, Verdict::Passed);
    assert!(matches!(
        verdict_of_seeds(&watching(60_000, faults(), true), 100),
        Verdict::Broken(_)
    ));
}

#[test]
fn after_a_pause_a_node_may_be_asked_before_it_reads_its_messages() {
    let faults = Faults::none().pauses_of(1, [N0]).pause_for(ms(50)..ms(51));
    let story = broken(&watching(40, faults, false));
    assert!(
        matches!(
            story.plan.faults.as_slice(),
            [Fault::Pause {
                messages_last: true,
                ..
            }]
        ),
        "{story}"
    );
    assert!(matches!(story.run, Run::Schedule { .. }));
    let other = Faults::none().pauses_of(1, [N1]).pause_for(ms(20)..ms(21));
    assert_eq!(verdict(&watching(40, other, false)).0, Verdict::Passed);
}

#[test]
fn a_node_crashes_again_while_it_recovers() {
    let scenario = counting(Bug::PutsItBack).faults(Faults::none().crashes(2).lose_unsynced());
    let story = broken(&keeps_what_it_told(scenario));
    let crashes = |fault: &&Fault| matches!(fault, Fault::Crash { .. });
    let crashes: Vec<&Fault> = story.plan.faults.iter().filter(crashes).collect();
    assert!(
        matches!(
            crashes.as_slice(),
            [
                _,
                Fault::Crash {
                    sync: Some(1 | 2),
                    ..
                }
            ]
        ),
        "{story}"
    );
    assert!(matches!(story.run, Run::Schedule { .. }), "{story}");
}
