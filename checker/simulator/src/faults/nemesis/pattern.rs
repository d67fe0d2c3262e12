//! The kinds of runs that the nemesis makes, and their shares of the seeds.

use super::LoadLimits;
use crate::NodeId;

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
    /// `chances` is the seed that decides how likely each action is.
    Dense {
        rounds: u64,
        chances: u64,
    },
    BrokenLink,
    Survey,
    InterruptedSurvey(Interruption),
}

/// A fault that hits one callback of a survey.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Interruption {
    /// The time of the callback, in microseconds.
    pub(super) at: u64,
    pub(super) node: NodeId,
    /// The sender of its message, or the node itself.
    pub(super) sender: NodeId,
    pub(super) effect: Effect,
}

/// What happens to an interrupted callback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// The node crashes at this sync, and may lose what the sync would have saved.
    Crash {
        sync: u32,
        loses: bool,
    },
    /// The node crashes just after the callback.
    Restart,
    RepeatMessages,
    DelayMessages,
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

    /// Returns whether the run ends with the scenario's check, which can cost more than a dense run
    /// itself. The others are still checked for safety.
    pub fn has_final_check(self) -> bool {
        match self {
            Pattern::Dense { chances, .. } => chances.is_multiple_of(8),
            _ => true,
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
            Pattern::Dense { .. } => "dense",
            Pattern::BrokenLink => "broken-link",
            Pattern::Survey | Pattern::InterruptedSurvey(_) => "rare-work",
        }
    }
}
