//! The log of a live node opens whole.
#![cfg(unix)]

// The module is private, and including it saves building the whole runtime.
#[allow(dead_code, unused_imports)]
#[path = "../../../runtime/src/log/mod.rs"]
mod log;

use std::fs;
use std::path::Path;

use releases::{fixture, since};
use serde_json::{Value, json};
use simulator::driver::Changes;

#[test]
fn every_sync_of_a_released_node_is_recovered() {
    let state = log::read(&fixture("ede3515", "node.disk"))
        .unwrap()
        .unwrap();
    assert_eq!((state.revision, state.dropped), (172, None));
    let store = json!({ "revision": 143, "values": { "x": "211", "y": "210", "z": "213" } });
    let values = json!({
        "log": [{ "action": { "Command": { "Put": ["x", "214"] } }, "term": 8 }],
        "snapshot": [{ "index": 146, "term": 8 }, { "sessions": {}, "store": store }],
        "term": 8,
        "voted for": null,
    });
    assert_eq!(values_of(&state), values);
}

#[test]
fn the_log_of_every_release_keeps_its_values_when_a_node_takes_it_over() {
    for release in since("ede3515") {
        let released = fixture(release, "node.disk");
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("disk");
        let state = log::read(&released).unwrap().unwrap();
        let mut log = log::Log::create(path.clone(), &state).unwrap();
        log.reserve(log::Reservation {
            calls: 7,
            ..state.reserved
        })
        .unwrap();

        let reopened = log::read(&path).unwrap().unwrap();
        assert_eq!((reopened.reserved.calls, reopened.dropped), (7, None));
        assert_eq!(
            values_of(&reopened),
            as_the_release_read_it(&released),
            "{release}"
        );
    }
}

fn values_of(state: &log::State) -> Value {
    let mut json = String::new();
    state.values.write_json(&mut json);
    serde_json::from_str(&json).unwrap()
}

fn as_the_release_read_it(file: &Path) -> Value {
    let text = fs::read_to_string(file).unwrap();
    let mut records = text
        .lines()
        .filter_map(|line| Some(&line[line.find(['{', '['])?..]));
    let mut first: Value = serde_json::from_str(records.next().unwrap()).unwrap();

    let mut values = serde_json::from_value(first["values"].take()).unwrap();
    for record in records {
        let syncs: Vec<Changes> = serde_json::from_str(record).unwrap();
        for (key, change) in syncs.into_iter().flatten() {
            change.apply(key, &mut values);
        }
    }
    assert!(!values.is_empty());
    json!(values)
}
