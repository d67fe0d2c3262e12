//! What a suite finds out about a failure after its verdict. Nothing here is stored, or affects a grade.

use serde::{Deserialize, Serialize};

/// Names a file with the features of a failed run, one per line. The suite grades nothing, and replaces them with an [`Analysis`].
pub const ANALYSIS_VARIABLE: &str = "FAULTLINE_ANALYSIS";

/// What more runs of the same program say about a failure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Analysis {
    /// The features of the failed run, in ascending order.
    pub features: Vec<u64>,
    /// How often they occur in other runs.
    pub samples: Vec<Sample>,
    /// Where the code of the failed run used its context.
    pub call_sites: Vec<CallSite>,
    /// If a chart shows the failure: a trace of the period of one failed call, as JSON.
    pub failed_call: Option<String>,
}

/// Runs that were drawn in the same way. Each pair counts those that passed, then those that failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    /// All runs.
    pub runs: [u32; 2],
    /// The runs with each of [`Analysis::features`].
    pub with_feature: Vec<[u32; 2]>,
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
