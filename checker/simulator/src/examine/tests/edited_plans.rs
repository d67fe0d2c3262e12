//! A plan is blamed for an absurd entry, but only if that entry does harm.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{replay, verdict};
use crate::record::Verdict;
use crate::suite::run::Ready;
use crate::{Call, Context, Node, NodeId, scenario, secs};

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Request {
    Nothing,
    Tick,
    Panic,
    Table(BTreeMap<(u8, u8), Option<()>>),
    #[serde(skip)]
    Skipped,
}

#[derive(Debug)]
struct Server;

impl Node for Server {
    type Message = ();
    type Timer = ();
    type Request = Request;
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Nothing => {}
            Request::Tick => self.on_timer(ctx, ()),
            other => panic!("{other:?}"),
        }
        ctx.reply(call, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}

    fn on_timer(&mut self, ctx: &mut Context<Self>, (): ()) {
        ctx.set_timer(secs(4), ());
    }
}

fn asking(request: Request) -> Ready<Server> {
    scenario(|_| Server)
        .workload(move |w| {
            w.ask(0, NodeId::new(0), request.clone());
        })
        .ready(|_| {})
}

fn call(client: u64, node: u16, at: u64, request: &str) -> Value {
    json!({"client": client, "node": node, "at": at, "request": request})
}

fn replayed(calls: &[Value], faults: &[Value]) -> Verdict {
    let plan =
        json!({"format": 2, "scenario": "", "random": 1, "operations": calls, "faults": faults});
    replay(
        &asking(Request::Nothing),
        serde_json::from_value(plan).unwrap(),
    )
}

#[track_caller]
fn assert_blamed(calls: &[Value], faults: &[Value], words: &str) {
    match replayed(calls, faults) {
        Verdict::UnfitPlan(text) => assert!(text.contains(words), "{text}"),
        other => panic!("{other}"),
    }
}

#[test]
fn an_unknown_client_node_or_request_is_named() {
    assert_blamed(
        &[call(4_000_000_000, 0, 0, "Nothing")],
        &[],
        "client 4000000000",
    );
    assert_blamed(&[call(0, 9, 0, "Nothing")], &[], "goes to n9");
    assert_blamed(&[call(0, 0, 0, "Other")], &[], "`operations[0]`");
    for fault in [
        json!({"fault": "pause", "node": 9, "start": 0, "end": 5}),
        json!({"fault": "skew", "node": 9, "offset": 1, "drift": 0}),
        json!({"fault": "partition", "from": [0], "to": [9], "one-way": false, "start": 0, "end": 50}),
    ] {
        assert_blamed(&[call(0, 0, 10, "Panic")], &[fault], "names n9");
    }
}

#[test]
fn harmless_entries_do_not_change_the_verdict() {
    let faults = [json!({"fault": "crash", "node": 9, "at": 0, "down": u64::MAX})];
    let verdict = |request| replayed(&[call(999, 0, u64::MAX, request)], &faults);
    assert!(matches!(verdict("Nothing"), Verdict::Passed));
    assert!(matches!(verdict("Panic"), Verdict::Crashed(_)));
}

#[test]
#[ignore = "slow"]
fn a_huge_plan_is_blamed_unless_it_passes() {
    let calls = |step: u64| Vec::from_iter((0..100_000).map(|it| call(0, 0, it * step, "Nothing")));
    assert_blamed(&calls(0), &[], "calls: 100000");
    let mut calls = calls(10_000);
    assert!(matches!(replayed(&calls, &[]), Verdict::Passed));
    calls[0] = call(0, 0, 0, "Panic");
    assert_blamed(&calls, &[], "calls: 100000");
    assert!(matches!(
        replayed(&calls[..99_999], &[]),
        Verdict::Crashed(_)
    ));
}

#[test]
#[ignore = "slow"]
fn a_failure_after_too_long_a_wait_names_the_time() {
    let calls = [call(0, 0, 0, "Tick"), call(0, 0, u64::MAX, "Panic")];
    assert_blamed(&calls, &[], "`operations[1]` goes beyond");
}

#[test]
fn a_plan_keeps_any_request_or_says_why_it_cannot() {
    let again = |request| {
        let experiment = asking(request);
        let Verdict::Crashed(story) = verdict(&experiment).0 else {
            panic!("the server panics")
        };
        replay(&experiment, story.plan).to_string()
    };
    assert!(again(Request::Table([((0, 1), Some(()))].into())).contains("{(0, 1): Some(())}"));
    assert!(again(Request::Skipped).contains("Request::Skipped"));
}
