use formats::trace::Trace;
use formats::{Chart, Time, secs};
use serde_json::{Value, json};

use super::reason;

const BROKEN: &str = "Expected 1, because it was written; got 2.\nMore details.";
const PASSES: &str = "The check expected 1, but got 2. Code with that bug passes this check under the same conditions.";

/// A run in which a timer of n0 fires at these milliseconds, and sends these messages to these nodes.
fn run(ticks: &[(u64, &[(&str, usize)])]) -> Trace {
    let (mut events, mut messages) = (Vec::<Value>::new(), Vec::new());
    for (millis, sent) in ticks {
        let at = millis * 1_000;
        for (text, to) in *sent {
            messages.push(
                json!({"from": 0, "to": to, "sent": at, "fate": {"kind": "lost"},
                "label": formats::label::label(text), "contents": text, "cause": events.len()}),
            );
        }
        events.push(json!({"at": at, "node": 0, "what": {"kind": "timer", "timer": "Tick"}}));
    }
    let trace = json!({"format": 3, "nodes": ["n0", "n1", "n2"], "events": events, "messages": messages,
        "calls": [], "spans": [], "end": 9_000_000});
    serde_json::from_value(trace).unwrap()
}

fn compared(story: &Trace, survivor: &Trace) -> String {
    reason(BROKEN, Some(story), Some(survivor))
}

#[test]
fn it_says_what_the_survivor_does_instead() {
    let story = run(&[(5, &[("Ask", 1)])]);
    for (survivor, instead) in [
        (
            run(&[(5, &[("Tell", 1), ("Tell", 2)])]),
            "n0 would send `Tell` to n1 and n2 instead",
        ),
        (
            run(&[(5, &[("Ask", 1), ("Ask", 2)])]),
            "n0 would also send `Ask` to n2",
        ),
        (
            run(&[(5, &[])]),
            "n0 would not send that message at that point",
        ),
        (
            run(&[(7, &[("Ask", 1)])]),
            "the timer would fire at 7 ms instead",
        ),
        (run(&[]), "the timer would not fire then"),
    ] {
        let told = "At 5 ms, n0 handles the timer `Tick` and sends `Ask` to n1.";
        assert_eq!(
            compared(&story, &survivor),
            format!("{told} With that bug, {instead}.")
        );
    }
}

#[test]
fn behavior_matters_more_than_the_fields_of_a_design() {
    let mut story = run(&[(1, &[("Ask { id: 1 }", 1)]), (2, &[])]);
    story.events[0].state = Some("Node { asked: 1 }".to_owned());
    for first in ["Ask { number: 1 }", "Ask { id: 1, at: 7 }"] {
        assert_eq!(
            compared(&story, &run(&[(1, &[(first, 1)]), (2, &[("Tell", 2)])])),
            "At 2 ms, n0 handles the timer `Tick` but sends nothing. With that bug, n0 would send `Tell` to n2."
        );
    }
}

#[test]
fn what_a_long_trace_leaves_out_is_not_a_difference() {
    let mut ticks = Vec::from_iter((0..2_000).map(|at| (at, &[][..])));
    let survivor = run(&ticks);
    ticks.extend([(5_000, &[("Ask", 1)][..]), (5_001, &[])]);
    assert_eq!(compared(&run(&ticks), &survivor), PASSES);
}

#[test]
fn charts_are_compared_by_the_series_that_differs_most() {
    let charted = |errors, successes| {
        let chart = Chart::new(secs(1), Time::ZERO + secs(1))
            .rate("successes", "per s", vec![Time::ZERO; successes])
            .rate("errors", "per s", vec![Time::ZERO; errors]);
        Trace {
            chart: Some(chart),
            ..run(&[])
        }
    };
    assert_eq!(
        compared(&charted(1, 20), &charted(0, 80)),
        "From 0 ms to 1 s, `successes` in the chart averages 20 per s. With that bug, it would average 80."
    );
}

#[test]
fn a_function_is_ruled_out_by_the_check_that_it_passes() {
    assert_eq!(reason(BROKEN, None, None), PASSES);
    assert!(
        reason("It is odd.", None, None).starts_with("The check reported: \"It is odd.\" Code")
    );
}
