//! What an exhaustive exploration finds, proves, and says of how far it came.

use super::quorum::{Bug, Register, Request, Response};
use super::{SALT, broken, replay, verdict};
use crate::driver::timer_hash;
use crate::examine::{Order, Which, examine};
use crate::history::{Meaning, Register as Model, register};
use crate::plan::{Fault, MessageKey, Plan, TimerKey};
use crate::record::{Explored, Extent, Run, Story, Verdict};
use crate::trace::EventKind;
use crate::{
    Call, Context, Faults, Node, NodeId, Scenario, Scope, Simulation, Workload, ms, scenario,
};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);
const N2: NodeId = NodeId::new(2);

pub(super) fn registers(bug: Bug, workload: fn(&mut Workload<Request>)) -> Scenario<Register> {
    scenario(Register::with(bug))
        .promise("the nodes are together one register")
        .workload(workload)
        .operations(1, 1)
}

/// Somebody writes while somebody else reads twice.
pub(super) fn a_write_and_two_reads(w: &mut Workload<Request>) {
    w.ask(0, N0, Request::Write(1));
    w.ask(1, N1, Request::Read);
    w.ask(1, N2, Request::Read);
}

fn a_write_and_a_read(w: &mut Workload<Request>) {
    w.ask(0, N0, Request::Write(1));
    w.ask(1, N1, Request::Read);
}

pub(super) fn linearizable(sim: &mut Simulation<Register>) {
    let verdict = sim
        .history()
        .translate(
            |request| {
                Some(match request {
                    Request::Write(value) => register::Operation::Write(*value),
                    Request::Read => register::Operation::Read,
                })
            },
            |_, response| {
                Meaning::Answered(match response {
                    Response::Written => register::Answer::Done,
                    Response::Value(value) => register::Answer::Value(*value),
                })
            },
        )
        .linearizable(Model::starting_with(0));
    if let Err(error) = verdict {
        panic!("{error}");
    }
}

/// How far the exploration of a right register went.
fn explored(scope: Scope, faults: Faults, workload: fn(&mut Workload<Request>)) -> Explored {
    let scenario = registers(Bug::None, workload)
        .faults(faults)
        .seeds(20)
        .schedules(20)
        .explore(scope)
        .ready(linearizable);
    let (verdict, effort) = verdict(&scenario);
    assert!(
        !matches!(verdict, Verdict::Broken(_) | Verdict::Crashed(_)),
        "{verdict}"
    );
    effort.explored.expect("it was explored")
}

fn was_explored(story: &Story) {
    assert!(matches!(story.run, Run::Explored { .. }), "{story}");
}

#[test]
fn exploring_finds_what_500_seeds_miss() {
    let two_reads = || registers(Bug::NoWriteBack, a_write_and_two_reads);
    let random = two_reads().schedules(0).seeds(500).ready(linearizable);
    assert_eq!(verdict(&random).0, Verdict::Passed);

    let explored = two_reads().explore(Scope::new()).ready(linearizable);
    let story = broken(&explored);
    was_explored(&story);
    assert_eq!((story.faults.len(), story.operations.len()), (3, 3));
    assert!(story.broken.contains("Expected Value(1)"), "{story}");

    // It is a plan like any other: replayed, it is the same story.
    match replay(&explored, story.plan.clone()) {
        Verdict::Broken(again) => assert_eq!(
            (again.broken, again.faults, again.trace),
            (story.broken, story.faults, story.trace)
        ),
        other => panic!("the plan should break it again, but: {other}"),
    }
}

#[test]
fn exploring_is_the_same_every_time() {
    let explored = || {
        let scenario = registers(Bug::NoWriteBack, a_write_and_two_reads);
        broken(&scenario.explore(Scope::new()).ready(linearizable))
    };
    assert_eq!(explored(), explored());
}

#[test]
#[ignore = "slow: explores many states"]
fn a_right_register_is_proved_in_its_scope() {
    let quiet = explored(Scope::new(), Faults::none(), a_write_and_a_read);
    assert_eq!(quiet.extent, Extent::Everything);
    assert!((2_000..20_000).contains(&quiet.states), "{quiet:?}");

    let lossy = Faults::none().loss(0.1);
    let lossy = explored(Scope::new().faults(1), lossy, a_write_and_a_read);
    assert_eq!(lossy.extent, Extent::Everything);
    assert!(lossy.states > quiet.states, "{lossy:?}");
}

#[test]
fn an_exploration_that_is_too_large_says_so() {
    let scope = Scope::new().states(500);
    let cut = explored(scope, Faults::none(), a_write_and_two_reads);
    assert_eq!(cut.extent, Extent::States);
    assert!((500..600).contains(&cut.states), "{cut:?}");
}

#[test]
fn what_a_crash_forgets_is_found_with_one_crash() {
    let scenario = registers(Bug::Forgets, |w| {
        w.ask(0, N0, Request::Write(1));
        w.ask(0, N1, Request::Read);
    })
    .schedules(0)
    .seeds(0)
    .faults(Faults::none().crashes(1))
    .explore(Scope::new().faults(1));
    let story = broken(&scenario.ready(linearizable));
    was_explored(&story);
    assert!(
        story.faults.iter().any(|fault| fault.contains("crashes")),
        "{story}"
    );
}

