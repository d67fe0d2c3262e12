//! How a check says which calls and nodes its failure is about.

use std::cell::RefCell;

use crate::evidence::{Dependency, FailureKind};
use crate::{NodeId, Time};

/// A story has room for this many calls.
pub(crate) const MOST_CALLS: usize = 6;

thread_local! {
    static ATTACHED: RefCell<Option<(String, Blame)>> = const { RefCell::new(None) };
}

/// The calls and nodes that a failure is about. The story shows them first. Without this, it guesses them from the text.
///
/// Deadlines and the checks of histories do this by themselves. In your own check, pass it to [`assert_kept!`](crate::assert_kept)
/// or [`broken!`](crate::broken):
///
/// ```
/// # use simulator::{Blame, assert_kept, history::History};
/// # let history: History<(), u64> = History::new(Vec::new());
/// for (call, number, _) in history.answered() {
///     assert_kept!("numbers are even", number % 2 == 0, Blame::wrong_answer(call) => "Expected an even number; got {number}.");
/// }
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct Blame {
    pub(crate) kind: FailureKind,
    pub(crate) calls: Vec<BlamedCall>,
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) cycle: Vec<Dependency>,
}

/// How a check refers to a call.
#[derive(Clone, Debug)]
pub(crate) enum BlamedCall {
    /// A call of a history.
    Recorded(CallKey),
    /// The last call or peek that this node answered at this time.
    AnsweredAt(NodeId, Time),
    /// The last peek at this node.
    LastPeek(NodeId),
}

/// Identifies a call. Its place in a history would not, because checks filter histories.
#[derive(Clone, Debug)]
pub(crate) struct CallKey {
    pub client: usize,
    pub node: NodeId,
    pub called: Time,
    /// The `Debug` texts, which tell apart the calls that one client makes at one moment.
    pub request: String,
    pub response: Option<String>,
}

impl Blame {
    pub(crate) fn new(kind: FailureKind, calls: Vec<CallKey>, nodes: &[NodeId]) -> Blame {
        Blame {
            kind,
            calls: calls.into_iter().map(BlamedCall::Recorded).collect(),
            nodes: nodes.to_vec(),
            cycle: Vec::new(),
        }
    }

    /// Blames the last answer that `node` gave at this time. If it answered a [`peek`](crate::Simulation::peek), the story shows
    /// that peek as a call of the check.
    pub fn wrong_answer_at(node: NodeId, at: Time) -> Blame {
        Blame::new(FailureKind::WrongAnswer, Vec::new(), &[node]).and_answer_at(node, at)
    }

    /// Adds the last answer that `node` gave at this time, even to a [`peek`](crate::Simulation::peek), because it helps to prove
    /// the failure. Only the first few calls count.
    pub fn and_answer_at(self, node: NodeId, at: Time) -> Blame {
        self.with(BlamedCall::AnsweredAt(node, at))
    }

    /// Blames `node` for not answering the last [`peek`](crate::Simulation::peek) at it. The story shows that peek as a call of the
    /// check.
    pub fn unanswered_peek(node: NodeId) -> Blame {
        Blame::new(FailureKind::MissedDeadline, Vec::new(), &[node])
            .with(BlamedCall::LastPeek(node))
    }

    /// Adds the dependency cycle of an isolation anomaly, which pictures show.
    #[doc(hidden)]
    pub fn with_cycle(self, cycle: Vec<Dependency>) -> Blame {
        Blame { cycle, ..self }
    }

    pub(crate) fn with(mut self, call: BlamedCall) -> Blame {
        if self.calls.len() < MOST_CALLS {
            self.calls.push(call);
        }
        self
    }

    /// Blames the last callback, which concerns these nodes.
    pub fn wrong_step(nodes: &[NodeId]) -> Blame {
        Blame::new(FailureKind::WrongStep, Vec::new(), nodes)
    }

    /// Blames these nodes for something that has not happened in time.
    pub fn no_progress(nodes: &[NodeId]) -> Blame {
        Blame::new(FailureKind::NoProgress, Vec::new(), nodes)
    }

    /// Returns the text. If the run fails with it, in a panic or as the error of an invariant, this blame applies.
    pub fn attach_to(self, text: String) -> String {
        // Suites may expect a panic's payload to be a text, so this is passed beside it.
        ATTACHED.set(Some((text.clone(), self)));
        text
    }

    /// Returns the blame of a run that has ended with this failure, and forgets any other.
    pub(crate) fn take(failure: Option<&str>) -> Option<Blame> {
        let (text, blame) = ATTACHED.take()?;
        (failure == Some(&text)).then_some(blame)
    }
}
