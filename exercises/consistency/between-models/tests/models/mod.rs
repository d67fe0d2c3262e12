//! Which models a history keeps, and why.

use between_models::api::{Call, Key};
use consistency::{Access, Accesses, Causality, ConsistencyError, Guarantee};
use simulator::history::key_value_map::{Answer, Operation};
use simulator::history::{
    CallOutcome, CallRecord, History, KeyValueMap, LinearizabilityError, SequentialError, Violation,
};
use simulator::{NodeId, Time, ms, suite_is_at_fault};

use crate::drawing::letter;

#[derive(Clone, Copy, PartialEq)]
pub enum Model {
    Linearizable,
    Sequential,
    Causal,
    Convergent,
    Session(Guarantee),
}

impl Model {
    pub fn name(self) -> String {
        let name = match self {
            Model::Linearizable => "linearizability",
            Model::Sequential => "sequential consistency",
            Model::Causal => "causal consistency",
            Model::Convergent => "causal convergence",
            Model::Session(guarantee) => guarantee.name(),
        };
        name.to_lowercase()
    }
}

/// Why a history breaks a model or a rule, with the places of the calls that show it.
pub struct Proof {
    pub text: String,
    pub marked: Vec<usize>,
    pub involved: Vec<usize>,
}

impl Proof {
    fn no_order(text: &str, violation: &Violation) -> Proof {
        Proof {
            text: text.to_owned(),
            marked: vec![violation.unexplained()],
            involved: violation.enough().to_vec(),
        }
    }
}

impl From<ConsistencyError> for Proof {
    fn from(error: ConsistencyError) -> Proof {
        let (marked, involved) = match &error {
            ConsistencyError::Violated(found) => (vec![found.marked()], found.enough().to_vec()),
            ConsistencyError::Unsuited(found) => (found.calls().to_vec(), Vec::new()),
        };
        Proof {
            text: error.to_string().replace('\n', " "),
            marked,
            involved,
        }
    }
}

/// A history in the forms that the checks take.
pub struct Models {
    history: History<Operation<Key, u16>, Answer<u16>>,
    accesses: Accesses,
}

impl Models {
    /// Takes calls that are sorted by their start. Fails if two of them make the history ambiguous.
    pub fn of(calls: &[Call]) -> Result<Models, Proof> {
        let history = History::new(calls.iter().map(record).collect());
        let accesses = Accesses::of(&history, |request, response| match (request, response?) {
            (&Operation::Put(key, value), _) => Some(Access::Write { key, value }),
            (&Operation::Get(key), &Answer::Value(value)) => Some(Access::Read { key, value }),
            _ => None,
        });
        match accesses.causal(Causality::Memory) {
            Err(error @ ConsistencyError::Unsuited(_)) => Err(error.into()),
            _ => Ok(Models { history, accesses }),
        }
    }

    pub fn check(&self, model: Model) -> Result<(), Proof> {
        match model {
            // Linearizability is checked key by key, which misses the order of a client's calls that touch.
            Model::Linearizable => self.sequential().and_then(|()| self.linearizable()),
            Model::Sequential => self.sequential(),
            Model::Causal => Ok(self.accesses.causal(Causality::Memory)?),
            Model::Convergent => Ok(self.accesses.causal(Causality::Convergence)?),
            Model::Session(guarantee) => Ok(self.accesses.session(guarantee)?),
        }
    }

    fn linearizable(&self) -> Result<(), Proof> {
        match self.history.linearizable(KeyValueMap::empty()) {
            Ok(()) => Ok(()),
            Err(LinearizabilityError::Violated(found)) => {
                Err(Proof::no_order(NOT_LINEARIZABLE, &found))
            }
            Err(undecided) => suite_is_at_fault(&undecided),
        }
    }

    fn sequential(&self) -> Result<(), Proof> {
        match self.history.sequential(KeyValueMap::empty()) {
            Ok(()) => Ok(()),
            Err(SequentialError::Violated(found)) => Err(Proof::no_order(NOT_SEQUENTIAL, &found)),
            Err(undecided) => suite_is_at_fault(&undecided),
        }
    }
}

const NOT_LINEARIZABLE: &str =
    "Linearizability is broken: no order that respects real time explains the read marked ✗.";
const NOT_SEQUENTIAL: &str = "Sequential consistency is broken: no order that keeps each client's own order explains \
    the read marked ✗, even if real time is ignored.";

fn record(call: &Call) -> CallRecord<Operation<Key, u16>, Answer<u16>> {
    let (request, response) = match (call.is_write, call.value) {
        (true, value) => (Operation::Put(call.key, value), Answer::Done),
        (false, 0) => (Operation::Get(call.key), Answer::Value(None)),
        (false, value) => (Operation::Get(call.key), Answer::Value(Some(value))),
    };
    let [called, at] = [call.start, call.end].map(|millis| Time::ZERO + ms(millis.into()));
    CallRecord {
        client: call.client.into(),
        node: NodeId::new(0),
        request,
        called,
        outcome: CallOutcome::Answered { response, at },
    }
}

/// Says why these calls keep a model.
pub fn why_kept(model: Model, calls: &[Call]) -> String {
    let in_order = |respects: &str| {
        let Some(order) = order(calls, model == Model::Linearizable, &[]) else {
            suite_is_at_fault(&"the check found an order of the calls, but there is none");
        };
        let letters: Vec<String> = order.into_iter().map(letter).collect();
        format!(
            "the order {} explains every read, and respects {respects}",
            letters.join(", ")
        )
    };
    let why = match model {
        Model::Linearizable => &in_order("real time"),
        Model::Sequential => &in_order("each client's own order"),
        Model::Causal => "no client sees an effect without its cause",
        Model::Convergent => "all clients can agree on which write to a key is the newest",
        Model::Session(Guarantee::ReadYourWrites) => {
            "no read misses an earlier write of its own client"
        }
        Model::Session(Guarantee::MonotonicReads) => {
            "no read misses a write that its own client has read before"
        }
        Model::Session(Guarantee::MonotonicWrites) => {
            "no client reads a write and then misses an earlier one by the same writer"
        }
        Model::Session(Guarantee::WritesFollowReads) => {
            "no client reads a write and then misses one that its writer had read"
        }
    };
    format!("Your history keeps {}: {why}.", model.name())
}

/// Extends `done` to an order of all calls in which each read returns the latest write. The checks only say that there
/// is one.
fn order(calls: &[Call], in_real_time: bool, done: &[usize]) -> Option<Vec<usize>> {
    if done.len() == calls.len() {
        return Some(done.to_vec());
    }
    let left = || (0..calls.len()).filter(|place| !done.contains(place));
    let can_be_next = |&next: &usize| {
        let call = calls[next];
        let mut earlier = left()
            .take_while(|&place| place < next)
            .map(|place| calls[place]);
        let waits = earlier
            .any(|other| other.client == call.client || in_real_time && other.end < call.start);
        let latest = done
            .iter()
            .map(|&place| calls[place])
            .rfind(|other| other.key == call.key);
        !waits && (call.is_write || call.value == latest.map_or(0, |other| other.value))
    };
    left()
        .filter(can_be_next)
        .find_map(|next| order(calls, in_real_time, &[done, &[next]].concat()))
}
