//! Fills in the gradebook that a learning platform exported, so that it can be imported again.
//!
//! `table` reads the cells, `sheet` and `platforms` say what they mean, `columns` chooses the columns to fill, `people`
//! finds a student's row, and `import` writes the result. `stored` remembers who is enrolled.

mod columns;
mod import;
mod people;
mod platforms;
mod sheet;
mod stored;
mod summary;
mod table;

use std::fs;
use std::io::Write;
use std::path::Path;

use crate::line::Line;
use crate::write::put;
use checker::cli::RosterArgs;
use columns::Target;
use course::error::{Error, Result};
use course::model::Exercise;
use sheet::Sheet;

pub(crate) use stored::absent;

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

impl Roster {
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

    /// Writes [`IMPORT`] into `folder`, remembers the students there, and prints who needs attention. `lines` may
    /// include other exercises than those of this run; they fill nothing.
    ///
    /// # Errors
    /// I/O errors.
    pub fn fill(&self, lines: &[Line], folder: &Path, out: &mut dyn Write) -> Result<()> {
        let mut rows = self.sheet.rows.clone();
        let filled: Vec<import::Filled<'_>> = self
            .targets
            .iter()
            .map(|target| import::fill(&self.sheet, target, lines, &mut rows))
            .collect();
        let path = folder.join(IMPORT);
        put(&path, &import::text(&self.sheet, &self.targets, &rows))?;
        stored::store(&self.sheet, folder)?;
        Ok(summary::print(self, &filled, &path, out)?)
    }
}
