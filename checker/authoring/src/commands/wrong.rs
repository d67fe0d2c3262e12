//! `wrong`: manages wrong implementations, which are stored as patches.

use std::io::Write;

use super::selected;
use crate::record::mistakes;
use crate::verify::print_line;
use crate::wrong::add::{self, FailedPromises, Saved, Wanted};
use crate::wrong::edit::{self as draft, Edited};
use crate::wrong::merge::Unclear;
use crate::wrong::refresh::{Fate, Patches};
use checker::cli::{WrongAddArgs, WrongCommand};
use course::error::Result;
use course::exit::Exit;
use course::model::{Course, Exercise};
use story::text::{count, wrap};

/// Runs `wrong add`, `wrong edit`, `wrong refresh` or `wrong record`.
///
/// # Errors
/// Those of [`add::add`], [`draft::edit`], [`Patches::refresh`] and [`mistakes::record`].
pub fn wrong(course: &Course, command: &WrongCommand, out: &mut dyn Write) -> Result<Exit> {
    match command {
        WrongCommand::Add(args) => add(course, args, out),
        WrongCommand::Edit(args) => edit(course, &args.slug, args.exercise.as_deref(), out),
        WrongCommand::Refresh(args) => {
            refresh(course, &selected(course, args.exercise.as_deref())?, out)
        }
        WrongCommand::Record(args) => {
            let exercises = selected(course, args.exercise.as_deref())?;
            mistakes::record(course, &exercises, out)
        }
    }
}

fn add(course: &Course, args: &WrongAddArgs, out: &mut dyn Write) -> Result<Exit> {
    let (saved, failed, restored) = add::add(
        course,
        &Wanted {
            slug: args.slug.clone(),
            bug: args.bug.clone(),
            breaks: args.breaks.clone(),
            exercise: args.exercise.clone(),
            from: args.from.clone(),
        },
    )?;
    let exit = print_saved(&saved, &failed, "created", out)?;
    if let Some(solution) = restored {
        writeln!(out, "✓ restored  {solution}")?;
    }
    Ok(exit)
}

fn edit(course: &Course, slug: &str, exercise: Option<&str>, out: &mut dyn Write) -> Result<Exit> {
    match draft::edit(course, slug, exercise)? {
        Edited::Open {
            draft,
            is_new,
            choose_at,
        } => {
            let done = if is_new {
                "✓ created"
            } else {
                "✗ not saved"
            };
            match choose_at {
                Some(line) => writeln!(out, "{done}  {draft}:{line}\n{CHOOSE}")?,
                None => writeln!(out, "{done}  {draft}\n{CHANGE}")?,
            }
            Ok(if is_new { Exit::AllPassed } else { Exit::Usage })
        }
        Edited::Tried(saved, draft) => {
            let exit = print_saved(&saved, &FailedPromises::new(), "changed", out)?;
            if let Saved::Written { .. } = saved {
                writeln!(out, "✓ removed   {draft}")?;
            }
            Ok(exit)
        }
    }
}

const CHANGE: &str = "\
This is the solution with the bug. Edit it, then run the same command again to save
the patch. To keep the patch as it is, remove this file.";
const CHOOSE: &str = "\
From this line on, there are two versions, because the solution has changed the same
part. Keep what the wrong implementation should do, and remove the markers. Then run
the same command again to save the patch.";

