//! Notices traffic that keeps growing in an idle cluster: one without new calls or outages.
//!
//! During an outage, even textbook Raft sends more and more, and catching up afterward takes a
//! while. Growth therefore counts only once the idle period is long, and most of the run.

const SECOND: u64 = 1_000_000;
/// The length of the first window. Each later one is as long as all before it.
const FIRST_WINDOW: u64 = SECOND / 2;
/// Shorter idle periods are too noisy to show that traffic is steady.
const STEADY_AFTER: u64 = 4 * SECOND;
const UNBOUNDED_AFTER: u64 = 16 * SECOND;
/// The rate must rise by half in this many windows in a row. Linear growth doubles it in each.
const RISES: u32 = 3;
/// With fewer bytes in a window, growth does no harm to a run.
const HARMLESS_BYTES: u64 = 32_000_000;

/// The traffic since the cluster became idle. All times are in microseconds.
pub(super) struct IdleTraffic {
    since: u64,
    window_start: u64,
    sent_before_window: u64,
    /// The bytes per second in the previous window.
    rate: u64,
    rises: u32,
    rate_before_rises: u64,
}

/// What the traffic has shown so far.
#[derive(Debug, PartialEq)]
pub(super) enum Trend {
    Unknown,
    Steady,
    /// It grew from one rate to the other, in bytes per second.
    Unbounded {
        idle: u64,
        from: u64,
        to: u64,
    },
}

impl IdleTraffic {
    pub fn new(now: u64, sent_bytes: u64) -> IdleTraffic {
        IdleTraffic {
            since: now,
            window_start: now,
            sent_before_window: sent_bytes,
            rate: 0,
            rises: 0,
            rate_before_rises: 0,
        }
    }

    pub fn observe(&mut self, now: u64, sent_bytes: u64) -> Trend {
        // An exploration goes back in time.
        let length = now.saturating_sub(self.window_start);
        if length < FIRST_WINDOW.max(self.window_start - self.since) {
            return Trend::Unknown;
        }

        let bytes = sent_bytes - self.sent_before_window;
        let previous = self.rate;
        self.rate = bytes.saturating_mul(SECOND) / length;
        (self.window_start, self.sent_before_window) = (now, sent_bytes);
        if previous > 0 && self.rate > previous + previous / 2 {
            self.rises += 1;
        } else {
            (self.rises, self.rate_before_rises) = (0, self.rate);
        }

        let idle = now - self.since;
        let has_lasted = self.rises >= RISES && idle >= UNBOUNDED_AFTER.max(self.since);
        if has_lasted && bytes > HARMLESS_BYTES {
            Trend::Unbounded {
                idle,
                from: self.rate_before_rises,
                to: self.rate,
            }
        } else if idle >= STEADY_AFTER && self.rate <= previous + previous / 32 {
            Trend::Steady
        } else {
            Trend::Unknown
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After how many idle seconds traffic at this rate counts as unbounded.
    fn reported_after(busy_seconds: u64, megabytes_per_second: fn(u64) -> u64) -> Option<u64> {
        let mut traffic = IdleTraffic::new(busy_seconds * SECOND, 0);
        let mut sent = 0;
        (1..1_000).find(|second| {
            sent += megabytes_per_second(*second) * 1_000_000;
            let trend = traffic.observe((busy_seconds + second) * SECOND, sent);
            matches!(trend, Trend::Unbounded { .. })
        })
    }

    #[test]
    fn only_growth_that_lasts_is_unbounded() {
        assert_eq!(reported_after(1, |second| second), Some(16));
        assert_eq!(reported_after(1, |_| 500), None);
        assert_eq!(reported_after(1, |second| second.min(6)), None);
    }

    #[test]
    fn catching_up_may_take_as_long_as_the_run_before_it() {
        assert_eq!(reported_after(120, |second| second.min(60)), None);
        assert_eq!(reported_after(120, |second| second), Some(128));
    }
}
