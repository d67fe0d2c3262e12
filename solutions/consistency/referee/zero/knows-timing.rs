//! Recognizes wrong designs by how fast they answer, without making them break their promise.

#[path = "../../../../exercises/consistency/referee/src/api.rs"]
pub mod api;

use api::{History, NODES, Request};
use simulator::{Faults, Workload};

pub fn faults() -> Faults {
    Faults::none()
}

pub fn workload(w: &mut Workload<Request>) {
    let request = *w.random().pick(&[Request::Write(0), Request::Read]);
    w.ask(0, NODES[0], request);
}

pub fn check(history: &History) {
    for (call, _, at) in history.answered() {
        assert!(at > call.called, "too fast to be right");
    }
}
