//! What the tasks that act as a reader have in common.

/// The reader's file in the first exercise.
pub const STUB: &str = "exercises/why-distribute/ask-again/src/lib.rs";
/// The solution of that exercise.
pub const SOLUTION: &str = "solutions/why-distribute/ask-again/src/lib.rs";

/// A solution as a reader would write it: unlike ours, a reader's file is in the same folder as its contract.
pub fn as_answer(solution: &str) -> String {
    let lines = solution.split_inclusive('\n');
    lines.filter(|line| !line.starts_with("#[path")).collect()
}
