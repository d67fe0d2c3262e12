//! Carries wrong implementations over to the solution as it is now, so that their patches apply again.
//!
//! For a patch with `Design:`, that design takes the place of the solution.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::history;
use super::merge::{Carried, Names, Unclear, carry, distance};
use crate::variants::design::patched_file;
use crate::variants::given::is_as_given;
use crate::variants::patch::{self, WrongPatch, diff_of};
use course::diagnostics::problem::Problem;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::Result;
use course::inlined::Inlined;
use course::model::{Course, Exercise};

/// One solution of an exercise, and the patches to it.
pub struct Patches<'c> {
    /// The exercise.
    pub exercise: &'c Exercise,
    /// The reference solution, or a design in `right/`.
    solution_file: PathBuf,
    /// The solution as it is now.
    pub solution: Source,
    /// The patches, sorted by name.
    pub patches: Vec<(PathBuf, WrongPatch)>,
}

/// What became of a patch that did not apply, or used an old name. Only the first of these changes it.
pub enum Fate {
    /// It was carried over and applies again.
    CarriedOver {
        /// Whether the old version was backed up, because git does not have it.
        backed_up: bool,
    },
    /// The solution has changed the same lines.
    Unclear(Vec<Unclear>),
    /// The solution now does what the wrong implementation did.
    Adopted,
    /// It applies to no known version of the solution.
    Unknown,
}

impl Patches<'_> {
    /// Reads an exercise's patches, grouped by the file that they apply to.
    ///
    /// # Errors
    /// All problems with the patches and those files.
    pub fn read<'c>(
        course: &Course,
        exercise: &'c Exercise,
    ) -> Result<Vec<Patches<'c>>, Vec<Problem>> {
        let parse = |path: &Path| -> Result<_, Vec<Problem>> {
            let source = read(course, exercise, path).map_err(|problem| vec![problem])?;
            let patch = patch::parse(&source)?;
            let file = patched_file(exercise, &patch).map_err(|problem| vec![problem])?;
            Ok((file, patch))
        };

        let mut by_file = BTreeMap::from([(exercise.solution_file(), Vec::new())]);
        let mut problems = Vec::new();
        let mut paths = patches(exercise);
        paths.retain(|path| !is_as_given(exercise, path));
        for path in paths {
            match parse(&path) {
                Ok((file, patch)) => by_file.entry(file).or_default().push((path, patch)),
                Err(found) => problems.extend(found),
            }
        }

        let mut groups = Vec::new();
        for (solution_file, patches) in by_file {
            match Inlined::read(exercise, &solution_file) {
                Ok(design) => groups.push(Patches {
                    exercise,
                    solution_file,
                    solution: design.source,
                    patches,
                }),
                Err(problem) => problems.push(problem),
            }
        }
        if problems.is_empty() {
            Ok(groups)
        } else {
            Err(problems)
        }
    }

    /// Carries over the patches that do not fit the solution, and returns what became of them.
    ///
    /// # Errors
    /// If a file cannot be written.
    pub fn refresh(&self, course: &Course) -> Result<Vec<(&Path, Fate)>> {
        let versions = Version::all(course, self.exercise, &self.solution_file, &self.solution);
        let mut fates = Vec::new();
        for (path, patch) in &self.patches {
            let carried = carried_over(patch, &self.solution, &versions);
            if let (Some(carried), Ok(wrong)) = (&carried, patch.apply(&self.solution))
                && carried.text == wrong
            {
                continue;
            }
            let fate = match carried {
                None => Fate::Unknown,
                Some(carried) if !carried.unclear.is_empty() => Fate::Unclear(carried.unclear),
                Some(carried) if carried.text == *self.solution.text => Fate::Adopted,
                Some(carried) => {
                    let text =
                        patch.header().to_owned() + &diff_of(&self.solution.text, &carried.text);
                    history::keep(
                        course,
                        self.exercise,
                        &self.solution_file,
                        &self.solution.text,
                    )?;
                    Fate::CarriedOver {
                        backed_up: history::replace(course, self.exercise, path, &text)?,
                    }
                }
            };
            fates.push((path.as_path(), fate));
        }
        Ok(fates)
    }
}

/// An earlier version of a solution.
pub struct Version {
    /// Its text.
    pub text: String,
    /// The names that have changed since.
    names: Names,
}

impl Version {
    /// All known versions of `file`, which now contains `solution`, latest first.
    pub fn all(
        course: &Course,
        exercise: &Exercise,
        file: &Path,
        solution: &Source,
    ) -> Vec<Version> {
        let versions = history::versions(course, exercise, file).into_iter();
        let version = |text: String| Version {
            names: Names::changed(&text, &solution.text),
            text,
        };
        versions.map(version).collect()
    }
}

/// The wrong implementation of the solution as it is now. If the patch still applies, only names that the solution has changed
/// are changed in it. Otherwise, it is carried over from the closest earlier version. `None` if the patch applies to none.
pub fn carried_over(
    patch: &WrongPatch,
    solution: &Source,
    versions: &[Version],
) -> Option<Carried> {
    let now = &*solution.text;
    if let Ok(wrong) = patch.apply(solution) {
        let rename = |wrong: String, version: &Version| version.names.update(&wrong);
        return Some(Carried {
            text: versions.iter().fold(wrong, rename),
            unclear: Vec::new(),
        });
    }
    let wrong = versions.iter().filter_map(|Version { text, .. }| {
        let wrong = patch.apply(&Source::new("", text)).ok()?;
        Some((text, wrong))
    });
    let (old, wrong) = wrong.min_by_key(|(old, _)| distance(old, now))?;
    Some(carry(old, &wrong, now))
}

/// The paths of an exercise's patches, sorted.
pub fn patches(exercise: &Exercise) -> Vec<PathBuf> {
    let entries = fs::read_dir(exercise.solution.join("wrong"));
    let entries = entries.into_iter().flatten().flatten();
    let mut paths: Vec<PathBuf> = entries
        .map(|entry| entry.path())
        .filter(|path| path.extension().is_some_and(|end| end == "patch"))
        .collect();
    paths.sort();
    paths
}

/// Reads a file of a solution.
///
/// # Errors
/// The problem with the file.
pub fn read(course: &Course, exercise: &Exercise, path: &Path) -> Result<Source, Problem> {
    Source::read(path, &exercise.relative(&course.root, path), TEXT_LIMIT)
}
