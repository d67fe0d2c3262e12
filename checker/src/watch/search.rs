//! Keeps searching after a pass, so that a student does not first meet a failure in a class's hidden seeds.

use std::env;
use std::time::Duration;

use tokio::time::timeout;

use course::error::{Error, Result};
use course::model::{Course, Exercise};
use runner::grading::{self, Build, Options, Scan, ScenarioResult, cancellable, deep};

const VARIABLE: &str = "FAULTLINE_SEARCH_SECONDS";

/// How long to search.
///
/// # Errors
/// If the variable is not a number.
pub fn limit() -> Result<Duration> {
    let text = env::var(VARIABLE).unwrap_or_default();
    match text.trim() {
        "" => Ok(Duration::from_secs(60)),
        seconds => seconds.parse().map(Duration::from_secs).map_err(|_| {
            Error::Usage(format!("`{VARIABLE}` is `{text}`, which is not a whole number\nSet it to the seconds to search after a pass, or to 0 for no search."))
        }),
    }
}

/// Searches on one processor. Only a failure with a story counts: at low priority, a timeout proves nothing.
pub async fn search(
    course: &Course,
    exercise: &Exercise,
    limit: Duration,
) -> Option<ScenarioResult> {
    let Ok(Build::Ready { suite }) =
        cancellable::build(&course.root, &exercise.id, false, &|_| {}).await
    else {
        return None;
    };
    let keeps_prints = Scan::of(&course.root, exercise).prints;
    let options = Options {
        jobs: 1,
        keeps_prints,
        ..Options::new(&course.grading)
    };
    let mut options = options.checking_assertions();
    options.has_low_priority = true;

    // The most general scenarios are last, and the time may not be enough for all.
    let scenarios = Vec::from_iter(exercise.scenarios.iter().rev().cloned());
    let rounds = deep::until_failure(&suite, &exercise.folder, &scenarios, &options, &|_| {});
    let result = timeout(limit, rounds).await.ok()?.ok()?.result;
    grading::story(&result.outcome).is_some().then_some(result)
}
