//! The messages, moments and syncs of a run, at which faults could be placed.

use crate::NodeId;
use crate::plan::MessageKey;

/// Where faults could be placed on a run.
#[derive(Debug, Default)]
pub(crate) struct Eventful {
    /// All messages in the order in which they were sent, without duplicates.
    pub messages: Vec<MessageKey>,
    /// When each of them was sent, in microseconds. [`Eventful::beyond`] leaves this empty.
    pub sent_at: Vec<u64>,
    /// The times, in microseconds, at which an event happened at a node.
    pub moments: Vec<(u64, NodeId)>,
    /// Every sync.
    pub syncs: Vec<SyncPoint>,
}

impl Eventful {
    /// Returns what this run has and the other does not, up to `most` entries of each sort.
    pub fn beyond(self, other: &Eventful, most: usize) -> Eventful {
        fn new<T: PartialEq>(these: Vec<T>, others: &[T], most: usize) -> Vec<T> {
            let new = these.into_iter().filter(|one| !others.contains(one));
            new.take(most).collect()
        }
        Eventful {
            messages: new(self.messages, &other.messages, most),
            sent_at: Vec::new(),
            moments: new(self.moments, &other.moments, most),
            syncs: new(self.syncs, &other.syncs, most),
        }
    }
}

/// A sync during a callback: a place for a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SyncPoint {
    /// The time of the sync, in microseconds.
    pub at: u64,
    pub node: NodeId,
    /// Counts the node's syncs at this time; 1 is the first.
    pub sync: u32,
    /// Whether the node sent anything since the sync before. If so, a crash here that loses unsynced writes undoes
    /// state that others have already heard about.
    pub said_before: bool,
    /// Whether a crash here can keep only a part of the writes.
    pub may_tear: bool,
    /// Whether the callback sent or synced anything afterward. If so, a crash right after this sync keeps the written
    /// state hidden from the others.
    pub more_after: bool,
}

impl SyncPoint {
    /// Returns the crashes at this sync that differ from all other crashes, each as whether it loses unsynced writes.
    pub fn crashes(self) -> impl Iterator<Item = bool> {
        let losing = (self.said_before || self.may_tear).then_some(true);
        losing.into_iter().chain(self.more_after.then_some(false))
    }
}
