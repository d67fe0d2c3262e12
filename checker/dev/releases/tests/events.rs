//! Events are stored as the releases stored them.

use std::fs;
use std::path::Path;

use formats::Time;
use formats::event::{DiskKey, EventKind, Note};
use formats::trace::{Trace, TraceEvent};
use serde::Deserialize;
use serde_json::{Value, json};
use walkdir::WalkDir;

/// Finds the traces at any depth, because hunts, records and reports contain some.
fn collect_traces(value: &Value, traces: &mut Vec<Trace>) {
    if let Ok(trace) = Trace::deserialize(value) {
        traces.push(trace);
        return;
    }
    let fields = value.as_object().into_iter().flat_map(|map| map.values());
    for part in fields.chain(value.as_array().into_iter().flatten()) {
        collect_traces(part, traces);
    }
}

#[test]
fn every_committed_trace_survives_a_round_trip() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let mut traces = Vec::new();
    for folder in [
        "book/src",
        "book/traces",
        "checker",
        "exercises",
        "solutions",
    ] {
        let entries = WalkDir::new(root.join(folder)).into_iter();
        for entry in entries.filter_entry(|entry| entry.file_name() != "target") {
            let bytes = fs::read(entry.unwrap().path()).unwrap_or_default();
            let values = serde_json::Deserializer::from_slice(&bytes).into_iter();
            for value in values.map_while(Result::ok) {
                collect_traces(&value, &mut traces);
            }
        }
    }
    assert!(traces.len() > 100, "found only {}", traces.len());

    for event in traces.iter().flat_map(|trace| &trace.events) {
        let stored_again = TraceEvent::new(event.at, event.node, event.kind());
        assert_eq!(stored_again.what, event.what);
        if let EventKind::Write { key, .. } = event.kind() {
            assert_eq!(DiskKey::decode(key).encode(), key);
        }
    }
}

#[test]
fn events_without_a_released_kind_keep_their_encodings() {
    let note = |note, text| (EventKind::Note(note), json!({"kind": "note", "text": text}));
    for (kind, stored) in [
        (
            EventKind::Disconnect { peer: "n1" },
            json!({"kind": "timer", "timer": "disconnected from n1"}),
        ),
        (
            EventKind::MachineLoss,
            json!({"kind": "crash", "lost": ["(the whole machine)"]}),
        ),
        note(Note::Rebuilt, "the rebuild ends here"),
        note(Note::Noted("elected"), "elected"),
        note(Note::Printed("what if: 3"), "printed: what if: 3"),
        note(Note::BrokenAssumption("no disk"), "what if: no disk"),
        note(Note::TornWrite("loses a"), "torn write: loses a"),
    ] {
        let event = TraceEvent::new(Time::ZERO, Some(0), kind);
        assert_eq!(json!(event.what), stored);
        assert_eq!(event.kind(), kind);
    }
}
