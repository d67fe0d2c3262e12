//! Remembers what the checker last wrote, so that it can tell an instructor's edits from its own.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::ledger::unwritable;
use crate::stored;
use course::error::Result;
use sandbox::text::digest;

const FILE: &str = "written.json";

/// The format of [`FILE`].
const FORMAT: u32 = 1;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Written {
    /// The hashes of `grades.csv`, before and after it was last replaced. A killed run can leave either.
    grades: Vec<String>,
    /// The cells of `import.csv`, by column and by student. A column's key has its header and its
    /// exercises, as in `Lab 1: ask-again + or-set`.
    imports: BTreeMap<String, BTreeMap<String, Import>>,
    /// How many times a roster has been given.
    pub exports: u64,
    /// The names of the files to import, other than `import.csv`.
    pub files: Vec<String>,
    /// The students and exercises that the last import left out, because they were held.
    pub held: BTreeSet<(String, String)>,
    /// The total points of each exercise, as the reports showed them.
    pub totals: BTreeMap<String, u32>,
}

/// A cell that was filled in.
#[derive(Clone, Serialize, Deserialize)]
pub struct Import {
    /// What the platform had exported.
    pub before: Option<f64>,
    pub grade: f64,
    /// The [`Written::exports`] at that time.
    #[serde(default)]
    pub export: u64,
    /// The other grades that imports have had since that export, and that the platform may have now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub superseded: Vec<f64>,
    /// The imported grade that someone has replaced with `before`, if that was entered by hand.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edited: Option<f64>,
}

impl Import {
    /// Whether a cell with this value has neither got the grade yet, nor been changed by hand.
    pub fn is_awaited_by(&self, cell: Option<f64>) -> bool {
        let is_ours = cell == self.before || cell.is_some_and(|it| self.superseded.contains(&it));
        is_ours && cell != Some(self.grade)
    }
}

impl Written {
    pub fn load(folder: &Path) -> Result<Written> {
        let advice = "Delete the file. Then check which grades the next import replaces.";
        stored::load(&folder.join(FILE), FORMAT, advice)
    }

    /// The cells that earlier runs have filled in a column, by student.
    pub fn column(&mut self, header: &str, exercises: &[String]) -> &mut BTreeMap<String, Import> {
        let key = format!("{header}: {}", exercises.join(" + "));
        self.imports.entry(key).or_default()
    }

    /// Whether any import has had a grade for this student and exercise.
    pub fn has_imported(&self, student: &str, exercise: &str) -> bool {
        self.imports.iter().any(|(key, cells)| {
            let (_, exercises) = key.rsplit_once(": ").unwrap_or_default();
            cells.contains_key(student) && exercises.split(" + ").any(|id| id == exercise)
        })
    }

    pub fn store(&self, folder: &Path) -> Result<()> {
        stored::store(&folder.join(FILE), FORMAT, self)
    }
}

/// Prepares to replace `grades.csv` with `text`. If someone has edited it, returns the copy that it has made.
pub fn protect(folder: &Path, text: &str) -> Result<Option<PathBuf>> {
    let (mut written, path) = (Written::load(folder)?, folder.join("grades.csv"));
    let old = fs::read(&path).ok().map(|bytes| digest(&bytes));
    let is_edited = |old: &&String| !written.grades.is_empty() && !written.grades.contains(old);
    let edited = old.as_ref().filter(is_edited);
    let copy = edited.map(|old| folder.join(format!("grades-edited-{}.csv", &old[..8])));
    if let Some(copy) = &copy {
        fs::copy(&path, copy).map_err(|error| unwritable(copy, error))?;
    }
    written.grades = old.into_iter().chain([digest(text.as_bytes())]).collect();
    written.store(folder)?;
    Ok(copy)
}
