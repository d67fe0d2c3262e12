//! Turns an edited solution into a wrong implementation. It runs the scenarios to find those that catch it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::history;
use crate::git;
use crate::variants::design::patched_file;
use crate::variants::patch::{self, WrongPatch, diff_of};
use crate::variants::{self, Kind, Sharing, Variant};
use crate::verify::check::Line;
use crate::verify::judge::{self, Caught};
use crate::verify::promises::{self, plain};
use crate::verify::runs::{self, Observed};
use checker::program::meanwhile;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::{Error, Result};
use course::inlined::Inlined;
use course::manifest::id::is_kebab_case;
use course::model::{Course, Exercise};
use runner::files;
use runner::grading::ScenarioRun;
use runner::grading::outcome::Outcome;
use story::text::count;

/// The wrong implementation to add.
#[derive(Clone, Debug)]
pub struct Wanted {
    /// The name of the patch.
    pub slug: String,
    /// One line that describes the bug.
    pub bug: String,
    /// Words quoted from the promise that it breaks.
    pub breaks: Option<String>,
    /// The exercise whose solution was edited. Default: the only one with changes.
    pub exercise: Option<String>,
    /// An edited copy of the solution, to use instead of the solution itself.
    pub from: Option<PathBuf>,
}

/// A wrong implementation to save.
pub struct Bug<'b> {
    /// The exercise.
    pub exercise: &'b Exercise,
    /// The path of its patch.
    pub path: &'b Path,
    /// The solution, or the design that the patch names.
    pub solution: &'b str,
    /// The solution with the bug.
    pub code: &'b str,
}

/// The result.
pub enum Saved {
    /// A patch was written.
    Written {
        /// Its path, relative to the course's folder.
        patch: String,
        /// The line that `verify` will print for it.
        line: Line,
        /// The tests that must catch it.
        caught_by: Vec<String>,
        /// Whether an old version of the patch was backed up, because git does not have it.
        backed_up: bool,
    },
    /// No scenario catches the bug, so nothing was written.
    NotCaught,
    /// The solution does not compile, so nothing was written.
    DoesNotCompile(Line),
}

/// The promise that failed in each scenario, by the name of its test.
pub type FailedPromises = BTreeMap<String, String>;

/// Runs every scenario on an edited solution, and saves the edit as a patch if a scenario catches it. Then restores the
/// solution, and returns its name, unless a copy was edited.
/// Also returns what failed, which the author can compare with `--breaks`.
///
/// # Errors
/// If there is no edit, if the slug is taken or invalid, or if cargo or git cannot be used.
pub fn add(course: &Course, wanted: &Wanted) -> Result<(Saved, FailedPromises, Option<String>)> {
    let edit = Edit::find(course, wanted)?;
    let path = edit
        .exercise
        .solution
        .join("wrong")
        .join(format!("{}.patch", wanted.slug));
    let name = edit.exercise.relative(&course.root, &path);
    check_slug(&wanted.slug, &path, &name)?;
    if let Some(words) = &wanted.breaks {
        promises::check_quote(course, edit.exercise, words)?;
    }
    let bug = Bug {
        exercise: edit.exercise,
        path: &path,
        solution: &edit.original,
        code: &edit.edited,
    };
    let breaks = wanted.breaks.as_ref();
    let breaks = breaks.map_or_else(String::new, |words| format!("Breaks: {}\n", plain(words)));
    let design = edit.design.as_ref();
    let design = design.map_or_else(String::new, |name| format!("Design: {name}\n"));
    let (saved, failed) = save(course, &bug, &|caught_by| {
        header(&wanted.bug, caught_by) + &breaks + &design
    })?;
    let restored = match (&saved, &edit.committed) {
        (Saved::Written { .. }, Some(committed)) => Some(restore(course, committed)?),
        _ => None,
    };
    Ok((saved, failed, restored))
}

