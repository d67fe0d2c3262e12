//! `releases.toml`: the names that each release offered, so that a prefix keeps its meaning when names are added.

use std::collections::BTreeMap;
use std::path::Path;

use super::course::check_format;
use super::table::{Keys, Reader, Table};
use crate::diagnostics::problem::Problem;
use crate::diagnostics::source::{Source, TEXT_LIMIT};

/// The name of the file in the course's folder.
pub const FILE: &str = "releases.toml";

const FORMAT: u64 = 1;

/// The names of one release.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release {
    /// The ids of its chapters.
    pub chapters: Vec<String>,
    /// The names of its scenarios, by the id of the exercise.
    pub exercises: BTreeMap<String, Vec<String>>,
}

/// The releases, oldest first; none if the course has no such file.
///
/// # Errors
/// All problems of the file.
pub fn read(root: &Path) -> Result<Vec<Release>, Vec<Problem>> {
    let path = root.join(FILE);
    if !path.exists() {
        return Ok(Vec::new());
    }
    let source = Source::read(&path, FILE, TEXT_LIMIT).map_err(|problem| vec![problem])?;
    Reader::parse(&source, Keys::Any, |top| {
        check_format(top, FORMAT, "list of releases")?;
        Some(top.tables("release", "[[release]]", Keys::Any, release))
    })
}

fn release(table: &Table) -> Option<Release> {
    let exercises = table.tables("exercises", "[[exercises]]", Keys::Any, |exercise| {
        Some((exercise.text("id")?.0, names(exercise, "scenarios")?))
    });
    Some(Release {
        chapters: names(table, "chapters")?,
        exercises: exercises.into_iter().collect(),
    })
}

fn names(table: &Table, key: &str) -> Option<Vec<String>> {
    let names = table.texts(key)?.into_iter();
    Some(names.map(|(name, _)| name).collect())
}
