//! The kinds of runs in a standard scenario, for measuring what each of them finds. Nothing here affects a grade.

/// If set to one of the [`RUN_KINDS`], a standard scenario makes only the runs of that kind.
pub const ONLY_VARIABLE: &str = "FAULTLINE_ONLY";

/// The names of all kinds.
pub const RUN_KINDS: [&str; 16] = [
    "systematic",
    "random",
    "rare-callbacks",
    "interrupted-rounds",
    "start-over",
    "wraparound",
    "sustained-load",
    "burst",
    "large-run",
    "long-outage",
    "longest-outage",
    "detours",
    "generated",
    "dense",
    "broken-link",
    "rare-work",
];
