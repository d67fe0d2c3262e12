//! Checks whether a history of reads and writes is causally consistent, and which session guarantees it keeps. The
//! module [`transactions`] checks whether transactions are strictly serializable.
//!
//! A [`Model`](simulator::history::Model) cannot check these promises, or only on short histories, and few suites need
//! them. They therefore have their own package: an exercise that needs it lists it in its `Cargo.toml`, and no other
//! exercise has to compile it.

mod calls;
mod causal;
mod error;
mod relation;
mod session;
mod smallest;
mod tell;
pub mod transactions;
mod words;

use std::collections::HashMap;
use std::fmt::Debug;
use std::hash::Hash;

use simulator::history::History;

pub(crate) use calls::{AccessCall, Calls, Kind, Source};
pub use causal::Causality;
pub use error::{ConsistencyError, Inconsistency, Unsuited};
pub(crate) use relation::{Cycle, Relation, causes};
pub use session::Guarantee;
pub(crate) use words::{Description, Inferred, Words};

/// What a call read or wrote. A suite derives it from its requests and responses, see [`Accesses::of`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Access<K, V> {
    /// A read that was answered.
    Read {
        /// The key that was read.
        key: K,
        /// The value that was found, or `None` for the initial value, which no call may write.
        value: Option<V>,
    },
    /// A write. If the call was not answered, it may have happened, may still happen, or may never happen.
    Write {
        /// The key that was written.
        key: K,
        /// The value. No other write to this key may write the same value.
        value: V,
    },
}

/// The reads and writes of a history. Create them with [`Accesses::of`], then check whether they are [causally
/// consistent](Accesses::causal) or keep a [session guarantee](Accesses::session).
///
/// ```
/// use consistency::{Access, Accesses, Causality};
/// use simulator::history::{CallOutcome, CallRecord, History};
/// use simulator::{NodeId, Time};
///
/// #[derive(Debug)]
/// enum Request { Put(&'static str, u32), Get(&'static str) }
/// #[derive(Debug)]
/// enum Response { Stored, Found(Option<u32>) }
///
/// # let call = |client: usize, called: u64, request, response| CallRecord {
/// #     client, node: NodeId::new(client), request, called: Time::from_micros(called * 1_000),
/// #     outcome: CallOutcome::Answered { response, at: Time::from_micros(called * 1_000 + 1_000) },
/// # };
/// // A photo, and an album that refers to it: a client that sees the album must also see the photo.
/// let history = History::new(vec![
///     call(0, 0, Request::Put("photo", 1), Response::Stored),
///     call(1, 2, Request::Get("photo"), Response::Found(Some(1))),
///     call(1, 4, Request::Put("album", 2), Response::Stored),
///     call(2, 6, Request::Get("album"), Response::Found(Some(2))),
///     call(2, 8, Request::Get("photo"), Response::Found(None)),
/// ]);
/// let violation = Accesses::of(&history, |request, response| match (request, response) {
///         (Request::Put(key, value), _) => Some(Access::Write { key: *key, value: *value }),
///         (Request::Get(key), Some(Response::Found(value))) => {
///             Some(Access::Read { key: *key, value: *value })
///         }
///         (Request::Get(_), _) => None,
///     })
///     .causal(Causality::Memory)
///     .unwrap_err();
/// assert_eq!(violation.to_string(), "\
/// Causality is broken: client 2 read the initial value of photo at 9 ms, but
/// photo=1 comes before that.
/// Client 1 had read photo=1 when it wrote album=2.
/// Client 2 had read album=2.");
/// ```
#[derive(Clone, Debug)]
pub struct Accesses {
    pub(crate) calls: Calls,
    /// What each call read or wrote, in words.
    labels: Vec<Label>,
    unsuited: Option<Unsuited>,
}

/// What a call read or wrote, in words.
#[derive(Clone, Debug)]
pub(crate) struct Label {
    key: String,
    /// `None` for the initial value.
    value: Option<String>,
}

