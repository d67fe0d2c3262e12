//! Timelines of runs that were recorded for the book and for the tests of pictures.

use std::fs;
use std::path::Path;

use formats::trace::Trace;

use super::changes::changes;
use super::*;

fn json(file: &str) -> serde_json::Value {
    let file = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../tests/fixtures/traces")
        .join(file);
    serde_json::from_str(&fs::read_to_string(file.with_extension("json")).unwrap()).unwrap()
}

fn recorded(name: &str) -> Trace {
    serde_json::from_value(json(name)["story"]["trace"].take()).unwrap()
}

fn text(lines: Vec<Line>) -> String {
    lines.into_iter().map(|line| line.text + "\n").collect()
}

const ALL: [&str; 13] = [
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
        let cause = timeline.cause.as_ref().map_or("-", |cause| &cause.words);
        format!(
            "{name}\n{}cause: {cause}\n",
            text(lines(&timeline.rows(8), 80, Density::Roomy))
        )
    });
    insta::assert_snapshot!("faults", told.join("\n"));
}

#[test]
fn rows_fit_any_room_and_keep_the_wrong_one() {
    for trace in ALL.map(recorded) {
        let timeline = Timeline::of(&trace).unwrap();
        let has_wrong = timeline.all().iter().any(|row| row.is_wrong);
        for (width, height) in [(40, 1), (40, 9), (80, 3), (80, 12), (120, 30)] {
            let lines = timeline.within(width, height);
            assert!((1..=height).contains(&lines.len()));
            assert!(
                lines.iter().all(|line| line.text.chars().count() <= width),
                "{}",
                text(lines)
            );
            assert_eq!(lines.iter().any(|line| line.tone == Tone::Wrong), has_wrong);
        }
    }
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
            &*log(&[1, 1]),
            &*log(&[1, 1, 2]),
            "log gains Entry(2, Get)",
            false,
        ),
        (
            &*log(&[1, 1, 1]),
            &*log(&[1, 2]),
            "log[1..] [Entry(1, Get), Entry(1, Get)] → Entry(2, Get)",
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
    ] {
        let found = changes(before, after);
        let found: Vec<_> = found
            .iter()
            .map(|change| (change.to_string(), change.goes_back))
            .collect();
        assert_eq!(found, [(said.to_owned(), goes_back)]);
    }
}
