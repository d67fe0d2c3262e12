//! The clock of a node, which may be set wrong or run at the wrong speed.

use formats::micros::micros;

use crate::Time;

/// How a node's clock differs from simulated time.
#[derive(Clone, Copy, Default)]
pub(crate) struct Clock {
    offset: i64,
    drift: i32,
}

impl Clock {
    pub fn new(offset: i64, drift: i32) -> Clock {
        Clock { offset, drift }
    }

    /// Returns what the clock shows at `now`.
    pub fn reading(self, now: u64) -> Time {
        if self.offset == 0 && self.drift == 0 {
            return Time::from_micros(now);
        }
        let drifted = i128::from(now) * (1_000_000 + i128::from(self.drift)) / 1_000_000
            + i128::from(self.offset);
        Time::from_micros(u64::try_from(drifted.max(0)).unwrap_or(u64::MAX))
    }

    /// Returns how much simulated time passes while this clock advances by `after`.
    pub fn real(self, after: u64) -> u64 {
        if self.drift == 0 {
            return after;
        }
        let rate = 1_000_000 + i128::from(self.drift);
        u64::try_from(i128::from(after) * 1_000_000 / rate.max(1)).unwrap_or(u64::MAX)
    }

    pub fn drifts(self) -> bool {
        self.drift != 0
    }

    /// Changes the speed of the clock. The time that it shows does not jump.
    pub fn set_drift(&mut self, drift: i32, now: u64) {
        let shown = self.reading(now).as_micros();
        *self = Clock { offset: 0, drift };
        self.offset = shown.wrapping_sub(self.reading(now).as_micros()) as i64;
    }

    /// Sets the clock back to what it showed at `since`.
    pub fn set_back(&mut self, since: u64, now: u64) {
        self.offset -= micros(self.reading(now).since(self.reading(since))) as i64;
    }
}
