//! The parts of the suites that a storm uses, so that both follow the same rules.

// A storm runs none of their scenarios.
#![allow(dead_code)]

#[path = "../later_milestones/clients.rs"]
pub mod clients;
#[path = "../later_milestones/executions.rs"]
pub mod executions;
#[path = "../later_milestones/explanation.rs"]
pub mod explanation;
#[path = "../later_milestones/model.rs"]
pub mod model;
#[path = "../specification/mod.rs"]
pub mod specification;
#[path = "../later_milestones/staleness.rs"]
pub mod staleness;

use crate::exercise::{Database, api};
