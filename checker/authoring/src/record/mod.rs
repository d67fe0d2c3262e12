//! `record`: writes the runs that pages and questions show to files.
//!
//! Every `{{#trace …}}` on a page and every `trace = …` in a quiz (`wanted`) is really run (`run`), so a page shows
//! what the simulator does. The recordings go to `book/traces`, with the same bytes on every machine (`lines`). The
//! player that shows them is copied into the book as well. A `{{#play …}}` also needs the plan of its run, and its
//! designs as WebAssembly (`designs`). The questions of an exercise's `hunt` go into its own folder.

mod designs;
mod hunt;
mod lines;
pub mod replay;
mod run;
mod wanted;

use std::collections::BTreeSet;
use std::fs;
use std::io::{ErrorKind, Write};
use std::path::Path;

use walkdir::WalkDir;

use course::book::ASSETS;
use course::book::play::{module_file, plan_file};
use course::book::reference::{FOLDER, Reference};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Course;
use course::text::count;

/// What to do with the recordings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Write new and changed recordings, and remove those that nothing shows.
    Write,
    /// Only report which would change.
    Check,
}

/// Records the runs of one exercise, or of all.
///
/// # Errors
/// If the exercise does not exist; all problems with pages and quizzes; runs that do not end as their reference says;
/// files that cannot be read or written.
pub fn record(
    course: &Course,
    name: Option<&str>,
    mode: Mode,
    out: &mut dyn Write,
) -> Result<Exit> {
    let only = wanted::only(course, name)?;
    let mut wanted = wanted::wanted(course)?;
    wanted.retain(|reference, _| only.as_ref().is_none_or(|id| *id == reference.exercise));
    let played = wanted.iter().filter(|(_, place)| place.is_played);
    let played: Vec<Reference> = played.map(|(run, _)| run.clone()).collect();
    wanted.retain(|_, place| place.is_recorded);
    let traces = match wanted.is_empty() {
        true => Vec::new(),
        false => run::run_all(course, &wanted)?,
    };
    let mut exercises: Vec<_> = course.exercises().collect();
    exercises.retain(|exercise| only.as_ref().is_none_or(|id| *id == exercise.id));
    let mut files = hunt::files(course, &exercises)?;
    for (reference, (trace, plan)) in wanted.keys().zip(&traces) {
        let json = serde_json::to_string(trace).map_err(std::io::Error::from)?;
        files.insert(reference.file(), lines::lines(&json));
        if wanted[reference].needs_plan {
            let json = serde_json::to_string(plan).map_err(std::io::Error::from)?;
            files.insert(plan_file(reference), json + "\n");
        }
    }
    // A course without a book can still have quizzes that show runs.
    if only.is_none() && course.root.join("book").join("book.toml").exists() {
        files.extend(ASSETS.map(|(name, text)| (name.to_owned(), text.to_owned())));
    }
    let mut changed = 0u64;
    for (name, text) in &files {
        let found = compare(&course.root.join(name), text)?;
        changed += u64::from(found != Found::Same);
        if mode == Mode::Write && found != Found::Same {
            write_file(&course.root.join(name), name, text)?;
        }
        writeln!(out, "{}  {name}", found.words(mode))?;
    }
    let mut unneeded = unneeded(course, only.as_deref(), &files.keys().collect());
    let hunts = exercises
        .iter()
        .map(|exercise| hunt::file(course, exercise));
    unneeded
        .extend(hunts.filter(|name| !files.contains_key(name) && course.root.join(name).exists()));
    let modules = exercises
        .iter()
        .filter(|exercise| played.iter().all(|run| run.exercise != exercise.id));
    let modules = modules.map(|exercise| module_file(&exercise.id));
    unneeded.extend(modules.filter(|name| course.root.join(name).exists()));
    for name in unneeded {
        changed += 1;
        if mode == Mode::Write {
            remove(&course.root.join(&name), &name)?;
        }
        writeln!(out, "{}  {name}", Found::Unneeded.words(mode))?;
    }
    // A module's bytes depend on the compiler, so they are not checked. The book's tests check its runs.
    if mode == Mode::Write && !played.is_empty() {
        for (exercise, module) in designs::build(course, &played)? {
            write_module(course, &module_file(exercise), &module, out)?;
        }
    }
    if files.is_empty() && changed == 0 {
        writeln!(
            out,
            "No page or question shows a run{}.",
            only.map_or(String::new(), |id| format!(" of `{id}`"))
        )?;
    }
    if mode == Mode::Write || changed == 0 {
        return Ok(Exit::AllPassed);
    }
    writeln!(
        out,
        "Out of date: {}. Run `cargo checker record`, check the changes, and commit them.",
        count(changed, "file")
    )?;
    Ok(Exit::CourseBroken)
}

