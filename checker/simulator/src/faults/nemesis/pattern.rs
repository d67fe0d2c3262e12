//! The kinds of runs that the nemesis makes, and their shares of the seeds.

use super::LoadLimits;

/// A kind of run. Each has a method of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pattern {
    FaultsAtRareCallbacks,
    InterruptedRounds,
    CrashAndStartOver,
    /// The messages are this many calls old.
    OldMessagesAfterWraparound(u64),
    SustainedLoad,
    Burst,
    LargeRun,
    LongOutage,
    LongestOutage,
    /// No script, but primitive actions at any scale. These runs come after all seeds.
    Generated,
    /// Work is suspended this many times. Only scenarios that ask for these runs have them, after the generated ones.
    Interleaved(u64),
}

impl Pattern {
    /// Returns the pattern of the run with this number. Short runs come first, because they have the best stories.
    pub fn of(number: u64, limits: LoadLimits) -> Pattern {
        match number % 56 {
            32..36 => Pattern::CrashAndStartOver,
            52 if limits.requests >= 300 => Pattern::OldMessagesAfterWraparound(200),
            53 if limits.requests >= 300 => Pattern::OldMessagesAfterWraparound(256),
            54 if number % 448 == 54 => Pattern::LongestOutage,
            36.. => Pattern::InterruptedRounds,
            9 | 13 | 17 | 21 | 25 => Pattern::SustainedLoad,
            11 | 22 | 27 => Pattern::LongOutage,
            15 | 31 => Pattern::Burst,
            19 => Pattern::LargeRun,
            other if other % 4 == 0 => Pattern::InterruptedRounds,
            _ => Pattern::FaultsAtRareCallbacks,
        }
    }

    /// Returns its name among the [`RUN_KINDS`](formats::run_kinds::RUN_KINDS).
    pub fn name(self) -> &'static str {
        match self {
            Pattern::FaultsAtRareCallbacks => "rare-callbacks",
            Pattern::InterruptedRounds => "interrupted-rounds",
            Pattern::CrashAndStartOver => "start-over",
            Pattern::OldMessagesAfterWraparound(_) => "wraparound",
            Pattern::SustainedLoad => "sustained-load",
            Pattern::Burst => "burst",
            Pattern::LargeRun => "large-run",
            Pattern::LongOutage => "long-outage",
            Pattern::LongestOutage => "longest-outage",
            Pattern::Generated => "generated",
            Pattern::Interleaved(_) => "interleaved",
        }
    }
}
