//! A group's locks, and the commands that wait for them.
//!
//! Even a `Get` waits, because a locked key may belong to a transaction that has already taken
//! effect.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde::{Deserialize, Serialize};

use super::{Command, TxnId};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Locks {
    holders: BTreeMap<String, TxnId>,
    /// Each command, with the keys that it needs.
    queue: VecDeque<(Vec<String>, Command)>,
}

impl Locks {
    pub fn acquire(&mut self, txn: TxnId, keys: &[String]) {
        for key in keys {
            self.holders.insert(key.clone(), txn);
        }
    }

    pub fn release(&mut self, txn: TxnId) {
        self.holders.retain(|_, holder| *holder != txn);
    }

    pub fn is_holder(&self, txn: TxnId) -> bool {
        self.holders.values().any(|holder| *holder == txn)
    }

    pub fn is_queued(&self, command: &Command) -> bool {
        self.queue.iter().any(|(_, queued)| queued == command)
    }

    pub fn enqueue(&mut self, keys: Vec<String>, command: Command) {
        // A new leader can log a command again. A second `Lock` would wait for the first one's
        // keys, and while it is queued, the leader ignores the retries that could repeat a lost
        // response.
        if !self.is_queued(&command) {
            self.queue.push_back((keys, command));
        }
    }

    /// Returns the command that was just taken to the queue, where it stays first in line for
    /// its keys.
    pub fn put_back(&mut self, keys: Vec<String>, command: Command) {
        self.queue.push_front((keys, command));
    }

    /// Takes the first command whose keys are all free. None overtakes another with the same
    /// key, so none starves.
    pub fn take_next_ready(&mut self) -> Option<Command> {
        let mut reserved = BTreeSet::new();
        for (place, (keys, _)) in self.queue.iter().enumerate() {
            let is_free = |key| !self.holders.contains_key(key) && !reserved.contains(key);
            if keys.iter().all(is_free) {
                return self.queue.remove(place).map(|(_, command)| command);
            }
            reserved.extend(keys);
        }
        None
    }
}
