//! The points and the exit code that results earn.

use super::outcome::{Outcome, ScenarioResult};

/// The points earned and the points possible.
pub fn points(results: &[ScenarioResult]) -> (u32, u32) {
    let earned = results.iter().map(|result| earned(results, result)).sum();
    (earned, results.iter().map(|result| result.points).sum())
}

/// The points that one of `results` earns.
pub fn earned(results: &[ScenarioResult], result: &ScenarioResult) -> u32 {
    if result.outcome == Outcome::Passed && !results.iter().any(is_regression) {
        result.points
    } else {
        0
    }
}

/// Whether a scenario fails that the stub passes. Then nothing is earned: a cache that was removed is never stale.
pub fn is_regression(result: &ScenarioResult) -> bool {
    result.points == 0 && result.outcome != Outcome::Passed
}