fn refresh(course: &Course, exercises: &[&Exercise], out: &mut dyn Write) -> Result<Exit> {
    let (mut read, mut problems) = (Vec::new(), Vec::new());
    for exercise in exercises {
        match Patches::read(course, exercise) {
            Ok(groups) => read.extend(groups),
            Err(found) => problems.extend(found),
        }
    }
    if !problems.is_empty() {
        return Err(problems.into());
    }
    let all: usize = read.iter().map(|patches| patches.patches.len()).sum();
    let (mut stale, mut carried_over, mut any_backup) = (0, Vec::new(), false);
    for patches in &read {
        let exercise = patches.exercise;
        for (path, fate) in patches.refresh(course)? {
            stale += 1;
            let name = exercise.relative(&course.root, path);
            if let Fate::CarriedOver { backed_up } = fate {
                writeln!(out, "✓ carried over  {name}")?;
                any_backup |= backed_up;
                carried_over.push(exercise.id.as_str());
                continue;
            }
            let slug = path.file_stem().unwrap_or_default().to_string_lossy();
            writeln!(out, "✗ needs editing {name}")?;
            print_reason(&patches.solution.name, &fate, out)?;
            writeln!(
                out,
                "  Next: cargo checker wrong edit {slug} --exercise {}\n",
                exercise.id
            )?;
        }
    }
    let fresh = match all - stale {
        0 => String::new(),
        1 => "1 still applies, ".to_owned(),
        several => format!("{several} still apply, "),
    };
    let all = count(all as u64, "wrong implementation");
    if stale == 0 {
        writeln!(out, "{all}: every patch still applies.")?;
        return Ok(Exit::AllPassed);
    }
    let (carried, left) = (carried_over.len(), stale - carried_over.len());
    writeln!(
        out,
        "{all}: {fresh}{carried} carried over, {left} left to edit."
    )?;
    if any_backup {
        writeln!(out, "{BACKED_UP}")?;
    }
    carried_over.dedup();
    match carried_over[..] {
        [] => {}
        [exercise] => writeln!(out, "{VERIFY} {exercise}")?,
        _ => writeln!(out, "{VERIFY}")?,
    }
    Ok(match left {
        0 => Exit::AllPassed,
        _ => Exit::CourseBroken,
    })
}

const VERIFY: &str = "To see whether they are still caught, run: cargo checker verify";

/// Says why a patch was not carried over.
fn print_reason(solution: &str, fate: &Fate, out: &mut dyn Write) -> Result<()> {
    match fate {
        Fate::CarriedOver { .. } => {}
        Fate::Adopted => writeln!(out, "{ADOPTED}")?,
        Fate::Unknown => writeln!(out, "{UNKNOWN}")?,
        Fate::Unclear(places) => {
            for Unclear { line, now, wrong } in places {
                writeln!(out, "  The solution now says, at {solution}:{line}:")?;
                print_code(now, out)?;
                writeln!(out, "  The wrong implementation said:")?;
                print_code(wrong, out)?;
            }
        }
    }
    Ok(())
}

const ADOPTED: &str = "  The solution now does the same. Remove the patch, or give it another bug.";
const UNKNOWN: &str =
    "  It fits no version of the solution in git. The next command makes its changes
  where they seem to belong, for you to check.";

fn print_code(code: &str, out: &mut dyn Write) -> Result<()> {
    let lines = || code.lines().filter(|line| !line.trim().is_empty());
    let indent = |line: &str| line.len() - line.trim_start().len();
    let common = lines().map(indent).min().unwrap_or(0);
    if lines().next().is_none() {
        writeln!(out, "      (nothing)")?;
    }
    for line in lines() {
        writeln!(out, "      {}", line.get(common..).unwrap_or(line))?;
    }
    Ok(())
}

/// Prints what came of a wrong implementation. `done` says what happened to its patch.
fn print_saved(
    saved: &Saved,
    failed: &FailedPromises,
    done: &str,
    out: &mut dyn Write,
) -> Result<Exit> {
    match saved {
        Saved::Written {
            patch,
            line,
            caught_by,
            backed_up,
        } => {
            print_line(line, out)?;
            writeln!(out, "\n✓ {done}   {patch}")?;
            for test in caught_by {
                writeln!(out, "  caught by {test}")?;
                if let Some(promise) = failed.get(test) {
                    let lines = wrap(&format!("broken promise: {promise}"), 74);
                    writeln!(out, "    {}", lines.join("\n      "))?;
                }
            }
            if *backed_up {
                writeln!(out, "{BACKED_UP}")?;
            }
            Ok(match line.failed() {
                true => Exit::CourseBroken,
                false => Exit::AllPassed,
            })
        }
        Saved::NotCaught => {
            writeln!(out, "{NOT_CAUGHT}")?;
            Ok(Exit::CourseBroken)
        }
        Saved::DoesNotCompile(line) => {
            print_line(line, out)?;
            writeln!(
                out,
                "\nNothing was written. Fix the code, then run the command again."
            )?;
            Ok(Exit::DoesNotCompile)
        }
    }
}

const BACKED_UP: &str = "Old versions that were not committed are in `.faultline/backups`.";

const NOT_CAUGHT: &str = "\
No scenario catches it. Nothing was written, and your edit is still there.
Either the contract allows what it does, or the suite has a hole. To fill a hole,
write a scenario that it fails, then run the command again.";
