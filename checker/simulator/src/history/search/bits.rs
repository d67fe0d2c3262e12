//! Sets of small numbers, stored in 64-bit words.

/// Returns how many words are needed for this many bits.
pub(super) fn words_for(bits: usize) -> usize {
    bits.div_ceil(64)
}

pub(super) fn contains(words: &[u64], bit: usize) -> bool {
    words[bit / 64] >> (bit % 64) & 1 == 1
}

pub(super) fn insert(words: &mut [u64], bit: usize) {
    words[bit / 64] |= 1 << (bit % 64);
}

pub(super) fn remove(words: &mut [u64], bit: usize) {
    words[bit / 64] &= !(1 << (bit % 64));
}

pub(super) fn is_subset(these: &[u64], those: &[u64]) -> bool {
    these
        .iter()
        .zip(those)
        .all(|(these, those)| these & !those == 0)
}

/// Numbers that are reused after they are returned.
#[derive(Default)]
pub(super) struct Slots {
    free: Vec<usize>,
    pub(super) most: usize,
}

impl Slots {
    pub(super) fn take(&mut self) -> usize {
        self.free.pop().unwrap_or_else(|| {
            self.most += 1;
            self.most - 1
        })
    }

    pub(super) fn give_back(&mut self, slot: usize) {
        self.free.push(slot);
    }
}
