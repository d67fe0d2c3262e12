//! Checks whether transactions that read lists and append to them are strictly serializable.
//!
//! They are if one machine could have run them one at a time, each at some moment between its call and its answer, and
//! would have given the same answers. Each value is appended to a list only once, so a read shows which transactions
//! came before it, and in what order. The check therefore needs no search: it collects what must come before what, and
//! looks for a cycle. The idea comes from [Elle](https://github.com/jepsen-io/elle), which also infers the order of a
//! list's versions from a read, and finds cycles among transactions.
//!
//! The check is exact, and never gives up. Its time grows about linearly with the number of steps plus the lengths of
//! all lists that were read. So let a long workload move on to fresh keys.
//!
//! ```
//! use consistency::transactions::{Step, Transaction, strictly_serializable};
//! use simulator::history::{CallOutcome, CallRecord, History};
//! use simulator::{NodeId, Time};
//!
//! /// Reads one list, and appends a value to another. The response is the list.
//! #[derive(Debug)]
//! struct Request { read: char, append: (char, u32) }
//!
//! # let call = |client: usize, request, response| CallRecord {
//! #     client, node: NodeId::new(0), request, called: Time::ZERO,
//! #     outcome: CallOutcome::Answered { response, at: Time::from_micros(8_000) },
//! # };
//! let history: History<Request, Vec<u32>> = History::new(vec![
//!     call(0, Request { read: 'x', append: ('y', 1) }, vec![]),
//!     call(1, Request { read: 'y', append: ('x', 2) }, vec![]),
//! ]);
//! let violation = strictly_serializable(&history, |request, response| {
//!     let (key, value) = request.append;
//!     let append = Step::Append { key, value };
//!     Some(match response.cloned() {
//!         Some(list) => Transaction::Committed(vec![Step::Read { key: request.read, list }, append]),
//!         None => Transaction::Unknown(vec![append]),
//!     })
//! });
//! assert_eq!(violation.unwrap_err().to_string(), "\
//! Write skew: each transaction must precede the other.
//!     0 ms – 8 ms  client 0 → n0  T1: read x, append 1 to y
//!   ✗ 0 ms – 8 ms  client 1 → n0  T2: read y, append 2 to x
//! T1 is before T2: T1 read x = [], which lacks T2's 2.
//! T2 is before T1: T2 read y = [], which lacks T1's 1.");
//! ```

mod graph;
mod lists;
mod numbered;
mod order;
mod violation;
mod words;

use std::fmt::Debug;
use std::hash::Hash;

use simulator::history::{History, telling};
use simulator::suite_is_at_fault;

use numbered::{Numbering, unquoted};
pub use violation::{Anomaly, SerializabilityError, Violation};
use words::Words;

/// One step of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step<K, V> {
    /// Reads a whole list. Every list starts empty.
    Read {
        /// The key of the list.
        key: K,
        /// What the read found, including the transaction's own earlier appends.
        list: Vec<V>,
    },
    /// Adds a value to the end of a list.
    Append {
        /// The key of the list.
        key: K,
        /// The value. No other append to this key may have the same value, even in an aborted transaction.
        value: V,
    },
}

/// A transaction's steps in their order, and what its client knows about the outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Transaction<K, V> {
    /// It took effect at one moment between its call and its answer.
    Committed(Vec<Step<K, V>>),
    /// It never takes effect. Its reads are ignored.
    Aborted(Vec<Step<K, V>>),
    /// It may take effect at any one moment after its call, or never. Its reads are ignored.
    Unknown(Vec<Step<K, V>>),
}

impl<K: Debug, V: Debug> Transaction<K, V> {
    fn in_words(&self) -> Vec<String> {
        let (Self::Committed(steps) | Self::Aborted(steps) | Self::Unknown(steps)) = self;
        let step = |step: &Step<K, V>| match step {
            Step::Read { key, .. } => format!("read {}", unquoted(key)),
            Step::Append { key, value } => {
                format!("append {} to {}", unquoted(value), unquoted(key))
            }
        };
        steps.iter().map(step).collect()
    }
}

/// Checks whether the transactions of a history are strictly serializable.
///
/// Each call is one transaction. The closure gets the request with its response, or `None` if there was no answer. It
/// returns `None` for calls that are not transactions. Calls are ordered in real time [as for
/// linearizability](simulator::history#order-of-calls), and each client must make one call at a time.
///
/// # Errors
/// If no order explains the reads, or if a value is appended to a key twice.
pub fn strictly_serializable<Q: Debug, R: Debug, K, V>(
    history: &History<Q, R>,
    transaction: impl Fn(&Q, Option<&R>) -> Option<Transaction<K, V>>,
) -> Result<(), SerializabilityError>
where
    K: Clone + Eq + Hash + Debug,
    V: Clone + Eq + Hash + Debug,
{
    let mut numbering = Numbering::new();
    for (place, call) in history.calls().enumerate() {
        if let Some(transaction) = transaction(&call.request, call.outcome.response()) {
            let added = numbering.add(place, call, transaction);
            added.map_err(SerializabilityError::Unsuited)?;
        }
    }
    order::check(&numbering.numbered).map_err(|finding| {
        let words = Words {
            history: &numbering.numbered,
            key: &|key| numbering.key(key),
            value: &|value| numbering.value(value),
            steps: &|place| {
                let call = &history.calls().as_slice()[place];
                let transaction = transaction(&call.request, call.outcome.response());
                transaction.map_or(Vec::new(), |it| it.in_words())
            },
            circumstances: &|place| telling::circumstances(history, place),
            beginnings: &|places, marked| telling::beginnings(history, places, marked),
        };
        SerializabilityError::Violated(words.tell(&finding))
    })
}

/// Panics with the reason unless the transactions are [strictly serializable](strictly_serializable).
///
/// # Panics
/// If they are not. If a value is appended to a key twice, the suite is at fault, not the nodes.
#[track_caller]
pub fn assert_strictly_serializable<Q: Debug, R: Debug, K, V>(
    history: &History<Q, R>,
    transaction: impl Fn(&Q, Option<&R>) -> Option<Transaction<K, V>>,
) where
    K: Clone + Eq + Hash + Debug,
    V: Clone + Eq + Hash + Debug,
{
    match strictly_serializable(history, transaction) {
        Ok(()) => {}
        Err(SerializabilityError::Violated(violation)) => {
            let calls = Vec::from_iter(history.calls());
            let others = violation
                .calls
                .iter()
                .filter(|call| **call != violation.marked);
            let blame = others.fold(
                simulator::Blame::wrong_answer(calls[violation.marked]),
                |blame, call| blame.and(calls[*call]),
            );
            let blame = blame.with_cycle(violation.cycle.clone());
            simulator::broken!("transactions are strictly serializable", blame => "{violation}")
        }
        Err(SerializabilityError::Unsuited(unsuited)) => suite_is_at_fault(&unsuited),
    }
}
