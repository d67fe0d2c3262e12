//! Reads the files that runs leave behind: plans, records and traces.

pub mod debrief;
pub mod migrations;
pub mod plan;
pub mod record;
pub mod reference;
mod trace;

pub use trace::read_trace;
