//! What the ungraded scenarios of a debrief report, beyond their verdicts.

use crate::trace::Trace;

/// Names a file for the costs that a scenario measures. It gets a line for each figure of each run: the number, a space,
/// and the title.
pub const COSTS_VARIABLE: &str = "FAULTLINE_COSTS";

/// Returns whether any fault of the run breaks an assumption.
pub fn breaks_an_assumption(trace: &Trace) -> bool {
    trace.spans.iter().any(|span| trace.note_on(span).is_some())
}
