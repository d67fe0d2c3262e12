//! Sets of configurations that leave out the worse ones.

use super::super::fixed_hash::hash_words;
use super::bits;

/// A set of rows. A row has two parts: a *key* (the state, and which required calls are done) and a *burden* (a set of
/// bits). If two rows have the same key and the burden of one is a subset of the other's, the one with the smaller
/// burden can do everything the other can. The other is left out.
pub(super) struct Frontier {
    key_words: usize,
    width: usize,
    rows: Vec<u64>,
    links: Vec<Link>,
    /// An open-addressing hash table. For each key, it holds the number of its first row plus one, or zero.
    table: Vec<u32>,
    keys: usize,
    /// How many times a new row was compared with an old one.
    pub(super) comparisons: u64,
}

#[derive(Clone, Copy)]
struct Link {
    /// The number of the next row with the same key plus one, or zero.
    next: u32,
    left_out: bool,
}

const SMALLEST_TABLE: usize = 16;

impl Frontier {
    pub(super) fn new(key_words: usize, burden_words: usize) -> Frontier {
        Frontier {
            key_words,
            width: key_words + burden_words,
            rows: Vec::new(),
            links: Vec::new(),
            table: vec![0; SMALLEST_TABLE],
            keys: 0,
            comparisons: 0,
        }
    }

    /// Returns the number of rows, including those that were left out later.
    pub(super) fn len(&self) -> usize {
        self.links.len()
    }

    /// Returns the row, unless it was left out because a better one exists.
    pub(super) fn row(&self, number: usize) -> Option<&[u64]> {
        (!self.links[number].left_out).then(|| self.raw_row(number))
    }

    /// Adds the row, unless an equally good or better one exists. Returns whether it was added.
    pub(super) fn insert(&mut self, row: &[u64]) -> bool {
        if (self.keys + 1) * 2 > self.table.len() {
            self.grow();
        }
        let slot = self.slot_of(&row[..self.key_words]);
        let mut link = self.table[slot];
        let is_new_key = link == 0;
        while link != 0 {
            self.comparisons += 1;
            let number = link as usize - 1;
            if !self.links[number].left_out {
                let burden = &self.raw_row(number)[self.key_words..];
                if bits::is_subset(burden, &row[self.key_words..]) {
                    return false;
                }
                if bits::is_subset(&row[self.key_words..], burden) {
                    self.links[number].left_out = true;
                }
            }
            link = self.links[number].next;
        }
        self.rows.extend_from_slice(row);
        let number = self.links.len() as u32 + 1;
        if is_new_key {
            self.keys += 1;
            self.table[slot] = number;
            self.links.push(Link {
                next: 0,
                left_out: false,
            });
        } else {
            let first = self.table[slot] as usize - 1;
            self.links.push(Link {
                next: self.links[first].next,
                left_out: false,
            });
            self.links[first].next = number;
        }
        true
    }

    fn raw_row(&self, number: usize) -> &[u64] {
        &self.rows[number * self.width..][..self.width]
    }

    fn slot_of(&self, key: &[u64]) -> usize {
        let mask = self.table.len() - 1;
        let mut slot = hash_words(key) as usize & mask;
        while self.table[slot] != 0
            && self.raw_row(self.table[slot] as usize - 1)[..self.key_words] != *key
        {
            slot = (slot + 1) & mask;
        }
        slot
    }

    fn grow(&mut self) {
        let bigger = vec![0; self.table.len() * 2];
        for first in std::mem::replace(&mut self.table, bigger) {
            if first != 0 {
                let row = &self.rows[(first as usize - 1) * self.width..][..self.key_words];
                let slot = self.slot_of(row);
                self.table[slot] = first;
            }
        }
    }
}
