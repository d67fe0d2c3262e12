//! The log of a live node opens whole.
#![cfg(unix)]

// The module is private, and including it saves building all of `live`.
#[allow(dead_code)]
#[path = "../../live/src/node/log.rs"]
mod log;

use std::fs;

use releases::fixture;
use serde_json::json;

#[test]
fn every_sync_of_a_released_node_is_recovered() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("disk");
    fs::copy(fixture("ede3515", "node.disk"), &path).unwrap();
    let (log, was_torn) = log::Log::open(path).unwrap();
    assert_eq!((log.state.revision, was_torn), (172, false));
    let store = json!({ "revision": 143, "values": { "x": "211", "y": "210", "z": "213" } });
    let values = json!({
        "log": [{ "action": { "Command": { "Put": ["x", "214"] } }, "term": 8 }],
        "snapshot": [{ "index": 146, "term": 8 }, { "sessions": {}, "store": store }],
        "term": 8,
        "voted for": null,
    });
    assert_eq!(json!(log.state.values), values);
}

#[test]
fn a_log_without_reserved_calls_can_reserve_some() {
    for release in ["ede3515", "b1a9991", "9b7d623", "4ebeeb5"] {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("disk");
        fs::copy(fixture(release, "node.disk"), &path).unwrap();
        let (mut log, _) = log::Log::open(path.clone()).unwrap();
        assert!(!log.state.values.is_empty(), "{release}");

        log.reserve_calls(7).unwrap();
        let (reopened, was_torn) = log::Log::open(path).unwrap();
        assert_eq!((reopened.state.reserved_calls, was_torn), (7, false));
        assert_eq!(reopened.state.values, log.state.values, "{release}");
    }
}
