//! `update`: takes a newer course.

use std::io::Write;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use crate::cli::UpdateArgs;
use crate::color::Color;
use crate::progress;
use crate::update::{Journal, lock, prepare, up_to_date};
use course::error::{Error, Result};
use course::exit::Exit;
use runner::cargo::tool;
use runner::processes::failed;

/// Updates the course, which may be too damaged to be read. First finishes an update that was interrupted.
///
/// # Errors
/// If the newer course cannot be fetched, or a file cannot be written.
pub fn update(args: &UpdateArgs, color: Color, out: &mut dyn Write) -> Result<Exit> {
    let root = course::find_root()?;
    let _lock = lock(&root)?;
    let mut resumed = None;
    if Journal::exists(&root) {
        writeln!(out, "Finishing the update that was interrupted.")?;
        resumed = Some(finish(&root, &Journal::read(&root)?, color, out)?);
    }
    // The interruption may have been weeks ago.
    let exit = finish(&root, &prepare(&root, args)?, color, out)?;
    if exit.is_none() && resumed.flatten().is_none() {
        writeln!(out, "{}", up_to_date(&root))?;
    }
    Ok(exit.or(resumed.flatten()).unwrap_or(Exit::AllPassed))
}

/// Carries out the update, reports it and grades. `None` if there was nothing new.
fn finish(
    root: &Path,
    journal: &Journal,
    color: Color,
    out: &mut dyn Write,
) -> Result<Option<Exit>> {
    journal.carry_out(root)?;
    let mut exit = None;
    if !journal.summary.is_empty() {
        writeln!(out, "{}\n{GRADING}", journal.summary.text(root))?;
        out.flush()?;
        exit = Some(grade(root, color)?);
    }
    let cleared = Journal::clear(root);
    cleared.map_err(|error| failed("remove `.faultline/update`", error))?;
    Ok(exit)
}

const GRADING: &str =
    "Building the new checker and grading your work again. This can take minutes.";

/// Starts the new checker: this one may not understand the new course.
fn grade(root: &Path, color: Color) -> Result<Exit> {
    // Windows lets cargo replace a running program only after it has been renamed. If the target folder is outside the
    // course, the package that cargo has started shows that this is the course's program.
    let package = env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default();
    if let Ok(program) = env::current_exe()
        && cfg!(windows)
        && (program.starts_with(root) || Path::new(&package).starts_with(root))
    {
        let _ = fs::rename(&program, program.with_extension("old"));
    }
    let status = Command::new(tool("cargo"))
        .current_dir(root)
        .args(["run", "--quiet", "--package", "checker", "--"])
        .args(["run", "--all", "--color"])
        .arg(if color.stdout { "always" } else { "never" })
        .status();
    let status = status.map_err(|error| failed("start cargo", error))?;
    // Work that is half done does not make an update fail.
    let has_lost_a_pass = || {
        let records = progress::read(root).unwrap_or_default().exercises;
        records.values().any(|record| record.failed_with.is_some())
    };
    match status.code() {
        Some(1 | 3) if has_lost_a_pass() => Ok(Exit::Broken),
        Some(0 | 1 | 3) => Ok(Exit::AllPassed),
        None => Err(Error::Interrupted),
        Some(code) => {
            let _ = writeln!(std::io::stderr(), "\n{NOT_GRADED}");
            Ok(if code == 4 {
                Exit::CourseBroken
            } else {
                Exit::NoVerdict
            })
        }
    }
}

const NOT_GRADED: &str = "\
The course is updated, but not all of your work was graded. Fix the problem
above, then run `cargo checker run --all`.";
