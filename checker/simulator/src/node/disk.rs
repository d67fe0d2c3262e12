//! A node's disk: synced writes survive a crash.

mod calls;
mod file;
mod packed;
mod scan;
mod torn;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Bound;

use crate::basics::{call_sites, cut, work};
use formats::label::shorten;
use formats::trace::{EventKind, ListPart, Write};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use self::calls::DiskCall;
pub use self::file::File;
pub use self::packed::PackedValues;
use self::scan::Scan;
use self::torn::{Change, Tearing};
pub(crate) use self::torn::{Damage, TornKey};
use crate::basics::fingerprint::fingerprint;
use crate::basics::json::{JSON_ADVICE, Readable, from_json, to_json};

/// A small key-value disk. Writes go to a cache that a crash can lose; [`Disk::sync`] makes them durable.
///
/// You can store any type that derives `Serialize` and `Deserialize`, including maps with tuples or structs as keys. A node
/// sees its own writes immediately, synced or not. A crash loses either everything since the last sync or nothing, unless
/// the scenario declares [torn writes](crate::Faults::torn_writes).
///
/// ```
/// use simulator::Disk;
///
/// let mut disk = Disk::new();
/// disk.write("term", &3_u64);
/// disk.sync();
/// assert_eq!(disk.read::<u64>("term"), Some(3));
/// assert_eq!(disk.read::<u64>("vote"), None);
///
/// disk.write("vote", "n2");
/// disk.remove("term");
/// assert_eq!(disk.keys(), ["vote"]);
/// ```
///
/// A list that grows, such as a log, does not have to be written anew for every entry:
///
/// ```
/// # use simulator::Disk;
/// # let mut disk = Disk::new();
/// disk.append("log", "a");
/// disk.append("log", "b");
/// disk.append("log", "c");
/// disk.truncate("log", 2);
/// assert_eq!(disk.read_from::<String>("log", 1), ["b"]);
/// ```
#[derive(Clone, Debug, Default)]
pub struct Disk {
    safe: BTreeMap<String, Value>,
    /// What was written since the last sync.
    cached: Changes,
    /// How many sends, replies and other actions the running callback had done when it last accessed its disk. These
    /// numbers put disk actions and all other actions into one order.
    actions: usize,
    /// The syncs of the running callback, each as the number of other actions that came before it.
    syncs: Vec<usize>,
    /// How often something was written, appended or removed.
    writes: u64,
    /// A crash that will happen at one of the next syncs.
    crash: Option<CrashAtSync>,
    /// The disk events since the event loop last took them. Kept only while a trace is recorded.
    journal: Option<Vec<DiskEvent>>,
    /// Present if a real disk mirrors this one.
    mirror: Option<Box<Mirror>>,
    /// Present if a crash may keep only some of the unsynced writes.
    tearing: Option<Box<Tearing>>,
    /// Present if this is a copy, in the process of a node that a judge has started.
    calls: Option<Vec<(usize, DiskCall)>>,
    /// Identifies the contents while such a copy has them, too.
    version: Option<u64>,
}

/// What only the disk of a real node has.
#[derive(Clone, Debug)]
struct Mirror {
    /// Takes the place of [`Disk::safe`].
    values: PackedValues,
    /// What each of [`Disk::syncs`] made durable.
    syncs: Vec<Changes>,
}

/// The writes between two syncs, by key.
pub type Changes = BTreeMap<String, Unsynced>;

/// What was done to a key since the last sync.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Unsynced {
    /// It has this value now.
    Written(Value),
    /// It was removed.
    Removed,
    /// Its list was truncated or appended to.
    Changed {
        /// How many items of the synced list remain.
        kept: usize,
        /// The items that follow them.
        added: Vec<Value>,
    },
}

