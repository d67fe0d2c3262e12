//! Finds a broken assertion in a result.

use formats::assertion::BrokenAssertion;

use super::outcome::{ScenarioResult, story};

/// Whether this is the story of an assertion, rather than the result of a scenario.
pub fn is_story(result: &ScenarioResult) -> bool {
    broken_in(result).is_some_and(|assertion| assertion.ends_run)
}

/// The assertion that the run of a result broke.
pub fn broken_in(result: &ScenarioResult) -> Option<BrokenAssertion> {
    story(&result.outcome)?
        .trace
        .as_ref()?
        .broken_assertion()
        .cloned()
}
