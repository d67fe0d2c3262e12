//! Adds up the time that several processes use, so that they can share one limit.

use std::cell::Cell;
use std::time::Duration;

/// What the processes have used so far.
#[derive(Debug, Default)]
pub struct Usage {
    pub processor: Cell<Duration>,
    pub sleep: Cell<Duration>,
}

/// One process's share of a total in [`Usage`].
pub struct Share<'u> {
    total: &'u Cell<Duration>,
    counted: Duration,
}

impl<'u> Share<'u> {
    pub fn of(total: &'u Cell<Duration>) -> Share<'u> {
        Share {
            total,
            counted: Duration::ZERO,
        }
    }

    /// Takes in what the process has used since it started, and returns the new total.
    pub fn update(&mut self, used: Duration) -> Duration {
        let added = used.saturating_sub(self.counted);
        self.counted += added;
        self.total.set(self.total.get() + added);
        self.total.get()
    }
}
