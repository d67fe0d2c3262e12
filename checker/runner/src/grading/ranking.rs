//! Chooses which of several failures to show in full.

use course::manifest::{Stages, read_stages};
use course::model::Exercise;
use formats::Family;
use formats::order::OrderBy;
use formats::record::{Run, Story};
use formats::released::record_text::diagram_rows;

use super::mistakes::faults;
use super::outcome::{Kind, Outcome, ScenarioResult, story};
use super::score::is_regression;

/// The families of faults, from the one that is easiest to picture.
const PLAINEST_FIRST: [Family; 8] = {
    use Family::*;
    [Loss, Duplicate, Delay, Crash, Partition, Pause, Clock, Lie]
};

/// The failure that the reader should fix first, if anything failed.
pub fn primary_failure<'r>(
    exercise: &Exercise,
    results: &'r [ScenarioResult],
) -> Option<&'r ScenarioResult> {
    failures(exercise, results).first().copied()
}

/// Like [`rank_failures`], with the stages in the exercise's manifest.
pub fn failures<'r>(exercise: &Exercise, results: &'r [ScenarioResult]) -> Vec<&'r ScenarioResult> {
    // A pass need not wait for the manifest to be read.
    if results
        .iter()
        .all(|result| result.outcome == Outcome::Passed)
    {
        return Vec::new();
    }
    rank_failures(&read_stages(exercise), results)
}

/// All failures: code that is not implemented yet, then those that put all other verdicts in doubt, then stories from the
/// smallest. Of two equally small stories, that with the plainer faults comes first. Charts come after other stories,
/// in the order of their scenarios. But what worked before a repair comes first, because it withholds all points. In an
/// exercise with stages, that is the order within each stage.
pub fn rank_failures<'r>(
    stages: &Stages,
    results: &'r [ScenarioResult],
) -> Vec<&'r ScenarioResult> {
    let failed = results
        .iter()
        .filter(|result| result.outcome != Outcome::Passed);
    let mut failed: Vec<&ScenarioResult> = failed.collect();
    failed.order_by_key(|result| {
        let (group, size) = rank(&result.outcome);
        (
            stages.of(&result.test, &result.title),
            group,
            !is_regression(result),
            size,
        )
    });
    failed
}

fn rank(outcome: &Outcome) -> (u8, [usize; 4]) {
    // Readers write answers and plans one by one, so a wrong one must not hide behind those that they have not written yet.
    if story(outcome).is_some_and(|story| matches!(story.run, Run::Answer | Run::Written)) {
        return (0, [0; 4]);
    }
    let size = story(outcome).map_or([0; 4], |story| {
        if story.chart().is_some() {
            return [usize::MAX; 4];
        }
        let ([count, operations, rows], families) = (story_size(story), faults(story));
        let oddest = PLAINEST_FIRST
            .iter()
            .rposition(|family| families.contains(family));
        [count, operations, oddest.unwrap_or(0), rows]
    });
    let group = match outcome.kind() {
        Kind::NotImplemented => 1,
        Kind::NoVerdict | Kind::CourseFault | Kind::Passed => 4,
        _ if story(outcome).is_none() => 2,
        _ => 3,
    };
    (group, size)
}

/// The numbers of faults, operations and rows in a story. The header of its diagram and the remarks and prints below are not rows,
/// and neither are the lines of a chart.
pub fn story_size(story: &Story) -> [usize; 3] {
    let rows = if story.chart().is_some() {
        0
    } else {
        diagram_rows(story)
    };
    [story.faults.len(), story.operations.len(), rows]
}
