//! Exercises that are plain functions: they get generated inputs instead of a cluster.

use std::fmt::Debug;
use std::panic::Location;
use std::rc::Rc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::unchecked::Unchecked;
use crate::basics::json::from_json;
use crate::basics::panics::tidy;
use crate::basics::random::Random;
use crate::examine::{
    Experiment, Input, Journaling, Operation, Outcome, Settings, Watch, classify,
};
use crate::faults::Faults;
use crate::node::payload::{Payload, view};
use crate::story::table::with_table;
use crate::world::{Announcement, Limits};
use crate::{NodeId, Time, harness};

/// Creates a scenario for functions. An input is a list of steps. `generate` makes about `size` of them from the random
/// numbers it is given. A failing list is shrunk by removing steps, so every step must make sense without the others.
/// See [`Cases`] for an example.
#[track_caller]
pub fn cases<T>(generate: impl Fn(&mut Random, usize) -> Vec<T> + 'static) -> Cases<T>
where
    T: Clone + Debug + Serialize + DeserializeOwned + 'static,
{
    let name = harness::scenario_name();
    Cases {
        unchecked: Unchecked::new(),
        generate: Box::new(generate),
        settings: Settings {
            promise: name.replace('_', " "),
            scenario: name,
            noun: "step".to_owned(),
            names: Rc::new([]),
            faults: Faults::none(),
            has_workload: true,
            is_written: false,
            sizes: (1, 20),
            seeds: 500,
            schedules: 0,
            witnesses: Vec::new(),
            messages_per_operation: None,
            many_operations: None,
            warm_up: 0,
            bounded: Vec::new(),
            is_bounded_for_each_kind: false,
            interruption: None,
            detours: None,
            tolerated_delay: 0,
            interleaved_runs: 0,
            extended_work: None,
            what_if: None,
            connection_notice: None,
            before_sending: None,
            inner_list: None,
            has_long_calls: false,
            reports_simplest_failure: false,
            fails_on_assertions: false,
            limits: Limits::default(),
            suite: tidy(Location::caller().file()),
        },
    }
}

/// Describes a scenario for functions, which [`Cases::check`] runs. Create one with [`cases()`].
///
/// ```
/// use simulator::cases;
///
/// fn my_sum(numbers: &[u64]) -> u64 {
///     numbers.iter().sum()
/// }
///
/// cases(|random, size| (0..size).map(|_| random.below(100)).collect::<Vec<u64>>())
///     .promise("the order of the numbers does not matter")
///     .step_is_a("number")
///     .steps(0, 10)
///     .check(|numbers| {
///         let backwards: Vec<u64> = numbers.iter().rev().copied().collect();
///         assert_eq!(my_sum(numbers), my_sum(&backwards), "forwards and backwards differ");
///     });
/// ```
#[must_use = "nothing is tested before `check`"]
pub struct Cases<T> {
    unchecked: Unchecked,
    generate: Generate<T>,
    settings: Settings,
}

/// A fully described scenario for functions.
pub(crate) struct Ready<T> {
    generate: Generate<T>,
    check: Check<T>,
    settings: Settings,
}

type Generate<T> = Box<dyn Fn(&mut Random, usize) -> Vec<T>>;
type Check<T> = Box<dyn Fn(&[T])>;

impl<T: Clone + Debug + Serialize + DeserializeOwned + 'static> Cases<T> {
    /// Sets the promise under test: a sentence that learners read when the promise is broken. Default: the scenario's
    /// name.
    pub fn promise(mut self, words: &str) -> Self {
        self.settings.promise = words.to_owned();
        self
    }

    /// Sets what reports call one step. Default: `step`.
    pub fn step_is_a(mut self, noun: &str) -> Self {
        self.settings.noun = noun.to_owned();
        self
    }

    /// Sets the minimum and maximum number of steps in an input. Default: 1 to 20.
    pub fn steps(mut self, fewest: usize, most: usize) -> Self {
        self.settings.sizes = (fewest, most.max(fewest));
        self
    }

    /// Sets the number of inputs to try. Default: 500.
    pub fn seeds(mut self, count: u64) -> Self {
        self.settings.seeds = count;
        self
    }

    /// Tries the inputs. The assertions in `check` are the promise.
    ///
    /// # Panics
    /// If the promise is broken, which fails the test.
    pub fn check(self, check: impl Fn(&[T]) + 'static) {
        harness::conclude(&self.ready(check));
    }

    pub(crate) fn ready(self, check: impl Fn(&[T]) + 'static) -> Ready<T> {
        self.unchecked.dismiss();
        Ready {
            generate: self.generate,
            check: Box::new(check),
            settings: self.settings,
        }
    }
}

impl<T: Clone + Debug + Serialize + DeserializeOwned + 'static> Experiment for Ready<T> {
    fn settings(&self) -> &Settings {
        &self.settings
    }

    fn draw(&self, size: usize, seed: u64) -> Vec<Operation> {
        let steps = (self.generate)(&mut Random::from_seed(seed), size);
        let operation = |step| Operation {
            client: Some(0),
            node: NodeId::new(0),
            at: Time::ZERO,
            request: Rc::new(step),
        };
        steps.into_iter().map(operation).collect()
    }

    fn decode(&self, request: &Value) -> Result<Rc<dyn Payload>, String> {
        match from_json::<T>(request) {
            Ok(step) => Ok(Rc::new(step)),
            Err(problem) => Err(problem.to_string()),
        }
    }

    fn run(&self, input: &Input, watch: Watch) -> Outcome {
        let steps: Vec<T> = input
            .operations
            .iter()
            .map(|operation| view::<T>(&*operation.request).clone())
            .collect();
        if let Journaling::To(journal) = &watch.journal {
            let with = &format!("{steps:?}");
            journal(Announcement::EnteringFunction { with });
        }
        let (result, table) = with_table(watch.trace, &|| (self.check)(&steps));
        if let (Journaling::To(journal), Ok(())) = (&watch.journal, &result) {
            journal(Announcement::Left);
        }
        let failure = result
            .err()
            .map(|caught| classify(caught, false, &self.settings.suite));
        // Two runs of one input count as different only if one fails and the other does not, or if they fail in
        // different places. The text of a failure may show a `HashMap`, whose order says nothing about the function.
        Outcome {
            failure,
            table,
            events: 1,
            ..Outcome::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn inputs_are_as_many_and_as_long_as_was_said() {
        let tried = Rc::new(Cell::new(0));
        let counter = Rc::clone(&tried);
        cases(|_, size| vec![7; size])
            .steps(0, 3)
            .seeds(50)
            .check(move |sevens| {
                counter.set(counter.get() + 1);
                assert!(sevens.len() <= 3);
            });
        // The first eight are tried twice, to see whether the function does the same again.
        assert_eq!(tried.get(), 50 + 8);
    }
}
