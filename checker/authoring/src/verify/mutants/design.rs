//! Reads the right designs of an exercise: its solution, and those in `right/`.

use std::fs;
use std::path::PathBuf;

use super::operators::{Change, changes};
use super::probe::Probe;
use crate::variants::{Kind, Variant};
use course::error::{Error, Result};
use course::model::{Course, Exercise};
use runner::cargo::Folders;

/// A right design, and what can be made of it.
pub struct Design<'c> {
    /// The design itself.
    pub variant: Variant<'c>,
    /// The changes that make its mutants.
    pub changes: Vec<Change>,
    /// The copy that shows which lines are reached.
    pub probe: Probe,
    /// The folder for the marks of the probe, and for the mutants that are holes.
    pub folder: PathBuf,
}

impl<'c> Design<'c> {
    fn new(course: &Course, variant: Variant<'c>) -> Result<Design<'c>> {
        let file: syn::File = syn::parse_str(&variant.code).map_err(|error| {
            let (file, line) = variant.locate(error.span().start().line);
            let id = &variant.exercise.id;
            Error::Usage(format!(
                "{file}:{line}: {error}\nRun `cargo checker verify {id}` for the compiler's message."
            ))
        })?;
        let folder = Folders::of(&course.root).own().join("mutants");
        let folder = folder.join(&variant.exercise.id).join(variant.name());
        Ok(Design {
            changes: changes(&variant.code, &file.items),
            probe: Probe::new(&variant.code, &file.items, &folder),
            folder,
            variant,
        })
    }

    /// Names lines of its code as they are stored: `7-9` in the root file, or `7-9 (FILE)`.
    pub fn lines(&self, first: usize, last: usize) -> String {
        let (file, line) = self.variant.locate(first);
        let mut text = line.to_string();
        if last > first {
            text += &format!("-{}", line + last - first);
        }
        if file != self.variant.file() {
            text += &format!(" ({file})");
        }
        text
    }

    /// The implementation with this code, which is woven with the others of this design.
    pub fn mutant(&self, slug: &str, code: &str) -> Variant<'c> {
        let design = self.variant.name();
        let slug = format!("{design}/{slug}");
        Variant::new(self.variant.exercise, Kind::Mutant(design), &slug, code)
    }
}

/// The solution, and then the other designs by name.
///
/// # Errors
/// If one cannot be read, or is not Rust.
pub fn all<'c>(course: &Course, exercise: &'c Exercise) -> Result<Vec<Design<'c>>> {
    let mut designs = vec![Design::new(course, Variant::solution(course, exercise)?)?];
    let entries = fs::read_dir(exercise.solution.join("right")).into_iter();
    let mut paths: Vec<PathBuf> = entries.flatten().flatten().map(|it| it.path()).collect();
    paths.sort();
    for path in paths {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // `verify` reports the other files.
        let slug = name.strip_suffix(".rs");
        if let Some(slug) = slug.filter(|slug| course::manifest::id::is_kebab_case(slug)) {
            designs.push(Design::new(course, Variant::right(exercise, slug)?)?);
        }
    }
    Ok(designs)
}
