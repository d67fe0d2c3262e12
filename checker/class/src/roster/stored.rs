//! Remembers the students of the latest roster, so that those who handed in nothing keep their row in later runs.

use std::collections::BTreeSet;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::people::{Person, enrolled};
use super::sheet::Sheet;
use crate::identity::{Enrolled, Identity};
use crate::line::Line;
use crate::sender::Platform;
use crate::stored;
use course::error::Result;

const FILE: &str = "roster.json";

/// The format of [`FILE`].
const FORMAT: u32 = 1;

#[derive(Default, Serialize, Deserialize)]
struct Stored {
    platform: Option<Platform>,
    students: Vec<Person>,
}

pub fn store(sheet: &Sheet, folder: &Path) -> Result<()> {
    let roster = Stored {
        platform: sheet.platform,
        students: sheet.people.clone(),
    };
    stored::store(&folder.join(FILE), FORMAT, &roster)
}

/// The students of the latest roster that the results in `folder` were given.
///
/// # Errors
/// If the file cannot be read.
pub fn remembered(folder: &Path) -> Result<Enrolled> {
    let advice = "Run the command again with `--roster FILE`, or delete the file.";
    let roster: Stored = stored::load(&folder.join(FILE), FORMAT, advice)?;
    Ok(enrolled(&roster.students, roster.platform))
}

/// The students on the roster in `folder` who have no line, sorted.
pub fn absent(lines: &[Line], folder: &Path) -> Result<Vec<String>> {
    let enrolled = remembered(folder)?;
    let labels = enrolled.all.iter().map(|listed| listed.label.as_str());
    let mut absent: BTreeSet<&str> = labels.collect();
    for line in lines {
        absent.remove(line.student.as_str());
        for place in enrolled.sender(&Identity::of(line), &[&line.exercise]).best {
            absent.remove(enrolled.all[place].label.as_str());
        }
    }
    Ok(absent.into_iter().map(str::to_owned).collect())
}
