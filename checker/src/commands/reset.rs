//! `reset`: restores the stub of an exercise and backs up the reader's file.

use std::io::{self, BufRead, IsTerminal, Write};
use std::path::Path;

use super::chosen;
use crate::cli::ResetArgs;
use crate::progress;
use crate::report::layout::WIDTH;
use crate::stub::{Written, back_up_crate, write_stub};
use crate::submission::own_files::{self, MAIN};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use course::paths::forward_slashes;
use runner::stub::{has_code, stub_of};
use runner::supplied::Originals;
use story::text::{count, wrap};

/// Replaces the reader's file with the stub, in one exercise or in all, after asking for confirmation.
///
/// # Errors
/// If stdin is not a terminal and `--yes` was not given, or if a solution or a file cannot be read or written.
pub fn reset(course: &Course, args: &ResetArgs, out: &mut dyn Write) -> Result<Exit> {
    let exercises: Vec<&Exercise> = if args.all {
        course
            .exercises()
            .filter(|it| !it.is_later_milestone())
            .collect()
    } else {
        vec![chosen(
            course,
            args.exercise.as_deref(),
            &progress::read(&course.root)?,
        )?]
    };
    if let Some(name) = &args.exercise {
        write!(out, "{}", note_on_file(course, name).unwrap_or_default())?;
    }

    // Generate all stubs before writing the first, so that a broken solution changes nothing.
    let mut changed = Vec::new();
    for exercise in &exercises {
        let stub = stub_of(course, exercise)?;
        if !has_code(exercise, &stub)? {
            changed.push((course.code_owner(exercise), stub));
        }
    }
    if changed.is_empty() {
        writeln!(out, "{}", nothing_to_reset(&exercises))?;
        return Ok(Exit::AllPassed);
    }

    for (exercise, _) in &changed {
        if let milestones @ [_, _, ..] = &course.sharing_code(exercise)[..] {
            let ids = Vec::from_iter(milestones.iter().map(|it| &*it.id)).join(", ");
            let warning =
                format!("This resets the whole program that these milestones share: {ids}.");
            writeln!(out, "{}", wrap(&warning, WIDTH).join("\n"))?;
        }
    }
    let what = match changed.as_slice() {
        [(exercise, _)] if course.sharing_code(exercise).len() > 1 => {
            "all of these milestones".to_owned()
        }
        [(exercise, _)] => format!("`{}`", exercise.id),
        _ => count(changed.len() as u64, "exercise"),
    };
    if !args.yes && !confirmed(&format!("Reset {what}?"), out)? {
        writeln!(out, "Nothing was changed.")?;
        return Ok(Exit::AllPassed);
    }
    for (exercise, stub) in changed {
        let file = exercise.relative(&course.root, &exercise.learner_file());
        let added = own_files::added(course, exercise)?;
        if !added.is_empty() {
            let backup = back_up_crate(course, exercise, &added)?;
            own_files::write(
                &exercise.folder,
                &[(MAIN.to_owned(), stub.into_bytes())].into(),
            )?;
            writeln!(
                out,
                "{file} has been reset.\n  Your code is in {backup}, with its modules."
            )?;
            writeln!(
                out,
                "  The files and crates that you added also stay in the exercise."
            )?;
            continue;
        }
        match write_stub(course, exercise, &stub)? {
            Written::Unchanged => writeln!(out, "{file} was already reset.")?,
            Written::Created => writeln!(out, "{file} has been restored.")?,
            Written::Replaced { backup } => {
                let backup = exercise.relative(&course.root, &backup);
                writeln!(out, "{file} has been reset.\n  Your code is in {backup}.")?;
            }
        }
    }
    writeln!(out, "Continue with `cargo checker`.")?;
    Ok(Exit::AllPassed)
}

/// The path of a supplied file stands for its exercise, but the reader may have meant the file.
fn note_on_file(course: &Course, path: &str) -> Option<String> {
    let root = course.root.canonicalize().ok()?;
    let path = Path::new(path)
        .canonicalize()
        .or(root.join(path).canonicalize());
    let name = forward_slashes(path.ok()?.strip_prefix(&root).ok()?);

    let file = Originals::of(&course.root)?.changed(&name)?;
    let (id, path) = file.exercise_and_path();
    Some(format!(
        "This command resets your code, not {path}. To restore only that file, run:\n  \
         cargo checker reset {id} {path}\n"
    ))
}

fn nothing_to_reset(exercises: &[&Exercise]) -> String {
    match exercises {
        [exercise] => format!(
            "`{}` needs no reset. Continue with `cargo checker`.",
            exercise.id
        ),
        _ => "No exercise needs a reset. Continue with `cargo checker`.".to_owned(),
    }
}

/// Asks whether to replace the reader's code.
///
/// # Errors
/// If stdin is not a terminal or cannot be read.
pub fn confirmed(question: &str, out: &mut dyn Write) -> Result<bool> {
    confirmed_with(&format!("{question} Your code will be backed up."), out)
}

/// Like [`confirmed`], with the whole question.
pub(super) fn confirmed_with(question: &str, out: &mut dyn Write) -> Result<bool> {
    if !io::stdin().is_terminal() {
        return Err(Error::Usage(NOBODY_TO_ASK.to_owned()));
    }
    write!(out, "{question} [y/N] ")?;
    out.flush()?;
    let mut answer = String::new();
    let read = io::stdin().lock().read_line(&mut answer);
    read.map_err(|error| {
        Error::system(
            "read the answer",
            error,
            "Run the command again with `--yes`.",
        )
    })?;
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}

const NOBODY_TO_ASK: &str = "\
cannot ask for confirmation, because stdin is not a terminal
Run the command again with `--yes`.";
