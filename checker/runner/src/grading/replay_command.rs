//! The command that shows a run again. Reports and pictures get it only from here.

use std::path::Path;

use course::model::Exercise;

use super::artifact_paths::plan_of;
use super::broken_assertion;
use super::outcome::{RunSource, ScenarioResult};
use crate::shell;

/// The command that shows the run of `result` again, if there is one.
pub fn replay_command(root: &Path, exercise: &Exercise, result: &ScenarioResult) -> Option<String> {
    let by_name = scenario_command(exercise, &result.test);
    let with_plan = |file: &Path| {
        let file = shell::argument(file);
        // A plan names a reader's test without its modules, which may be ambiguous.
        if result.test.contains("::") {
            format!("{by_name} --plan {file}")
        } else {
            format!("cargo checker replay {} --plan {file}", exercise.id)
        }
    };

    match &result.source {
        // The scenario may have a failure, too, and its name leads there.
        RunSource::Scenario if broken_assertion::is_story(result) => {
            Some(with_plan(&plan_of(root, exercise, result)))
        }
        RunSource::Scenario => Some(by_name),
        RunSource::Seed(seed) => Some(format!("{by_name} --seed {seed}")),
        RunSource::Plan(file) => Some(with_plan(file)),
        RunSource::Unsaved => None,
    }
}

/// The command that shows the last failure of a scenario, whichever run that is.
pub fn scenario_command(exercise: &Exercise, test: &str) -> String {
    format!("cargo checker replay {} --scenario {test}", exercise.id)
}
