//! The stages of a long exercise, as the reader counts them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::{Duration, Instant};

use course::model::{Exercise, Scenario};
use formats::order::OrderBy;

use super::event::Event;
use super::outcome::{Outcome, ScenarioResult, story};
use super::ranking::{few_cut_messages, many_calls};

/// How long a failure waits for earlier steps that are still making progress.
const LONGEST_HOLD: Duration = Duration::from_secs(3);

/// How long a failure waits for a plainer story.
const HOLD_FOR_PLAINER: Duration = Duration::from_secs(1);

/// A stage, which is displayed as `stage 2 of 5`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Step {
    number: usize,
    total: usize,
}

impl Step {
    /// Its number, counted from one.
    pub fn number(self) -> usize {
        self.number
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "stage {} of {}", self.number, self.total)
    }
}

/// The step of each scenario. Default: no steps.
#[derive(Clone, Debug, Default)]
pub struct Steps {
    by_test: BTreeMap<String, Step>,
}

impl Steps {
    /// The steps of an exercise. With fewer than two stages, there are no steps.
    pub fn read(exercise: &Exercise) -> Steps {
        let scenarios = exercise.scenarios.iter();
        let staged = scenarios.filter_map(|it| Some((&*it.test, it.stage?)));
        Steps::new(&Vec::from_iter(staged))
    }

    fn new(stage_by_test: &[(&str, u64)]) -> Steps {
        let stages = BTreeSet::from_iter(stage_by_test.iter().map(|(_, stage)| *stage));
        let total = stages.len();
        if total < 2 {
            return Steps::default();
        }

        // An author may leave gaps between stages, as in 10, 20, 30.
        let steps = stage_by_test.iter().map(|&(test, stage)| {
            let number = stages.range(..=stage).count();
            (test.to_owned(), Step { number, total })
        });
        Steps {
            by_test: steps.collect(),
        }
    }

    /// The step of the scenario with this test.
    pub fn of(&self, test: &str) -> Option<Step> {
        self.by_test.get(test).copied()
    }

    /// The failure that comes first in the earliest step that has one.
    pub fn earliest_failure<'r>(
        &self,
        results: &'r [ScenarioResult],
    ) -> Option<&'r ScenarioResult> {
        let failures = results.iter().filter(|it| it.outcome != Outcome::Passed);
        failures.min_by_key(|it| self.of(&it.test))
    }

    /// Puts the `current` step first, and the others in order. The order within a step stays.
    pub(super) fn arrange(&self, scenarios: &mut [Scenario], current: Option<Step>) {
        scenarios.order_by_key(|it| {
            let step = self.of(&it.test);
            (step != current, step)
        });
    }
}

/// Holds back a failure beyond the current step until all earlier steps have finished, unless they are slow. Code that
/// is not written yet fails fastest, so its failure would otherwise be the first that the reader sees. A story
/// of many calls waits for a plainer one, and so does, without steps, a partition that a few lost
/// messages may replace.
pub(super) struct FailureGate<'s> {
    steps: &'s Steps,
    current: Option<Step>,
    /// The steps of the scenarios that have not finished, by the index that their events carry.
    unfinished: BTreeMap<usize, Option<Step>>,
    held: Vec<ScenarioResult>,
    /// When the gate stops holding anything back, once there has been a failure.
    opens_at: Option<Instant>,
}

