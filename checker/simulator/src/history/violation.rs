//! What a failed check of a history returns.

use std::error::Error;
use std::fmt::{self, Debug};

use super::History;
use super::evidence::{Evidence, Promise};
use super::record::DebugHistory;
use super::telling::shortened;
use super::words::{nearest_first, on_other_calls, tell};
use crate::Blame;
use crate::basics::aside;

/// Why a history could not be shown to be linearizable. Its `Display` is written for the reader of a failed test: at
/// most nine lines of at most 80 columns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinearizabilityError {
    /// The history is not linearizable.
    Violated(Violation),
    /// The search gave up: the history may or may not be linearizable.
    Undecided(Undecided),
}

impl fmt::Display for LinearizabilityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LinearizabilityError::Violated(violation) => write!(f, "{violation}"),
            LinearizabilityError::Undecided(undecided) => write!(f, "{undecided}"),
        }
    }
}

impl Error for LinearizabilityError {}

/// A proof that a history is not linearizable, or not sequentially consistent.
///
/// ```
/// use simulator::history::counter::Operation::{Add, Read};
/// use simulator::history::{CallOutcome, CallRecord, Counter, History, LinearizabilityError};
/// use simulator::{NodeId, Time};
///
/// # let call = |at, request, response| CallRecord {
/// #     client: 0, node: NodeId::new(0), request, called: Time::from_micros(at),
/// #     outcome: CallOutcome::Answered { response, at: Time::from_micros(at + 1) },
/// # };
/// // A client adds 1, then 2, and then reads a total of 2.
/// let history = History::new(vec![call(0, Add(1), 1), call(2, Add(2), 3), call(4, Read, 2)]);
/// let Err(LinearizabilityError::Violated(violation)) = history.linearizable(Counter::starting_with(0)) else {
///     panic!("the total was wrong");
/// };
/// assert_eq!(violation.unexplained(), 2);
/// assert_eq!(violation.possible_answers(), ["3"]);
/// assert_eq!(violation.enough(), [0, 1, 2]);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    facts: Box<Evidence>,
    text: String,
}

impl Violation {
    pub(super) fn new<Q: Debug, R: Debug>(facts: Evidence, history: &History<Q, R>) -> Violation {
        let text = tell(&facts, &history.as_debug());
        aside::note(on_other_calls(&facts));
        Violation {
            facts: Box::new(facts),
            text,
        }
    }

    /// Returns the text, and blames the calls of the proof.
    pub(super) fn text_with_blame(&self, history: &DebugHistory) -> String {
        let mut blame = Blame::wrong_answer(history.call(self.unexplained()));
        for call in nearest_first(&self.facts, history).into_iter().skip(1) {
            blame = blame.and(history.call(call));
        }
        blame.attach_to(self.text.clone())
    }

    /// Returns the place in [`History::calls`] of the first call, by the time of its answer, that no order explains.
    /// With sequential consistency, later calls could help to explain it, but do not.
    pub fn unexplained(&self) -> usize {
        self.facts.unexplained
    }

    /// Returns every answer that this call could have been given, as the `Debug` text of the model's answer. Empty if
    /// that took too many steps to find out.
    pub fn possible_answers(&self) -> &[String] {
        &self.facts.possible
    }

    /// Returns the places in [`History::calls`] of calls that suffice to prove the violation, whatever the others did.
    /// They are as few as the search could find.
    pub fn enough(&self) -> &[usize] {
        &self.facts.enough
    }

    /// Returns the place in [`History::calls`] of a call whose answer says that it did not happen, but that would
    /// explain the unexplained call if it had.
    pub fn happened_after_all(&self) -> Option<usize> {
        self.facts.happened_after_all
    }

    /// Returns how many steps the verdict took, not counting the search for a short reason.
    pub fn steps(&self) -> u64 {
        self.facts.steps
    }

    /// Returns how many steps the search for a short reason took: at most as many as the verdict was allowed.
    pub fn explanation_steps(&self) -> u64 {
        self.facts.explanation_steps
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The search gave up before it found an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Undecided {
    promise: Promise,
    key: Option<String>,
    calls: usize,
    steps: u64,
}

impl Undecided {
    pub(super) fn new(
        promise: Promise,
        key: Option<String>,
        calls: usize,
        steps: u64,
    ) -> Undecided {
        Undecided {
            promise,
            key,
            calls,
            steps,
        }
    }

    /// Returns the number of steps that were not enough.
    pub fn steps(&self) -> u64 {
        self.steps
    }
}

impl fmt::Display for Undecided {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Undecided {
            promise,
            key,
            calls,
            steps,
        } = self;
        let about = key
            .as_ref()
            .map(|key| format!(" about key {}", shortened(key, 20)))
            .unwrap_or_default();
        match promise {
            Promise::Linearizability => write!(
                f,
                "No verdict on whether the history is linearizable: {calls} calls{about}\n\
                 were too many for {steps} steps. Make fewer concurrent calls, leave\n\
                 fewer outcomes unknown, or allow more steps (linearizable_within)."
            ),
            Promise::SequentialConsistency => write!(
                f,
                "No verdict on whether the history is sequentially consistent: {calls} calls\n\
                 were too many for {steps} steps. Use fewer clients or fewer calls per client,\n\
                 leave fewer outcomes unknown, or allow more steps (sequential_within)."
            ),
        }
    }
}
