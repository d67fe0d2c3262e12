//! Remembers the students of the latest roster, so that those who handed in nothing keep their row in later runs.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::people::{People, Person};
use super::sheet::Sheet;
use crate::line::{Line, Platform};
use crate::write::put;
use course::error::{Error, Result};

const FILE: &str = "roster.json";

/// The format of [`FILE`].
const FORMAT: u32 = 1;

#[derive(Serialize, Deserialize)]
struct Stored {
    format: u32,
    platform: Option<Platform>,
    students: Vec<Person>,
}

pub fn store(sheet: &Sheet, folder: &Path) -> Result<()> {
    let stored = Stored {
        format: FORMAT,
        platform: sheet.platform,
        students: sheet.people.clone(),
    };
    // It consists of texts, numbers and lists, all of which JSON can represent.
    let text = serde_json::to_string_pretty(&stored).unwrap_or_default();
    put(&folder.join(FILE), &(text + "\n"))
}

/// The students on the roster in `folder` who have no line, sorted.
pub fn absent(lines: &[Line], folder: &Path) -> Result<Vec<String>> {
    let path = folder.join(FILE);
    let advice = "Run the command again with `--roster FILE`, or delete the file.";
    let bytes = match fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => {
            return Err(Error::system(
                format!("read `{}`", path.display()),
                error,
                advice,
            ));
        }
    };
    let stored = serde_json::from_slice::<Stored>(&bytes).ok();
    let Some(Stored {
        platform, students, ..
    }) = stored.filter(|stored| stored.format == FORMAT)
    else {
        return Err(Error::Usage(format!(
            "`{}` is damaged, or a later version wrote it\n{advice}",
            path.display()
        )));
    };
    let people = People::new(&students, platform);
    let mut absent: BTreeSet<&str> = students
        .iter()
        .map(|person| person.label.as_str())
        .collect();
    for line in lines {
        let mut found = people.candidates(line);
        // Moodle's numbers differ from one assignment to the next.
        if let (Some(sender), Some(Platform::Moodle), true) =
            (&line.sender, platform, found.is_empty())
        {
            found = people.by_name(&sender.name);
        }
        absent.remove(line.student.as_str());
        for place in found {
            absent.remove(students[place].label.as_str());
        }
    }
    Ok(absent.into_iter().map(str::to_owned).collect())
}
