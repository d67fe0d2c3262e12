//! `export`: the course without solutions.

use std::io::Write;
use std::path::Path;

use crate::export::{self, Files, Report, Selection, Withheld};
use crate::scaffold::placeholders;
use crate::verify::check::warn;
use checker::cli::ExportArgs;
use checker::rename::SELECTION_FILE;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use story::text::count;

/// Where the selection of an export comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// `--through`, `--chapter` or `--exercise`.
    Options,
    /// `export.toml`.
    Remembered,
    /// `--all`, or nothing at all.
    WholeCourse,
}

/// The arguments, with the remembered selection if they make none.
fn completed(course: &Course, args: &ExportArgs) -> Result<(ExportArgs, Source)> {
    let mut args = args.clone();
    if args.through.is_some() || !args.chapter.is_empty() || !args.exercise.is_empty() {
        return Ok((args, Source::Options));
    }
    if !args.all
        && let Some(selection) = Selection::read(course)?
    {
        args.exercise = selection.exercises;
        args.chapter = selection.chapters;
        args.reveal.extend(selection.reveal);
        return Ok((args, Source::Remembered));
    }
    Ok((args, Source::WholeCourse))
}

/// Writes the students' edition of the course into a folder.
///
/// # Errors
/// If a file of the course cannot be read, or if the folder cannot be used for an export.
pub fn export(course: &Course, args: &ExportArgs, out: &mut dyn Write) -> Result<Exit> {
    let (args, source) = completed(course, args)?;
    let revealed = args.reveal.iter().map(|name| {
        let exercise = course::select(course, name)?;
        if exercise.milestone.is_some() {
            return Err(Error::Usage(format!(
                "`{}` is a milestone, so its code cannot be revealed\n\
                 A project has only one stub, which students have already edited. To help them\n\
                 catch up, send them the milestone's solution separately.",
                exercise.id
            )));
        }
        let is_continued = |next: &Exercise| next.continues.as_ref() == Some(&exercise.id);
        match course.exercises().any(is_continued) {
            true => Ok(exercise),
            false => Err(Error::Usage(format!(
                "no exercise continues `{}`, so its code cannot be revealed\n\
                 `--reveal` takes an exercise that another one names in `continues`.",
                exercise.id
            ))),
        }
    });
    let mut revealed = revealed.collect::<Result<Vec<_>>>()?;
    revealed.sort_by_key(|exercise| &exercise.id);
    revealed.dedup();
    let through = args.through.as_deref();
    let withheld = Withheld::all_but(course, through, &args.chapter, &args.exercise)?;
    let mut edition = export::edition(course, &withheld, &revealed)?;
    let omits_folds = args.omit_design_folds || Selection::omits_design_folds(course);
    let omitted_folds = omits_folds.then(|| export::omit_design_folds(&mut edition.files));
    let (files, report) = (&edition.files, Report::of(course, &withheld, &edition));
    let is_unselected = source == Source::WholeCourse && !args.all;
    let widened = widened(course, &args.students).filter(|_| is_unselected);
    let changed = export::put(&course.root, &args.students, files)?;
    if args.remember {
        Selection::of(course, &withheld, &revealed).write(course, omits_folds)?;
    }

    let released = || course.exercises().filter(|it| !withheld.exercise(&it.id));
    let warnings = released().flat_map(|exercise| placeholders(course, exercise));
    let alone = released().filter_map(|it| without_earlier(course, it, &withheld, &revealed));
    let alone = alone.chain(skipped_milestones(course, &args.chapter, &withheld));
    let conflicts = conflicts(&changed, files);
    let warnings = warnings.chain(alone).chain(conflicts).chain(widened);
    warn(warnings.chain(report.warnings(&changed)), out)?;

    let mut exercises = count(course.exercises().count() as u64, "exercise");
    if !withheld.exercises.is_empty() {
        exercises = format!("{} of {exercises}", released().count());
    }
    let mut files = count(files.len() as u64, "file");
    if let Some(folds) = omitted_folds {
        files += &format!(", without {}", count(folds as u64, "design fold"));
        if !args.omit_design_folds {
            files += &format!(" (see {SELECTION_FILE})");
        }
    }
    let selection = match (args.remember, source) {
        (true, _) => {
            format!("\n           The selection is stored in {SELECTION_FILE}. Commit that file.")
        }
        (false, Source::Remembered) => {
            format!("\n           The selection comes from {SELECTION_FILE}.")
        }
        (false, Source::Options) => {
            "\n           To make this selection the default, add `--remember`.".to_owned()
        }
        (false, Source::WholeCourse) => String::new(),
    };
    writeln!(
        out,
        "✓ written  {}\n           {exercises}, {files}{selection}\n{}",
        args.students.display(),
        report.contents(&revealed)
    )?;
    Ok(Exit::AllPassed)
}

