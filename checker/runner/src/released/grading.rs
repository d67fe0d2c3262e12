//! The released functions that take [`Settings`], and return results without their notes.

use std::path::Path;

use course::error::Result;
use course::model::{Exercise, Scenario};
use formats::analysis::Analysis;

use super::last_grading::keep_notes;
use super::process_options::in_scope;
use crate::grading::deep::{self, DeepFailure, Depth};
use crate::grading::{
    Event, Graded, ScenarioResult, ScenarioRun, Settings, grade_exercise, grader,
};

/// See [`grade_exercise`].
pub fn grade_blocking(
    root: &Path,
    exercise: &Exercise,
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Result<Graded> {
    let result = grade_exercise(root, exercise, &in_scope(settings), on_event)?;
    Ok(keep_notes(root, exercise, result))
}

/// See [`grader::grade`].
pub async fn grade(
    root: &Path,
    exercise: &Exercise,
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Result<Graded> {
    let options = in_scope(settings);
    let grading = grader::grade(root, exercise, &options, on_event);
    Ok(keep_notes(root, exercise, grading.await?))
}

/// See [`grader::grade_scenarios`].
pub async fn grade_scenarios(
    root: &Path,
    exercise: &Exercise,
    scenarios: &[Scenario],
    last: Option<&Scenario>,
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Result<Graded> {
    let options = in_scope(settings);
    let grading = grader::grade_scenarios(root, exercise, scenarios, last, &options, on_event);
    Ok(keep_notes(root, exercise, grading.await?))
}

/// See [`grader::grade_built`].
pub async fn grade_built(
    root: &Path,
    exercise: &Exercise,
    suite: &Path,
    scenarios: &[Scenario],
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Graded {
    let options = in_scope(settings);
    let grading = grader::grade_built(root, exercise, suite, scenarios, &options, on_event);
    keep_notes(root, exercise, grading.await)
}

/// See [`grader::run_all`].
pub async fn run_recorded(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    grader::run_all(suite, cwd, scenarios, &in_scope(settings), on_event).await
}

/// See [`grader::run_own`].
pub async fn run_own(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    grader::run_own(suite, cwd, scenarios, &in_scope(settings), on_event).await
}

/// See [`grader::run_extended`].
pub async fn run_extended(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    own: Vec<ScenarioRun>,
    settings: &Settings,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    grader::run_extended(suite, cwd, scenarios, own, &in_scope(settings), on_event).await
}

/// See [`grader::analyze`].
pub async fn analyze(
    suite: &Path,
    exercise: &Exercise,
    failure: &ScenarioResult,
    settings: &Settings,
) -> Analysis {
    grader::analyze(suite, exercise, failure, &in_scope(settings)).await
}

/// See [`deep::until_failure`].
pub async fn rounds(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    settings: &Settings,
    on_depth: &dyn Fn(Depth),
) -> Result<DeepFailure> {
    deep::until_failure(suite, cwd, scenarios, &in_scope(settings), on_depth).await
}
