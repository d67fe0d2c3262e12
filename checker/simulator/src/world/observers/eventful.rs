//! The messages, moments and syncs of a run, at which faults could be placed.

use crate::NodeId;
use crate::plan::MessageKey;
use crate::world::nodes::SyncPoint;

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