/// Runs every scenario on a wrong implementation, and writes its patch if a scenario catches it. `header_for` returns the lines
/// above the diff, given the scenarios that catch it.
///
/// # Errors
/// If cargo cannot be used, or the patch cannot be written.
pub fn save(
    course: &Course,
    bug: &Bug,
    header_for: &dyn Fn(&[&str]) -> String,
) -> Result<(Saved, FailedPromises)> {
    let exercise = bug.exercise;
    let name = exercise.relative(&course.root, bug.path);
    let slug = bug.path.file_stem().unwrap_or_default().to_string_lossy();
    let diff = diff_of(bug.solution, bug.code);
    let every: Vec<&str> = exercise
        .scenarios
        .iter()
        .map(|scenario| scenario.test.as_str())
        .collect();
    let mut draft = parsed(&name, &(header(&slug, &every) + &diff))?;
    // The compiler's errors must name the files of the design that was edited.
    let intended = parsed(&name, &(header_for(&every) + &diff));
    draft.design = intended.ok().and_then(|patch| patch.design);
    let tried = Variant::new(exercise, Kind::Wrong(draft), &slug, bug.code);
    let program = match variants::build(course, vec![tried], Sharing::Separately)?.remove(0) {
        Ok(program) => program,
        Err(rejected) => {
            let line = judge::does_not_compile(&rejected);
            return Ok((Saved::DoesNotCompile(line), FailedPromises::new()));
        }
    };
    meanwhile(&format!(
        "Running {}.",
        count(every.len() as u64, "scenario")
    ));
    let mut observed = runs::observe(&program)?;
    // A scenario is named in the patch only if it catches the bug both times.
    observed.again = program.run(&program.variant.scenarios(), |_| {})?;
    let is_caught = |run: &ScenarioRun| !matches!(judge::caught(&run.result.outcome), Caught::Not);
    let observed = only(observed, |first, again| {
        is_caught(first) && is_caught(again)
    });
    if observed.first.is_empty() {
        return Ok((Saved::NotCaught, FailedPromises::new()));
    }
    let caught_by: Vec<&str> = observed
        .first
        .iter()
        .map(|run| run.result.test.as_str())
        .collect();
    let text = header_for(&caught_by) + &diff;
    let patch = parsed(&name, &text)?;
    let solution_file = patched_file(exercise, &patch)?;
    let caught_by: Vec<String> = patch
        .caught_by
        .iter()
        .map(|(test, _)| test.clone())
        .collect();
    let observed = only(observed, |run, _| caught_by.contains(&run.result.test));
    let saved = Variant {
        kind: Kind::Wrong(patch),
        ..program.variant
    };
    let line = judge::judge(&saved, &[], &observed, judge::ShortStories::InOneScenario);
    history::keep(course, exercise, &solution_file, bug.solution)?;
    let written = Saved::Written {
        backed_up: history::replace(course, exercise, bug.path, &text)?,
        patch: name,
        line,
        caught_by,
    };
    Ok((written, failed_promises(&observed.first)))
}

fn failed_promises(runs: &[ScenarioRun]) -> FailedPromises {
    let mut failed = FailedPromises::new();
    for run in runs {
        // A panic or a message storm is caught too, but says nothing about a particular promise.
        if let Outcome::Broken(story) = &run.result.outcome {
            failed.insert(run.result.test.clone(), story.promise.clone());
        }
    }
    failed
}

/// Keeps only these scenarios. `is_kept` gets both runs of a scenario.
fn only(observed: Observed, is_kept: impl Fn(&ScenarioRun, &ScenarioRun) -> bool) -> Observed {
    let both = observed.first.into_iter().zip(observed.again);
    let (first, again) = both.filter(|(first, again)| is_kept(first, again)).unzip();
    Observed {
        first,
        again,
        fresh: None,
    }
}

fn header(bug: &str, caught_by: &[&str]) -> String {
    format!("Bug: {}\nCaught-by: {}\n", bug.trim(), caught_by.join(", "))
}

fn check_slug(slug: &str, path: &Path, name: &str) -> Result<()> {
    if !is_kebab_case(slug) {
        return Err(Error::Usage(format!(
            "`{}` is not a valid name for a patch\nUse lowercase letters, digits and single hyphens, and start with a letter,\n\
             like `never-sends-again`.",
            slug.escape_debug()
        )));
    }
    if path.exists() {
        return Err(Error::Usage(format!(
            "`{name}` already exists\nChoose another name, or remove it first."
        )));
    }
    Ok(())
}

/// An edited solution.
struct Edit<'c> {
    exercise: &'c Exercise,
    original: String,
    edited: String,
    /// The committed version of the solution, if the solution itself was edited.
    committed: Option<Inlined>,
    /// The name of the design in `right/` that was edited instead of the solution.
    design: Option<String>,
}

impl Edit<'_> {
    fn find<'c>(course: &'c Course, wanted: &Wanted) -> Result<Edit<'c>> {
        let named = wanted
            .exercise
            .as_deref()
            .map(|name| course::select(course, name))
            .transpose()?;
        let edit = match (&wanted.from, named) {
            (Some(_), None) => {
                return Err(Error::Usage(
                    "`--from FILE` needs the exercise whose solution you copied\nAdd `--exercise EXERCISE`."
                        .to_owned(),
                ));
            }
            (Some(file), Some(exercise)) => Edit {
                exercise,
                original: Inlined::solution(exercise)?.source.text.to_string(),
                edited: read_copy(course, exercise, file)?,
                committed: None,
                design: None,
            },
            (None, named) => {
                let exercise = match named {
                    Some(exercise) => exercise,
                    None => only_edited(course)?,
                };
                Edit::in_place(course, exercise)?
            }
        };
        if edit.edited == edit.original {
            return Err(nothing_edited());
        }
        Ok(edit)
    }

    /// The edit of the solution, or else of the first other design that has one.
    fn in_place<'c>(course: &Course, exercise: &'c Exercise) -> Result<Edit<'c>> {
        let solution = exercise.solution_file();
        let other = if is_edited(course, exercise, &solution) == Some(false) {
            edited_design(course, exercise)
        } else {
            None
        };

        let file = other.as_ref().unwrap_or(&solution);
        let committed = history::committed(course, exercise, file)
            .ok_or_else(|| never_committed(course, exercise))?;
        Ok(Edit {
            exercise,
            original: committed.source.text.to_string(),
            edited: Inlined::read(exercise, file)?.source.text.to_string(),
            committed: Some(committed),
            design: other.and_then(|file| Some(file.file_stem()?.display().to_string())),
        })
    }
}

