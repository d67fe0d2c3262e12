//! Wrong implementations of another design: with `Design: NAME`, a patch applies to `right/NAME.rs`.

use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::Source;
use course::error::Result;
use course::model::{Course, Exercise};
use runner::stub::read;

use super::patch::{self, diff_of};

/// The same wrong implementation as a patch to the solution.
///
/// # Errors
/// If the patch is malformed, or does not fit its design.
pub fn on_solution(course: &Course, exercise: &Exercise, source: Source) -> Result<Source> {
    let patch = patch::parse(&source)?;
    let Some((name, span)) = &patch.design else {
        return Ok(source);
    };
    let file = exercise.solution.join(format!("right/{name}.rs"));
    if name.contains(['/', '\\']) || !file.is_file() {
        let problem = Problem::new(
            Code::DanglingId,
            format!("`{}` has no design `{name}`", exercise.id),
        );
        return Err(problem
            .at(&source, span.clone(), "")
            .help("name a file in `right/`, without the folder and `.rs`")
            .into());
    }
    let wrong = patch.apply(&read(course, exercise, &file)?)?;
    let solution = read(course, exercise, &exercise.solution_file())?;
    Ok(Source::new(
        &source.name,
        &format!("{}{}", patch.header(), diff_of(&solution.text, &wrong)),
    ))
}
