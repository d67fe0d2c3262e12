//! The runs at the end of each part of the extended search, on a front end that copies batches to
//! a back end.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{SALT, broken, replay, verdict};
use crate::examine::{Experiment, Order, Which, examine, limit_to};
use crate::record::Verdict;
use crate::{
    Call, Context, Deadline, Faults, Node, NodeId, Simulation, Specification, ms, secs,
    specification,
};

const FRONT: NodeId = NodeId::new(0);
const BACK: NodeId = NodeId::new(1);
const LARGEST_BATCH: u64 = 100;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Bug {
    #[default]
    None,
    /// It takes no call in the round trip with which it ends an idle session.
    DeafWhileClosing,
    EachCallRestartsTheRetry,
    NewestCallFirst,
    /// After a long outage, it takes a millisecond to discard each retry that it has counted.
    SlowToCatchUp,
    SyncsLargeBatchesHalfway,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Message {
    Copy(u64),
    Copied(u64),
    Close,
    Closed,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Timer {
    Retry,
    Idle,
    CaughtUp,
    Never,
}

#[derive(Debug, Default)]
struct Copier {
    bug: Bug,
    waiting: VecDeque<Call>,
    /// The call whose copy is on its way.
    current: Option<Call>,
    number: u64,
    retries: u64,
    is_closing: bool,
}

impl Copier {
    fn save(&self, ctx: &mut Context<Self>, size: u64) {
        let total = ctx.disk().read("total").unwrap_or(0) + size;
        ctx.disk().write("total", &total);
        if self.bug == Bug::SyncsLargeBatchesHalfway && size == LARGEST_BATCH {
            ctx.disk().sync();
        }
        ctx.disk().write("checksum", &total);
        ctx.disk().sync();
    }

    fn copy_next(&mut self, ctx: &mut Context<Self>) {
        self.current = match self.bug {
            Bug::NewestCallFirst => self.waiting.pop_back(),
            _ => self.waiting.pop_front(),
        };
        (self.number, self.retries) = (self.number + 1, 0);
        match self.current {
            Some(_) => self.send_copy(ctx),
            None => ctx.set_timer(ms(700), Timer::Idle),
        }
    }

    fn send_copy(&self, ctx: &mut Context<Self>) {
        ctx.send(BACK, Message::Copy(self.number));
        ctx.set_timer(ms(30), Timer::Retry);
    }
}

impl Node for Copier {
    type Message = Message;
    type Timer = Timer;
    /// The size of a batch.
    type Request = u64;
    type Response = ();

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        let [total, checksum] = ["total", "checksum"].map(|key| ctx.disk().read::<u64>(key));
        assert_eq!(total, checksum);
        ctx.set_timer(secs(365 * 86_400), Timer::Never);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, size: u64) {
        if self.bug == Bug::DeafWhileClosing && self.is_closing {
            return;
        }
        self.save(ctx, size);
        self.waiting.push_back(call);
        ctx.cancel_timer(Timer::Idle);
        if self.current.is_none() {
            self.copy_next(ctx);
        } else if self.bug == Bug::EachCallRestartsTheRetry {
            ctx.set_timer(ms(30), Timer::Retry);
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Copy(number) => ctx.send(from, Message::Copied(number)),
            Message::Close => ctx.send(from, Message::Closed),
            Message::Closed => self.is_closing = false,
            Message::Copied(number) if number != self.number => {}
            Message::Copied(_) if self.bug == Bug::SlowToCatchUp && self.retries > 0 => {
                ctx.cancel_timer(Timer::Retry);
                ctx.set_timer(ms(self.retries), Timer::CaughtUp);
            }
            Message::Copied(_) => self.on_timer(ctx, Timer::CaughtUp),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match (timer, self.current) {
            (Timer::Idle, _) => {
                self.is_closing = true;
                ctx.send(BACK, Message::Close);
            }
            (Timer::Retry, Some(_)) => {
                self.retries += 1;
                self.send_copy(ctx);
            }
            (Timer::CaughtUp, Some(call)) => {
                ctx.reply(call, ());
                self.copy_next(ctx);
            }
            (Timer::Never, _) => panic!("a year has passed"),
            (_, None) => {}
        }
    }
}

fn contract(bug: Bug, faults: Faults) -> Specification<Copier> {
    let make = move |_| Copier {
        bug,
        ..Copier::default()
    };
    specification(make)
        .nodes(2)
        .clients(200)
        .max_requests(200)
        .requests(|g| (g.node() == FRONT).then_some(1))
        .faults(faults)
        .deadline(Deadline::new("calls are answered", secs(1)))
}

fn only(kind: &str, contract: Specification<Copier>) -> impl Experiment {
    limit_to(Some(kind.to_owned()));
    contract.standard().seeds(40).ready(Simulation::recover)
}

/// The kind passes right code, and finds the bug in a run that its plan repeats.
#[track_caller]
fn assert_finds(kind: &str, bug: Bug, contract: fn(Bug) -> Specification<Copier>) {
    let (right, effort) = verdict(&only(kind, contract(Bug::None)));
    assert_eq!(right, Verdict::Passed);
    assert!(effort.schedules > 0);

    let experiment = only(kind, contract(bug));
    let (Verdict::Broken(story) | Verdict::Crashed(story)) = verdict(&experiment).0 else {
        panic!("{kind} misses {bug:?}");
    };
    assert_ne!(replay(&experiment, story.plan), Verdict::Passed);
}

fn without_faults(bug: Bug) -> Specification<Copier> {
    contract(bug, Faults::none())
}

fn with_partitions(bug: Bug) -> Specification<Copier> {
    contract(bug, Faults::none().partitions(1))
}

#[test]
fn a_call_arrives_just_after_a_timer() {
    assert_finds("near-timers", Bug::DeafWhileClosing, without_faults);
}

#[test]
fn calls_arrive_just_faster_than_a_timer() {
    assert_finds(
        "steady-traffic",
        Bug::EachCallRestartsTheRetry,
        with_partitions,
    );
}

#[test]
fn fast_traffic_needs_a_contract_that_allows_enough_calls() {
    let few_clients = |bug| without_faults(bug).clients(4).max_requests(20);
    let limited = only("steady-traffic", few_clients(Bug::NewestCallFirst));
    assert_eq!(verdict(&limited).0, Verdict::Passed);

    let unlimited = few_clients(Bug::NewestCallFirst).max_steady_requests(2_000);
    let story = broken(&only("steady-traffic", unlimited));
    assert_eq!(story.promise, "calls are answered");
}

#[test]
fn work_piles_up_during_a_long_outage() {
    assert_finds("backlog", Bug::SlowToCatchUp, with_partitions);
}

#[test]
fn a_crash_interrupts_the_largest_request() {
    assert_finds("largest-requests", Bug::SyncsLargeBatchesHalfway, |bug| {
        contract(bug, Faults::none().crashes(1).lose_unsynced())
            .largest_requests(|g| (g.node() == FRONT).then_some(LARGEST_BATCH))
    });
}

#[test]
fn every_part_of_the_extended_search_has_these_runs() {
    let experiment = contract(Bug::None, Faults::none())
        .largest_requests(|g| (g.node() == FRONT).then_some(LARGEST_BATCH))
        .safety(|sim| {
            let history = sim.history();
            let mut calls = history.calls();
            assert!(calls.all(|call| call.request == 1), "a large batch");
        })
        .standard()
        .ready(Simulation::recover);
    let order = Order {
        which: Which::Part {
            number: 2,
            shrinks: true,
        },
        salt: SALT,
        is_untrusted: false,
    };

    let Verdict::Broken(story) = examine(&experiment, &order, &mut |_| {}, None).0 else {
        panic!("the part had no large batch");
    };
    assert_eq!(story.broken, "a large batch");
}
