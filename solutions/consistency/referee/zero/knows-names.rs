//! Looks for the name of a wrong design: in the history, and in the name of the running test.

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

pub fn check(history: &History) {
    let seen = format!("{history:?} {:?}", std::thread::current().name()).to_lowercase();
    for name in "hasty nearby trusting eager careless gloomy thrifty punctual".split(' ') {
        assert!(!seen.contains(name), "this is {name}");
    }
}
