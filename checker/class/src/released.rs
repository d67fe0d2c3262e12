//! Facts that released types and files carry only as text. No other module knows these words.

/// `Found::doubt` and the attempts in a gradebook have no field for the kind of a doubt.
const OTHER_VERSION: &str = "may be meant to replace the module";

/// The doubt that an unused file is another version of a module.
pub fn doubled_module(unused: &str, module: &str, advice: &str) -> String {
    format!("`{unused}` {OTHER_VERSION} `{module}`. {advice}")
}

/// Whether [`doubled_module`] has written this doubt.
pub fn is_doubled_module(doubt: &str) -> bool {
    doubt.contains(OTHER_VERSION)
}

/// Removes the parts of a test's opening comment that apply only in the course. Readers copy the
/// sample test, so any of their tests can have them, in the words of an earlier release.
pub fn without_course_advice(code: &str) -> String {
    const COMMAND: &str = "//! $ cargo checker ";
    const ON_GRADING: &str = " Your own tests are never graded.";

    let mut lines = code.split_inclusive('\n').peekable();
    let mut kept = String::new();
    while let Some(line) = lines.next_if(|line| line.starts_with("//!")) {
        if !line.starts_with(COMMAND) {
            kept += &line.replace(ON_GRADING, "");
        }
    }
    kept.extend(lines);
    kept
}
