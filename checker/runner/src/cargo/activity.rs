//! What a build is doing.
//!
//! Cargo's JSON messages report only what it has finished, so this reads its lines of progress.

/// What a build is doing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Activity {
    /// Cargo begins to compile the simulator, which takes far longer than an exercise.
    CompilingSimulator,
    /// Another cargo or checker is building in the same folder.
    WaitingForAnotherBuild,
    /// Anything else, in words for the reader, such as `Compiling serde v1.0.229`.
    Other(String),
}

impl Activity {
    /// Reads a line of cargo's standard error. `None` unless it is progress worth showing.
    pub(super) fn parse(line: &str) -> Option<Activity> {
        // Leave out the path in `Compiling request-reply v0.1.0 (/somewhere/deep)`.
        let doing = line.trim().split(" (").next()?;
        let words = Vec::from_iter(doing.split(' '));
        match words[..] {
            ["Compiling", "simulator", ..] => Some(Activity::CompilingSimulator),
            ["Blocking", .., "directory"] => Some(Activity::WaitingForAnotherBuild),
            [
                "Compiling" | "Downloading" | "Downloaded" | "Updating" | "Blocking",
                ..,
            ] => Some(Activity::Other(doing.to_owned())),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_reader_waits_for_is_an_activity() {
        let other = |words: &str| Some(Activity::Other(words.to_owned()));
        for (line, expected) in [
            ("   Compiling a v0.1.0 (/x)", other("Compiling a v0.1.0")),
            (
                "   Compiling simulator v0.1.0 (/x)",
                Some(Activity::CompilingSimulator),
            ),
            (
                "   Compiling simulator-tests v0.1.0",
                other("Compiling simulator-tests v0.1.0"),
            ),
            (
                "    Blocking waiting for file lock on build directory",
                Some(Activity::WaitingForAnotherBuild),
            ),
            (
                "    Blocking waiting for file lock on package cache",
                other("Blocking waiting for file lock on package cache"),
            ),
            ("    Finished `test` profile", None),
            ("warning: unused", None),
        ] {
            assert_eq!(Activity::parse(line), expected, "{line}");
        }
    }
}
