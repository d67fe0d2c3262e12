//! What a suite finds out about a failure after its verdict. Nothing here is stored, or affects a grade.

use serde::{Deserialize, Serialize};

/// Names a file for the [`Analysis`] of a plan. The suite then grades nothing.
pub const ANALYSIS_VARIABLE: &str = "FAULTLINE_ANALYSIS";

/// What a repetition of a failed run shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Analysis {
    /// Where the code of the failed run used its context.
    pub call_sites: Vec<CallSite>,
    /// If a chart shows the failure: a trace of the period of one failed call, as JSON.
    pub failed_call: Option<String>,
}

/// A line of code that sent, replied, synced, or set a timer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallSite {
    /// The number of the callback.
    pub callback: usize,
    /// The method that it called, such as `send`.
    pub method: String,
    /// The path as the compiler reports it.
    pub file: String,
    /// The line number, counted from one.
    pub line: u32,
}
