//! `stub`: generates the stub from the solution.

use std::io::Write;

use checker::cli::StubArgs;
use checker::stub::{Written, write_stub};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use runner::rustfmt::formatted;
use runner::stub::{has_code, is_same_code, stub_of};
use story::text::count;

/// Writes the stub of one exercise or of all. With `--check`, only reports which would change.
///
/// # Errors
/// All misplaced or misspelled markers in all solutions; files that cannot be read or written.
pub fn stub(course: &Course, args: &StubArgs, out: &mut dyn Write) -> Result<Exit> {
    let exercises: Vec<&Exercise> = match &args.exercise {
        Some(name) => vec![course.code_owner(course::select(course, name)?)],
        None => course
            .exercises()
            .filter(|it| !it.is_later_milestone())
            .collect(),
    };
    let mut problems = Vec::new();
    let mut stubs = Vec::new();
    for exercise in exercises {
        match stub_of(course, exercise) {
            Ok(stub) => stubs.push((exercise, stub)),
            Err(Error::Problems(found)) => problems.extend(found),
            Err(error) => return Err(error),
        }
    }
    if !problems.is_empty() {
        return Err(problems.into());
    }
    if args.check {
        check(course, &stubs, out)
    } else {
        write(course, &stubs, out)
    }
}

fn check(course: &Course, stubs: &[(&Exercise, String)], out: &mut dyn Write) -> Result<Exit> {
    let mut stale = 0u64;
    for (exercise, stub) in stubs {
        let file = exercise.relative(&course.root, &exercise.learner_file());
        if has_code(exercise, stub)? {
            writeln!(out, "✓ same     {file}")?;
        } else {
            stale += 1;
            writeln!(out, "✗ differs  {file}")?;
        }
    }
    if stale == 0 {
        return Ok(Exit::AllPassed);
    }
    writeln!(
        out,
        "Out of date: {}. Run `cargo checker stub`.",
        count(stale, "stub")
    )?;
    Ok(Exit::CourseBroken)
}

fn write(course: &Course, stubs: &[(&Exercise, String)], out: &mut dyn Write) -> Result<Exit> {
    for (exercise, stub) in stubs {
        let file = exercise.relative(&course.root, &exercise.learner_file());
        // Leaving a region out can shorten a line enough for rustfmt to join it with the next.
        let tidy = formatted(stub).filter(|tidy| is_same_code(tidy.as_bytes(), stub));
        match write_stub(course, exercise, tidy.as_ref().unwrap_or(stub))? {
            Written::Unchanged => writeln!(out, "✓ same     {file}")?,
            Written::Created => writeln!(out, "✓ created  {file}")?,
            Written::Replaced { backup } => {
                let backup = exercise.relative(&course.root, &backup);
                writeln!(
                    out,
                    "✓ written  {file}\n           The old version is in {backup}."
                )?;
            }
        }
    }
    Ok(Exit::AllPassed)
}
