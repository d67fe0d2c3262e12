//! The unusual numbers that generators put into requests, and that shrinking tries to take out.

pub(crate) const EXTREMES: [u64; 6] = [0, u64::MAX, 1 << 32, u64::MAX - 1, 1 << 63, (1 << 32) + 1];

/// Unique numbers that fall begin here.
pub(crate) const FIRST_FALLING: u64 = 99_999;

/// Returns whether a number is one of these, and too long to read at a glance.
pub(crate) fn is_unusual(number: u64) -> bool {
    EXTREMES[1..].contains(&number) || (FIRST_FALLING - 998..=FIRST_FALLING).contains(&number)
}
