//! Recognizes the facts that a record carries only in words.
//!
//! Inlining keeps these functions out of this crate's optimized build: no suite needs them.

use crate::record::{Effort, Story};

/// Makes a run in words, such as `schedule 4`, count the `earlier` runs of its kind.
#[inline]
pub fn renumber_run(run: &mut String, earlier: &Effort) {
    for (prefix, offset) in [
        ("schedule ", earlier.schedules),
        ("detour ", earlier.detours),
    ] {
        if let Some(Ok(number)) = run.strip_prefix(prefix).map(str::parse::<u64>) {
            *run = format!("{prefix}{}", number.saturating_add(offset));
        }
    }
}

/// Whether a step of a hunt is about calls. A hunt has one list for these and for faults.
#[inline]
pub fn is_call(step: &str) -> bool {
    ["a client ", "client ", "and "]
        .iter()
        .any(|start| step.starts_with(start))
}

/// What one of a story's faults shares with those that differ only in their numbers.
#[inline]
pub fn kind_of_fault(fault: &str) -> Vec<&str> {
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

/// The number of lines in a story's diagram, without its header, remarks and prints.
#[inline]
pub fn diagram_rows(story: &Story) -> usize {
    let is_row = |line: &&String| !line.trim_start_matches(['⋮', ' ']).starts_with(['(', '●']);
    story.diagram.iter().skip(1).filter(is_row).count()
}
