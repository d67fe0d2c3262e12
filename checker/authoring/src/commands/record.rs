//! `record`: records the runs that the book and the quizzes show.

use std::io::Write;

use super::selected;
use crate::record::{self, Mode};
use checker::cli::RecordArgs;
use course::error::Result;
use course::exit::Exit;
use course::model::Course;

/// Writes the files that come from running implementations. With `--check`, only reports which recordings would change.
///
/// # Errors
/// If the exercise does not exist, if pages or quizzes are malformed, or if a run cannot be recorded.
pub fn record(course: &Course, args: &RecordArgs, out: &mut dyn Write) -> Result<Exit> {
    let mode = match (args.check, args.modules) {
        (true, _) => Mode::Check,
        (false, true) => Mode::Rebuild,
        (false, false) => Mode::Write,
    };
    record::record(
        course,
        &selected(course, args.exercise.as_deref())?,
        mode,
        out,
    )
}
