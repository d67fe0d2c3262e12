//! Causal consistency: a client that has seen an effect has seen its causes.

mod convergence;
mod memory;
mod words;

use crate::{Accesses, Calls, ConsistencyError, Cycle, Inferred, Relation, Source, causes};

pub(crate) use words::describe;

/// The kinds of causal consistency. They differ in what they promise about concurrent writes.
///
/// In both, a call *comes before* another one in causal order in three cases: it is an earlier call of the same
/// client, it wrote the value that the other call read, or it comes before a call that comes before the other one. (A
/// call with an unknown outcome directly precedes only the calls that read its value.)
///
/// ```
/// use consistency::{Access, Accesses, Causality};
/// use simulator::history::{CallOutcome, CallRecord, History};
/// use simulator::{NodeId, Time};
///
/// # let call = |client, called, request, response| CallRecord {
/// #     client, node: NodeId::new(client), request, called: Time::from_micros(called),
/// #     outcome: CallOutcome::Answered { response, at: Time::from_micros(called + 1) },
/// # };
/// // `None` is a read, `Some(value)` a write. Two clients write, and each then sees the other's write, so the replicas
/// // differ forever.
/// let history = History::new(vec![
///     call(0, 0, Some(1), Some(1)),
///     call(1, 0, Some(2), Some(2)),
///     call(0, 5, None, Some(2)),
///     call(1, 5, None, Some(1)),
/// ]);
/// let accesses = Accesses::of(&history, |request, response| match request {
///     Some(value) => Some(Access::Write { key: (), value: *value }),
///     None => Some(Access::Read { key: (), value: *response? }),
/// });
/// assert!(accesses.causal(Causality::Memory).is_ok());
/// assert!(accesses.causal(Causality::Convergence).is_err());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Causality {
    /// Each client sees concurrent writes in an order of its own, which never changes. For each client, one order of
    /// all writes and its own reads explains all values that it read and keeps causal order. This is *causal memory*
    /// (M. Ahamad, G. Neiger, J. E. Burns, P. Kohli and P. W. Hutto, "Causal memory: definitions, implementation, and
    /// programming", Distributed Computing 9, 1995; CM in Bouajjani and others).
    Memory,
    /// All clients see concurrent writes in the same order. One order of all writes keeps causal order and explains
    /// each read: the read returns the last of those writes to its key that come before it in causal order. Replicas
    /// that have seen the same writes hold the same values, as with last-writer-wins (*causal convergence*, CCv in
    /// Bouajjani and others; causal+ in W. Lloyd, M. J. Freedman, M. Kaminsky and D. G. Andersen, "Don't settle for
    /// eventual", SOSP 2011).
    Convergence,
}

/// The result of the check, in terms of the calls.
pub(crate) enum Finding {
    ThinAirRead {
        read: usize,
    },
    CyclicCo {
        cycle: Cycle,
    },
    /// A read returned the initial value although, in causal order, this write came before it.
    InitRead {
        write: usize,
        read: usize,
        causality: Relation,
    },
    /// A read returned a value although, in causal order, the value had already been replaced.
    OldRead {
        old: usize,
        new: usize,
        read: usize,
        causality: Relation,
    },
    /// The order of writes that all clients need has a cycle.
    CyclicCf {
        cycle: Cycle,
        inferred: Vec<Inferred>,
    },
    /// In one client's view, a write came first, but the client still read the initial value.
    HbInitRead {
        write: usize,
        read: usize,
        inferred: Vec<Inferred>,
        way: Vec<usize>,
    },
    /// The order of writes that one client needs has a cycle.
    CyclicHb {
        client: usize,
        cycle: Cycle,
        inferred: Vec<Inferred>,
    },
}

impl Accesses {
    /// Checks whether the reads and writes are causally consistent. A history is, if and only if it has none of the
    /// patterns that are forbidden for this kind (A. Bouajjani, C. Enea, R. Guerraoui and J. Hamza, "On verifying causal
    /// consistency", POPL 2017). The check therefore always finds an answer, in polynomial time.
    ///
    /// A [sequentially consistent](simulator::history::Translated::sequential) history is causally consistent in every
    /// sense. [`Memory`](Causality::Memory) and [`Convergence`](Causality::Convergence) both imply
    /// all [session guarantees](Accesses::session), but neither implies the other.
    ///
    /// # Errors
    /// [`ConsistencyError::Violated`] if they are not, with a reason to show to a reader;
    /// [`ConsistencyError::Unsuited`] if there are calls that cannot be judged, see [`Accesses::of`].
    pub fn causal(&self, kind: Causality) -> Result<(), ConsistencyError> {
        self.check(|calls| find(calls, kind), words::describe)
    }
}

/// Looks for a forbidden pattern.
fn find(calls: &Calls, kind: Causality) -> Option<Finding> {
    let causality = match causality(calls) {
        Ok(causality) => causality,
        Err(finding) => return Some(finding),
    };
    let found = match kind {
        Causality::Memory => memory::find(calls),
        Causality::Convergence => convergence::find(calls, &causality),
    };
    match plain(calls, causality) {
        None => found,
        plain => plain,
    }
}

/// Returns the causal order, if it has no cycle and some call wrote each value that was read.
pub(crate) fn causality(calls: &Calls) -> Result<Relation, Finding> {
    if let Some((read, _)) = calls.reads().find(|(_, source)| *source == Source::Nobody) {
        return Err(Finding::ThinAirRead { read });
    }
    Relation::closure(causes(calls)).map_err(|cycle| Finding::CyclicCo { cycle })
}

/// Looks for reads of values that, in causal order, had already been replaced.
fn plain(calls: &Calls, causality: Relation) -> Option<Finding> {
    for (read, source) in calls.reads() {
        let is_known = |write: &usize| causality.is_before(*write, read);
        for write in calls.other_writes_to_key_of(read).filter(is_known) {
            match source {
                Source::Start => {
                    return Some(Finding::InitRead {
                        write,
                        read,
                        causality,
                    });
                }
                Source::Write(old) if causality.is_before(old, write) => {
                    return Some(Finding::OldRead {
                        old,
                        new: write,
                        read,
                        causality,
                    });
                }
                Source::Write(_) | Source::Nobody => {}
            }
        }
    }
    None
}
