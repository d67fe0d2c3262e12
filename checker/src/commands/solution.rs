//! `solution`: shows the annotated solution once the exercise has passed.

use std::io::Write;

use super::chosen;
use crate::cli::SolutionArgs;
use crate::progress;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Edition};

/// Prints the path of the annotated solution and the solution itself.
///
/// # Errors
/// If this is the students' edition, which has no solutions; if the exercise has not passed and `--reveal` was not given; or
/// if the solution cannot be read.
pub fn solution(course: &Course, args: &SolutionArgs, out: &mut dyn Write) -> Result<Exit> {
    let progress = progress::read(&course.root)?;
    let exercise = chosen(course, args.exercise.as_deref(), &progress)?;
    let id = &exercise.id;
    if course.edition == Edition::Students {
        return Err(Error::Usage(format!(
            "this edition of the course has no solutions\n\
             `cargo checker hint {id}` helps without giving the answer away. For the\n\
             solution, ask the person who gave you the course."
        )));
    }
    if !args.reveal && !progress.record(id).passed() {
        return Err(Error::Usage(format!(
            "you have not passed `{id}` yet\n\
             `cargo checker hint {id}` helps without giving the answer away. To see the\n\
             solution anyway, run `cargo checker solution {id} --reveal`."
        )));
    }
    let name = exercise.relative(&course.root, &exercise.solution_file());
    let source = Source::read(&exercise.solution_file(), &name, TEXT_LIMIT)?;
    writeln!(out, "{name}\n\n{}", source.text.trim_end())?;
    Ok(Exit::AllPassed)
}
