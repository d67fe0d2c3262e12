//! A plan of format 1 is read as the faults and calls that it stood for.

use formats::json::read_plan;
use formats::plan::{Fault, PLAN_FORMAT, Plan};
use formats::{NodeId, Time};
use serde_json::json;

fn with_markers(format: u32) -> Plan {
    let message = json!({"from": 0, "to": 1, "contents": 0, "copy": u32::MAX});
    let plan = json!({
        "format": format, "scenario": "any", "random": 1,
        "detour": {"at": 1, "mended": 2, "until": 3, "random": 4},
        "operations": [
            {"client": 999, "node": 0, "at": 0, "request": "Read"},
            {"client": 1000, "node": 0, "at": 2, "request": "Read"},
        ],
        "faults": [
            {"fault": "delay", "message": message, "extra": 9},
            {"fault": "skew", "node": 4, "offset": 0, "drift": 0},
            {"fault": "crash", "node": 1, "at": 7, "down": 5, "sync": u32::MAX},
        ],
    });
    read_plan(&plan.to_string()).unwrap()
}

#[test]
fn the_markers_of_format_1_become_faults_and_fields() {
    let [from, to, last] = [0, 1, 4].map(NodeId::new);

    let plan = with_markers(1);

    assert_eq!(plan.format, PLAN_FORMAT);
    assert_eq!(
        plan.faults,
        [
            Fault::SlowLink { from, to, extra: 9 },
            Fault::ClusterSize { last },
            Fault::LoseMachine {
                node: to,
                at: Time::from_micros(7),
                down: Some(5),
            },
        ]
    );
    let clients = Vec::from_iter(plan.operations.iter().map(|call| call.client));
    assert_eq!(clients, [Some(999), None]);
}

#[test]
fn in_the_current_format_the_same_numbers_mean_only_themselves() {
    let plan = with_markers(PLAN_FORMAT);

    assert!(matches!(
        plan.faults[..],
        [Fault::Delay { .. }, Fault::Skew { .. }, Fault::Crash { .. }]
    ));
    assert_eq!(plan.operations[1].client, Some(1000));
}