impl Accesses {
    /// Translates the calls into reads and writes. The closure gets each request with its response, or `None` if the
    /// outcome is unknown. It returns `None` for calls that are neither reads nor writes. If the outcome of a call is
    /// unknown, a write counts as one that may have happened, and a read does not count.
    ///
    /// The checks identify writes by their values, so each write to a key must write a different value: let the
    /// workload number them. Each client must make its calls one after the other: only after the previous call was
    /// answered or given up. Otherwise every check fails with [`ConsistencyError::Unsuited`]. This also applies to the
    /// calls that the check itself makes at the end of a run with `Simulation::request`, which count as one client's
    /// calls.
    pub fn of<Q, R, K, V>(
        history: &History<Q, R>,
        access: impl Fn(&Q, Option<&R>) -> Option<Access<K, V>>,
    ) -> Accesses
    where
        K: Clone + Eq + Hash + Debug,
        V: Clone + Eq + Hash + Debug,
    {
        Builder::new().build(history, access)
    }

    /// Looks for a violation, reduces it to as few calls as possible, and explains it.
    pub(crate) fn check<F>(
        &self,
        find: impl Fn(&Calls) -> Option<F>,
        describe: impl Fn(&Words<'_>, &F) -> Description,
    ) -> Result<(), ConsistencyError> {
        if let Some(unsuited) = &self.unsuited {
            return Err(ConsistencyError::Unsuited(unsuited.clone()));
        }
        let Some((finding, calls, numbers)) = self.calls.smallest_violation(find) else {
            return Ok(());
        };
        let words = Words::new(
            &calls,
            numbers.iter().map(|&call| &self.labels[call]).collect(),
        );
        let description = describe(&words, &finding);
        Err(ConsistencyError::Violated(tell::tell(&words, description)))
    }
}

/// Numbers the keys and values, and finds the write behind each read.
struct Builder<K, V> {
    keys: HashMap<K, u32>,
    /// The call that wrote each value to a key.
    writers: HashMap<(u32, V), usize>,
    list: Vec<AccessCall>,
    labels: Vec<Label>,
    /// The value that each call wrote or read.
    values: Vec<Option<V>>,
    unsuited: Option<Unsuited>,
}

impl<K: Clone + Eq + Hash + Debug, V: Clone + Eq + Hash + Debug> Builder<K, V> {
    fn new() -> Builder<K, V> {
        Builder {
            keys: HashMap::new(),
            writers: HashMap::new(),
            list: Vec::new(),
            labels: Vec::new(),
            values: Vec::new(),
            unsuited: None,
        }
    }

    fn build<Q, R>(
        mut self,
        history: &History<Q, R>,
        access: impl Fn(&Q, Option<&R>) -> Option<Access<K, V>>,
    ) -> Accesses {
        for (place, call) in history.calls().enumerate() {
            let answered = call.outcome.answered_at();
            let Some(access) = access(&call.request, call.outcome.response()) else {
                continue;
            };
            let (key, value, kind) = match access {
                Access::Read { .. } if answered.is_none() => continue,
                Access::Read { key, value } => (key, value, Kind::Read(Source::Start)),
                Access::Write { key, value } => (key, Some(value), Kind::Write),
            };
            let label = Label::new(&key, value.as_ref());
            let key = self.number(key);
            let call = AccessCall {
                place,
                client: call.client,
                called: call.called,
                answered,
                key,
                kind,
            };
            self.add(call, label, value);
        }
        self.find_sources();
        Accesses {
            calls: Calls::new(self.list),
            labels: self.labels,
            unsuited: self.unsuited,
        }
    }

    fn number(&mut self, key: K) -> u32 {
        let next = self.keys.len() as u32;
        *self.keys.entry(key).or_insert(next)
    }

    fn add(&mut self, call: AccessCall, label: Label, value: Option<V>) {
        let index = self.list.len();
        let overlapping = self.list.iter().find(|other| {
            other.client == call.client && other.answered.is_some_and(|at| at > call.called)
        });
        if let Some(other) = overlapping {
            let unsuited = || Unsuited::overlapping(other, &call);
            self.unsuited.get_or_insert_with(unsuited);
        }
        if let (Kind::Write, Some(value)) = (call.kind, &value)
            && let Some(other) = self.writers.insert((call.key, value.clone()), index)
        {
            let unsuited = || Unsuited::same_value(&label, &self.list[other], &call);
            self.unsuited.get_or_insert_with(unsuited);
        }
        self.list.push(call);
        self.labels.push(label);
        self.values.push(value);
    }

    fn find_sources(&mut self) {
        for (call, value) in self.list.iter_mut().zip(&self.values) {
            let (Kind::Read(source), Some(value)) = (&mut call.kind, value) else {
                continue;
            };
            let version = (call.key, value.clone());
            *source = match self.writers.get(&version) {
                Some(&writer) => Source::Write(writer),
                None => Source::Nobody,
            };
        }
    }
}
