//! A run that leaves its scenario. Up to that moment, it is a run without faults, apart from those of the check.

/// Unwinds the check of a scenario when the run leaves it.
pub(crate) struct Leaving;

/// A detour that is ahead, or in progress. Times are in microseconds.
pub(crate) struct Detour {
    /// The last moment of the scenario.
    after: u64,
    /// When the last late message arrives, or the last late timer fires.
    late_until: u64,
}

impl Detour {
    pub(super) fn after(after: u64) -> Detour {
        Detour {
            after,
            late_until: 0,
        }
    }

    /// Returns whether the run has left its scenario at this time.
    pub fn includes(&self, at: u64) -> bool {
        at > self.after
    }

    /// Makes the detour last until a late message or timer is due.
    pub fn wait_for(&mut self, due: u64) {
        self.late_until = self.late_until.max(due);
    }

    pub(super) fn late_until(&self) -> u64 {
        self.late_until
    }
}