fn write_module(course: &Course, name: &str, module: &[u8], out: &mut dyn Write) -> Result<()> {
    let path = course.root.join(name);
    let found = match fs::read(&path) {
        Ok(old) if old == module => Found::Same,
        Ok(_) => Found::Differs,
        Err(_) => Found::Missing,
    };
    write_file(&path, name, module)?;
    Ok(writeln!(out, "{}  {name}", found.words(Mode::Write))?)
}

/// How a file compares with its expected contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Found {
    Same,
    Differs,
    Missing,
    Unneeded,
}

impl Found {
    fn words(self, mode: Mode) -> &'static str {
        match (self, mode) {
            (Found::Same, _) => "✓ same      ",
            (Found::Differs, Mode::Write) => "✓ written   ",
            (Found::Missing, Mode::Write) => "✓ created   ",
            (Found::Unneeded, Mode::Write) => "✓ removed   ",
            (Found::Differs, Mode::Check) => "✗ differs   ",
            (Found::Missing, Mode::Check) => "✗ missing   ",
            (Found::Unneeded, Mode::Check) => "✗ not needed",
        }
    }
}

/// Compares a file with its expected contents. Ignores the kind of line breaks, because git may have changed it.
fn compare(path: &Path, text: &str) -> Result<Found> {
    match fs::read(path) {
        Ok(bytes) if String::from_utf8_lossy(&bytes).replace("\r\n", "\n") == text => {
            Ok(Found::Same)
        }
        Ok(_) => Ok(Found::Differs),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Found::Missing),
        Err(error) => Err(failed("read", &path.to_string_lossy(), error)),
    }
}

fn write_file(path: &Path, name: &str, contents: impl AsRef<[u8]>) -> Result<()> {
    let write = || {
        fs::create_dir_all(path.parent().unwrap_or(Path::new(".")))?;
        fs::write(path, contents)
    };
    write().map_err(|error| failed("write", name, error))
}

fn remove(path: &Path, name: &str) -> Result<()> {
    fs::remove_file(path).map_err(|error| failed("remove", name, error))
}

fn failed(what: &str, name: &str, error: std::io::Error) -> Error {
    let advice = "Check that you can write to the file and that the disk is not full.";
    Error::system(format!("{what} `{name}`"), error, advice)
}

/// Recordings that nothing shows: of this exercise, or of all.
fn unneeded(course: &Course, only: Option<&str>, needed: &BTreeSet<&String>) -> Vec<String> {
    let folder = course.root.join(FOLDER).join(only.unwrap_or(""));
    let files = WalkDir::new(folder)
        .sort_by_file_name()
        .into_iter()
        .flatten();
    files
        .filter(|file| file.file_type().is_file())
        .map(|file| {
            let path = file.path();
            let name = path.strip_prefix(&course.root).unwrap_or(path);
            name.to_string_lossy().replace('\\', "/")
        })
        .filter(|name| {
            (name.ends_with(".json") || name.ends_with(".plan")) && !needed.contains(name)
        })
        .collect()
}