#[test]
fn what_must_always_hold_is_looked_at_in_every_state() {
    let scenario = registers(Bug::None, a_write_and_a_read)
        .schedules(0)
        .seeds(0)
        .explore(Scope::new())
        .always("no node but n0 has the value alone", |sim| {
            let holds = |node| sim.node(node).is_some_and(Register::holds_something);
            match (holds(N0), holds(N1), holds(N2)) {
                (false, _, true) | (false, true, _) => Err("n0 has nothing".to_owned()),
                (true, false, true) => Err("n2 has it before n1".to_owned()),
                _ => Ok(()),
            }
        });
    let story = broken(&scenario.ready(|_| ()));
    was_explored(&story);
    assert_eq!(story.broken, "n2 has it before n1");
    assert_eq!(story.promise, "no node but n0 has the value alone");
}

/// Counts ticks. After `ticks` of them, n0 sends a first and a second message to n1, which answers with the one that it got last.
#[derive(Clone, Debug, Default, Hash)]
struct Ticker {
    ticks: u32,
    got: Vec<u8>,
    call: Option<Call>,
}

impl Node for Ticker {
    type Message = u8;
    type Timer = ();
    type Request = ();
    type Response = u8;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        if ctx.id() == N0 {
            ctx.set_timer(ms(10), ());
        }
    }

    fn on_request(&mut self, _: &mut Context<Self>, call: Call, (): ()) {
        self.call = Some(call);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, number: u8) {
        self.got.push(number);
        if let (Some(call), [_, last]) = (self.call, &self.got[..]) {
            ctx.reply(call, *last);
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, (): ()) {
        self.ticks -= 1;
        match self.ticks {
            0 => (1..=2).for_each(|number| ctx.send(N1, number)),
            _ => ctx.set_timer(ms(10), ()),
        }
    }
}

fn tickers(ticks: u32, scope: Scope) -> Scenario<Ticker> {
    let ticker = Ticker {
        ticks,
        ..Ticker::default()
    };
    scenario(move |_| ticker.clone())
        .nodes(2)
        .workload(|w| w.ask(0, N1, ()))
        .schedules(0)
        .seeds(0)
        .explore(scope)
}

#[test]
fn ticks_count_as_one_timeout_if_nothing_happens_otherwise() {
    let scenario = tickers(20, Scope::new().timeouts(1)).ready(|sim| {
        let history = sim.history();
        assert!(history.answered().all(|(_, last, _)| *last == 2));
    });
    let story = broken(&scenario);
    was_explored(&story);
    assert!(matches!(replay(&scenario, story.plan), Verdict::Broken(_)));
}

#[test]
fn an_exploration_in_which_nothing_happens_is_no_proof() {
    let extent = |ticks, scope| {
        let (verdict, effort) = verdict(&tickers(ticks, scope).ready(|_| ()));
        assert_eq!(verdict, Verdict::Passed);
        effort.explored.map(|explored| explored.extent)
    };
    let one = Scope::new().timeouts(1);
    assert_eq!(extent(20, one), Some(Extent::Everything));
    assert_eq!(extent(20, Scope::new()), Some(Extent::Inconclusive));
    assert_eq!(extent(20, one.states(6)), Some(Extent::Inconclusive));
    assert_eq!(extent(5_000, one), Some(Extent::Inconclusive));
}

#[test]
fn a_story_shows_an_answer_that_came_after_its_client_gave_up() {
    let scenario = tickers(20, Scope::new()).client_patience(ms(150));
    let story = broken(&scenario.ready(|sim| {
        sim.run_for(ms(100));
        let history = sim.history();
        assert_eq!(history.answered().count(), history.calls().count());
    }));
    let events = story.trace.into_iter().flat_map(|trace| trace.events);
    let notes: Vec<String> = events
        .filter_map(|event| match event.what {
            EventKind::Note(note) => Some(note.to_string()),
            _ => None,
        })
        .collect();
    assert_eq!(
        notes,
        ["answers () with 2, but the client gave up after 150 ms"]
    );
}

#[test]
fn a_replay_counts_the_faults_that_match_nothing_and_does_not_tell_them() {
    let scenario = tickers(2, Scope::new().timeouts(2)).ready(|sim| {
        let history = sim.history();
        assert!(history.answered().all(|(_, last, _)| *last == 2));
    });
    let mut plan = broken(&scenario).plan;
    let [Fault::Delay { message, .. }] = plan.faults[..] else {
        panic!("one late message should be enough: {plan:?}");
    };
    let late = |copy| Fault::Late {
        timer: TimerKey {
            node: N0,
            timer: timer_hash(&()),
            copy,
        },
        extra: 1_000,
    };
    plan.faults.push(late(1));
    let replayed = |plan: &Plan| {
        let order = Order {
            which: Which::Plan(plan.clone()),
            salt: SALT,
            is_untrusted: false,
        };
        let (verdict, effort) = examine(&scenario, &order, &mut |_| {}, None);
        (verdict, effort.unmatched)
    };
    let (story, unmatched) = replayed(&plan);
    assert!(matches!(story, Verdict::Broken(_)) && unmatched == 0);

    if let Fault::Delay { message, .. } = &mut plan.faults[0] {
        message.contents = message.contents as f64 as u64;
    }
    let message = MessageKey { copy: 1, ..message };
    plan.faults.extend([late(2), Fault::Lose { message }]);
    assert_eq!(replayed(&plan), (story, 2));
    plan.faults.remove(0);
    assert_eq!(replayed(&plan), (Verdict::Passed, 2));
}
