//! Saves each assignment's roster and columns, so that a later run can write its import again.

use std::collections::BTreeSet;
use std::fs;
use std::num::NonZero;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::Roster;
use super::sheet::Kind;
use crate::output::failed;
use crate::submission::UPLOADS;
use checker::cli::RosterArgs;
use course::error::{Error, Result};
use course::model::{Course, Exercise};
use runner::files;
use sandbox::text::digest;

/// A roster among the results, and the options that came with it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SavedRoster {
    /// The hash of the export.
    digest: String,
    /// The exercises that were graded together.
    pub exercises: Vec<String>,
    pub(super) column: Vec<String>,
    pub(super) out_of: Option<NonZero<u32>>,
}

impl SavedRoster {
    pub(super) fn new(bytes: &[u8], args: &RosterArgs, exercises: &[&Exercise]) -> SavedRoster {
        SavedRoster {
            digest: digest(bytes),
            exercises: exercises.iter().map(|it| it.id.clone()).collect(),
            column: args.column.clone(),
            out_of: args.out_of,
        }
    }

    fn file(&self, folder: &Path) -> PathBuf {
        let name = self
            .digest
            .replace(|letter: char| !letter.is_ascii_hexdigit(), "");
        folder.join(UPLOADS).join(format!("{name}.csv"))
    }

    fn parse(&self, bytes: Vec<u8>, course: &Course) -> std::result::Result<Roster, String> {
        let args = RosterArgs {
            roster: None,
            column: self.column.clone(),
            out_of: self.out_of,
        };
        let exercises = self
            .exercises
            .iter()
            .filter_map(|id| course::select(course, id).ok());
        Roster::parse(bytes, &args, &Vec::from_iter(exercises))
    }

    /// The roster; `None` if its exercises or their columns are no longer in the course.
    ///
    /// # Errors
    /// If its file cannot be read.
    pub fn load(&self, folder: &Path, course: &Course) -> Result<Option<Roster>> {
        let path = self.file(folder);
        let advice =
            "Restore it from a backup, or pass a new export with `--roster` and `--exercise`.";
        let bytes = fs::read(&path)
            .map_err(|error| Error::system(format!("read `{}`", path.display()), error, advice))?;

        let roster = self.parse(bytes, course).ok();
        Ok(roster.map(|roster| Roster {
            is_fresh: false,
            ..roster
        }))
    }
}

impl Roster {
    /// Saves the export in a folder of results.
    ///
    /// # Errors
    /// I/O errors.
    pub fn save(&self, folder: &Path) -> Result<SavedRoster> {
        let path = self.saved.file(folder);
        fs::create_dir_all(folder.join(UPLOADS))
            .and_then(|()| files::replace_bytes(&path, &self.bytes))
            .map_err(|error| failed(&path, error))?;
        Ok(self.saved.clone())
    }

    /// This export with the columns of an earlier assignment, if it has them.
    fn for_earlier(&self, earlier: &SavedRoster, course: &Course) -> Option<Roster> {
        // A worksheet's only column would fit any assignment, and a list gets whatever it lacks.
        if matches!(self.sheet.kind, Kind::Worksheet | Kind::Plain) {
            return None;
        }
        earlier.parse(self.bytes.clone(), course).ok()
    }
}

/// The options of a command, with the columns that these exercises had before unless it names others.
pub fn with_saved_columns(
    args: &RosterArgs,
    saved: &[SavedRoster],
    exercises: &[&Exercise],
) -> RosterArgs {
    let is_same = |it: &&SavedRoster| it.exercises.iter().eq(exercises.iter().map(|it| &it.id));
    match saved.iter().rfind(is_same) {
        Some(saved) if args.column.is_empty() => RosterArgs {
            roster: args.roster.clone(),
            column: saved.column.clone(),
            out_of: args.out_of.or(saved.out_of),
        },
        _ => args.clone(),
    }
}

/// The rosters of all assignments, the latest first, so that each exercise is in one column.
/// Adds this run's `fresh` one to those that are `saved`.
///
/// # Errors
/// I/O errors.
pub fn rosters(
    fresh: Option<&Roster>,
    saved: &mut Vec<SavedRoster>,
    folder: &Path,
    course: &Course,
) -> Result<Vec<Roster>> {
    let mut rosters = Vec::new();
    if let Some(fresh) = fresh {
        fresh.save(folder)?;
        saved.retain(|old| old.exercises != fresh.saved.exercises);
    }
    for earlier in saved.iter().rev() {
        match fresh.and_then(|fresh| fresh.for_earlier(earlier, course)) {
            Some(roster) => rosters.push(roster),
            None => rosters.extend(earlier.load(folder, course)?),
        }
    }
    rosters.splice(..0, fresh.cloned());

    // An earlier assignment must not fill a column that a later one has taken over.
    let (mut exercises, mut columns) = (BTreeSet::new(), BTreeSet::new());
    for roster in &mut rosters {
        let is_shared = !matches!(roster.sheet.kind, Kind::Worksheet | Kind::Plain);
        roster.targets.retain(|target| {
            let header = roster.sheet.header[target.column.index].clone();
            target.exercises.iter().all(|id| !exercises.contains(id))
                && (columns.insert(header) || !is_shared)
        });
        exercises.extend(roster.targets.iter().flat_map(|it| it.exercises.clone()));
    }
    rosters.retain(|roster| !roster.targets.is_empty());

    *saved = rosters.iter().rev().map(|it| it.saved.clone()).collect();
    Ok(rosters)
}
