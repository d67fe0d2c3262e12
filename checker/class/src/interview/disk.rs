//! Reconstructs a node's disk from the writes, syncs and crashes in a trace.

use std::collections::BTreeMap;

use formats::label::Value;
use formats::trace::{EventKind, ListPart, Write};

/// The contents of a disk, as JSON by key.
#[derive(Clone, Default)]
pub struct Disk {
    /// What the node would read.
    current: BTreeMap<String, String>,
    /// What would survive any crash.
    synced: BTreeMap<String, String>,
}

/// One key of a disk.
pub struct Entry<'d> {
    pub key: &'d str,
    pub value: &'d str,
    pub is_synced: bool,
}

impl Disk {
    pub fn entries(&self) -> impl Iterator<Item = Entry<'_>> {
        self.current.iter().map(|(key, value)| Entry {
            key,
            value,
            is_synced: self.synced.get(key) == Some(value),
        })
    }

    /// The number of bytes that it takes to show.
    pub fn size(&self) -> usize {
        self.current
            .iter()
            .map(|(key, value)| key.len() + value.len())
            .sum()
    }

    /// Applies an event of the disk's node.
    pub fn apply(&mut self, event: &EventKind) {
        match event {
            EventKind::Write(write) => self.write(write),
            EventKind::Sync => self.synced.clone_from(&self.current),
            EventKind::Crash { lost } => {
                for key in lost {
                    match self.synced.get(key) {
                        Some(value) => self.current.insert(key.clone(), value.clone()),
                        None => self.current.remove(key),
                    };
                }
                self.synced.clone_from(&self.current);
            }
            EventKind::MachineLoss => {
                self.current.clear();
                self.synced.clear();
            }
            _ => {}
        }
    }

    fn write(&mut self, Write { key, part, value }: &Write) {
        match (part, value) {
            (None, Some(value)) => {
                self.current.insert(key.clone(), value.clone());
            }
            (None, None) => {
                self.current.remove(key);
            }
            (Some(ListPart::Entry(kept) | ListPart::Tail(kept)), added) => {
                self.change_list(key, *kept, added.as_deref());
            }
        }
    }

    fn change_list(&mut self, key: &str, kept: usize, added: Option<&str>) {
        let list = Value::shallow(self.current.get(key).map_or("[]", String::as_str));
        let items = list.parts.iter().map(|(_, item)| item.text).take(kept);
        let text = format!("[{}]", Vec::from_iter(items.chain(added)).join(","));
        self.current.insert(key.to_owned(), text);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(disk: &mut Disk, key: &str, part: Option<ListPart>, value: Option<&str>) {
        let (key, value) = (key.to_owned(), value.map(str::to_owned));
        disk.apply(&EventKind::Write(Write { key, part, value }));
    }

    fn entries(disk: &Disk) -> Vec<(&str, &str, bool)> {
        disk.entries()
            .map(|entry| (entry.key, entry.value, entry.is_synced))
            .collect()
    }

    #[test]
    fn a_list_is_one_value_however_it_was_written() {
        let mut disk = Disk::default();
        write(&mut disk, "log", None, Some(r#"[{"a":"],\"'"},"x: y",2]"#));
        write(&mut disk, "log", Some(ListPart::Tail(2)), None);
        write(&mut disk, "log", Some(ListPart::Entry(2)), Some("[3,4]"));
        write(&mut disk, "new", Some(ListPart::Entry(0)), Some("5"));
        write(&mut disk, "plain[0]", None, Some("6"));
        assert_eq!(
            entries(&disk),
            [
                ("log", r#"[{"a":"],\"'"},"x: y",[3,4]]"#, false),
                ("new", "[5]", false),
                ("plain[0]", "6", false)
            ]
        );
    }

    #[test]
    fn a_crash_undoes_only_the_writes_that_it_loses() {
        let mut disk = Disk::default();
        write(&mut disk, "a", None, Some("1"));
        disk.apply(&EventKind::Sync);
        write(&mut disk, "a", None, None);
        write(&mut disk, "b", None, Some("2"));
        write(&mut disk, "c", None, Some("3"));

        let lost = vec!["a".to_owned(), "b".to_owned()];
        disk.apply(&EventKind::Crash { lost });
        assert_eq!(entries(&disk), [("a", "1", true), ("c", "3", true)]);
    }
}