/// Restores the files that differ from their committed versions, and returns their names.
fn restore(course: &Course, committed: &Inlined) -> Result<String> {
    let mut restored = Vec::new();
    for file in committed.files() {
        let path = course.root.join(&*file.name);
        if Source::read(&path, &file.name, TEXT_LIMIT).as_ref() != Ok(file) {
            put(&path, &file.name, &file.text)?;
            restored.push(&*file.name);
        }
    }
    Ok(restored.join(", "))
}

/// The solution, with `copy` in place of its root file.
fn read_copy(course: &Course, exercise: &Exercise, copy: &Path) -> Result<String> {
    let copy = Source::read(copy, &copy.to_string_lossy(), TEXT_LIMIT)?;
    let root = exercise.solution_file();
    let read = |name: &str| {
        let path = course.root.join(name);
        if path == root {
            Ok(Source::new(name, &copy.text))
        } else {
            Source::read(&path, name, TEXT_LIMIT)
        }
    };
    let edited = Inlined::read_with(exercise, &root, &read)?;
    Ok(edited.source.text.to_string())
}

/// Whether a design differs from its committed version. `None` if it has none.
fn is_edited(course: &Course, exercise: &Exercise, file: &Path) -> Option<bool> {
    let committed = history::committed(course, exercise, file)?;
    Some(Inlined::read(exercise, file).is_ok_and(|design| design.source != committed.source))
}

fn edited_design(course: &Course, exercise: &Exercise) -> Option<PathBuf> {
    let mut files = exercise.other_designs().into_iter();
    files.find(|file| is_edited(course, exercise, file) == Some(true))
}

/// The only exercise whose solution differs from its committed version. If there is none, the only one that is not committed,
/// or else the only one with an edited design in `right/`.
fn only_edited(course: &Course) -> Result<&Exercise> {
    let (mut edited, mut new) = (Vec::new(), Vec::new());
    for exercise in course
        .exercises()
        .filter(|exercise| exercise.solution_file().is_file())
    {
        match is_edited(course, exercise, &exercise.solution_file()) {
            None => new.push(exercise),
            Some(true) => edited.push(exercise),
            Some(false) => {}
        }
    }
    let mut candidates = if edited.is_empty() { new } else { edited };
    if candidates.is_empty() {
        let all = course.exercises();
        candidates.extend(all.filter(|exercise| edited_design(course, exercise).is_some()));
    }
    match candidates.as_slice() {
        [exercise] => Ok(exercise),
        [] => Err(nothing_edited()),
        [exercise, ..] if !git::has_commits(&course.root) => Err(never_committed(course, exercise)),
        several => {
            let lines: String = several
                .iter()
                .map(|exercise| format!("  {}\n", exercise.id))
                .collect();
            Err(Error::Usage(format!(
                "several solutions have uncommitted changes:\n{lines}Choose one with `--exercise EXERCISE`."
            )))
        }
    }
}

fn nothing_edited() -> Error {
    Error::Usage(NOTHING_EDITED.to_owned())
}

const NOTHING_EDITED: &str = "\
no solution differs from its committed version
Add the bug to the `src/lib.rs` of a solution, then run the command again. Or edit
a copy of it, and add `--exercise EXERCISE --from FILE`.";

fn never_committed(course: &Course, exercise: &Exercise) -> Error {
    let folder = exercise.relative(&course.root, &exercise.solution);
    let (what, command) = match git::has_commits(&course.root) {
        true => (
            format!("`{folder}/src/lib.rs`"),
            format!("git add {folder} && git commit -m \"Add {}\"", exercise.id),
        ),
        false => (
            "the course".to_owned(),
            "git init && git add . && git commit -m \"Start\"".to_owned(),
        ),
    };
    Error::Usage(format!(
        "git has no version of {what} without the bug\nUndo the bug, run `{command}`,\n\
         then redo it and run this command again.\n\
         To do without a commit, copy the edited file, undo the bug in the original,\n\
         and add `--exercise EXERCISE --from FILE`, where FILE is the copy."
    ))
}

fn parsed(name: &str, text: &str) -> Result<WrongPatch> {
    Ok(patch::parse(&Source::new(name, text))?)
}

fn put(path: &Path, name: &str, text: &str) -> Result<()> {
    let write = || {
        std::fs::create_dir_all(path.parent().unwrap_or(Path::new(".")))?;
        files::replace(path, text)
    };
    write().map_err(|error| {
        let advice = "Check that you can write to the folder and that the disk is not full.";
        Error::system(format!("write `{name}`"), error, advice)
    })
}
