//! The kinds of runs in a standard scenario, for measuring what each of them finds. Nothing here affects a grade.

/// If set to one of `simulator::run_kinds()`, a standard scenario makes only the runs of
/// that kind.
pub const ONLY_VARIABLE: &str = "FAULTLINE_ONLY";