impl Unsynced {
    /// Does the same to `key` in `values`.
    pub fn apply(self, key: String, values: &mut BTreeMap<String, Value>) {
        match self {
            Unsynced::Written(value) => {
                values.insert(key, value);
            }
            Unsynced::Removed => {
                values.remove(&key);
            }
            Unsynced::Changed { kept, added } => match values.get_mut(&key) {
                Some(Value::Array(items)) => {
                    items.truncate(kept);
                    items.extend(added);
                }
                _ => {
                    values.insert(key, Value::Array(added));
                }
            },
        }
    }
}

/// A crash in the middle of a callback.
#[derive(Clone, Debug)]
pub(crate) struct CrashAtSync {
    /// The sync at which the node crashes, counted from now: 1 is the next one.
    pub sync: u32,
    /// Whether the crash loses unsynced writes. Otherwise the sync succeeds, and the node crashes right after it.
    pub losing: bool,
    /// What remains after the crash, once it has happened.
    pub left: Option<Left>,
}

/// What remains of a callback that was cut short by a crash.
#[derive(Clone, Debug)]
pub(crate) struct Left {
    /// How many actions took effect.
    pub actions: usize,
    /// The sync of the callback at which the node crashed; 1 is the first.
    pub sync: u32,
    /// The keys whose latest writes are lost.
    pub lost: Vec<String>,
    safe: BTreeMap<String, Value>,
    tearing: Option<Box<Tearing>>,
    journal: usize,
}

/// A disk event of a node.
#[derive(Clone, Debug)]
pub(crate) struct DiskEvent {
    /// How many other actions of the callback came before this event.
    pub actions: usize,
    pub what: EventKind,
}

impl Disk {
    /// Creates an empty disk.
    pub fn new() -> Disk {
        Disk::default()
    }

    /// Writes `value` under `key`. The write survives a crash only after the next [`Disk::sync`].
    ///
    /// # Panics
    /// If the value's `Serialize` fails, as it does for a variant with `#[serde(skip)]`.
    #[track_caller]
    pub fn write<T: Serialize + ?Sized>(&mut self, key: &str, value: &T) {
        self.write_json(key, to_json(value));
    }

    #[track_caller]
    fn write_json(&mut self, key: &str, value: serde_json::Result<Value>) {
        let value = writable(key, value);
        work::count_write(key, &value);
        call_sites::note("write");
        self.list_call(|| DiskCall::Write {
            key: key.to_owned(),
            value: value.clone(),
        });
        self.write_down(|| Write::whole(key, Some(cut::text(&Readable(&value).to_string()))));
        self.remember(key, || Change::Whole(Unsynced::Written(value.clone())));
        self.cached.insert(key.to_owned(), Unsynced::Written(value));
    }

    /// Removes `key`. Like a write, the removal survives a crash only after the next [`Disk::sync`].
    #[track_caller]
    pub fn remove(&mut self, key: &str) {
        call_sites::note("remove");
        self.list_call(|| DiskCall::Remove {
            key: key.to_owned(),
        });
        self.write_down(|| Write::whole(key, None));
        self.remember(key, || Change::Whole(Unsynced::Removed));
        self.cached.insert(key.to_owned(), Unsynced::Removed);
    }

