//! Asks a suite to analyze a failure that it has reported.

use std::fs;
use std::path::Path;

use course::model::Exercise;
use formats::analysis::Analysis;
use formats::assertion;
use formats::plan::Plan;
use formats::selection::features_of_run;
use story::can_be_drawn;

use super::attempt::{Call, Mode, attempt};
use super::options::Options;
use super::outcome::{ScenarioResult, story};

/// Compares a failure with other runs of its scenario, and of the exercise's last one, which is the most general.
///
/// The story is valid without an analysis, so whatever goes wrong only leaves parts of the result empty.
pub async fn analyze(
    suite: &Path,
    exercise: &Exercise,
    failure: &ScenarioResult,
    options: &Options,
) -> Analysis {
    let story = story(&failure.outcome).filter(|_| exercise.kind.has_nodes());
    let trace = story.and_then(|story| story.trace.as_ref());
    let Some((story, trace)) = story.zip(trace.filter(|trace| can_be_drawn(trace))) else {
        return Analysis::default();
    };
    let features = Vec::from_iter(features_of_run(trace).iter().map(u64::to_string)).join("\n");
    let call = Call::new(suite, &exercise.folder, &failure.test, options);
    let mut repeating = options.clone();
    repeating.assertions = assertion::Mode::to_repeat(trace);
    let repeat = Call {
        options: &repeating,
        ..call
    };
    let own = ask(repeat, Some(&story.plan), &features);
    let (own, general) = tokio::join!(own, async {
        let last = exercise.scenarios.last();
        let test = &last
            .filter(|it| it.test != failure.test && !features.is_empty())?
            .test;
        ask(Call { test, ..call }, None, &features).await
    });
    let mut analysis = own.unwrap_or_default();
    analysis.samples.extend(general.unwrap_or_default().samples);
    analysis
}

async fn ask(call: Call<'_>, plan: Option<&Plan>, features: &str) -> Option<Analysis> {
    let folder = tempfile::tempdir().ok()?;
    let [file, plan_file] = ["analysis", "plan"].map(|name| folder.path().join(name));
    fs::write(&file, features).ok()?;
    if let Some(plan) = plan {
        fs::write(&plan_file, formats::json::write_plan(plan).ok()?).ok()?;
    }

    let mut options = call.options.clone();
    options.settings.plan = plan.map(|_| plan_file);
    options.analysis = Some(file.clone());
    let call = Call {
        options: &options,
        ..call
    };
    attempt(call, Mode::Plain, &mut None, &|_| {}).await.ok()?;
    serde_json::from_str(&fs::read_to_string(file).ok()?).ok()
}
