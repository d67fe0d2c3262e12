//! The given service of an incident, as one of its wrong implementations. So hints, hunts and pages can show how the stub fails.

use std::path::Path;

use super::patch::diff_of;
use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::Source;
use course::error::Result;
use course::inlined::Inlined;
use course::model::{Course, Exercise};
use runner::stub::read;

/// The name of that wrong implementation. Its file has only a header, so that the code stands once, in `given.rs`.
pub const AS_GIVEN: &str = "as-given";

/// Whether the patch with this path stands for the given service.
pub fn is_as_given(exercise: &Exercise, patch: &Path) -> bool {
    exercise.given_file().is_some() && patch.file_stem().is_some_and(|slug| slug == AS_GIVEN)
}

/// A patch with its diff to the solution. For the given service and for other designs, that is made here.
///
/// # Errors
/// If a file cannot be read, if that patch has a diff already, or if the given service is the solution.
pub fn with_diff(course: &Course, exercise: &Exercise, patch: Source) -> Result<Source> {
    let given = exercise.given_file();
    let Some(given) = given.filter(|_| is_as_given(exercise, Path::new(&*patch.name))) else {
        return super::design::on_solution(course, exercise, patch);
    };
    let given = read(course, exercise, &given)?;
    let solution = Inlined::solution(exercise)?.source;
    if patch.text.lines().any(|line| line.starts_with("--- ")) {
        let problem = Problem::new(Code::PatchBody, "this patch must have no diff");
        let advice = format!("keep only its header: its code is `{}`", given.name);
        return Err(problem.in_file(&*patch.name).help(advice).into());
    }
    if given.text == solution.text {
        let problem = Problem::new(Code::PatchBody, "the given service is the solution");
        let advice = "add the flaw that the reader has to repair";
        return Err(problem.in_file(&*given.name).help(advice).into());
    }
    let diff = diff_of(&solution.text, &given.text);
    let text = format!("{}\n{diff}", patch.text.trim_end());
    Ok(Source::new(&patch.name, &text))
}
