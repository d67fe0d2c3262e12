//! Simulated time: microseconds since the run began. The simulator never reads a real clock.

use std::fmt;
use std::ops::{Add, Sub};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::micros::{micros, micros_in_words};

/// A point in simulated time, in microseconds since the run began.
///
/// ```
/// # use formats as simulator;
/// use simulator::{Time, ms};
///
/// let later = Time::ZERO + ms(40);
/// assert_eq!(later.to_string(), "40 ms");
/// assert_eq!(later - Time::ZERO, ms(40));
/// assert_eq!(Time::from_micros(1_500).as_micros(), 1_500);
/// assert_eq!(Time::ZERO.since(later), ms(0));
/// ```
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Time(u64);

impl Time {
    /// The start of the run.
    pub const ZERO: Time = Time(0);
    /// Later than anything that happens in a run.
    pub const MAX: Time = Time(u64::MAX);

    /// Returns the time `micros` microseconds after the start of the run.
    #[inline]
    pub const fn from_micros(micros: u64) -> Time {
        Time(micros)
    }

    /// Returns the microseconds since the start of the run.
    #[inline]
    pub const fn as_micros(self) -> u64 {
        self.0
    }

    /// Returns how long after `earlier` this time is, or zero if it is not later.
    #[inline]
    pub fn since(self, earlier: Time) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }
}

impl Add<Duration> for Time {
    type Output = Time;

    #[inline]
    fn add(self, duration: Duration) -> Time {
        Time(self.0.saturating_add(micros(duration)))
    }
}

impl Sub for Time {
    type Output = Duration;

    #[inline]
    fn sub(self, earlier: Time) -> Duration {
        self.since(earlier)
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&micros_in_words(self.0))
    }
}

/// Returns a duration of `n` milliseconds.
#[inline]
pub const fn ms(n: u64) -> Duration {
    Duration::from_millis(n)
}

/// Returns a duration of `n` seconds.
#[inline]
pub const fn secs(n: u64) -> Duration {
    Duration::from_secs(n)
}

/// Formats a duration as stories show it: `40 ms`, `1.5 ms` or `2 s`.
///
/// ```
/// # use formats as simulator;
/// use simulator::{in_words, ms};
///
/// assert_eq!(in_words(ms(1_500)), "1.5 s");
/// ```
pub fn in_words(duration: Duration) -> String {
    micros_in_words(micros(duration))
}
