//! What a series of writes leaves on a disk.

use formats::event::DiskKey;

/// The writes that no later one has replaced, in order. A removal has no value.
#[derive(Clone, Debug, Default)]
pub struct Writes(Vec<(String, Option<String>)>);

impl Writes {
    pub fn add(&mut self, key: String, value: Option<String>) {
        self.0.retain(|(earlier, _)| !replaces(&key, earlier));
        self.0.push((key, value));
    }

    /// Moves all of `later` to the end.
    pub fn append(&mut self, later: &mut Writes) {
        for (key, value) in later.0.drain(..) {
            self.add(key, value);
        }
    }

    /// The value of a key, if a single write determines it.
    pub fn value(&self, key: &str) -> Option<&str> {
        let (last, value) = self
            .0
            .iter()
            .rfind(|(written, _)| list_of(written) == key)?;
        value.as_deref().filter(|_| last == key)
    }

    /// The writes to a key or to its entries, in words.
    pub fn words(&self, key: &str) -> Vec<String> {
        let own = self.0.iter().filter(|(written, _)| list_of(written) == key);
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

fn replaces(key: &str, earlier: &str) -> bool {
    let (key, earlier) = (DiskKey::decode(key), DiskKey::decode(earlier));
    if key.name() != earlier.name() {
        return false;
    }
    match (key, earlier) {
        (DiskKey::Whole(_), _) => true,
        (
            DiskKey::Tail { from, .. },
            DiskKey::Entry { index, .. } | DiskKey::Tail { from: index, .. },
        ) => index >= from,
        _ => key == earlier,
    }
}
