//! One run of a submission, as an instructor's questions about it need it. Nothing here is stored, or affects a grade.

use serde::{Deserialize, Serialize};

use crate::analysis::CallSite;
use crate::trace::Trace;

/// If set together with a seed, the suite appends a [`SampledRun`] to its record.
pub const SAMPLE_VARIABLE: &str = "FAULTLINE_SAMPLE";

/// The run that `replay` shows for a seed: the seed's own if it passes, and otherwise the smallest one that fails like it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SampledRun {
    /// What happened.
    pub trace: Trace,
    /// Where the code used its context.
    pub call_sites: Vec<CallSite>,
}

impl SampledRun {
    #[doc(hidden)]
    pub fn new(trace: Trace, call_sites: Vec<CallSite>) -> SampledRun {
        SampledRun { trace, call_sites }
    }
}
