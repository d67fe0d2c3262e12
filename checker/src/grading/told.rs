//! Chooses which of several failures to show in full.

use formats::record::Story;

use formats::record::Run;

use super::artifact::story;
use super::outcome::{Kind, Outcome, ScenarioResult};

/// The failure that the reader should fix first, if anything failed: code that is not implemented yet, then a failure that
/// puts all other verdicts in doubt, then the smallest story.
pub fn told(results: &[ScenarioResult]) -> Option<&ScenarioResult> {
    let failed = results
        .iter()
        .filter(|result| result.outcome != Outcome::Passed);
    failed.min_by_key(|result| rank(&result.outcome))
}

/// The failure with the smallest rank is shown.
fn rank(outcome: &Outcome) -> (u8, [usize; 3]) {
    // Readers write answers one by one, so a wrong one must not hide behind those that they have not written yet.
    if story(outcome).is_some_and(|story| story.run == Run::Answer) {
        return (0, [0; 3]);
    }
    let size = story(outcome).map_or([0; 3], story_size);
    let group = match outcome.kind() {
        Kind::NotImplemented => 0,
        Kind::NoVerdict | Kind::CourseFault | Kind::Passed => 3,
        _ if story(outcome).is_none() => 1,
        _ => 2,
    };
    (group, size)
}

/// The numbers of faults, operations and rows in a story. The header of its diagram and the remarks below are not rows.
pub fn story_size(story: &Story) -> [usize; 3] {
    let is_row = |line: &&String| !line.trim_start_matches(['⋮', ' ']).starts_with('(');
    let rows = story.diagram.iter().skip(1).filter(is_row).count();
    [story.faults.len(), story.operations.len(), rows]
}
