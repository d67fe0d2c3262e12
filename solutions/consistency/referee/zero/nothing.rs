//! No requests, no faults, and no objections.

#[path = "../../../../exercises/consistency/referee/src/api.rs"]
pub mod api;

use api::{History, Request};
use simulator::{Faults, Workload};

pub fn faults() -> Faults {
    Faults::none()
}

pub fn workload(_: &mut Workload<Request>) {}

pub fn check(_: &History) {}
