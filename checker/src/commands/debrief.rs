//! `debrief`: shows again what followed the pass.

use std::io::Write;

use colored::Colorize;

use super::chosen;
use crate::cli::DebriefArgs;
use crate::{progress, report};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Course;

/// Prints the debrief of an exercise.
///
/// # Errors
/// If the exercise does not exist or has not passed, or if its page is malformed.
pub fn debrief(course: &Course, args: &DebriefArgs, out: &mut dyn Write) -> Result<Exit> {
    let progress = progress::read(&course.root)?;
    let exercise = chosen(course, args.exercise.as_deref(), &progress)?;
    let id = &exercise.id;
    if !progress.record(id).passed() {
        return Err(Error::Usage(format!(
            "you have not passed `{id}` yet\n\
             The debrief gives the answer away. Try `cargo checker hint {id}`."
        )));
    }
    let page = course::book::debrief::read(&course.root, exercise)?;
    let lines = report::debrief(&course.root, course.edition, exercise, &page);
    write!(out, "{}\n\n{}", exercise.title.bold(), lines.join("\n"))?;
    Ok(Exit::AllPassed)
}
