//! One clock for all processes of a run.

use serde::{Deserialize, Serialize};
use simulator::Time;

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

fn monotonic_micros() -> u64 {
    let mut time = libc::timespec {
        tv_sec: 0,
        tv_nsec: 0,
    };
    // SAFETY: the pointer is valid for the call. It cannot fail, because every system has this clock.
    unsafe { libc::clock_gettime(libc::CLOCK_MONOTONIC, &raw mut time) };
    time.tv_sec as u64 * 1_000_000 + time.tv_nsec as u64 / 1_000
}
