//! Timelines of runs that were recorded for the book and for the tests of pictures.

use std::fs;
use std::path::Path;

use formats::trace::{EventKind, Trace};

use super::changes::changes;
use super::*;

fn json(file: &str) -> serde_json::Value {
    let file = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../tests/fixtures/traces")
        .join(file);
    serde_json::from_str(&fs::read_to_string(file.with_extension("json")).unwrap()).unwrap()
}

pub fn recorded(name: &str) -> Trace {
    serde_json::from_value(json(name)["story"]["trace"].take()).unwrap()
}

pub fn text(lines: Vec<StyledLine>) -> String {
    let plain = |line: StyledLine| String::from_iter(line.into_iter().map(|(_, text)| text));
    String::from_iter(
        lines
            .into_iter()
            .map(|line| plain(line).trim_end().to_owned() + "\n"),
    )
}

pub fn glance(timeline: &Timeline<'_>, width: usize, height: usize) -> String {
    text(Table::glance(timeline, width, height))
}

pub const ALL: [&str; 13] = [
    "crash",
    "crash-and-restart",
    "delay",
    "duplicate",
    "five-nodes",
    "late-copy",
    "loss",
    "one-way",
    "partition",
    "pause",
    "seven-nodes",
    "skew",
    "storm",
];

#[test]
fn every_kind_of_fault_is_told() {
    let told = ALL.map(|name| {
        let trace = recorded(name);
        let timeline = Timeline::of(&trace).unwrap();
        let cause = timeline
            .focus
            .cause
            .as_ref()
            .map_or("-", |cause| &cause.words);
        format!(
            "{name}: {}\n{}cause: {cause}\n",
            timeline.faults().join(" · "),
            glance(&timeline, 80, 15)
        )
    });
    insta::assert_snapshot!("faults", told.join("\n"));
}

#[test]
fn rows_fit_any_room_and_keep_the_wrong_one() {
    for trace in ALL.map(recorded) {
        let timeline = Timeline::of(&trace).unwrap();
        let has_wrong = trace.violation.is_some();
        for (width, height) in [(40, 1), (40, 9), (80, 3), (80, 12), (120, 30)] {
            let table = glance(&timeline, width, height);
            assert!((1..=height).contains(&table.lines().count()));
            assert!(
                table.lines().all(|line| line.chars().count() <= width),
                "{table}"
            );
            assert_eq!(table.contains('✗'), has_wrong);
        }
    }
}

/// The most important rows, each with its node, what came in, and what changed.
fn first(trace: &Trace, most: usize) -> Vec<String> {
    let timeline = Timeline::of(trace).unwrap();
    let rows = timeline
        .ranked()
        .iter()
        .take(most)
        .map(|step| timeline.details(*step));
    Vec::from_iter(
        rows.map(|row| format!("{} {}: {}", row.node, row.input, row.changes.join(", "))),
    )
}

#[test]
fn a_screen_shows_the_step_that_explains_each_of_these_runs() {
    let missing = [
        ("takeover", "b Promise(3, 0) from w"),
        (
            "tie",
            "n0 Have version=(stamp=(counter=1, node=1), value=1) from n1",
        ),
        ("old-leader", "n4 timer Election"),
        ("passed-on", "server Ask number=1"),
        ("timeout", "n1 Heartbeat"),
        ("refused-retry", "w3 Refused"),
        ("expiry", "shard-x timer Expired"),
        ("orphan", "shard-x Prewrite"),
        ("second-round", "n0 Promise(2.0, (1.1, 20)) from n1"),
        ("unheard", "hotel Do(7) from agency"),
    ]
    .into_iter()
    .filter(|(name, step)| {
        !first(&recorded(&format!("leads/{name}")), 12)
            .iter()
            .any(|row| row.starts_with(step))
    });
    assert_eq!(Vec::from_iter(missing), []);
}

#[test]
fn no_cause_is_named_for_a_repeat_beside_another_fault() {
    let mut trace = recorded("duplicate");
    assert!(Timeline::of(&trace).unwrap().focus.cause.is_some());
    trace.spans = recorded("pause").spans;
    assert!(Timeline::of(&trace).unwrap().focus.cause.is_none());
}

#[test]
fn no_cause_is_named_for_a_repeat_between_nodes_that_did_not_fail() {
    let trace = recorded("duplicate");
    let steps = Timeline::of(&trace).unwrap().steps;
    let mut blame = formats::selection::Blame::of(&trace, &formats::callbacks::callbacks(&trace));
    assert!(cause::cause(&trace, &steps, &blame).is_some());
    blame.nodes = vec![trace.nodes.len()];
    assert!(cause::cause(&trace, &steps, &blame).is_none());
}

#[test]
fn wrapping_loses_no_letter_and_counts_columns() {
    use unicode_width::UnicodeWidthStr;
    let text = "Put key=一二三四五六七 entries=[(1, a), (2, b)] from n1";
    for room in 4..40 {
        let lines = hanging(text, room);
        assert!(lines.iter().all(|line| line.width() <= room), "{lines:?}");
        assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
    }
}

