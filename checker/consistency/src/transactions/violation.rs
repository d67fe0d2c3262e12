//! What a failed check of transactions returns.

use std::error::Error;
use std::fmt;

use simulator::evidence::Dependency;

use crate::Unsuited;

/// Why transactions could not be shown to be strictly serializable. Its `Display` is written for the reader of a failed
/// test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SerializabilityError {
    /// They are not strictly serializable.
    Violated(Violation),
    /// A value is appended to a key twice, so this check cannot judge the history.
    Unsuited(Unsuited),
}

impl fmt::Display for SerializabilityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SerializabilityError::Violated(violation) => write!(f, "{violation}"),
            SerializabilityError::Unsuited(unsuited) => write!(f, "{unsuited}"),
        }
    }
}

impl Error for SerializabilityError {}

/// A proof that transactions are not strictly serializable. Its text begins with the anomaly's name and a colon.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub(super) anomaly: Anomaly,
    pub(super) calls: Vec<usize>,
    /// The call that the text marks as wrong.
    pub(super) marked: usize,
    pub(super) text: String,
    /// The cycle, if the text shows all of one.
    pub(super) cycle: Vec<Dependency>,
}

impl Violation {
    /// Returns the kind of violation. A history can have several; this is the one that the text explains.
    pub fn anomaly(&self) -> Anomaly {
        self.anomaly
    }

    /// Returns the places in [`History::calls`](simulator::history::History::calls) of the transactions that prove the
    /// violation, in ascending order.
    pub fn calls(&self) -> &[usize] {
        &self.calls
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// A way in which transactions fail to be strictly serializable. Its `Display` is its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Anomaly {
    /// A transaction read a list and appended to it, but missed an append that came in between.
    LostUpdate,
    /// A cycle in which a transaction missed an append of the next one, which also missed an append.
    WriteSkew,
    /// A cycle with one missed append: a transaction saw the state both before and after another one.
    ReadSkew,
    /// A cycle with several missed appends, no two in a row: readers disagree about the order of writers.
    LongFork,
    /// A cycle without a missed append, in which a transaction read what depends on its own appends.
    CircularFlow,
    /// Lists disagree about the order of the transactions that appended to them.
    WriteCycle,
    /// A cycle in which one transaction was answered before the next one began. A stale read is the shortest.
    RealTime,
    /// A read found an append of an aborted transaction.
    AbortedRead,
    /// A read found only some of a transaction's appends to one list.
    IntermediateRead,
    /// Two reads of a list disagree about its order, or a read has a transaction's appends apart or out of order.
    IncompatibleOrders,
    /// A read found a value twice.
    Duplicate,
    /// A read found a value that no transaction appended to that list.
    ValueFromNowhere,
    /// A read did not end with its transaction's earlier appends, or found a later one.
    OwnAppends,
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Anomaly::LostUpdate => "Lost update",
            Anomaly::WriteSkew => "Write skew",
            Anomaly::ReadSkew => "Read skew",
            Anomaly::LongFork => "Long fork",
            Anomaly::CircularFlow => "Circular information flow",
            Anomaly::WriteCycle => "Write cycle",
            Anomaly::RealTime => "Cycle with real time",
            Anomaly::AbortedRead => "Aborted read",
            Anomaly::IntermediateRead => "Intermediate read",
            Anomaly::IncompatibleOrders => "Incompatible orders",
            Anomaly::Duplicate => "Duplicate append",
            Anomaly::ValueFromNowhere => "Value from nowhere",
            Anomaly::OwnAppends => "Own appends misread",
        })
    }
}
