//! Session guarantees: what a client can rely on, whichever replica it uses.

mod find;
mod words;

use crate::{Accesses, ConsistencyError};

/// A promise to each client that uses several replicas in turn (D. B. Terry, A. J. Demers, K. Petersen, M. J.
/// Spreitzer, M. M. Theimer and B. B. Welch, "Session guarantees for weakly consistent replicated data", PDIS 1994).
///
/// Each guarantee defines which writes to its key a read *must not miss*. It is kept if every client can have seen all
/// writes in some order in which none of its reads returned a value older than a write that the read must not miss.
/// This order must respect what is known about which write is older: see [`Accesses::session`]. Each guarantee is
/// judged separately. Violations that follow only from several of them together are left to [causal
/// consistency](Accesses::causal).
///
/// ```
/// use consistency::{Access, Accesses, Guarantee};
/// use simulator::history::{CallOutcome, CallRecord, History};
/// use simulator::{NodeId, Time};
///
/// # let call = |client, called, request, response| CallRecord {
/// #     client, node: NodeId::new(0), request, called: Time::from_micros(called),
/// #     outcome: CallOutcome::Answered { response, at: Time::from_micros(called + 1) },
/// # };
/// // `None` is a read, `Some(value)` a write. Client 1 sees a write, and later does not see it.
/// let history = History::new(vec![
///     call(0, 0, Some(1), Some(1)),
///     call(1, 5, None, Some(1)),
///     call(1, 9, None, None),
/// ]);
/// let accesses = Accesses::of(&history, |request, response| match request {
///     Some(value) => Some(Access::Write { key: (), value: *value }),
///     None => Some(Access::Read { key: (), value: *response? }),
/// });
/// let kept: Vec<Guarantee> =
///     Guarantee::ALL.into_iter().filter(|guarantee| accesses.session(*guarantee).is_ok()).collect();
/// assert_eq!(kept, [
///     Guarantee::ReadYourWrites, Guarantee::MonotonicWrites, Guarantee::WritesFollowReads,
/// ]);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guarantee {
    /// A read must not miss earlier writes of its own client that were acknowledged.
    ReadYourWrites,
    /// A read must not miss writes that its client has read before.
    MonotonicReads,
    /// Once a client has seen a write, its reads must not miss earlier writes by the client that made it. If a client
    /// writes the same key twice, the second write is newer.
    MonotonicWrites,
    /// Once a client has seen a write, its reads must not miss what the writer had read before making it. If a client
    /// reads a write and then writes the same key, its own write is newer. This applies transitively: what was read
    /// before a write counts for every later write that followed a read of it.
    WritesFollowReads,
}

impl Guarantee {
    /// All session guarantees.
    pub const ALL: [Guarantee; 4] = [
        Guarantee::ReadYourWrites,
        Guarantee::MonotonicReads,
        Guarantee::MonotonicWrites,
        Guarantee::WritesFollowReads,
    ];

    /// Returns its name, capitalized.
    pub fn name(self) -> &'static str {
        match self {
            Guarantee::ReadYourWrites => "Read your writes",
            Guarantee::MonotonicReads => "Monotonic reads",
            Guarantee::MonotonicWrites => "Monotonic writes",
            Guarantee::WritesFollowReads => "Writes follow reads",
        }
    }
}

impl Accesses {
    /// Checks whether the reads and writes keep a session guarantee. A suite sees only requests and responses, not
    /// replicas or versions. Which of two writes to the same key is *older* must therefore follow from the calls.
    /// A write is older than the writes that come after it in causal order: those that the same client made later, those
    /// of a client that had read it, and so on. The initial value is older than every write.
    ///
    /// If neither of two writes is known to be older, different clients may see them in different orders, but each
    /// client must see them in one order only. If causality has a cycle, or a read returns a value that no call wrote,
    /// no guarantee is kept.
    ///
    /// # Errors
    /// [`ConsistencyError::Violated`] if they do not, with a reason to show to a reader; [`ConsistencyError::Unsuited`]
    /// if there are calls that cannot be judged, see [`Accesses::of`].
    pub fn session(&self, guarantee: Guarantee) -> Result<(), ConsistencyError> {
        self.check(
            |calls| find::find(calls, guarantee),
            |words, finding| words::describe(words, finding, guarantee),
        )
    }
}
