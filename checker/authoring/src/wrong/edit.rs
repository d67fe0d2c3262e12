//! Opens a wrong implementation as a file, so that it can be edited, and saves the file as the patch.
//!
//! The file is a copy, so the solution never has a bug in it. It is removed only when the patch has its contents, so no edit
//! is lost.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use super::add::{self, Bug, Saved};
use super::history;
use super::merge::{carry, distance, first_marker};
use super::refresh::{Version, carried_over, patches, read};
use crate::variants::design::patched_file;
use crate::variants::given::is_as_given;
use crate::variants::patch::{self, WrongPatch};
use course::diagnostics::source::Source;
use course::error::{Error, Result};
use course::inlined::Inlined;
use course::model::{Course, Exercise};

/// What `wrong edit` did.
pub enum Edited {
    /// There is a draft to edit.
    Open {
        /// Its name.
        draft: String,
        /// Whether it was created just now.
        is_new: bool,
        /// The first line of a part in which the author has to choose between two versions.
        choose_at: Option<usize>,
    },
    /// The draft with this name was tried. If it was saved, it was removed.
    Tried(Saved, String),
}

/// Creates a draft of a wrong implementation. If there is one that was edited, saves it as the patch.
///
/// # Errors
/// If there is no such patch, if the draft has no bug, or if cargo cannot be used.
pub fn edit(course: &Course, slug: &str, exercise: Option<&str>) -> Result<Edited> {
    let (exercise, file) = find(course, slug, exercise)?;
    if let Some(given) = exercise
        .given_file()
        .filter(|_| is_as_given(exercise, &file))
    {
        return Err(Error::Usage(format!(
            "this is the given service\nEdit `{}`, then run `cargo checker stub {}`.",
            exercise.relative(&course.root, &given),
            exercise.id
        )));
    }
    let patch = patch::parse(&read(course, exercise, &file)?)?;
    let solution_file = patched_file(exercise, &patch)?;
    let path = file.with_extension("rs");
    let solution = Inlined::read(exercise, &solution_file)?.source;
    let draft = Draft {
        course,
        exercise,
        patch,
        versions: Version::all(course, exercise, &solution_file, &solution),
        solution_file,
        solution,
        name: exercise.relative(&course.root, &path),
        path,
    };
    match draft.path.exists() {
        true => draft.save(),
        false => draft.write(&draft.current(), true),
    }
}

struct Draft<'c> {
    course: &'c Course,
    exercise: &'c Exercise,
    patch: WrongPatch,
    /// The reference solution, or the design that the patch names.
    solution_file: PathBuf,
    solution: Source,
    /// The earlier versions of the solution.
    versions: Vec<Version>,
    path: PathBuf,
    name: String,
}

impl Draft<'_> {
    /// The wrong implementation as the patch has it, carried over to the solution.
    fn current(&self) -> String {
        let carried = carried_over(&self.patch, &self.solution, &self.versions);
        // Without the old solution, the lines in the patch have to do.
        let carried = carried.unwrap_or_else(|| {
            let (old, wrong) = self.patch.shown();
            carry(&old, &wrong, &self.solution.text)
        });
        carried.text
    }

    fn write(&self, text: &str, is_new: bool) -> Result<Edited> {
        history::keep(
            self.course,
            self.exercise,
            &self.solution_file,
            &self.solution.text,
        )?;
        history::replace(self.course, self.exercise, &self.path, text)?;
        Ok(self.open(is_new, first_marker(text)))
    }

    fn open(&self, is_new: bool, choose_at: Option<usize>) -> Edited {
        Edited::Open {
            draft: self.name.clone(),
            is_new,
            choose_at,
        }
    }

    fn save(&self) -> Result<Edited> {
        let edited = read(self.course, self.exercise, &self.path)?.text;
        if let Some(line) = first_marker(&edited) {
            return Ok(self.open(false, Some(line)));
        }
        let solution = &*self.solution.text;
        // The solution can have changed since the draft was created.
        let versions = [solution]
            .into_iter()
            .chain(self.versions.iter().map(|version| &*version.text));
        let origin = versions.min_by_key(|version| distance(version, &edited));
        let carried = carry(origin.unwrap_or(solution), &edited, solution);
        if !carried.unclear.is_empty() {
            return self.write(&carried.text, false);
        }
        if carried.text == solution {
            return Err(Error::Usage(format!(
                "`{}` has no bug: it is the same as the solution\nAdd a bug to it, then run the command again.",
                self.name
            )));
        }
        if self
            .patch
            .apply(&self.solution)
            .is_ok_and(|text| text == carried.text)
        {
            return Ok(self.open(false, None));
        }
        let bug = Bug {
            exercise: self.exercise,
            path: &self.path.with_extension("patch"),
            solution,
            code: &carried.text,
        };
        let (saved, _) = add::save(self.course, &bug, &|caught_by| {
            header(&self.patch, caught_by)
        })?;
        if let Saved::Written { .. } = saved {
            fs::remove_file(&self.path).map_err(|error| {
                let advice = "Remove it yourself: the patch has its contents.";
                Error::system(format!("remove `{}`", self.name), error, advice)
            })?;
        }
        Ok(Edited::Tried(saved, self.name.clone()))
    }
}

/// The header of the patch. It names other scenarios than before only if one of those no longer catches the bug.
fn header(patch: &WrongPatch, caught_by: &[&str]) -> String {
    let mut before = patch.caught_by.iter();
    if before.all(|(test, _)| caught_by.contains(&test.as_str())) {
        return patch.header().to_owned();
    }
    let line = |line: &str| match line.starts_with("Caught-by:") {
        true => format!("Caught-by: {}\n", caught_by.join(", ")),
        false => line.to_owned(),
    };
    patch.header().split_inclusive('\n').map(line).collect()
}

/// The wrong implementation called `slug`, or with `slug` as a unique prefix: its exercise and its patch.
fn find<'c>(
    course: &'c Course,
    slug: &str,
    exercise: Option<&str>,
) -> Result<(&'c Exercise, PathBuf)> {
    let exercises: Vec<&Exercise> = match exercise {
        Some(name) => vec![course::select(course, name)?],
        None => course.exercises().collect(),
    };
    let of = |exercise| {
        patches(exercise)
            .into_iter()
            .map(move |path| (exercise, path))
    };
    let all: Vec<(&Exercise, PathBuf)> = exercises.into_iter().flat_map(of).collect();
    let name = |(_, path): &(_, PathBuf)| {
        path.file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned()
    };
    let names: BTreeSet<String> = all.iter().map(name).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let advice = "It is the name of a patch in `solutions/*/*/wrong`, without `.patch`.";
    let slug = names[course::find("wrong implementation", slug, &names, advice)?];
    let mut found: Vec<_> = all
        .into_iter()
        .filter(|patch| name(patch) == slug)
        .collect();
    if found.len() > 1 {
        let ids: String = found
            .iter()
            .map(|(exercise, _)| format!("  {}\n", exercise.id))
            .collect();
        return Err(Error::Usage(format!(
            "several exercises have a wrong implementation `{slug}`:\n{ids}Choose one with `--exercise EXERCISE`."
        )));
    }
    Ok(found.remove(0))
}
