//! `continue`: starts an exercise with the reader's own code from the exercise that it continues.

use std::io::Write;

use super::chosen;
use super::reset::confirmed;
use crate::cli::ContinueArgs;
use crate::progress::{self, Progress};
use crate::stub::{Written, write};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use runner::grading::{self, Graded};
use runner::stub::{has_code, read, stub_of, without_api_path};

/// Replaces the reader's file with the one from the exercise before, after asking for confirmation.
///
/// # Errors
/// If the exercise continues no other, or if the reader has no code to continue with; if stdin is not a terminal and `--yes`
/// was not given; if a solution or a file cannot be read or written.
pub fn continue_exercise(
    course: &Course,
    args: &ContinueArgs,
    out: &mut dyn Write,
) -> Result<Exit> {
    let progress = progress::read(&course.root)?;
    let exercise = chosen(course, args.exercise.as_deref(), &progress)?;
    let id = &exercise.id;
    let Some(earlier) = course.continued_by(exercise) else {
        let advice = match next(course, exercise) {
            Some(next) => format!(
                "`{0}` continues it: run `cargo checker continue {0}`.",
                next.id
            ),
            None => "Start with the code that is there: `cargo checker`.".to_owned(),
        };
        let message = format!("`{id}` does not continue an earlier exercise\n{advice}");
        return Err(Error::Usage(message));
    };
    let code = own_code(course, exercise, earlier, &progress)?;
    let stub = stub_of(course, exercise)?;
    let is_free = has_code(exercise, &stub)? || has_code(exercise, &code)?;
    let question = format!("Replace your code in `{id}`?");
    if !is_free && !args.yes && !confirmed(&question, out)? {
        writeln!(out, "Nothing was changed.")?;
        return Ok(Exit::AllPassed);
    }
    let written = write(course, exercise, &code, &stub)?;
    let file = exercise.relative(&course.root, &exercise.learner_file());
    writeln!(out, "{file} has your code from `{}`.", earlier.id)?;
    if let Written::Replaced { backup } = written {
        let backup = exercise.relative(&course.root, &backup);
        writeln!(out, "  The code that was there is in {backup}.")?;
    }
    writeln!(
        out,
        "Continue with `cargo checker run {id}`. To start with the course's stub\n\
         after all, run `cargo checker reset {id}`."
    )?;
    Ok(Exit::AllPassed)
}

/// Offers, below the report on an exercise, to start with the reader's own code: here, or if everything passed, in the next
/// exercise. Empty if that is not possible, or if the reader has already started there.
pub fn offer(course: &Course, exercise: &Exercise, graded: &Graded) -> String {
    let (offered, why) = match grading::exit(graded) {
        Exit::AllPassed => match next(course, exercise) {
            Some(next) => (next, format!("`{}` continues this exercise.", next.id)),
            None => return String::new(),
        },
        _ => match &exercise.continues {
            Some(earlier) => (exercise, format!("This exercise continues `{earlier}`.")),
            None => return String::new(),
        },
    };
    let is_possible = || {
        let progress = progress::read(&course.root).ok()?;
        // A pass does not lead off the reader's route.
        let path = progress.path(course);
        if path.contains(&exercise) && !path.contains(&offered) {
            return None;
        }
        own_code(course, offered, course.continued_by(offered)?, &progress).ok()?;
        has_code(offered, &stub_of(course, offered).ok()?).ok()
    };
    match is_possible() {
        Some(true) => format!(
            "\n{why} To start with your own code, run\n`cargo checker continue {}`.\n",
            offered.id
        ),
        _ => String::new(),
    }
}

/// The first exercise that continues this one.
fn next<'c>(course: &'c Course, exercise: &Exercise) -> Option<&'c Exercise> {
    let mut exercises = course.exercises();
    exercises.find(|next| next.continues.as_ref() == Some(&exercise.id))
}

/// The reader's code from the exercise that this one continues.
fn own_code(
    course: &Course,
    exercise: &Exercise,
    earlier: &Exercise,
    progress: &Progress,
) -> Result<String> {
    let (id, before) = (&exercise.id, &earlier.id);
    if !progress.record(before).passed() {
        return Err(Error::Usage(format!(
            "you have not passed `{before}` yet\n\
             Pass it first, or start `{id}` with the code that is there:\n\
             `cargo checker run {id}`."
        )));
    }
    let file = earlier.learner_file();
    if has_code(earlier, &stub_of(course, earlier)?)? {
        return Err(Error::Usage(format!(
            "`{before}` was reset after you passed it\n\
             Copy your code from `.faultline/backups` to\n{}, then run the command again.",
            earlier.relative(&course.root, &file)
        )));
    }
    // Code that was copied from a solution takes the contract from the exercise before.
    Ok(without_api_path(&read(course, earlier, &file)?.text))
}
