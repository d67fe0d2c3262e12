//! What a series of writes leaves on a disk.

use std::collections::BTreeMap;

use formats::trace::{ListPart, Write};

/// For each key, the writes to it or to its entries that no later one has replaced, in order.
#[derive(Clone, Debug, Default)]
pub struct Writes(BTreeMap<String, Vec<Write>>);

impl Writes {
    pub fn add(&mut self, write: Write) {
        let own = self.0.entry(write.key.clone()).or_default();
        // The entries of a list are in ascending order, so those that are replaced are the last.
        while own
            .pop_if(|earlier| replaces(write.part, earlier.part))
            .is_some()
        {}
        own.push(write);
    }

    /// Moves all of `later` to the end.
    pub fn append(&mut self, later: &mut Writes) {
        for write in std::mem::take(&mut later.0).into_values().flatten() {
            self.add(write);
        }
    }

    /// The value of a key, if a single write determines it.
    pub fn value(&self, key: &str) -> Option<&str> {
        let last = self.0.get(key)?.last()?;
        last.value.as_deref().filter(|_| last.part.is_none())
    }

    /// The writes to a key or to its entries, in words.
    pub fn words(&self, key: &str) -> Vec<String> {
        let own = self.0.get(key).into_iter().flatten();
        own.map(|write| match &write.value {
            Some(value) => format!("{}={}", write.target(), value.replace('"', "")),
            None => format!("{} (removed)", write.target()),
        })
        .collect()
    }
}

/// Whether a write to this part of a key replaces an earlier one to the same key.
fn replaces(part: Option<ListPart>, earlier: Option<ListPart>) -> bool {
    match (part, earlier) {
        (None, _) => true,
        (Some(ListPart::Tail(from)), Some(ListPart::Entry(index) | ListPart::Tail(index))) => {
            index >= from
        }
        _ => part == earlier,
    }
}
