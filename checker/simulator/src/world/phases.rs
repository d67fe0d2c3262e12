//! Where the phases of a run ended, and what its workload cost.

/// The cost of a workload, from the start of the run until its last operation was answered or given up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Spent {
    /// The number of messages that nodes sent, for any reason.
    pub messages: u64,
    /// The number of operations that were answered.
    pub answered: u64,
}

impl Spent {
    /// Returns the number of messages per answered operation, or the number of all messages if no operation was
    /// answered.
    pub fn each(self) -> f64 {
        self.messages as f64 / self.answered.max(1) as f64
    }

    pub fn add(&mut self, other: Spent) {
        self.messages += other.messages;
        self.answered += other.answered;
    }
}

/// What a suite notes as it takes a run from its workload to its check. Times are in microseconds.
#[derive(Default)]
pub(crate) struct Phases {
    /// When the nemesis handed the run over to the check.
    pub nemesis_ended: Option<u64>,
    /// The end of the long fault that the check waited for.
    pub waited_until: Option<u64>,
    /// The cost of the workload, once it is over.
    pub spent: Spent,
    /// Whether the scenario's check has begun.
    #[cfg(feature = "play")]
    pub is_checking: bool,
}
