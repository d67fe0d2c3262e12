//! What all seeds of a scenario are derived from.

use std::hash::Hasher;

use crate::basics::random::combine;

/// What is mixed into every seed. It has no `Debug`, so that it cannot end up in a report.
#[derive(Clone, Copy)]
pub(crate) enum Salt {
    /// A number that everyone may know.
    Open(u64),
    /// The key of a one-way function. Code can work out a seed from its random numbers, but no other seed from that.
    Secret([u64; 2]),
}

impl Salt {
    /// The seed streams that [`Salt::derived`] uses.
    pub const DERIVING_STREAMS: [u64; 2] = [40, 41];

    /// Derives the salt from a secret word.
    pub fn secret(word: &str) -> Salt {
        Salt::Secret([0, 1].map(|half| sip_hash([half, 0], word.as_bytes())))
    }

    /// Returns a salt with other seeds, which are as secret as these.
    pub fn derived(self, number: u64) -> Salt {
        let key = Salt::DERIVING_STREAMS.map(|half| self.part(number, half));
        match self {
            Salt::Open(_) => Salt::Open(key[0]),
            Salt::Secret(_) => Salt::Secret(key),
        }
    }

    /// Returns the seed with this number.
    pub fn seed(self, number: u64) -> u64 {
        match self {
            Salt::Open(salt) => combine(salt, number),
            Salt::Secret(_) => self.hide(number),
        }
    }

    /// Returns the seed for one part of a run, such as its faults.
    pub fn part(self, run: u64, part: u64) -> u64 {
        self.hide(combine(self.seed(run), part))
    }

    /// Returns a seed that says nothing about `seed`, if there is a secret to keep.
    pub fn hide(self, seed: u64) -> u64 {
        match self {
            Salt::Open(_) => seed,
            Salt::Secret(key) => sip_hash(key, &seed.to_le_bytes()),
        }
    }
}

/// SipHash-2-4. Its successor in the standard library takes no key, and may change between versions.
#[allow(deprecated)]
fn sip_hash(key: [u64; 2], bytes: &[u8]) -> u64 {
    let mut hasher = std::hash::SipHasher::new_with_keys(key[0], key[1]);
    hasher.write(bytes);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_without_a_secret_does_one_seed_lead_to_another() {
        let leads = |salt: Salt| salt.part(1, 12) == combine(salt.seed(1), 12);
        assert!(leads(Salt::Open(7)));
        assert!(!leads(Salt::secret("one")));
        assert_ne!(Salt::secret("one").seed(1), Salt::secret("two").seed(1));
    }
}
