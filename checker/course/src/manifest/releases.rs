//! `releases.toml`: the exercises of each release, by which `update` tells ours from an instructor's.

use std::collections::BTreeSet;
use std::path::Path;

use super::course::check_format;
use super::table::{Keys, Reader, Table};
use crate::diagnostics::problem::Problem;
use crate::diagnostics::source::{Source, TEXT_LIMIT};

/// The name of the file in the course's folder.
pub const FILE: &str = "releases.toml";

const FORMAT: u64 = 1;

/// The ids of the exercises of all releases; none if the course has no such file.
///
/// # Errors
/// All problems of the file.
pub fn exercises(root: &Path) -> Result<BTreeSet<String>, Vec<Problem>> {
    let path = root.join(FILE);
    if !path.exists() {
        return Ok(BTreeSet::new());
    }
    let source = Source::read(&path, FILE, TEXT_LIMIT).map_err(|problem| vec![problem])?;
    Reader::parse(&source, Keys::Any, |top| {
        check_format(top, FORMAT, "list of releases")?;
        let releases = top.tables("release", "[[release]]", Keys::Any, exercises_of);
        Some(releases.into_iter().flatten().collect())
    })
}

fn exercises_of(release: &Table) -> Option<Vec<String>> {
    let id = |exercise: &Table| Some(exercise.text("id")?.0);
    Some(release.tables("exercises", "[[exercises]]", Keys::Any, id))
}
