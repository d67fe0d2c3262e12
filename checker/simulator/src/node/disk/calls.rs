//! Lets a node in another process work on a copy of its disk. The copy lists the node's calls, and
//! the disk itself repeats them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Disk;

/// A call that changes a disk.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each is named after its method")]
pub enum DiskCall {
    Write {
        key: String,
        value: Value,
    },
    Remove {
        key: String,
    },
    Append {
        key: String,
        item: Value,
    },
    Truncate {
        key: String,
        length: usize,
    },
    WriteFile {
        name: String,
        offset: usize,
        bytes: Vec<u8>,
    },
    TruncateFile {
        name: String,
        length: usize,
    },
    Sync,
}

#[doc(hidden)]
impl Disk {
    /// Returns all that a node can read.
    pub fn contents(&self) -> BTreeMap<String, Value> {
        let keys = self.keys().into_iter();
        keys.filter_map(|key| Some((key.clone(), self.value(&key)?.into_owned())))
            .collect()
    }

    /// Creates a disk with these [`Disk::contents`], which lists its calls.
    pub fn copy_of(contents: BTreeMap<String, Value>) -> Disk {
        Disk {
            safe: contents,
            calls: Some(Vec::new()),
            ..Disk::default()
        }
    }

    /// Takes the calls of a copy, each with the number of the callback's other actions before it.
    pub fn take_calls(&mut self) -> Vec<(usize, DiskCall)> {
        self.forget_syncs();
        let calls = self.calls.as_mut();
        std::mem::take(calls.expect("a node must not replace its disk"))
    }

    /// Makes a call that a copy has listed.
    pub fn repeat(&mut self, call: DiskCall) {
        match call {
            DiskCall::Write { key, value } => self.write_json(&key, Ok(value)),
            DiskCall::Remove { key } => self.remove(&key),
            DiskCall::Append { key, item } => self.append_json(&key, Ok(item)),
            DiskCall::Truncate { key, length } => self.truncate(&key, length),
            DiskCall::WriteFile {
                name,
                offset,
                bytes,
            } => self.file(&name).write_at(offset, &bytes),
            DiskCall::TruncateFile { name, length } => self.file(&name).truncate(length),
            DiskCall::Sync => self.sync(),
        }
    }

    /// Gives the current contents a number, which [`Disk::version`] returns until they change.
    pub fn set_version(&mut self, version: u64) {
        self.version = Some(version);
    }

    pub fn version(&self) -> Option<u64> {
        self.version
    }
}

impl Disk {
    #[inline]
    pub(super) fn list_call(&mut self, call: impl FnOnce() -> DiskCall) {
        if let Some(calls) = &mut self.calls {
            calls.push((self.actions, call()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_that_repeats_the_calls_of_its_copy_has_the_same_contents() {
        let mut disk = Disk::new();
        disk.write("old", &[1, 2, 3]);
        disk.write("gone", &true);
        let mut copy = Disk::copy_of(disk.contents());

        copy.truncate("old", 1);
        copy.append("old", &7);
        copy.remove("gone");
        copy.file("log").append(&[5; 40]);
        copy.sync();
        copy.file("log").truncate(20);
        copy.write("new", "value");

        let calls = copy.take_calls();
        assert_eq!(calls.len(), 7, "{calls:?}");
        calls.into_iter().for_each(|(_, call)| disk.repeat(call));
        assert_eq!(disk.contents(), copy.contents());

        disk.crash(true);
        assert_eq!(disk.file("log").len(), 40);
        assert_eq!(disk.read::<String>("new"), None);
    }

    #[test]
    fn a_version_lasts_until_the_contents_may_have_changed() {
        let changes: [fn(&mut Disk); 4] = [
            |disk| disk.write("key", &1),
            |disk| disk.file("log").append(b"x"),
            |disk| drop(disk.crash(true)),
            |disk| disk.durable().clear(),
        ];
        for change in changes {
            let mut disk = Disk::new();
            disk.set_version(7);
            disk.sync();
            assert_eq!(disk.version(), Some(7));
            change(&mut disk);
            assert_eq!(disk.version(), None);
        }
    }
}
