//! One clock for all processes of a run.

use serde::{Deserialize, Serialize};
use simulator::Time;

use crate::system::monotonic_micros;

/// Shows the time since the run began. It never goes back, even across restarts. An `Instant` would do, but cannot be passed
/// to another process.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Clock(u64);

impl Clock {
    pub fn start() -> Clock {
        Clock(monotonic_micros())
    }

    pub fn now(self) -> Time {
        Time::from_micros(monotonic_micros() - self.0)
    }
}
