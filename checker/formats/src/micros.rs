//! Lengths of time as plain numbers of microseconds, in which the engine computes.

use std::time::Duration;

/// Converts a duration to whole microseconds, the unit of simulated time.
#[inline]
pub fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

/// Formats microseconds like [`in_words`](crate::in_words).
pub fn micros_in_words(micros: u64) -> String {
    let (unit, name) = if micros >= 1_000_000 {
        (1_000_000, "s")
    } else {
        (1_000, "ms")
    };
    let (whole, rest) = (micros / unit, (micros % unit) * 1_000 / unit);
    if rest == 0 {
        format!("{whole} {name}")
    } else {
        let decimals = format!("{rest:03}");
        format!("{whole}.{} {name}", decimals.trim_end_matches('0'))
    }
}
