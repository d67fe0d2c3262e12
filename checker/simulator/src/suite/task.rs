//! Exercises in which learners write an answer, such as a history, instead of code that runs under faults.

use crate::basics::panics::catch;
use crate::examine::{Order, classify, without_story};
use crate::harness::{self, Reporter};
use crate::plan::{PLAN_FORMAT, Plan};
use crate::record::{Effort, Place, Run, Story, Verdict};

/// Creates a scenario that judges one answer, once. `words` says what the answer must do.
///
/// ```
/// use simulator::{Miss, task};
///
/// fn smallest_majority_of_five() -> usize {
///     3
/// }
///
/// task("name the smallest majority of five nodes").check(smallest_majority_of_five, |answer| match answer {
///     3 => Ok(()),
///     _ => Err(Miss::from(format!("{answer} is not the smallest number above half of five."))),
/// });
/// ```
#[track_caller]
pub fn task(words: &str) -> Task {
    Task {
        scenario: harness::scenario_name(),
        words: words.to_owned(),
    }
}

/// A scenario that judges an answer. Create one with [`task()`].
pub struct Task {
    pub(crate) scenario: String,
    words: String,
}

/// Why an answer does not solve its task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Miss {
    /// What the answer does instead.
    pub text: String,
    /// A drawing of the answer, if there is one, at most 78 columns wide.
    pub drawing: Vec<String>,
}

impl From<String> for Miss {
    fn from(text: String) -> Miss {
        let drawing = Vec::new();
        Miss { text, drawing }
    }
}

impl Task {
    /// Calls `answer`, which the learner writes, and lets `judge` decide.
    ///
    /// # Panics
    /// If the answer does not solve the task, which fails the test.
    pub fn check<T>(self, answer: fn() -> T, judge: impl FnOnce(T) -> Result<(), Miss>) {
        let examine = |_: &Order, reporter: Reporter| {
            let verdict =
                self.guarded(|| match judge(reporter.announcing("your answer", answer)) {
                    Ok(()) => Verdict::Passed,
                    Err(miss) => Verdict::Broken(self.story(miss, None)),
                });
            let effort = Effort {
                schedules: 1,
                ..Effort::default()
            };
            (verdict, effort)
        };
        harness::report(&self.scenario, examine, |_| None);
    }

    /// Returns the verdict of `judge`, even if the learner's code panics in it. A panic with a [`Miss`] is that miss.
    pub(crate) fn guarded(&self, judge: impl FnOnce() -> Verdict) -> Verdict {
        let caught = match catch(judge) {
            Ok(verdict) => return verdict,
            Err(caught) => caught,
        };
        if let Some(miss) = caught.payload.downcast_ref::<Miss>() {
            return Verdict::Broken(self.story(miss.clone(), None));
        }
        let failure = classify(caught, false, "");
        without_story(&failure)
            .unwrap_or_else(|| Verdict::Crashed(self.story(failure.text.into(), failure.place)))
    }

    fn story(&self, miss: Miss, place: Option<Place>) -> Story {
        Story {
            promise: self.words.clone(),
            broken: miss.text,
            place,
            run: Run::Answer,
            faults: Vec::new(),
            fault_count: 0,
            folded_faults: None,
            operations: Vec::new(),
            operation_noun: String::new(),
            rows: miss.drawing.len(),
            diagram: miss.drawing,
            table: None,
            plan: Plan {
                format: PLAN_FORMAT,
                check_at: None,
                detour: None,
                safety_only: false,
                random_text: None,
                five_nodes: false,
                scenario: self.scenario.clone(),
                random: 0,
                operations: Vec::new(),
                faults: Vec::new(),
            },
            trace: None,
        }
    }
}
