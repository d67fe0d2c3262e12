//! The points and the exit code that results earn.

use course::exit::Exit;

use super::graded::Graded;
use super::outcome::{Kind, Outcome, ScenarioResult};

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

/// The exit code for this result. A fault in the course comes first, because then no verdict can be trusted. A failure that
/// the learner can fix comes before a missing verdict, which might not happen again.
pub fn exit(graded: &Graded) -> Exit {
    let results = match graded {
        Graded::DoesNotCompile(_) => return Exit::DoesNotCompile,
        Graded::Ran { results, .. } => results,
    };
    let any =
        |predicate: fn(&Outcome) -> bool| results.iter().any(|result| predicate(&result.outcome));
    if any(|outcome| outcome.kind() == Kind::CourseFault) {
        Exit::CourseBroken
    } else if any(|outcome| !matches!(outcome, Outcome::Passed | Outcome::NoVerdict { .. })) {
        Exit::Broken
    } else if any(|outcome| matches!(outcome, Outcome::NoVerdict { .. })) {
        Exit::NoVerdict
    } else {
        Exit::AllPassed
    }
}
