//! Series of transactions that each leave one kind of garbage.

use mvcc::api::client::Ending::Cancel;
use mvcc::api::client::Step::{Delete, Put};
use mvcc::api::*;

use super::LONGEST_SERIES;
use crate::workloads::run;

/// What a series of transactions leaves behind.
#[derive(Clone, Copy)]
pub enum Garbage {
    OldVersions,
    DeletedKeys,
    Tombstones,
    Aborts,
}

impl Garbage {
    /// Returns how many transactions to run at most, and how many keys each of them writes. A
    /// shard may save all its keys with every change, so more keys would make a run too slow.
    pub fn largest(self) -> (u64, u64) {
        match self {
            Garbage::Aborts => (LONGEST_SERIES, 1),
            _ => (60, MAX_WRITES as u64),
        }
    }

    /// Returns the transaction with this number in a series. It writes `width` keys of one shard.
    pub fn transaction(self, number: u64, width: u64) -> Request {
        let keys = |group: u64| (0..width).map(move |index| 2 * (group * width + index));
        // Long values make even a small leak exceed the limit.
        let put = |key| Put(key, Value::MAX - number);
        match self {
            Garbage::OldVersions => run(keys(0).map(put)),
            Garbage::DeletedKeys if number.is_multiple_of(2) => run(keys(number).map(put)),
            Garbage::DeletedKeys => run(keys(number - 1).map(Delete)),
            Garbage::Tombstones => run(keys(number).map(Delete)),
            Garbage::Aborts => Request::Run(keys(number).map(put).collect(), Cancel),
        }
    }

    pub fn description(self) -> &'static str {
        match self {
            Garbage::OldVersions => "overwrote the same keys",
            Garbage::DeletedKeys => "created and deleted keys",
            Garbage::Tombstones => "deleted missing keys",
            Garbage::Aborts => "were aborted",
        }
    }
}
