//! Deprecated items behave as they did in the release that offered them.

#![allow(deprecated)]

use std::panic::{AssertUnwindSafe, catch_unwind};

use consistency::{Access, Accesses, Causality, Guarantee};
use simulator::example::{Register, Request, cut, seen, stale_read};
use simulator::history::{CallOutcome, CallRecord, Counter, History, Meaning, counter};
use simulator::{Call, Context, Faults, Node, NodeId, Time, ms, scenario};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);

/// The text with which `body` panics, if it does.
fn complaint(body: impl FnOnce()) -> Option<String> {
    let payload = catch_unwind(AssertUnwindSafe(body)).err()?;
    Some(*payload.downcast().unwrap())
}

/// The calls of one client, one after the other.
fn history<Q, R>(calls: impl IntoIterator<Item = (Q, R)>) -> History<Q, R> {
    let record = |((request, response), millis)| {
        let at = Time::ZERO + ms(millis);
        CallRecord {
            client: 0,
            node: N0,
            request,
            called: at,
            outcome: CallOutcome::Answered { response, at },
        }
    };
    History::new(calls.into_iter().zip(0..).map(record).collect())
}

#[test]
fn state_size_counts_debug_text_and_disk_after_the_check() {
    let within = |bytes| {
        catch_unwind(|| {
            let registers = scenario(Register::new).state_size(bytes);
            registers.check(|sim| assert_eq!(sim.ask(N1, Request::Write(77), ms(1)), Ok(77)));
        })
    };
    let bytes = "Register { value: 77 }".len() + "value".len() + "77".len();
    assert!(within(bytes).is_ok());
    assert!(within(bytes - 1).is_err());
}

#[test]
fn skew_makes_a_clock_jump() {
    #[derive(Debug)]
    struct Clock;

    impl Node for Clock {
        type Message = ();
        type Timer = ();
        type Request = ();
        type Response = Time;

        fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
            ctx.reply(call, ctx.now());
        }

        fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
    }

    scenario(|_| Clock).check(|sim| {
        sim.run_for(ms(1_000));
        sim.skew(N0, 40_000, 0);
        sim.skew(N1, 0, -2_000);
        assert_eq!(sim.ask(N0, (), ms(1)), Ok(Time::ZERO + ms(1_040)));
        assert_eq!(sim.ask(N1, (), ms(1)), Ok(Time::ZERO + ms(998)));
    });
}

#[test]
fn assert_sequential_panics_with_the_violation() {
    for (total, is_consistent) in [(1, true), (2, false)] {
        let history = history([(1, total)]);
        let additions = history.translate(
            |amount| Some(counter::Operation::Add(*amount)),
            |_, total| Meaning::Answered(*total),
        );
        let error = additions.sequential(Counter::starting_with(0)).err();
        assert_eq!(error.is_none(), is_consistent);
        assert_eq!(
            complaint(|| additions.assert_sequential(Counter::starting_with(0))),
            error.map(|error| error.to_string())
        );
    }
}

#[test]
fn assert_causal_and_assert_session_panic_with_the_violation() {
    for found in [Some(1), None] {
        let history = history([(Some(1), None), (None, found)]);
        let accesses = Accesses::of(&history, |written, found| match *written {
            Some(value) => Some(Access::Write { key: (), value }),
            None => found.map(|&value| Access::Read { key: (), value }),
        });
        let (kind, guarantee) = (Causality::Memory, Guarantee::ReadYourWrites);
        let causal = complaint(|| accesses.assert_causal(kind));
        let session = complaint(|| accesses.assert_session(guarantee));
        for (complaint, result) in [
            (causal, accesses.causal(kind)),
            (session, accesses.session(guarantee)),
        ] {
            assert_eq!(complaint.is_none(), found.is_some());
            assert_eq!(complaint, result.err().map(|error| error.to_string()));
        }
    }
}

#[test]
fn the_example_register_is_stale_only_after_a_fault() {
    let mut copies = seen(Faults::none(), |sim| {
        sim.run_for(ms(1));
        sim.node(N1).map(Register::value)
    });
    copies.dedup();
    assert_eq!(copies, [Some(5)]);
    stale_read().check(|| vec![cut(0..10)]);
}
