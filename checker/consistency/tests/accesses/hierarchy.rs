//! What implies what, and what does not, on the same random histories.

use std::collections::BTreeMap;

use consistency::{Causality, Guarantee};
use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus;
use simulator::history::key_value_map::{Answer, Operation};
use simulator::history::{CallOutcome, CallRecord, History, KeyValueMap, Meaning};
use simulator::{NodeId, Time};

use super::generate::{
    PLOTS, ReadsAndWrites, Replicas, Request, Response, accesses, answered_at_random, executed,
};

const HISTORIES: usize = 10_000;

/// Everything that can be asked of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Verdicts {
    linearizable: bool,
    sequential: bool,
    memory: bool,
    convergent: bool,
    sessions: [bool; 4],
}

impl Verdicts {
    fn of(history: &ReadsAndWrites) -> Verdicts {
        let as_map = history.translate(
            |request| {
                Some(match *request {
                    Request::Read(key) => Operation::Get(key),
                    Request::Write(key, value) => Operation::Put(key, value),
                })
            },
            |_, response| match response {
                Response::Value(value) => Meaning::Answered(Answer::Value(*value)),
                Response::Done => Meaning::Answered(Answer::Done),
            },
        );
        let accesses = accesses(history);
        let sessions = Guarantee::ALL.map(|guarantee| accesses.session(guarantee).is_ok());
        let [memory, convergent] =
            [Causality::Memory, Causality::Convergence].map(|kind| accesses.causal(kind).is_ok());
        Verdicts {
            linearizable: as_map.linearizable(KeyValueMap::empty()).is_ok(),
            sequential: as_map.sequential(KeyValueMap::empty()).is_ok(),
            memory,
            convergent,
            sessions,
        }
    }

    /// What holds of every history.
    fn implications(&self) -> [(&'static str, bool, bool); 5] {
        let all_sessions = self.sessions == [true; 4];
        [
            (
                "linearizable → sequential",
                self.linearizable,
                self.sequential,
            ),
            ("sequential → memory", self.sequential, self.memory),
            ("sequential → convergence", self.sequential, self.convergent),
            ("memory → sessions", self.memory, all_sessions),
            ("convergence → sessions", self.convergent, all_sessions),
        ]
    }

    /// What does not, although one might think so; the rarer ones are among the examples.
    fn no_implications(&self) -> [(&'static str, bool, bool); 1] {
        [("memory → convergence", self.memory, self.convergent)]
    }
}

/// The same history, in which no two things happen at one moment.
fn with_all_times_different(history: &ReadsAndWrites) -> ReadsAndWrites {
    let calls = history
        .calls()
        .cloned()
        .enumerate()
        .map(|(place, mut call)| {
            let moment = |time: Time, is_answer: bool| {
                Time::from_micros(100 * time.as_micros() + 2 * place as u64 + u64::from(is_answer))
            };
            call.called = moment(call.called, false);
            if let CallOutcome::Answered { at, .. } = &mut call.outcome {
                *at = moment(*at, true);
            }
            call
        });
    History::new(calls.collect())
}

#[test]
fn each_promise_implies_the_weaker_ones_and_no_others() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(41);
    let kinds = [
        Replicas::One,
        Replicas::Causal,
        Replicas::CausalConvergent,
        Replicas::Careless,
        Replicas::Roaming,
    ];
    let mut seen_apart: BTreeMap<&str, usize> = BTreeMap::new();
    let mut seen_together: BTreeMap<&str, usize> = BTreeMap::new();
    for number in 0..HISTORIES {
        let history = match kinds.get(number % (kinds.len() + 1)) {
            Some(kind) => executed(&mut random, PLOTS, *kind),
            None => answered_at_random(&mut random, PLOTS),
        };
        let history = with_all_times_different(&history);
        let verdicts = Verdicts::of(&history);
        for (name, stronger, weaker) in verdicts.implications() {
            assert!(!stronger || weaker, "{name}: {verdicts:?} {history:#?}");
            *seen_together.entry(name).or_default() += usize::from(stronger);
            *seen_apart.entry(name).or_default() += usize::from(weaker && !stronger);
        }
        for (name, one, other) in verdicts.no_implications() {
            *seen_apart.entry(name).or_default() += usize::from(one && !other);
        }
    }
    assert!(
        seen_together.values().all(|count| *count >= 1_000),
        "{seen_together:?}"
    );
    assert!(
        seen_apart.values().all(|count| *count > 0),
        "{seen_apart:?}"
    );
    assert_eq!(seen_apart.len(), 6);
}

#[test]
fn replicas_keep_what_they_promise() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(42);
    for _ in 0..2_000 {
        let one = Verdicts::of(&executed(&mut random, PLOTS, Replicas::One));
        assert!(one.sequential && one.memory && one.convergent, "{one:?}");
        let causal = Verdicts::of(&executed(&mut random, PLOTS, Replicas::Causal));
        assert!(causal.memory, "{causal:?}");
        let convergent = Verdicts::of(&executed(&mut random, PLOTS, Replicas::CausalConvergent));
        assert!(convergent.convergent, "{convergent:?}");
    }
}

/// All histories of this many calls on two keys, up to the names of clients and values. The calls are listed client by
/// client and follow each other: only linearizability depends on their times.
fn all_histories(calls: usize) -> impl Iterator<Item = ReadsAndWrites> {
    // A call may begin a new client. It has a key, and reads the value of some place or the initial one. Its own place
    // stands for a write.
    let choices = 4 * (calls + 1);
    (0..choices.pow(calls as u32))
        .step_by(2)
        .map(move |number| {
            let mut client = 0;
            let records = (0..calls).map(|place| {
                let choice = number / choices.pow(place as u32) % choices;
                client += choice % 2;
                let (key, source) = (choice / 2 % 2, choice / 4);
                let (request, response) = match source == place {
                    true => (Request::Write(key, place as u32), Response::Done),
                    false => (
                        Request::Read(key),
                        Response::Value((source < calls).then_some(source as u32)),
                    ),
                };
                let [called, at] = [0, 1].map(|end| Time::from_micros(2 * place as u64 + end));
                CallRecord {
                    client,
                    node: NodeId::new(0),
                    request,
                    called,
                    outcome: CallOutcome::Answered { response, at },
                }
            });
            History::new(records.collect())
        })
}

/// The exercise `between-models` tells learners that these numbers cannot be beaten.
#[test]
fn separating_two_models_takes_this_many_calls() {
    let mut fewest = [None; 7];
    for history in (1..=4).flat_map(all_histories) {
        let is = Verdicts::of(&history);
        let only = |broken| is.sessions == [0, 1, 2, 3].map(|guarantee| guarantee != broken);
        let separated = [
            is.sequential && !is.linearizable,
            only(0),
            only(1),
            only(2),
            only(3),
            is.memory && !is.convergent,
            is.memory && is.convergent && !is.sequential,
        ];
        for (fewest, separated) in fewest.iter_mut().zip(separated) {
            *fewest = fewest.or(separated.then_some(history.len()));
        }
    }
    // Breaking only writes follow reads takes five.
    assert_eq!(
        fewest,
        [Some(2), Some(2), Some(3), Some(4), None, Some(4), Some(4)]
    );
}