    /// Returns the value last written under `key`, if any.
    ///
    /// # Panics
    /// If the stored value cannot be read as a `T`.
    #[track_caller]
    pub fn read<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        Some(self.decode(key, &*self.value(key)?))
    }

    /// Adds `item` to the end of the list under `key`, which is empty at first. This takes the same time however long the
    /// list is. Like a write, it survives a crash only after the next [`Disk::sync`].
    ///
    /// # Panics
    /// If the item's `Serialize` fails, or if what is under `key` is not a list.
    #[track_caller]
    pub fn append<T: Serialize + ?Sized>(&mut self, key: &str, item: &T) {
        self.append_json(key, to_json(item));
    }

    #[track_caller]
    fn append_json(&mut self, key: &str, item: serde_json::Result<Value>) {
        let item = writable(key, item);
        work::count_write(key, &item);
        call_sites::note("append");
        let length = self.length(key);
        self.list_call(|| DiskCall::Append {
            key: key.to_owned(),
            item: item.clone(),
        });
        self.write_down(|| Write {
            key: key.to_owned(),
            part: Some(ListPart::Entry(length)),
            value: Some(cut::text(&Readable(&item).to_string())),
        });
        self.change(key, length, Some(item));
    }

    /// Keeps the first `length` items of the list under `key`, and removes the rest. Like a write, it survives a crash only
    /// after the next [`Disk::sync`].
    ///
    /// # Panics
    /// If what is under `key` is not a list.
    #[track_caller]
    pub fn truncate(&mut self, key: &str, length: usize) {
        if length >= self.length(key) {
            return;
        }
        call_sites::note("truncate");
        self.list_call(|| DiskCall::Truncate {
            key: key.to_owned(),
            length,
        });
        self.write_down(|| Write {
            key: key.to_owned(),
            part: Some(ListPart::Tail(length)),
            value: None,
        });
        self.change(key, length, None);
    }

    /// Returns the items of the list under `key` after the first `skipped`.
    ///
    /// # Panics
    /// If what is under `key` is not a list of `T`.
    #[track_caller]
    pub fn read_from<T: DeserializeOwned>(&self, key: &str, skipped: usize) -> Vec<T> {
        let mut items = Vec::new();
        self.visit_items(key, skipped, &mut |item| items.push(self.decode(key, item)));
        items
    }

    /// Returns all keys that have a value, in order.
    pub fn keys(&self) -> Vec<String> {
        self.keys_from("").map(str::to_owned).collect()
    }

    /// Returns the keys that have a value, in order, from `first` on. It finds them one at a time, so a page of keys takes
    /// about the same time however large the disk is.
    ///
    /// ```
    /// # let mut disk = simulator::Disk::new();
    /// for key in ["data/x", "data/y", "data/z", "term"] {
    ///     disk.write(key, &0);
    /// }
    /// let data = disk.keys_from("data/y").take_while(|key| key.starts_with("data/"));
    /// assert_eq!(Vec::from_iter(data), ["data/y", "data/z"]);
    /// ```
    pub fn keys_from<'a>(&'a self, first: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let range = (Bound::Included(first), Bound::Unbounded);
        let synced: Box<dyn Iterator<Item = &str>> = match &self.mirror {
            Some(mirror) => Box::new(mirror.values.keys_from(first)),
            None => Box::new(self.safe.range::<str, _>(range).map(|(key, _)| &**key)),
        };
        Scan::new(synced, self.cached.range::<str, _>(range)).inspect(|key| work::count_listed(key))
    }

    /// Makes all writes so far durable: they survive a crash.
    #[track_caller]
    pub fn sync(&mut self) {
        call_sites::note("sync");
        self.list_call(|| DiskCall::Sync);
        self.syncs.push(self.actions);
        if self.crash.is_some() {
            self.crash_at_sync();
        }
        if let Some(mirror) = &mut self.mirror {
            for (key, change) in &self.cached {
                mirror.values.apply(key, change);
            }
            mirror.syncs.push(std::mem::take(&mut self.cached));
        }
        self.settle();
        self.record_event(|| EventKind::Sync);
    }

    /// Counts down to the sync at which the node crashes. The callback continues, but everything it does from here on
    /// will be undone.
    #[cold]
    fn crash_at_sync(&mut self) {
        let Some(crash) = &mut self.crash else { return };
        if crash.left.is_some() {
            return;
        }
        crash.sync -= 1;
        if crash.sync > 0 {
            return;
        }
        let mut after = Disk {
            safe: self.safe.clone(),
            cached: self.cached.clone(),
            tearing: self.tearing.clone(),
            ..Disk::default()
        };
        let lost = after.crash(crash.losing);
        let written = self.journal.as_ref().map_or(0, Vec::len);
        crash.left = Some(Left {
            actions: self.actions,
            sync: self.syncs.len() as u32,
            lost,
            safe: after.safe,
            tearing: after.tearing,
            journal: written + usize::from(!crash.losing),
        });
    }

    /// Returns how often something was written, appended or removed.
    pub(crate) fn writes(&self) -> u64 {
        self.writes
    }

    /// Returns the size in bytes of everything on the disk, synced or not: the keys, and the values as JSON.
    pub(crate) fn size(&self) -> usize {
        self.sizes().iter().map(|(_, size)| size).sum()
    }

    /// Returns each key, with the bytes that it and its value take.
    pub(crate) fn sizes(&self) -> Vec<(String, usize)> {
        let sizes = self.keys().into_iter().filter_map(|key| {
            let size = key.len() + self.value(&key)?.to_string().len();
            Some((key, size))
        });
        sizes.collect()
    }

    /// Returns each key, with its value as JSON.
    pub(crate) fn texts(&self) -> BTreeMap<String, String> {
        let texts = self.keys().into_iter().filter_map(|key| {
            let text = self.value(&key)?.to_string();
            Some((key, text))
        });
        texts.collect()
    }

    /// Returns the value under `key`, synced or not.
    fn value(&self, key: &str) -> Option<Cow<'_, Value>> {
        match self.cached.get(key) {
            None => match &self.mirror {
                None => self.safe.get(key).map(Cow::Borrowed),
                Some(mirror) => mirror.values.get(key).map(Cow::Owned),
            },
            Some(Unsynced::Written(value)) => Some(Cow::Borrowed(value)),
            Some(Unsynced::Removed) => None,
            Some(Unsynced::Changed { .. }) => {
                let mut items = Vec::new();
                self.visit_items(key, 0, &mut |item| items.push(item.clone()));
                Some(Cow::Owned(Value::Array(items)))
            }
        }
    }

    /// Returns the list under `key` in two parts: how many synced items it has, and what follows them.
    #[track_caller]
    fn list(&self, key: &str) -> (usize, &[Value]) {
        match self.cached.get(key) {
            None => match self.synced_length(key) {
                Some(length) => (length, &[]),
                None => not_a_list(key),
            },
            Some(Unsynced::Removed) => (0, &[]),
            Some(Unsynced::Written(Value::Array(items))) => (0, items),
            Some(Unsynced::Written(_)) => not_a_list(key),
            Some(Unsynced::Changed { kept, added }) => (*kept, added),
        }
    }

    /// Returns `None` if what is synced under `key` is not a list.
    fn synced_length(&self, key: &str) -> Option<usize> {
        match (&self.mirror, self.safe.get(key)) {
            (Some(mirror), _) => mirror.values.length(key),
            (None, Some(value)) => value.as_array().map(Vec::len),
            (None, None) => Some(0),
        }
    }

    /// Visits the items of the list under `key` after the first `skipped`. A real node's log would
    /// take many times its size if all items were unpacked together.
    #[track_caller]
    fn visit_items(&self, key: &str, skipped: usize, visit: &mut dyn FnMut(&Value)) {
        let (kept, added) = self.list(key);
        match (&self.mirror, self.safe.get(key)) {
            _ if kept <= skipped => {}
            (Some(mirror), _) => {
                let items = mirror.values.items(key, skipped);
                items.take(kept - skipped).for_each(|item| visit(&item));
            }
            (None, Some(Value::Array(items))) => items[skipped..kept].iter().for_each(&mut *visit),
            (None, _) => {}
        }
        added
            .iter()
            .skip(skipped.saturating_sub(kept))
            .for_each(visit);
    }

    #[track_caller]
    fn decode<T: DeserializeOwned>(&self, key: &str, value: &Value) -> T {
        work::count_read(value);
        match from_json(value) {
            Ok(value) => value,
            Err(error) => self.unreadable(key, value, error),
        }
    }

    #[cold]
    #[track_caller]
    fn unreadable(&self, key: &str, value: &Value, error: serde_json::Error) -> ! {
        let value = shorten(&Readable(value).to_string(), 60);
        // Only a real disk can have been written by other code.
        let advice = if self.mirror.is_some() {
            "If you have added a field, mark it with `#[serde(default)]`. Otherwise, read"
        } else {
            "Read"
        };
        panic!(
            "`{key}` on the disk holds {value}, which cannot be read as this type: {error}. \
             {advice} it as the type that you wrote. If you already do, {JSON_ADVICE}."
        )
    }

    /// Returns the number of items of the list under `key`.
    #[track_caller]
    fn length(&self, key: &str) -> usize {
        let (kept, added) = self.list(key);
        kept + added.len()
    }

    /// Keeps the first `length` items of the list under `key`, and adds `item`, if any.
    #[track_caller]
    fn change(&mut self, key: &str, length: usize, item: Option<Value>) {
        self.remember(key, || Change::List(length, item.clone()));
        let synced = self.list(key).0;
        let mut added = match self.cached.remove(key) {
            Some(
                Unsynced::Written(Value::Array(items)) | Unsynced::Changed { added: items, .. },
            ) => items,
            _ => Vec::new(),
        };
        let kept = synced.min(length);
        added.truncate(length - kept);
        added.extend(item);
        self.cached
            .insert(key.to_owned(), Unsynced::Changed { kept, added });
    }

    /// Counts a write, and records it for the trace: the key, and the new value as JSON, or `None` for a removal.
    fn write_down(&mut self, write: impl FnOnce() -> Write) {
        self.writes += 1;
        self.version = None;
        self.record_event(|| EventKind::Write(write()));
    }

    fn record_event(&mut self, what: impl FnOnce() -> EventKind) {
        let actions = self.actions;
        if let Some(journal) = &mut self.journal {
            let what = what();
            journal.push(DiskEvent { actions, what });
        }
    }

    fn settle(&mut self) {
        if let Some(tearing) = &mut self.tearing {
            tearing.writes.clear();
        }
        for (key, change) in std::mem::take(&mut self.cached) {
            change.apply(key, &mut self.safe);
        }
    }

    /// Creates a disk with these contents, whose syncs a real disk repeats.
    pub(crate) fn mirrored(values: PackedValues) -> Disk {
        let syncs = Vec::new();
        Disk {
            mirror: Some(Box::new(Mirror { values, syncs })),
            ..Disk::default()
        }
    }

    /// Returns all that a mirrored disk has synced.
    pub(crate) fn packed(&self) -> &PackedValues {
        let mirror = self.mirror.as_ref();
        &mirror.expect("a node must not replace its disk").values
    }

    /// Takes the [`Disk::syncs`] of a mirrored disk, each with its writes.
    pub(crate) fn take_syncs(&mut self) -> Vec<(usize, Changes)> {
        let synced = self
            .mirror
            .iter_mut()
            .flat_map(|mirror| mirror.syncs.drain(..));
        self.syncs.drain(..).zip(synced).collect()
    }

    /// Crashes the disk. The cached writes are lost or torn if `losing` is set; otherwise they reached the disk in time.
    /// Returns the lost keys.
    pub(crate) fn crash(&mut self, losing: bool) -> Vec<String> {
        self.version = None;
        if losing && let Some(lost) = self.tear() {
            return lost;
        }
        if losing {
            return std::mem::take(&mut self.cached).into_keys().collect();
        }
        self.settle();
        Vec::new()
    }

    /// Records how many actions of the running callback came before the next disk access.
    #[inline]
    pub(crate) fn after(&mut self, actions: usize) -> &mut Disk {
        self.actions = actions;
        self
    }

    /// Returns the syncs of the callback that has just returned, each as the number of other actions that came before
    /// it.
    pub(crate) fn syncs(&self) -> &[usize] {
        &self.syncs
    }

    /// Forgets the syncs of the last callback, because the next one begins.
    pub(crate) fn forget_syncs(&mut self) {
        self.syncs.clear();
    }

    /// Sets or clears the crash that happens at one of the next syncs. Returns the previous one.
    pub(crate) fn set_crash(&mut self, crash: Option<CrashAtSync>) -> Option<CrashAtSync> {
        std::mem::replace(&mut self.crash, crash)
    }

    /// Returns whether the node has crashed at an earlier sync of the running callback.
    pub(crate) fn has_crashed(&self) -> bool {
        self.crash
            .as_ref()
            .is_some_and(|crash| crash.left.is_some())
    }

    /// If a crash cut short the callback that has just returned, undoes everything that came after the crash.
    pub(crate) fn take_crash(&mut self) -> Option<Left> {
        let mut left = self.crash.as_mut()?.left.take()?;
        self.crash = None;
        self.version = None;
        self.safe = std::mem::take(&mut left.safe);
        self.tearing = left.tearing.take();
        self.cached.clear();
        if let Some(journal) = &mut self.journal {
            journal.truncate(left.journal);
        }
        Some(left)
    }

    /// Returns every key with its value as text, and whether it is synced.
    #[cfg(feature = "play")]
    pub(crate) fn describe(&self) -> Value {
        let entries = self.keys().into_iter().map(|key| {
            let value = self.value(&key).map(|value| Readable(&value).to_string());
            serde_json::json!([key, value, !self.cached.contains_key(&key)])
        });
        entries.collect()
    }

    /// Returns what a crash would leave, so that a broken assumption can change it.
    pub(crate) fn durable(&mut self) -> &mut BTreeMap<String, Value> {
        self.version = None;
        &mut self.safe
    }

    /// Returns whether a crash could lose writes.
    pub(crate) fn has_unsynced(&self) -> bool {
        !self.cached.is_empty()
    }

    /// Returns a hash of the contents, which also covers which writes are synced.
    pub(crate) fn digest(&self) -> u64 {
        if self.safe.is_empty() && self.cached.is_empty() {
            return 0;
        }
        fingerprint(&(&self.safe, &self.cached))
    }

    pub(crate) fn record(&mut self) {
        self.journal = Some(Vec::new());
    }

    pub(crate) fn take_journal(&mut self) -> Vec<DiskEvent> {
        self.journal
            .as_mut()
            .map(std::mem::take)
            .unwrap_or_default()
    }
}

