//! Random numbers that are the same on every machine and in every version.

use std::convert::Infallible;
use std::fmt;
use std::ops::Range;

use rand::{Rng, SeedableRng, TryRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// A stream of random numbers that depends only on its seed.
///
/// It implements [`rand::Rng`], so it works with everything in the `rand` crate. The methods here cover what nodes and
/// workloads usually need.
///
/// ```
/// use simulator::Random;
///
/// let mut random = Random::from_seed(7);
/// let die = 1 + random.below(6);
/// assert!((1..=6).contains(&die));
/// assert_eq!(Random::from_seed(7).below(1_000), Random::from_seed(7).below(1_000));
///
/// let mut cards = [1, 2, 3, 4];
/// random.shuffle(&mut cards);
/// assert!(cards.contains(random.pick(&[1, 2])));
/// assert!((10..20).contains(&random.within(10..20)));
/// assert!(!random.chance(0.0));
/// ```
pub struct Random {
    stream: Xoshiro256PlusPlus,
    is_marked: bool,
}

impl Clone for Random {
    fn clone(&self) -> Random {
        Random {
            stream: self.stream.clone(),
            is_marked: false,
        }
    }
}

/// Shows nothing of the state, which would give away the seed.
impl fmt::Debug for Random {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Random")
    }
}

impl Random {
    /// Creates the stream with this seed.
    pub fn from_seed(seed: u64) -> Random {
        Random {
            stream: Xoshiro256PlusPlus::seed_from_u64(seed),
            is_marked: false,
        }
    }

    /// Returns all that the next numbers depend on.
    #[doc(hidden)]
    pub fn state(&self) -> [u8; 32] {
        self.stream.state()
    }

    /// Continues a stream from its [`Random::state`].
    #[doc(hidden)]
    pub fn from_state(state: [u8; 32]) -> Random {
        Random {
            stream: Xoshiro256PlusPlus::from_seed(state),
            is_marked: false,
        }
    }

    /// Returns a number below `bound`. All are equally likely.
    ///
    /// # Panics
    /// If `bound` is zero.
    pub fn below(&mut self, bound: u64) -> u64 {
        assert!(bound > 0, "there is no number below zero to choose");
        // Multiply-shift (Lemire 2019, section 3). Its bias is below 2^-32 for the small bounds used here.
        ((u128::from(self.next_u64()) * u128::from(bound)) >> 64) as u64
    }

    /// Returns a number in `range`. All are equally likely.
    ///
    /// # Panics
    /// If the range is empty.
    pub fn within(&mut self, range: Range<u64>) -> u64 {
        assert!(
            range.start < range.end,
            "cannot choose a number from the empty range {range:?}"
        );
        range.start + self.below(range.end - range.start)
    }

    /// Returns a number from `least` to `most`. Each doubling of the range is about as likely as any other, and so is `most` itself.
    pub(crate) fn at_any_scale(&mut self, least: u64, most: u64) -> u64 {
        let least = least.clamp(1, most.max(1));
        let doublings = u64::from((most / least).max(1).ilog2()) + 1;
        let choice = self.below(doublings + 1);
        if choice == doublings {
            return most;
        }
        let start = least << choice;
        self.within(start..start.saturating_mul(2)).min(most)
    }

    /// Returns `true` with the given probability.
    pub fn chance(&mut self, probability: f64) -> bool {
        self.next_u64() < threshold(probability)
    }

    /// Returns one of `choices`. All are equally likely.
    ///
    /// # Panics
    /// If `choices` is empty.
    pub fn pick<'a, T>(&mut self, choices: &'a [T]) -> &'a T {
        assert!(!choices.is_empty(), "there is nothing to choose from");
        &choices[self.below(choices.len() as u64) as usize]
    }

    /// Shuffles `items` into a random order.
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for last in (1..items.len()).rev() {
            let other = self.below(last as u64 + 1) as usize;
            items.swap(last, other);
        }
    }
}

impl Random {
    /// Marks this generator, to tell it from any that is put in its place. Clones have no mark.
    pub(crate) fn mark(&mut self) {
        self.is_marked = true;
    }

    pub(crate) fn is_marked(&self) -> bool {
        self.is_marked
    }

    /// Returns a number that distinguishes streams by what they will produce next.
    pub(crate) fn digest(&self) -> u64 {
        self.clone().next_u64()
    }
}

impl TryRng for Random {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok(self.stream.next_u32())
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(self.stream.next_u64())
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        self.stream.fill_bytes(bytes);
        Ok(())
    }
}

/// Scrambles `value` so that similar inputs give unrelated outputs (the finalizer of SplitMix64).
#[inline]
pub(crate) fn mix(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

/// Combines two numbers into one. Their order matters.
#[inline]
pub(crate) fn combine(first: u64, second: u64) -> u64 {
    mix(first.rotate_left(26).wrapping_add(0x9e37_79b9_7f4a_7c15) ^ second)
}

/// Returns the threshold below which a random 64-bit number falls with the given probability.
pub(crate) fn threshold(probability: f64) -> u64 {
    (probability.clamp(0.0, 1.0) * u64::MAX as f64) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_likely_happens_as_often_as_it_should() {
        let mut random = Random::from_seed(7);
        let sixes = (0..6_000).filter(|_| random.within(1..7) == 6).count();
        let lost = (0..10_000).filter(|_| random.chance(0.1)).count();
        assert!((900..1_100).contains(&sixes) && (900..1_100).contains(&lost));
        assert!(random.chance(1.0) && !random.chance(0.0));
    }

    #[test]
    fn other_seeds_give_other_orders_of_the_same_items() {
        let shuffled = |seed| {
            let mut items: Vec<u32> = (0..20).collect();
            Random::from_seed(seed).shuffle(&mut items);
            items
        };
        assert_eq!(shuffled(7), shuffled(7));
        assert_ne!(shuffled(7), shuffled(8));
        let mut items = shuffled(7);
        items.sort();
        assert!(items.into_iter().eq(0..20));
    }
}
