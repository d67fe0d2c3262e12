//! Finds holes in a suite, by grading small changes to every right design. What survives meets a deeper search.

mod build;
mod design;
mod grade;
mod operators;
mod probe;
mod report;
mod sample;
mod syntax;

use std::io::Write;
use std::time::Duration;

use self::report::Counts;
use course::error::Result;
use course::exit::Exit;
use course::model::{Course, Exercise};

/// Which mutants are graded, and how.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// How many per exercise. `None` takes all.
    pub sample: Option<usize>,
    /// Decides which are in the sample.
    pub seed: u64,
    /// How long the deep search of one survivor may take.
    pub deep: Duration,
}

/// Grades the mutants of the exercises, and lists holes, survivors and the lines that no scenario reaches.
///
/// # Errors
/// If a design itself does not compile or pass, or if files cannot be read or written.
pub fn run(
    course: &Course,
    exercises: &[&Exercise],
    options: Options,
    out: &mut dyn Write,
) -> Result<Exit> {
    let mut rows = Vec::new();
    for exercise in exercises {
        let designs = design::all(course, exercise)?;
        let built = build::build(course, &designs, options)?;
        let probed = grade::designs(&designs, &built)?;
        let fates = grade::mutants(course, &designs, &built, &probed, options.deep)?;
        report::exercise(course, &designs, &fates, &probed, out)?;
        rows.push((exercise.id.as_str(), Counts::of(&fates, &probed)));
    }
    report::summary(&rows, out)?;
    Ok(match rows.iter().any(|(_, counts)| counts.holes > 0) {
        true => Exit::CourseBroken,
        false => Exit::AllPassed,
    })
}
