//! `rename` and `remove`: change or remove a name everywhere.

use std::io::Write;

use crate::git;
use crate::rename::change::{Change, Subject};
use crate::rename::{Kind, PROGRESS, Plan, carry_out, names, plan, projects};
use checker::cli::{RemoveArgs, RenameArgs};
use course::COURSE_FILE;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Course;
use newer_course::rename::SELECTION_FILE;
use story::text::{count, wrap};

const WIDTH: usize = 80;
/// The maximum number of files to list in a message.
const NAMED: usize = 5;

/// Renames an exercise or a chapter, or moves an exercise to another chapter.
///
/// # Errors
/// If the old name does not exist, or the new one is malformed or taken; if a file cannot be read or written. Then nothing
/// is changed.
pub fn rename(course: &Course, args: &RenameArgs, out: &mut dyn Write) -> Result<Exit> {
    let change = names::renamed(course, &args.old, &args.new)?;
    let plan = plan(&course.root, &change)?;
    carry_out(&course.root, &plan, None)?;
    for (_, new) in &plan.folders {
        writeln!(out, "✓ moved    to {}", new.as_deref().unwrap_or_default())?;
    }
    changes(&plan, "✓ changed ", out)?;
    left(
        &plan,
        &change,
        "The old name still appears in these lines. Review them:",
        out,
    )?;
    Ok(Exit::AllPassed)
}

/// Removes an exercise or a chapter, and everything that names it.
///
/// # Errors
/// If it does not exist, or if its files are not committed; if a file cannot be read or written. Then nothing is removed.
pub fn remove(course: &Course, args: &RemoveArgs, out: &mut dyn Write) -> Result<Exit> {
    let change = names::removed(course, &args.name)?;
    projects::check_removal(course, &change)?;
    let stranded = projects::stranded(course, &change);
    if stranded.is_empty() {
        return remove_one(course, &args.name, args.force, out);
    }

    let mut all = Vec::from_iter(
        stranded
            .iter()
            .map(|it| format!("{}/{}", it.chapter, it.id)),
    );
    all.push(args.name.clone());
    for name in &all {
        let plan = plan(&course.root, &names::removed(course, name)?)?;
        if !args.force {
            check_committed(course, &plan)?;
        }
    }

    writeln!(
        out,
        "Later milestones build on this chapter, so they are removed, too.\n"
    )?;
    for name in &all {
        // Each removal edits files of the next, which are then no longer committed.
        remove_one(&course::read(&course.root)?, name, true, out)?;
        writeln!(out)?;
    }
    writeln!(
        out,
        "To undo it all, run the `cp` commands above from the last to the first."
    )?;
    Ok(Exit::AllPassed)
}

fn remove_one(course: &Course, name: &str, is_forced: bool, out: &mut dyn Write) -> Result<Exit> {
    let change = names::removed(course, name)?;
    let plan = plan(&course.root, &change)?;
    for (old, _) in &plan.folders {
        writeln!(out, "• removes  {old}")?;
    }
    changes(&plan, "• changes ", out)?;
    out.flush()?;
    if !is_forced {
        check_committed(course, &plan)?;
    }
    let id = match &change.subject {
        Subject::Exercise(place, _) => &place.id,
        Subject::Chapter(id, _) => id,
    };
    if let Some(kept) = carry_out(&course.root, &plan, Some(id))? {
        let kept = kept.strip_prefix(&course.root).unwrap_or(&kept).display();
        writeln!(out, "✓ done     To undo it, run `cp -r {kept}/. .`")?;
    }
    left(
        &plan,
        &change,
        "These lines are now incomplete or refer to what was removed. Review them:",
        out,
    )?;
    shortened_routes(course, &change, out)?;
    Ok(Exit::AllPassed)
}

/// Names the routes that have lost an exercise and stay, because their summaries may still promise it.
fn shortened_routes(course: &Course, change: &Change, out: &mut dyn Write) -> Result<()> {
    let is_removed = |id: &String| {
        change
            .names
            .iter()
            .any(|it| it.is_exercise && it.old == *id)
    };
    let shortened = course.routes.iter().filter(|route| {
        route.exercises.iter().any(is_removed) && !route.exercises.iter().all(is_removed)
    });
    let ids: Vec<&str> = shortened.map(|route| route.id.as_str()).collect();
    if !ids.is_empty() {
        let lines = wrap(&ids.join(", "), WIDTH - 2).join("\n  ");
        writeln!(
            out,
            "\nThese routes are now shorter. Review their summaries in {COURSE_FILE}:\n  {lines}"
        )?;
    }
    Ok(())
}

fn check_committed(course: &Course, plan: &Plan) -> Result<()> {
    let folders: Vec<&str> = plan.folders.iter().map(|(old, _)| old.as_str()).collect();
    let Some(files) = git::uncommitted(&course.root, &folders) else {
        return Err(Error::Usage(
            "nothing was removed, because the course is not in git\nAdd `--force` to remove it anyway."
                .to_owned(),
        ));
    };
    if files.is_empty() {
        return Ok(());
    }
    let mut lines: String = files
        .iter()
        .take(NAMED)
        .map(|file| format!("  {file}\n"))
        .collect();
    if files.len() > NAMED {
        lines += &format!("  and {} more\n", files.len() - NAMED);
    }
    Err(Error::Usage(format!(
        "nothing was removed, because these files have uncommitted changes:\n{lines}\
         Commit them, or add `--force`."
    )))
}

/// One line per kind of change to what stays.
fn changes(plan: &Plan, what: &str, out: &mut dyn Write) -> Result<()> {
    for file in [COURSE_FILE, SELECTION_FILE, "Cargo.lock"] {
        if plan.edits.contains_key(file) {
            writeln!(out, "{what} {file}")?;
        }
    }
    for (kind, (number, files)) in &plan.references {
        let noun = match kind {
            Kind::Path => "path",
            Kind::Anchor => "anchor",
            Kind::Directive => "directive",
            Kind::Question => "quiz question",
            Kind::Continues => "`continues` key",
            Kind::Command => "command",
            Kind::Package => "package or crate name",
            Kind::Table => "table cell",
            Kind::Reveals => "`reveals:` comment",
            Kind::Mention => "mention",
        };
        let files = count(files.len() as u64, "file");
        writeln!(out, "{what} {} in {files}", count(*number, noun))?;
    }
    if plan.edits.contains_key(PROGRESS) {
        writeln!(out, "{what} your own progress")?;
    }
    Ok(())
}

/// The lines that a person has to read.
fn left(plan: &Plan, change: &Change, title: &str, out: &mut dyn Write) -> Result<()> {
    if !plan.left.is_empty() {
        writeln!(out, "\n{title}")?;
        for (file, lines) in &plan.left {
            let lines: Vec<String> = lines.iter().map(usize::to_string).collect();
            let text = wrap(&format!("{file}:{}", lines.join(", ")), WIDTH - 4);
            writeln!(out, "  {}", text.join("\n    "))?;
        }
    }
    if plan.in_checker > 0
        && let Some(name) = change.names.first()
    {
        let files = count(plan.in_checker, "file");
        let pattern = match name.is_exercise {
            true => name.old.clone(),
            false => format!("{}/", name.old),
        };
        let text = format!(
            "Tests and examples of the checker use the old name in {files}, which were not changed. To see them, run \
             `git grep {pattern} checker`."
        );
        writeln!(out, "\n{}", wrap(&text, WIDTH).join("\n"))?;
    }
    Ok(())
}
