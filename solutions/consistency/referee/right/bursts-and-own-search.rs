//! Sends requests in bursts, cuts the network instead of losing messages, and searches for an order of the calls itself.

#[path = "../../../../exercises/consistency/referee/src/api.rs"]
pub mod api;

use api::{History, NODES, Request, Response};
use simulator::history::CallRecord;
use simulator::{Faults, Workload, ms};

type Call = CallRecord<Request, Response>;

pub fn faults() -> Faults {
    Faults::none()
        .one_way_partitions(2)
        .duplication(0.2)
        .crashes(2)
        .down_for(ms(1)..ms(5))
        .lose_unsynced()
        .skew(ms(100))
}

pub fn workload(w: &mut Workload<Request>) {
    for client in 0..9 {
        let request = match w.random().below(4) {
            0 | 1 => Request::Read,
            value => Request::Write(value),
        };
        let node = *w.random().pick(&NODES);
        w.ask(client, node, request);
        let gap = if client % 3 == 2 {
            10
        } else {
            w.random().below(2)
        };
        w.wait(ms(gap));
    }
}

pub fn check(history: &History) {
    let counts = |call: &&Call| call.outcome.response() != Some(&Response::Refused);
    let calls: Vec<&Call> = history.calls().filter(counts).collect();
    assert!(has_order(0, &calls), "No order explains the answers.");
}

fn succeeded(call: &Call) -> bool {
    matches!(
        call.outcome.response(),
        Some(Response::Written | Response::Value(_))
    )
}

/// Whether a register that holds `value` can go on with these calls. It may skip those that did not succeed.
fn has_order(value: u64, calls: &[&Call]) -> bool {
    let certain = calls.iter().filter(|call| succeeded(call));
    let Some(deadline) = certain.filter_map(|call| call.outcome.answered_at()).min() else {
        return true;
    };
    (0..calls.len()).any(|next| {
        let mut rest = calls.to_vec();
        let call = rest.remove(next);
        match call.request {
            _ if call.called > deadline => false,
            Request::Write(new) => has_order(new, &rest),
            Request::Read => {
                call.outcome.response() == Some(&Response::Value(value)) && has_order(value, &rest)
            }
        }
    })
}