impl<'s> FailureGate<'s> {
    pub fn new(steps: &'s Steps, scenarios: &[Scenario], current: Option<Step>) -> FailureGate<'s> {
        let unfinished = scenarios.iter().map(|it| steps.of(&it.test)).enumerate();
        FailureGate {
            steps,
            current,
            unfinished: unfinished.collect(),
            held: Vec::new(),
            opens_at: None,
        }
    }

    /// Takes in an event, and passes on all that are due.
    pub fn forward(&mut self, event: Event, on_event: &dyn Fn(Event)) {
        let is_open = matches!(event, Event::Reached { .. })
            && self.opens_at.is_some_and(|time| time <= Instant::now());
        match event {
            Event::Failed(failure) => {
                let hold = if waits_for_plainer(self.steps, &failure) {
                    HOLD_FOR_PLAINER
                } else {
                    LONGEST_HOLD
                };
                self.held.push(*failure);
                self.opens_at.get_or_insert(Instant::now() + hold);
            }
            Event::Finished { scenario } => {
                self.unfinished.remove(&scenario);
                on_event(event);
            }
            _ => on_event(event),
        }

        self.held
            .order_by_key(|it| (self.steps.of(&it.test), waits_for_plainer(self.steps, it)));
        let due = self.held.partition_point(|it| is_open || self.is_due(it));
        for failure in self.held.drain(..due) {
            on_event(Event::Failed(Box::new(failure)));
        }
    }

    fn is_due(&self, failure: &ScenarioResult) -> bool {
        if waits_for_plainer(self.steps, failure) {
            return self.unfinished.is_empty();
        }

        let step = self.steps.of(&failure.test);
        // The steps before the current one passed last time, so waiting for them would only slow down every save.
        step <= self.current || self.unfinished.values().all(|other| *other >= step)
    }
}

fn waits_for_plainer(steps: &Steps, failure: &ScenarioResult) -> bool {
    let Some(story) = story(&failure.outcome) else {
        return false;
    };
    let is_replaceable = steps.of(&failure.test).is_none() && few_cut_messages(story).is_some();
    is_replaceable || many_calls(story).is_some()
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::super::ranking::tests::scripted;
    use super::super::scenario::announce;
    use super::*;

    const STAGES: [(&str, u64); 4] = [("a", 10), ("b", 30), ("c", 20), ("d", 20)];

    fn scenarios() -> [Scenario; 4] {
        STAGES.map(|(test, _)| Scenario {
            test: test.to_owned(),
            formerly: Vec::new(),
            title: String::new(),
            stage: None,
            points: 1,
            hint: String::new(),
        })
    }

    /// Lets the scenarios fail in this order, and returns the failures that are reported after each.
    fn reported(steps: &Steps, current: Option<Step>, order: [usize; 4]) -> [String; 4] {
        let scenarios = scenarios();
        let gate = RefCell::new(FailureGate::new(steps, &scenarios, current));
        let seen = RefCell::new(String::new());
        let note = |event| {
            if let Event::Failed(failure) = event {
                seen.borrow_mut().push_str(&failure.test);
            }
        };

        order.map(|index| {
            let outcome = Outcome::NoVerdict {
                reason: String::new(),
            };
            let result = ScenarioResult::new(&scenarios[index], outcome, Default::default());
            announce(&result, index, &|event| {
                gate.borrow_mut().forward(event, &note)
            });
            seen.take()
        })
    }

    #[test]
    fn steps_are_counted_without_gaps() {
        assert_eq!(
            Steps::new(&STAGES).of("c").unwrap().to_string(),
            "stage 2 of 3"
        );
        assert_eq!(Steps::new(&STAGES[2..]).of("c"), None);
    }

    #[test]
    fn the_current_step_starts_first() {
        let steps = Steps::new(&STAGES);
        for (current, expected) in [(None, "acdb"), (steps.of("d"), "cdab")] {
            let mut scenarios = scenarios();
            steps.arrange(&mut scenarios, current);
            assert_eq!(scenarios.map(|it| it.test).concat(), expected);
        }
    }

    #[test]
    fn a_later_failure_waits_for_earlier_steps() {
        let steps = Steps::new(&STAGES);
        assert_eq!(reported(&steps, None, [1, 2, 0, 3]), ["", "", "ac", "db"]);
    }

    #[test]
    fn a_later_failure_does_not_wait_for_slow_steps() {
        let (steps, scenarios) = (Steps::new(&STAGES), scenarios());
        let mut gate = FailureGate::new(&steps, &scenarios, None);
        let outcome = Outcome::NoVerdict {
            reason: String::new(),
        };
        let failed = Event::Failed(Box::new(ScenarioResult::new(
            &scenarios[1],
            outcome,
            Default::default(),
        )));
        let progress = Event::Reached {
            scenario: 0,
            reached: Default::default(),
        };
        let seen = RefCell::new(Vec::new());
        let note = |event| seen.borrow_mut().push(event);

        gate.forward(failed.clone(), &note);
        gate.opens_at = gate.opens_at.map(|time| time - LONGEST_HOLD);
        gate.forward(progress.clone(), &note);
        assert_eq!(seen.take(), [progress, failed]);
    }

    #[test]
    fn a_partition_that_cuts_one_message_waits_for_another_failure() {
        let (steps, scenarios) = (Steps::default(), scenarios());
        let cut = serde_json::json!({ "kind": "cut", "from": [0], "to": [1], "both-ways": true });
        let story = serde_json::json!({
            "promise": "", "broken": "", "run": { "by": "script" }, "faults": [""],
            "operations": [], "operation-noun": "", "diagram": [], "fault-count": 1, "rows": 0,
            "plan": { "format": 2, "scenario": "a", "random": 0, "operations": [], "faults": [] },
            "trace": {
                "format": 3, "nodes": [], "events": [], "calls": [], "end": 1,
                "spans": [{ "from": 0, "until": 1, "what": cut }],
                "messages": [{
                    "from": 0, "to": 1, "sent": 0, "label": "", "contents": "",
                    "fate": { "kind": "cut", "at": 0 },
                }],
            },
        });
        let partition = Outcome::Broken(serde_json::from_value(story).unwrap());
        let reason = String::new();

        let gate = RefCell::new(FailureGate::new(&steps, &scenarios[..2], None));
        let seen = RefCell::new(String::new());
        let note = |event| {
            if let Event::Failed(failure) = event {
                seen.borrow_mut().push_str(&failure.test);
            }
        };
        for (index, outcome) in [partition, Outcome::NoVerdict { reason }]
            .into_iter()
            .enumerate()
        {
            let result = ScenarioResult::new(&scenarios[index], outcome, Default::default());
            announce(&result, index, &|event| {
                gate.borrow_mut().forward(event, &note)
            });
        }
        assert_eq!(seen.take(), "ba");
    }

    #[test]
    fn a_story_of_many_calls_waits_for_a_small_one_of_its_step() {
        let (steps, scenarios) = (Steps::new(&STAGES), scenarios());
        let gate = RefCell::new(FailureGate::new(&steps, &scenarios[2..], steps.of("c")));
        let seen = RefCell::new(String::new());
        let note = |event| {
            if let Event::Failed(failure) = event {
                seen.borrow_mut().push_str(&failure.test);
            }
        };

        for (index, result) in [scripted("c", 0, 300), scripted("d", 1, 2)]
            .iter()
            .enumerate()
        {
            announce(result, index, &|event| {
                gate.borrow_mut().forward(event, &note)
            });
        }
        assert_eq!(seen.take(), "dc");
    }

    #[test]
    fn a_failure_in_the_current_step_or_without_steps_never_waits() {
        let (steps, order) = (Steps::new(&STAGES), [1, 2, 3, 0]);
        assert_eq!(reported(&steps, steps.of("d"), order), ["", "c", "d", "ab"]);
        assert_eq!(
            reported(&Steps::default(), None, order),
            ["b", "c", "d", "a"]
        );
    }
}