#[inline(always)]
#[track_caller]
fn writable(key: &str, value: serde_json::Result<Value>) -> Value {
    match value {
        Ok(value) => value,
        Err(error) => panic!(
            "the value for `{key}` cannot be written to the disk: {error}. To fix this, {JSON_ADVICE}."
        ),
    }
}

#[track_caller]
fn not_a_list(key: &str) -> ! {
    panic!("`{key}` was written to the disk as a single value, and used as a list")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crash_loses_only_what_was_not_synced() {
        let mut disk = Disk::new();
        disk.write("a", &1);
        disk.sync();
        disk.write("a", &2);
        disk.write("b", &1);
        disk.remove("c");
        assert_eq!(disk.read::<i32>("a"), Some(2));
        assert_eq!(disk.crash(true), ["a", "b", "c"]);
        assert_eq!(disk.read::<i32>("a"), Some(1));
        assert_eq!(disk.keys(), ["a"]);
    }

    #[test]
    fn a_crash_at_a_sync_takes_back_all_that_came_after_it() {
        for (losing, keys, lost) in [
            (true, vec!["a"], vec!["b"]),
            (false, vec!["a", "b"], vec![]),
        ] {
            let mut disk = Disk::new();
            disk.set_crash(Some(CrashAtSync {
                sync: 2,
                losing,
                left: None,
            }));
            disk.write("a", &1);
            disk.sync();
            disk.after(3).write("b", &1);
            disk.sync();
            disk.after(7).write("c", &1);
            disk.sync();
            let left = disk.take_crash().expect("it crashed");
            assert_eq!(
                (left.actions, left.lost),
                (3, lost.iter().map(|key: &&str| (*key).to_owned()).collect())
            );
            assert_eq!(disk.keys(), keys);
            assert!(disk.take_crash().is_none() && !disk.has_unsynced());
        }
    }

    #[test]
    fn a_crash_takes_a_list_back_to_the_last_sync() {
        let mut disk = Disk::new();
        for item in 0..3 {
            disk.append("log", &item);
        }
        disk.sync();
        disk.truncate("log", 1);
        disk.append("log", &7);
        disk.truncate("log", 5);
        assert_eq!(disk.read("log"), Some(vec![0, 7]));
        assert_eq!(disk.crash(true), ["log"]);
        assert_eq!(disk.read_from::<i32>("log", 0), [0, 1, 2]);

        disk.truncate("log", 2);
        disk.append("log", &8);
        disk.append("log", &9);
        disk.truncate("log", 3);
        disk.crash(false);
        assert_eq!(disk.read_from::<i32>("log", 1), [1, 8]);
        assert!(disk.read_from::<i32>("log", 4).is_empty());
    }

    #[test]
    fn a_list_can_be_written_at_once_and_removed() {
        let mut disk = Disk::new();
        disk.write("log", &[1, 2]);
        disk.append("log", &3);
        assert_eq!(disk.read_from::<i32>("log", 0), [1, 2, 3]);
        disk.sync();
        disk.remove("log");
        disk.append("log", &4);
        assert_eq!(disk.read_from::<i32>("log", 0), [4]);
        disk.sync();
        assert_eq!(disk.read("log"), Some(vec![4]));
        assert_eq!(disk.size(), "log".len() + "[4]".len());
    }

    #[test]
    #[should_panic(
        expected = "`term` was written to the disk as a single value, and used as a list"
    )]
    fn a_single_value_is_not_a_list() {
        let mut disk = Disk::new();
        disk.write("term", &3);
        disk.sync();
        disk.append("term", &4);
    }

    #[test]
    fn a_map_with_tuple_keys_is_stored_and_shown() {
        let seen = BTreeMap::from([((crate::NodeId::new(0), 1), 2)]);
        let mut disk = Disk::new();
        disk.record();
        disk.write("seen", &seen);
        disk.append("log", &seen);
        assert_eq!(
            format!("{:?}", disk.take_journal())
                .matches("{[0,1]:2}")
                .count(),
            2
        );
        disk.sync();
        assert_eq!(disk.read("seen"), Some(seen.clone()));
        assert_eq!(disk.read_from::<BTreeMap<_, _>>("log", 0), [seen]);
    }

    #[test]
    #[should_panic(expected = "expected a string. Read it as the type that you wrote.")]
    fn a_read_with_the_wrong_type_names_the_remedy() {
        let mut disk = Disk::new();
        disk.write("term", &3);
        disk.read::<String>("term");
    }

    #[test]
    #[should_panic(expected = "Role::Leader cannot be serialized. To fix this, derive")]
    fn a_value_that_does_not_serialize_names_the_remedy() {
        #[derive(Serialize)]
        enum Role {
            #[serde(skip)]
            Leader,
        }
        Disk::new().write("role", &Role::Leader);
    }

    #[test]
    fn a_none_that_was_written_is_there() {
        let mut disk = Disk::new();
        disk.write("vote", &Some("n2"));
        disk.write("vote", &None::<String>);
        assert_eq!(disk.read::<Option<String>>("vote"), Some(None));
    }

    #[test]
    fn its_size_is_that_of_what_can_be_read() {
        let mut disk = Disk::new();
        assert_eq!(disk.size(), 0);
        disk.write("log", &[1, 2, 3]);
        assert_eq!(disk.size(), "log".len() + "[1,2,3]".len());
        disk.sync();
        disk.write("log", "x");
        disk.write("term", &7);
        assert_eq!(
            disk.size(),
            "log".len() + "\"x\"".len() + "term".len() + "7".len()
        );
        disk.remove("log");
        assert_eq!(disk.size(), "term".len() + "7".len());
    }

    #[test]
    fn a_kind_crash_loses_nothing() {
        let mut disk = Disk::new();
        disk.write("a", &1);
        disk.sync();
        disk.remove("a");
        disk.write("b", &1);
        disk.crash(false);
        assert_eq!(disk.keys(), ["b"]);
    }
}
