//! Two-phase commit. Of the groups that store a transaction's keys, the one with the lowest number
//! coordinates it.
//!
//! 1. The coordinator locks and reads the keys, one group at a time, in ascending order. A
//!    transaction that holds a lock thus waits only in a higher group, so there is no deadlock.
//! 2. Once it has all values, it evaluates the steps. The transaction takes effect with that entry
//!    of its log. It then sends each group its writes, and forgets the transaction when all have
//!    confirmed them.
//!
//! Every member of the group has this state, so any leader can continue. No timeout ever has to
//! abort a transaction.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::api::{RequestId, Response, Step};
use super::placement::{Group, Placement};
use super::steps::{evaluate, key_of};
use super::{Command, Output, TxnId, Values};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Coordinator {
    begun: u64,
    running: BTreeMap<TxnId, Phase>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Phase {
    Locking(Transaction),
    /// The writes for each group that has not confirmed them yet.
    Unlocking(BTreeMap<Group, Values>),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Transaction {
    id: RequestId,
    steps: Vec<Step>,
    /// The oldest running transaction when this one began. It is fixed, so that all retries of
    /// a `Lock` are equal.
    oldest: TxnId,
    to_lock: BTreeMap<Group, Vec<String>>,
    locked: Values,
}

pub struct Decision {
    pub id: RequestId,
    pub response: Response,
    pub own_writes: Values,
}

impl Coordinator {
    pub fn begin(&mut self, id: RequestId, steps: &[Step], placement: Placement) -> TxnId {
        self.begun += 1;
        let txn = TxnId {
            group: placement.own_group,
            number: self.begun,
        };

        let mut to_lock: BTreeMap<Group, Vec<String>> = BTreeMap::new();
        for key in steps.iter().map(key_of) {
            let group = placement.group_of(key);
            to_lock.entry(group).or_default().push(key.clone());
        }

        let transaction = Transaction {
            id,
            steps: steps.to_vec(),
            oldest: self.running.keys().next().copied().unwrap_or(txn),
            to_lock,
            locked: Values::new(),
        };
        self.running.insert(txn, Phase::Locking(transaction));
        txn
    }

    /// Records the values that a group has locked. Returns `false` if they are a duplicate.
    pub fn on_locked(&mut self, txn: TxnId, values: &Values) -> bool {
        let Some(Phase::Locking(transaction)) = self.running.get_mut(&txn) else {
            return false;
        };
        if values
            .keys()
            .any(|key| transaction.locked.contains_key(key))
        {
            return false;
        }

        // New values can only come from the one group that is being asked.
        transaction.to_lock.pop_first();
        transaction.locked.extend(values.clone());
        true
    }

    /// Evaluates the steps and begins phase 2, if all keys are locked.
    pub fn try_to_decide(&mut self, txn: TxnId, placement: Placement) -> Option<Decision> {
        let Some(Phase::Locking(transaction)) = self.running.get(&txn) else {
            return None;
        };
        if !transaction.to_lock.is_empty() {
            return None;
        }

        let (response, mut writes) = evaluate(&transaction.steps, &transaction.locked);
        // A group with nothing to write gets an empty share, because it must still release its
        // locks.
        let mut shares: BTreeMap<Group, Values> = BTreeMap::new();
        for key in transaction.locked.keys() {
            let share = shares.entry(placement.group_of(key)).or_default();
            share.extend(writes.remove_entry(key));
        }

        let decision = Decision {
            id: transaction.id,
            response,
            own_writes: shares.remove(&placement.own_group).unwrap_or_default(),
        };
        self.running.insert(txn, Phase::Unlocking(shares));
        Some(decision)
    }

    pub fn on_unlocked(&mut self, txn: TxnId, group: Group) {
        if let Some(Phase::Unlocking(shares)) = self.running.get_mut(&txn) {
            shares.remove(&group);
            if shares.is_empty() {
                self.running.remove(&txn);
            }
        }
    }

    pub fn unanswered_commands(&self) -> Vec<Output> {
        let running = self.running.keys();
        running.flat_map(|txn| self.commands_for(*txn)).collect()
    }

    /// Returns the commands whose responses a running transaction needs next.
    pub fn commands_for(&self, txn: TxnId) -> Vec<Output> {
        let mut outputs = Vec::new();
        match &self.running[&txn] {
            Phase::Locking(transaction) => {
                if let Some((group, keys)) = transaction.to_lock.first_key_value() {
                    let (keys, oldest) = (keys.clone(), transaction.oldest);
                    let command = Command::Lock { txn, keys, oldest };
                    outputs.push(Output::Forward {
                        group: *group,
                        command,
                    });
                }
            }
            Phase::Unlocking(shares) => {
                for (group, writes) in shares.clone() {
                    let command = Command::Unlock { txn, writes };
                    outputs.push(Output::Forward { group, command });
                }
            }
        }
        outputs
    }
}
