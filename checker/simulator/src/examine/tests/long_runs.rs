//! A run of any length gives signs of life, and a story of limited size.

use std::cell::Cell;
use std::rc::Rc;

use rand::Rng;

use super::{broken, verdict_of_seed};
use crate::basics::pulse;
use crate::record::Verdict;
use crate::suite::run::Ready;
use crate::{Call, Context, Faults, Node, NodeId, scenario, secs};

/// Sends every message back.
#[derive(Debug)]
struct Echo;

impl Node for Echo {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, _: Call, (): ()) {
        ctx.broadcast(());
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, (): ()) {
        ctx.send(from, ());
    }
}

/// Fails after 40,000 messages.
fn echoing() -> Ready<Echo> {
    scenario(|_| Echo).nodes(2).ready(|sim| {
        sim.request(NodeId::new(0), ());
        sim.run_for(secs(40));
        panic!("it never ends");
    })
}

#[test]
fn a_trace_keeps_only_the_first_messages() {
    let trace = broken(&echoing()).trace.unwrap();
    assert_eq!(trace.messages.len(), 10_000);
}

#[test]
fn a_long_run_gives_signs_of_life() {
    let signs = Rc::new(Cell::new(0));
    let counter = Rc::clone(&signs);
    pulse::listen(move || counter.set(counter.get() + 1));
    broken(&echoing());
    assert!(signs.get() >= 2);
}

#[test]
fn a_long_story_shows_the_last_event_and_lists_a_changed_clock() {
    let story = broken(&scenario(|_| Echo).nodes(2).ready(|sim| {
        sim.drift(NodeId::new(1), 1_000);
        sim.request(NodeId::new(0), ());
        sim.run_for(secs(5));
        panic!("it never ends");
    }));
    let is_last = |row: &String| row.contains("5000.0 ms") && row.contains('◀');
    assert!(story.diagram.iter().any(is_last), "{story}");
    assert_eq!(story.faults, ["the clock of n1 runs at the wrong speed"]);
}

/// Sends one message or eight, by chance, and notes whether any of them arrives.
#[derive(Debug)]
struct Caller {
    is_reached: bool,
}

impl Node for Caller {
    type Message = u8;
    type Timer = ();
    type Request = ();
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
        let is_brief = ctx.random().next_u64().is_multiple_of(10);
        for number in 0..if is_brief { 1 } else { 8 } {
            ctx.broadcast(number);
        }
        ctx.reply(call, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: u8) {
        self.is_reached = true;
    }
}

#[test]
fn a_story_with_many_faults_gives_way_to_that_of_a_later_seed() {
    let lossy = scenario(|_| Caller { is_reached: false })
        .nodes(2)
        .faults(Faults::none().loss(0.9))
        .schedules(0)
        .seeds(100)
        .ready(|sim| {
            sim.request(NodeId::new(0), ());
            sim.run_for(secs(1));
            assert!(sim.node(NodeId::new(1)).unwrap().is_reached);
        });
    let first = (1..=100).find_map(|seed| match verdict_of_seed(&lossy, seed) {
        Verdict::Broken(story) => Some(story.faults.len()),
        _ => None,
    });
    assert_eq!(first, Some(8));
    assert_eq!(broken(&lossy).faults.len(), 1);
}
