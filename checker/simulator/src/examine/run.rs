//! Identifies a run within an examination.

/// Which run of an examination this is. Numbers count from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Run {
    /// A run that its seed repeats.
    Seed {
        seed: u64,
        of: u64,
    },
    /// A small workload with at most two faults.
    Systematic {
        number: u64,
    },
    /// A run after the seeds or in the extended search, which only its plan repeats.
    Trial {
        number: u64,
    },
    Explored {
        state: u64,
    },
    Detour {
        detour: u64,
    },
    /// The replay of a plan.
    Plan,
    /// The only run of a scenario in which nothing is random.
    Script,
    /// The run that illustrates a failure of all runs together.
    Example,
    /// The run of the faults that a learner has written.
    Written,
}
