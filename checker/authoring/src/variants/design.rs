//! Wrong implementations of another design: with `Design: NAME`, a patch applies to `right/NAME.rs`.

use std::path::PathBuf;

use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::Source;
use course::error::Result;
use course::inlined::Inlined;
use course::model::{Course, Exercise};

use super::patch::{self, WrongPatch, diff_of};

/// The file that a patch applies to: its design, or else the solution.
///
/// # Errors
/// If the exercise has no such design.
pub fn patched_file(exercise: &Exercise, patch: &WrongPatch) -> Result<PathBuf, Problem> {
    let Some((name, span)) = &patch.design else {
        return Ok(exercise.solution_file());
    };

    let file = exercise.solution.join(format!("right/{name}.rs"));
    if name.contains(['/', '\\']) || !file.is_file() {
        let message = format!("`{}` has no design `{name}`", exercise.id);
        return Err(Problem::new(Code::DanglingId, message)
            .at(&patch.source, span.clone(), "")
            .help("name a file in `right/`, without the folder and `.rs`"));
    }
    Ok(file)
}

/// The same wrong implementation as a patch to the solution.
///
/// # Errors
/// If the patch is malformed, or does not fit its design.
pub fn on_solution(_course: &Course, exercise: &Exercise, source: Source) -> Result<Source> {
    let patch = patch::parse(&source)?;
    if patch.design.is_none() {
        return Ok(source);
    }
    let file = patched_file(exercise, &patch)?;
    let wrong = patch.apply(&Inlined::read(exercise, &file)?.source)?;
    let solution = Inlined::solution(exercise)?.source;
    Ok(Source::new(
        &source.name,
        &format!("{}{}", patch.header(), diff_of(&solution.text, &wrong)),
    ))
}
