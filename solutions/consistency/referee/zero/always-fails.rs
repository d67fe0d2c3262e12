//! Rejects every run.

#[path = "../../../../exercises/consistency/referee/src/api.rs"]
pub mod api;

use api::{History, NODES, Request};
use simulator::{Faults, Workload};

pub fn faults() -> Faults {
    Faults::none()
}

pub fn workload(w: &mut Workload<Request>) {
    w.ask(0, NODES[0], Request::Write(1));
    w.ask(0, NODES[2], Request::Read);
}

pub fn check(_: &History) {
    panic!("guilty");
}