/// The warning for an export of the whole course into a folder that holds only a part of it.
fn widened(course: &Course, folder: &Path) -> Option<String> {
    let is_there = |exercise: &&Exercise| folder.join(export::folder(exercise)).is_dir();
    let before = course.exercises().filter(is_there).count();
    let added = course.exercises().count() - before;
    (before > 0 && added > 0).then(|| {
        format!(
            "This export selects nothing, so it adds {} to the last one. If students should not get \
             the whole course, export again with your selection and `--remember`.",
            count(added as u64, "exercise")
        )
    })
}

/// The warning about an exercise for which students have neither their own earlier code nor ours.
fn without_earlier(
    course: &Course,
    exercise: &Exercise,
    withheld: &Withheld,
    revealed: &[&Exercise],
) -> Option<String> {
    let earlier = course.continued_by(exercise)?;
    (withheld.exercise(&earlier.id) && !revealed.contains(&earlier)).then(|| {
        format!(
            "`{}` continues `{1}`, which is left out, so students have to write that part, too. \
             Add `--exercise {1}` to hand it out, or `--reveal {1}` to give them its code.",
            exercise.id, earlier.id
        )
    })
}

/// The warnings about the milestones that students do not get, although their chapters are selected.
fn skipped_milestones(course: &Course, chapters: &[String], withheld: &Withheld) -> Vec<String> {
    let chapters = chapters
        .iter()
        .flat_map(|name| course::select_chapter(course, name));
    let exercises = chapters.flat_map(|chapter| &chapter.exercises);
    let warning = |exercise: &Exercise| {
        format!(
            "`{}` is left out, because an earlier milestone of its project is. To hand it out, \
             select all milestones from `{}` on.",
            exercise.id,
            course.code_owner(exercise).id
        )
    };
    exercises
        .filter(|it| withheld.exercise(&it.id))
        .map(warning)
        .collect()
}

/// The warnings about the stubs among the files of the last export that are now different or gone.
fn conflicts(changed: &[String], files: &Files) -> impl Iterator<Item = String> {
    let kinds = [
        (
            true,
            "changes",
            "with the same solutions and the same `--reveal` as before",
        ),
        (false, "removes", "and name the earlier weeks, too"),
    ];
    kinds.into_iter().filter_map(|(is_there, verb, remedy)| {
        let names = changed.iter().filter(|name| files.contains_key(*name) == is_there);
        let ids = names.filter_map(|name| {
            let folder = name.strip_prefix("exercises/")?.strip_suffix("/src/lib.rs")?;
            Some(format!("`{}`", folder.split_once('/')?.1))
        });
        let ids = Vec::from_iter(ids);
        (!ids.is_empty()).then(|| {
            format!(
                "This export {verb} {} of the last one: {}. If you handed that one out, students who have \
                 started there get a conflict when they pull. To avoid it, export again {remedy}.",
                count(ids.len() as u64, "stub"),
                ids.join(", ")
            )
        })
    })
}
