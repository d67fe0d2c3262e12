//! Fills in the gradebook that a learning platform exported, so that it can be imported again.
//!
//! `sheet` and `platforms` say what the cells mean, `people` who the students are, `matching` whose each result is,
//! `columns` chooses the columns to fill, and `import` writes the result. `stored` remembers who is enrolled.

mod columns;
mod headers;
mod import;
mod matching;
mod people;
mod platforms;
mod sheet;
mod stored;
mod summary;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write;
use std::path::Path;

use crate::decisions::Decisions;
use crate::gradebook::Cell;
use crate::identity::Enrolled;
use crate::line::Line;
use crate::output::put;
use crate::table;
use crate::unmatched::Unmatched;
use crate::written::Written;
use checker::cli::RosterArgs;
use columns::Target;
use course::error::{Error, Result};
use course::model::Exercise;
use sheet::Sheet;

pub(crate) use matching::{Match, matches};
pub(crate) use stored::absent;
pub use stored::remembered;

/// The file to import into the platform.
pub const IMPORT: &str = "import.csv";

/// A platform's gradebook, and the columns to fill in it.
#[derive(Debug)]
pub struct Roster {
    sheet: Sheet,
    targets: Vec<Target>,
    /// The exercises of this run that have no column.
    left_out: Vec<String>,
}

/// The results to fill in.
#[derive(Clone, Copy)]
pub struct Results<'a> {
    /// The gradebook. Lines of other exercises than those of this run fill nothing.
    pub lines: &'a [Line],
    /// The overrides.
    pub decisions: &'a Decisions,
    /// The students of this run, whose cells alone may change; `None` for all.
    pub students: Option<&'a BTreeSet<&'a str>>,
}

/// Why a result has points that may not be the student's grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    /// An attempt may count that was not kept.
    NeedsDownload,
    /// The result does not follow the current decisions yet.
    NeedsRegrade,
    /// A newer attempt would count if it had a verdict.
    NewerAttempt,
}

/// The results that must not be imported yet.
pub type Doubts = BTreeMap<Cell, Doubt>;

impl Roster {
    /// Its students.
    pub fn enrolled(&self) -> Enrolled {
        let mut enrolled = people::enrolled(&self.sheet.people, self.sheet.platform);
        enrolled.is_current = true;
        enrolled
    }

    /// Whether it has a column for this exercise.
    pub(crate) fn fills(&self, exercise: &str) -> bool {
        let mut exercises = self.targets.iter().flat_map(|target| &target.exercises);
        exercises.any(|id| id == exercise)
    }

    /// Reads the roster, if there is one, and chooses the columns for these exercises.
    ///
    /// # Errors
    /// If the file cannot be read, is not a roster, or leaves it open which column is meant.
    pub fn read(args: &RosterArgs, exercises: &[&Exercise]) -> Result<Option<Roster>> {
        let Some(path) = &args.roster else {
            return Ok(None);
        };
        let read = || {
            let bytes = fs::read(path).map_err(|error| {
                format!("{error}\nGive `--roster` the CSV file that the platform exported.")
            })?;
            let mut sheet = platforms::recognize(table::read(&bytes)?)?;
            let (targets, left_out) = columns::choose(&mut sheet, args, exercises)?;
            Ok(Some(Roster {
                sheet,
                targets,
                left_out,
            }))
        };
        read().map_err(|why: String| {
            Error::Usage(format!("cannot use the roster `{}`: {why}", path.display()))
        })
    }

    /// Writes [`IMPORT`] into `folder`, remembers the students there, and prints who needs attention.
    /// The cells of doubtful results stay as they were exported, and absent students are pointed
    /// to the unmatched work.
    ///
    /// # Errors
    /// I/O errors.
    pub fn fill(
        &self,
        doubts: &Doubts,
        unmatched: &[Unmatched],
        results: Results<'_>,
        folder: &Path,
        out: &mut dyn Write,
    ) -> Result<()> {
        let (mut rows, mut written) = (self.sheet.rows.clone(), Written::load(folder)?);
        let mut filled = Vec::new();
        for target in &self.targets {
            let header = &self.sheet.header[target.column.index];
            let earlier = written.column(header, &target.exercises);
            filled.push(import::fill(
                self, target, results, doubts, earlier, &mut rows,
            ));
        }
        let path = folder.join(IMPORT);
        put(&path, &import::text(&self.sheet, &self.targets, &rows))?;
        written.store(folder)?;
        stored::store(&self.sheet, folder)?;
        Ok(summary::print(self, &filled, unmatched, &path, out)?)
    }
}