#[test]
fn in_a_crowd_the_quoted_call_is_listed_and_has_rows() {
    let mut trace = recorded("leads/unheard");
    let mut other = trace.calls[0].clone();
    other.request = "Book(8)".to_owned();
    trace.calls.extend(vec![other; 12]);
    for event in &mut trace.events {
        if let EventKind::Violation { text } = &mut event.what {
            *text = "Expected Booked for Book(7).".to_owned();
        }
    }
    assert!(formats::selection::listed_calls(&trace).contains(&0));
    let rows = first(&trace, 2);
    assert!(
        rows.iter()
            .any(|row| row.starts_with("agency timer Timeout(7)")),
        "{rows:?}"
    );
}

#[test]
fn of_calls_with_the_same_times_the_cited_one_is_marked() {
    let mut trace = recorded("leads/same-times");
    assert!(first(&trace, 1)[0].starts_with("s0 timer Answer(Call(1)"));
    for event in &mut trace.events {
        if let EventKind::Violation { text } = &mut event.what {
            *text = text.replace("Put('x', 2)", "Put('x', 1)");
        }
    }
    assert!(first(&trace, 1)[0].starts_with("s0 timer Answer(Call(0)"));
}

#[test]
fn a_damaged_or_empty_trace_has_no_timeline() {
    let (mut damaged, mut empty) = (recorded("loss"), recorded("loss"));
    damaged.nodes.clear();
    empty.events.clear();
    assert!(Timeline::of(&damaged).is_none() && Timeline::of(&empty).is_none());
}

#[test]
fn only_what_differs_is_shown() {
    let log = |terms: &[u8]| {
        let entries = terms
            .iter()
            .map(|term| format!("Entry {{ term: {term}, command: Get }}"));
        format!("N {{ log: [{}] }}", Vec::from_iter(entries).join(", "))
    };
    for (before, after, said, goes_back) in [
        (
            "S(S { a: 1, b: None })",
            "S(S { a: 1, b: Some(NodeId(2)) })",
            "b None → n2",
            false,
        ),
        (
            "N { v: V { stamp: 7, value: 1 } }",
            "N { v: V { stamp: 0, value: 1 } }",
            "v.stamp 7 → 0",
            true,
        ),
        (
            "N { m: {1: A, 2: B} }",
            "N { m: {1: A} }",
            "m loses 2=B",
            true,
        ),
        ("N { m: {1: A} }", "N { m: {1: B} }", "m[1] A → B", false),
        (
            "N { m: {Time(1500): A} }",
            "N { m: {Time(1500): B} }",
            "m[1.5 ms] A → B",
            false,
        ),
        (
            &*log(&[1, 1]),
            &*log(&[1, 1, 2]),
            "log gains Entry(term=2, command=Get)",
            false,
        ),
        (
            &*log(&[1, 1, 1]),
            &*log(&[1, 2]),
            "log[1..] [Entry(term=1, command=Get), Entry(term=1, command=Get)] → Entry(term=2, command=Get)",
            true,
        ),
        (
            "N { until: None }",
            "N { until: Some(Time(1801000)) }",
            "until None → 1.801 s",
            false,
        ),
        (
            "N { heard: [] }",
            "N { heard: [n0:c] }",
            "heard gains n0=c",
            false,
        ),
        (
            "free, 3 left)",
            "free, 2 left)",
            "state free, 3 left) → free, 2 left)",
            true,
        ),
        (
            "Node { log: [Entry(2, Put(third, 3000000))] }",
            "Node { log: [Entry(1, Put(first, 1000000)), Entry(2, Put(third, 3000000))] }",
            "log[0..1] gains Entry(1, Put(first, 1000000))",
            false,
        ),
    ] {
        let found = changes(before, after);
        let found: Vec<_> = found
            .iter()
            .map(|change| (change.to_string(), change.goes_back))
            .collect();
        assert_eq!(found, [(said.to_owned(), goes_back)]);
    }
}

#[test]
fn an_immediate_restart_has_a_time_instead_of_a_period() {
    let mut trace = recorded("crash-and-restart");
    trace.spans[0].until = trace.spans[0].from;
    let faults = Timeline::of(&trace).unwrap().faults();
    assert!(faults[0].contains(" down (at "), "{faults:?}");
}

#[test]
fn evidence_counts_instead_of_the_text_unless_it_is_damaged() {
    use formats::evidence::{Evidence, FailureKind};
    let mut trace = recorded("leads/same-times");
    for (call, marked) in [(0, "Call(0)"), (1, "Call(1)"), (99, "Call(1)")] {
        trace.failure.evidence = Some(Evidence::new(FailureKind::WrongAnswer, vec![call], vec![0]));
        assert!(first(&trace, 1)[0].starts_with(&format!("s0 timer Answer({marked}")));
    }
}

#[test]
fn a_change_always_shows_a_difference() {
    let state = |middle: u8| format!("N {{ text: \"{0}{middle}{0}\" }}", "0123456789".repeat(30));
    let [change] = &changes(&state(1), &state(2))[..] else {
        panic!("one field changes");
    };
    assert_ne!(change.before, change.after);
}

#[test]
fn what_a_cut_state_lacks_is_not_called_a_change() {
    let before = "N { raft: R { term: 9, log: [E { id: 1 }, E { id: 2 }, E { i…";
    let after = "N { raft: R { term: 10, log: [E { id: 1 }, E { id: 2 }, E…";
    let whole = "N { raft: R { term: 10, log: [E { id: 1 }, E { id: 2 }, E { id: 3 }] }, up: 1 }";
    for after in [after, whole] {
        assert_eq!(describe_changes(before, after), ["raft.term 9 → 10"]);
    }
}
