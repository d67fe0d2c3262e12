//! Events during the grading of an exercise.

use super::outcome::ScenarioResult;
use crate::cargo::Activity;
pub use course::recordings::record::Reached;

/// An event to show until there is a result.
#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// What the build is doing.
    Cargo(Activity),
    /// The suite is built, and its scenarios start.
    Built {
        /// The number of scenarios.
        scenarios: usize,
    },
    /// A scenario has made progress.
    ///
    /// Once every scenario has [finished](Event::Finished), this counts the parts of its extended
    /// search instead of runs.
    Reached {
        /// Its index among the requested scenarios.
        scenario: usize,
        /// Its progress.
        reached: Reached,
    },
    /// A scenario has fallen silent. If that lasts, it is run again, more slowly, to find out where.
    /// It may still pass.
    LookingInto {
        /// Its index among the requested scenarios.
        scenario: usize,
    },
    /// A scenario or a saved plan has failed. Its hint is still that of the scenario.
    Failed(Box<ScenarioResult>),
    /// A scenario has finished its own runs. It can still fail in its extended search.
    Finished {
        /// Its index among the requested scenarios.
        scenario: usize,
    },
}
