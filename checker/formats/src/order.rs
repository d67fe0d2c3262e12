//! One stable sort for lists of any type.
//!
//! The standard library's sort is compiled again for every closure, and a reader's first build waits for each copy. This one
//! sorts indices, so it is compiled once.

use std::cmp::Ordering;

/// Sorts a slice. Equal items keep their order.
pub trait OrderBy<T> {
    /// Like [`slice::sort_by`].
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_cached_key`].
    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> OrderBy<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        for (one, other) in swaps(self.len(), &|one, other| compare(&self[one], &self[other])) {
            self.swap(one, other);
        }
    }

    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        if self.len() < 2 {
            return;
        }
        let mut keys = Vec::with_capacity(self.len());
        for item in self.iter() {
            keys.push(key(item));
        }
        for (one, other) in swaps(self.len(), &|one, other| keys[one].cmp(&keys[other])) {
            self.swap(one, other);
        }
    }
}

/// Returns the swaps that sort `count` items.
fn swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    if (1..count).all(|index| compare(index - 1, index).is_le()) {
        return Vec::new();
    }
    let mut sources: Vec<usize> = (0..count).collect();
    sources.sort_by(|one, other| compare(*one, *other));
    let mut swaps = Vec::new();
    for start in 0..count {
        // The item from `start` moves along its cycle, and each swap fills one place for good.
        let mut place = start;
        while sources[place] != start {
            swaps.push((place, sources[place]));
            place = std::mem::replace(&mut sources[place], place);
        }
        sources[place] = place;
    }
    swaps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_short_list_is_sorted_as_the_standard_library_does() {
        for length in 0..=6_u32 {
            for digits in 0..length.pow(length) {
                let item = |place| (digits / length.pow(place) % length, place);
                let mut expected = Vec::from_iter((0..length).map(item));
                let (mut by_key, mut compared) = (expected.clone(), expected.clone());
                expected.sort_by_key(|item| item.0);
                by_key.order_by_key(|item| item.0);
                compared.order_by(|one, other| one.0.cmp(&other.0));
                assert_eq!([&by_key, &compared], [&expected; 2]);
            }
        }
    }
}
