//! What a series of writes leaves on a disk.

use std::collections::BTreeMap;

use formats::event::DiskKey;

/// A write of a value, or a removal.
type Write = (String, Option<String>);

/// For each key, the writes to it or to its entries that no later one has replaced, in order.
#[derive(Clone, Debug, Default)]
pub struct Writes(BTreeMap<String, Vec<Write>>);

impl Writes {
    pub fn add(&mut self, key: String, value: Option<String>) {
        let own = self.0.entry(list_of(&key).to_owned()).or_default();
        // The entries of a list are in ascending order, so those that are replaced are the last.
        while own.pop_if(|(earlier, _)| replaces(&key, earlier)).is_some() {}
        own.push((key, value));
    }

    /// Moves all of `later` to the end.
    pub fn append(&mut self, later: &mut Writes) {
        for (key, value) in std::mem::take(&mut later.0).into_values().flatten() {
            self.add(key, value);
        }
    }

    /// The value of a key, if a single write determines it.
    pub fn value(&self, key: &str) -> Option<&str> {
        let (last, value) = self.0.get(key)?.last()?;
        value.as_deref().filter(|_| last == key)
    }

    /// The writes to a key or to its entries, in words.
    pub fn words(&self, key: &str) -> Vec<String> {
        let own = self.0.get(key).into_iter().flatten();
        own.map(|(key, value)| match value {
            Some(value) => format!("{key}={}", value.replace('"', "")),
            None => format!("{key} (removed)"),
        })
        .collect()
    }
}

/// The list that a key is an entry of, or else the key.
pub fn list_of(key: &str) -> &str {
    DiskKey::decode(key).name()
}

/// Whether a write replaces an earlier one to the same list or key.
fn replaces(key: &str, earlier: &str) -> bool {
    match (DiskKey::decode(key), DiskKey::decode(earlier)) {
        (DiskKey::Whole(_), _) => true,
        (
            DiskKey::Tail { from, .. },
            DiskKey::Entry { index, .. } | DiskKey::Tail { from: index, .. },
        ) => index >= from,
        _ => key == earlier,
    }
}
