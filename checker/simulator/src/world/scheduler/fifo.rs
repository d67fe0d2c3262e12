//! A first-in, first-out queue for the event loop, which looks at both of its ends for every event.

/// Unlike a `VecDeque`, this never wraps around, so finding either end takes no arithmetic.
pub(super) struct Fifo<T> {
    items: Vec<T>,
    /// The number of items at the start that have left the queue.
    taken: usize,
}

impl<T> Default for Fifo<T> {
    fn default() -> Fifo<T> {
        Fifo {
            items: Vec::new(),
            taken: 0,
        }
    }
}

impl<T: Copy> Fifo<T> {
    /// Returns the items, oldest first.
    pub fn as_slice(&self) -> &[T] {
        &self.items[self.taken..]
    }

    #[inline(always)]
    pub fn front(&self) -> Option<&T> {
        self.items.get(self.taken)
    }

    #[inline(always)]
    pub fn back(&self) -> Option<&T> {
        self.front()?;
        self.items.last()
    }

    #[inline(always)]
    pub fn pop(&mut self) -> Option<T> {
        let item = *self.front()?;
        self.taken += 1;
        Some(item)
    }

    #[inline(always)]
    pub fn push(&mut self, item: T) {
        if self.items.len() == self.items.capacity() {
            self.make_room();
        }
        self.items.push(item);
    }

    /// Frees at least half of the memory, so that each push moves at most one item on average.
    #[cold]
    fn make_room(&mut self) {
        const LEAST_ROOM: usize = 256;
        self.forget_taken();
        self.items.reserve(self.items.len().max(LEAST_ROOM));
    }

    fn forget_taken(&mut self) {
        self.items.drain(..self.taken);
        self.taken = 0;
    }

    pub fn retain(&mut self, keep: impl FnMut(&T) -> bool) {
        self.forget_taken();
        self.items.retain(keep);
    }

    /// Empties the queue, but keeps its memory.
    pub fn clear(&mut self) {
        self.items.clear();
        self.taken = 0;
    }

    /// Replaces the items with those of `other`.
    pub fn copy_from(&mut self, other: &Fifo<T>) {
        self.clear();
        self.items.extend_from_slice(other.as_slice());
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;
    use crate::basics::random::mix;

    #[test]
    fn behaves_as_a_deque_does() {
        let (mut fifo, mut expected) = (Fifo::default(), VecDeque::new());
        for number in 0..20_000 {
            // The queue grows and shrinks in turns.
            let pushes = if number / 2_000 % 2 == 0 { 700 } else { 250 };
            match mix(number) % 1_000 {
                0 => {
                    fifo.retain(|item| item % 3 > 0);
                    expected.retain(|item| item % 3 > 0);
                }
                1 => {
                    let original = std::mem::take(&mut fifo);
                    fifo.push(number);
                    fifo.copy_from(&original);
                }
                roll if roll < pushes => {
                    fifo.push(number);
                    expected.push_back(number);
                }
                _ => assert_eq!(fifo.pop(), expected.pop_front()),
            }
            assert_eq!(fifo.front(), expected.front());
            assert_eq!(fifo.back(), expected.back());
            assert_eq!(fifo.as_slice().len(), expected.len());
        }
    }

    #[test]
    fn a_short_queue_needs_little_memory_however_long_it_runs() {
        let mut fifo = Fifo::default();
        fifo.push(0);
        for number in 1..10_000 {
            fifo.push(number);
            fifo.pop();
        }
        assert!(fifo.items.capacity() < 1_000);
    }
}
