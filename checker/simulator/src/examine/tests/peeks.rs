//! A story shows the peeks that its failure blames, and no others.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use formats::breakpoint::callback_key;
use formats::callbacks::callbacks;

use super::analysis::analysis;
use super::{broken, verdict};
use crate::evidence::FailureKind;
use crate::examine::Experiment;
use crate::examine::breakpoint::stopping_at;
use crate::examine::repeat::planned;
use crate::trace::EventKind;
use crate::{Blame, Call, Context, Node, NodeId, Time, ms, scenario};

const N0: NodeId = NodeId::new(0);

thread_local! {
    static LAST_REQUEST: Cell<u64> = const { Cell::new(0) };
}

/// Repeats every number but 0.
#[derive(Debug)]
struct Echo;

impl Node for Echo {
    type Message = ();
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, number: u64) {
        LAST_REQUEST.set(number);
        if number != 0 {
            ctx.reply(call, number);
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

/// Peeks with 1 and 2 at the start, with 3 and 4 at 1 ms, and with 5 and 0 at 2 ms. Then it makes some calls, and fails.
fn failing(calls: usize, blame: fn() -> Blame) -> impl Experiment {
    scenario(|_| Echo).nodes(1).ready(move |sim| {
        for [first, second] in [[1, 2], [3, 4], [5, 0]] {
            sim.peek(N0, first);
            sim.peek(N0, second);
            sim.run_for(ms(1));
        }
        for _ in 0..calls {
            _ = sim.ask(N0, 9, ms(0));
        }

        assert_eq!(sim.history().len(), calls);
        crate::broken!("a promise", blame() => "wrong");
    })
}

fn four_contradicts_two() -> Blame {
    Blame::wrong_answer_at(N0, Time::ZERO + ms(1)).and_answer_at(N0, Time::ZERO)
}

#[test]
fn blamed_peeks_are_calls_of_the_check_in_short_and_long_runs() {
    for calls in [0, 3_000] {
        let trace = broken(&failing(calls, four_contradicts_two)).trace.unwrap();
        assert_eq!(trace.calls.len(), calls + 2);
        assert!(trace.calls.iter().all(|call| call.client.is_check()));

        let evidence = trace.evidence().unwrap();
        let blamed = evidence
            .calls
            .iter()
            .map(|it| trace.calls[*it].response.as_deref());
        assert_eq!(Vec::from_iter(blamed), [Some("4"), Some("2")]);
        let marked = &trace.events[evidence.event(&trace).unwrap()];
        assert_eq!(marked.what, EventKind::Reply { call: 1 });
    }
}

#[test]
fn an_unanswered_peek_is_an_open_call() {
    let trace = broken(&failing(0, || Blame::unanswered_peek(N0)))
        .trace
        .unwrap();
    let calls = trace.calls.iter().map(|it| (&*it.request, it.answered));
    assert_eq!(Vec::from_iter(calls), [("0", None)]);
    assert_eq!(trace.evidence().unwrap().kind, FailureKind::MissedDeadline);
}

#[test]
fn no_other_answer_is_marked_in_place_of_one_that_was_never_given() {
    let blame = || Blame::wrong_answer_at(N0, Time::MAX).and_answer_at(N0, Time::ZERO);
    let trace = broken(&failing(0, blame)).trace.unwrap();
    assert_eq!(trace.evidence().unwrap().event(&trace), None);
}

#[test]
fn showing_peeks_does_not_count_as_effort() {
    let (_, without) = verdict(&failing(0, || Blame::no_progress(&[N0])));
    assert_eq!(verdict(&failing(0, four_contradicts_two)).1, without);
}

#[test]
fn the_analysis_numbers_callbacks_like_the_story() {
    let experiment = failing(1, four_contradicts_two);
    let story = broken(&experiment);
    assert_eq!(callbacks(story.trace.as_ref().unwrap()).len(), 4);

    let sites = analysis(&experiment, &story).call_sites;
    assert_eq!(
        Vec::from_iter(sites.iter().map(|it| it.callback)),
        [1, 2, 3]
    );
}

#[test]
fn a_breakpoint_skips_the_peeks_that_have_no_row() {
    let experiment = failing(0, four_contradicts_two);
    let story = broken(&experiment);
    let peeks = story
        .trace
        .as_ref()
        .unwrap()
        .evidence()
        .unwrap()
        .peeks
        .clone();
    let key = callback_key("n0", "on_request", Time::ZERO + ms(1));
    let breakpoint = format!("1:{key}:{}:{}", peeks[0], peeks[1]);

    let stops = Rc::new(RefCell::new(Vec::new()));
    let noted = Rc::clone(&stops);
    let watch = stopping_at(&breakpoint, move || {
        noted.borrow_mut().push(LAST_REQUEST.get())
    });
    experiment.run(&planned(&experiment, &story.plan).unwrap(), watch.unwrap());
    assert_eq!(stops.take(), [3, 4]);
}
