//! Finds out whether a promise can be broken, and tells the shortest story of how.
//!
//! Nothing here depends on the types of nodes, so it is compiled once and not with every exercise.

mod analysis;
mod anchors;
mod assertions;
mod breakpoint;
mod budget;
mod charted;
mod claims;
mod confirmation;
mod coverage;
mod ddmin;
mod determinism;
mod experiment;
mod explore;
mod extended;
mod growth;
mod inquiry;
mod kinds;
mod merge;
mod plan_flaws;
mod repeat;
pub(crate) mod scope;
mod shrink;
mod summary;
mod tell;
#[cfg(test)]
mod tests;
mod to_plan;
mod unwanted;
mod values;
mod verdict;
mod work_budget;

pub(crate) use analysis::{analyze, sampled_run};
pub(crate) use breakpoint::run_to_breakpoint;
pub(crate) use claims::{Activity, Claims};
#[cfg(all(feature = "play", target_family = "wasm"))]
pub(crate) use experiment::classify_payload;
pub(crate) use experiment::{
    Cause, DetourSettings, Experiment, Explorable, Failure, FaultChoice, Input, Journaling,
    Operation, Outcome, Settings, Watch, classify,
};
pub(crate) use inquiry::{MakeJournal, Order, Which, without_story};
pub use kinds::run_kinds;
pub(crate) use kinds::schedule::limit_to;
pub(crate) use repeat::{planned, trace};
pub(crate) use unwanted::stop_shrinking_at;
pub(crate) use verdict::{Examined, examine, examine_with_note};
