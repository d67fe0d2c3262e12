//! The stories in records of format 1, which had their counts only in words.

use formats::folding::fold;
use serde_json::Value;

use super::{Object, migrate_plan, migrate_trace, set, texts};

/// Migrates a story, with its plan and its trace.
pub fn migrate_story(story: &mut Value) {
    let has_chart = !story["trace"]["chart"].is_null();
    let Some(story) = story.as_object_mut() else {
        return;
    };
    if let Some(plan) = story.get_mut("plan") {
        migrate_plan(plan);
    }
    if let Some(trace) = story.get_mut("trace") {
        migrate_trace(trace);
    }

    let faults = texts(story, "faults");
    let counts = faults.iter().map(|line| summed_up(line).unwrap_or(1));
    set(story, "fault-count", counts.fold(0, usize::saturating_add));
    set(story, "folded-faults", folded(&faults));
    let rows = if has_chart { 0 } else { diagram_rows(story) };
    set(story, "rows", rows);
}

/// The number of faults that a line stands for, if it sums up those of a script.
fn summed_up(line: &str) -> Option<usize> {
    let rest = ["the scenario prepares this with ", "the scenario adds "]
        .into_iter()
        .find_map(|start| line.strip_prefix(start))?;
    rest.split_once(' ')?.0.parse().ok()
}

pub(super) fn folded(faults: &[String]) -> Option<Vec<String>> {
    let lines = faults
        .iter()
        .map(|line| (kind_of_fault(line), line.clone()));
    fold(&Vec::from_iter(lines))
}

/// The words that a fault shares with those that differ only in their numbers.
fn kind_of_fault(fault: &str) -> Vec<&str> {
    let (start, _) = fault.split_once(", the ").unwrap_or((fault, ""));
    // Outside a message, a name such as `n1` tells faults apart.
    let words = start.split('`').enumerate().flat_map(|(index, part)| {
        let words = part
            .split([' ', '('])
            .filter(|word| word.starts_with(char::is_alphabetic));
        words.take(if index % 2 == 1 { 1 } else { usize::MAX })
    });
    words.filter(|word| !["ms", "s"].contains(word)).collect()
}

/// The number of lines in the diagram, without its header, remarks and prints.
fn diagram_rows(story: &Object) -> usize {
    let is_row = |line: &&String| !line.trim_start_matches(['⋮', ' ']).starts_with(['(', '●']);
    texts(story, "diagram")
        .iter()
        .skip(1)
        .filter(is_row)
        .count()
}
