//! Chooses which of several failures to show in full.

use course::model::{Exercise, Scenario};
use formats::Family;
use formats::order::OrderBy;
use formats::record::{Run, Story};
use formats::trace::Fate;

use super::mistakes::faults;
use super::outcome::{Kind, Outcome, ScenarioResult, story};
use super::score::is_regression;

/// The families of faults, from the one that is easiest to picture.
const PLAINEST_FIRST: [Family; 8] = {
    use Family::*;
    [Loss, Duplicate, Delay, Crash, Partition, Pause, Clock, Lie]
};

/// A partition that cuts at most this many messages is easier to picture as their loss.
const FEW_MESSAGES: usize = 3;

/// A story with more calls than this can only summarize them.
const MANY_CALLS: usize = 40;

/// The failure that the reader should fix first, if anything failed.
pub fn primary_failure<'r>(
    exercise: &Exercise,
    results: &'r [ScenarioResult],
) -> Option<&'r ScenarioResult> {
    failures(exercise, results).first().copied()
}

/// Like [`rank_failures`], with the stages in the exercise's manifest.
pub fn failures<'r>(exercise: &Exercise, results: &'r [ScenarioResult]) -> Vec<&'r ScenarioResult> {
    rank_failures(&exercise.scenarios, results)
}

/// All failures: code that is not implemented yet, then those that put all other verdicts in doubt, then stories from the
/// smallest, where one of many calls is larger than any other. Of two equally small stories, that with the plainer faults comes first. Charts come after other stories,
/// in the order of their scenarios. But what worked before a repair comes first, because it withholds all points. In an
/// exercise with stages, that is the order within each stage.
pub fn rank_failures<'r>(
    scenarios: &[Scenario],
    results: &'r [ScenarioResult],
) -> Vec<&'r ScenarioResult> {
    let failed = results
        .iter()
        .filter(|result| result.outcome != Outcome::Passed);
    let mut failed: Vec<&ScenarioResult> = failed.collect();
    let class = |result: &ScenarioResult| {
        let scenario = scenarios.iter().find(|it| it.test == result.test);
        let stage = scenario.and_then(|it| it.stage);
        (stage, rank(&result.outcome).0, !is_regression(result))
    };
    failed.order_by_key(|result| (class(result), rank(&result.outcome).1));

    if let Some(&first) = failed.first() {
        let mut rivals = failed.iter().take_while(|it| class(it) == class(first));
        if let Some(index) = rivals.position(|rival| is_plainer(rival, first)) {
            failed[..=index].rotate_right(1);
        }
    }
    failed
}

/// A partition is only one fault, but `rival` is plainer if it merely loses as many messages.
fn is_plainer(rival: &ScenarioResult, first: &ScenarioResult) -> bool {
    let (Some(rival), Some(first)) = (story(&rival.outcome), story(&first.outcome)) else {
        return false;
    };
    few_cut_messages(first).is_some_and(|cut| rival.faults.len() <= cut)
        && faults(rival).into_iter().eq([Family::Loss])
        && rival.operations.len() <= first.operations.len()
        && many_calls(rival) <= many_calls(first)
}

/// The number of messages that are cut, if that is small, and the story has no fault but partitions.
pub(super) fn few_cut_messages(story: &Story) -> Option<usize> {
    let messages = story.trace.as_ref()?.messages.iter();
    let cut = messages
        .filter(|it| matches!(it.fate, Fate::Cut(_)))
        .count();

    let has_only_partitions = faults(story).into_iter().eq([Family::Partition]);
    (has_only_partitions && (1..=FEW_MESSAGES).contains(&cut)).then_some(cut)
}

/// The number of calls in a story, including those of its script, if there are many.
pub(super) fn many_calls(story: &Story) -> Option<usize> {
    let made = story.trace.as_ref().map_or(0, |trace| trace.calls.len());
    Some(made.max(story.operations.len())).filter(|calls| *calls > MANY_CALLS)
}

fn rank(outcome: &Outcome) -> (u8, [usize; 5]) {
    // Readers write answers and plans one by one, so a wrong one must not hide behind those that they have not written yet.
    if story(outcome).is_some_and(|story| matches!(story.run, Run::Answer | Run::Written)) {
        return (0, [0; 5]);
    }
    let size = story(outcome).map_or([0; 5], |story| {
        if story.chart().is_some() {
            return [usize::MAX; 5];
        }
        let ([count, operations, rows], families) = (story_size(story), faults(story));
        let oddest = PLAINEST_FIRST
            .iter()
            .rposition(|family| families.contains(family));
        let calls = many_calls(story).unwrap_or(0);
        [calls, count, operations, oddest.unwrap_or(0), rows]
    });
    let group = match outcome.kind() {
        Kind::NotImplemented => 1,
        Kind::NoVerdict | Kind::CourseFault | Kind::Passed => 4,
        _ if story(outcome).is_none() => 2,
        _ => 3,
    };
    (group, size)
}

/// The numbers of faults, operations and rows in a story.
pub fn story_size(story: &Story) -> [usize; 3] {
    [story.faults.len(), story.operations.len(), story.rows]
}

#[cfg(test)]
pub(super) mod tests {
    use serde_json::json;

    use super::*;

    /// The failure of a script with this many faults and calls. It lists only a few of its calls.
    pub fn scripted(test: &str, faults: usize, calls: usize) -> ScenarioResult {
        let call = json!({ "client": { "planned": 0 }, "node": 0, "called": 0, "request": "Read" });
        let story = json!({
            "promise": "", "broken": "", "run": { "by": "script" }, "faults": vec![""; faults],
            "operations": vec![""; calls.min(6)], "operation-noun": "", "diagram": [],
            "fault-count": faults, "rows": 0,
            "plan": { "format": 2, "scenario": test, "random": 0, "operations": [], "faults": [] },
            "trace": {
                "format": 3, "nodes": ["n0"], "events": [], "calls": vec![call; calls], "end": 1,
                "spans": [], "messages": [],
            },
        });
        ScenarioResult {
            test: test.to_owned(),
            title: String::new(),
            points: 1,
            hint: String::new(),
            outcome: Outcome::Broken(serde_json::from_value(story).unwrap()),
            effort: Default::default(),
            picture: None,
            source: Default::default(),
        }
    }

    #[test]
    fn a_story_of_many_calls_comes_after_all_small_ones_even_without_faults() {
        let results = [
            scripted("longest", 0, 1_108),
            scripted("long", 0, 305),
            scripted("faulty", 3, 20),
            scripted("plain", 0, 30),
        ];

        let ranked = rank_failures(&[], &results);

        let tests = Vec::from_iter(ranked.iter().map(|result| &*result.test));
        assert_eq!(tests, ["plain", "faulty", "long", "longest"]);
    }
}
