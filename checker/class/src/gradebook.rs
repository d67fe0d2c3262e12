//! The results of a term: one line per student and exercise, which only a newer result for the same cell replaces.
//!
//! The gradebook is `grades.jsonl`, which is replaced as a whole when a run ends. Beside it, `work/` has every file that was
//! graded, so that it can be graded again, and `replaced.jsonl` has the lines that have been replaced.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use crate::ledger::{as_text, unwritable};
use crate::line::{Basis, Line, Platform, Sender};
use crate::merge;
use crate::seal::Secret;
use crate::submission::{Work, identity};
use crate::write::GRADES;
use checker::files;
use course::error::{Error, Result};

const REPLACED: &str = "replaced.jsonl";

/// The format of the files in `work/`.
const WORK_FORMAT: u32 = 1;

#[derive(serde::Serialize, serde::Deserialize)]
struct Kept {
    format: u32,
    #[serde(flatten)]
    work: Work,
}

/// A student and an exercise.
type Cell = (String, String);

/// The results of a term. Open it only while you hold the folder's [`crate::ledger::Ledger`].
pub struct Gradebook {
    /// The folder of results.
    pub folder: PathBuf,
    lines: BTreeMap<Cell, Line>,
    /// The cells whose lines were not sealed with this secret.
    unsealed: BTreeSet<Cell>,
    /// The lines that were replaced since it was opened.
    replaced: Vec<Line>,
}

/// A result that was offered to the gradebook.
pub struct Offer {
    /// The result.
    pub line: Line,
    /// The points that its cell had for other work.
    pub before: Option<u32>,
    /// Why the cell was left as it was, if it was.
    pub declined: Option<&'static str>,
}

fn cell(line: &Line) -> Cell {
    (line.student.clone(), line.exercise.clone())
}

/// Why a result does not replace an older one, if it does not.
pub fn declined(old: &Line, new: &Line) -> Option<&'static str> {
    if new.is_empty_handed() && !old.is_empty_handed() {
        Some("no new work was handed in")
    } else if new.is_before(old) {
        Some("they are for a later attempt")
    } else if !new.is_judged() && old.points > 0 {
        Some("there is no new verdict")
    } else {
        None
    }
}

impl Gradebook {
    /// The gradebook in a folder; an empty one if there is none.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn open(folder: &Path, secret: &Secret) -> Result<Gradebook> {
        let path = folder.join(GRADES);
        let lines = if path.exists() {
            merge::parse(&path)?
        } else {
            Vec::new()
        };
        let unsealed = lines.iter().filter(|line| !secret.has_sealed(line));
        Ok(Gradebook {
            folder: folder.to_owned(),
            unsealed: unsealed.map(cell).collect(),
            lines: lines.into_iter().map(|line| (cell(&line), line)).collect(),
            replaced: Vec::new(),
        })
    }

    /// All lines, sorted.
    pub fn lines(&self) -> impl Iterator<Item = &Line> {
        self.lines.values()
    }

    /// Who a student is on the platform, if another of their lines says so.
    pub fn sender(&self, student: &str, exercise: &str) -> Option<Sender> {
        let row = self.lines.range((student.to_owned(), String::new())..);
        let row = row
            .map(|(_, line)| line)
            .take_while(|line| line.student == student);
        let known = row.filter(|line| line.sender.is_some());
        let line = known.max_by_key(|line| line.exercise == exercise)?;
        Some(Sender {
            attempt: None,
            late: None,
            ..line.sender.clone()?
        })
    }

    /// Whether a line of the gradebook was graded as `basis` says, whatever the file, and sealed with this secret.
    pub fn is_current(&self, line: &Line, basis: &Basis) -> bool {
        line.basis.edition() == basis.edition() && !self.unsealed.contains(&cell(line))
    }

    /// Fails if a line is not sealed, and not about to be replaced.
    ///
    /// # Errors
    /// The first such line.
    pub fn check_seals(&self, is_replaced: impl Fn(&str, &str) -> bool) -> Result<()> {
        let mut cells = self.unsealed.iter();
        match cells.find(|(student, exercise)| !is_replaced(student, exercise)) {
            None => Ok(()),
            Some((student, exercise)) => Err(Error::Usage(format!(
                "the result of {student} in {exercise} was not sealed with this secret,\n\
                 or has changed since. It is in `{}`.\n\
                 Use the term's secret, or grade again with `--regrade`.\n\
                 For the results of this run alone, run it with `--out NEW-FOLDER`.",
                self.folder.join(GRADES).display()
            ))),
        }
    }

    /// Enters a result, unless the cell has one that counts more.
    pub fn offer(&mut self, line: Line) -> Offer {
        let old = self.lines.get(&cell(&line));
        let declined = old.and_then(|old| declined(old, &line));
        let other = old.filter(|old| old.is_judged() && !old.is_empty_handed());
        let other = other.filter(|old| old.basis.file != line.basis.file || declined.is_some());
        let before = other.map(|old| old.points);
        if declined.is_none() {
            self.enter(line.clone());
        }
        Offer {
            line,
            before,
            declined,
        }
    }

    /// Enters a result, whatever the cell has.
    pub fn enter(&mut self, line: Line) {
        self.unsealed.remove(&cell(&line));
        let old = self.lines.insert(cell(&line), line.clone());
        self.replaced.extend(old.filter(|old| *old != line));
    }

    /// The seals of all lines that earlier runs have replaced.
    pub fn superseded(&self) -> BTreeSet<String> {
        let bytes = fs::read(self.folder.join(REPLACED)).unwrap_or_default();
        let lines = bytes.split(|byte| *byte == b'\n');
        let lines = lines.filter_map(|line| serde_json::from_slice::<Line>(line).ok());
        let gone = lines.filter(|line| self.lines.get(&cell(line)) != Some(line));
        gone.map(|line| line.seal).collect()
    }

    /// Stores the replaced lines, and returns all current ones, which the caller then writes.
    ///
    /// # Errors
    /// I/O errors.
    pub fn close(self) -> Result<Vec<Line>> {
        if !self.replaced.is_empty() {
            let path = self.folder.join(REPLACED);
            let text: String = self.replaced.iter().map(as_text).collect();
            let append = || {
                let mut file = File::options().append(true).create(true).open(&path)?;
                // A killed run may have left half a line.
                file.write_all(format!("\n{text}").as_bytes())?;
                file.sync_data()
            };
            append().map_err(|error| unwritable(&path, error))?;
        }
        Ok(self.lines.into_values().collect())
    }
}

/// Keeps a student's work in a folder of results.
///
/// # Errors
/// I/O errors.
pub fn keep(folder: &Path, work: &Work) -> Result<()> {
    let digest = work.digest();
    if kept(folder, &digest).is_some() {
        return Ok(());
    }
    let path = folder.join(format!("work/{digest}.json"));
    let write = || -> io::Result<()> {
        fs::create_dir_all(folder.join("work"))?;
        let (format, work) = (WORK_FORMAT, work.clone());
        files::replace(&path, &serde_json::to_string(&Kept { format, work })?)
    };
    write().map_err(|error| unwritable(&path, error))
}

/// The work with this hash, if the folder has it, unchanged.
pub fn kept(folder: &Path, digest: &str) -> Option<Work> {
    let bytes = fs::read(folder.join(format!("work/{digest}.json"))).ok()?;
    let Kept { format, work } = serde_json::from_slice(&bytes).ok()?;
    (format == WORK_FORMAT && work.digest() == digest).then_some(work)
}

/// The rows that some students have among these lines, or else new ones. `exercises` are those that are about to be graded.
///
/// A student's files have other names in each download, and Moodle also has other numbers for each assignment.
pub fn rows<'a>(
    lines: impl Iterator<Item = &'a Line>,
    students: &[(&str, Option<&Sender>)],
    exercises: &[&str],
) -> Vec<String> {
    let mut known = BTreeMap::<String, Vec<&Line>>::new();
    for line in lines {
        let who = identity(&line.student, line.sender.as_ref());
        known.entry(who).or_default().push(line);
    }
    let mut namesakes = BTreeMap::<String, BTreeSet<&str>>::new();
    for (student, sender) in students {
        let who = identity(student, *sender);
        namesakes.entry(who).or_default().insert(student);
    }
    let row = |&(student, sender): &(&str, Option<&Sender>)| {
        let who = identity(student, sender);
        let lines = known.get(&who).map_or(&[][..], Vec::as_slice);
        let number = |sender: Option<&Sender>| {
            let moodle = sender.filter(|sender| sender.platform == Platform::Moodle);
            moodle.map(|sender| sender.id.clone())
        };
        let own = number(sender);
        let is_own = |line: &&&Line| own.is_some() && number(line.sender.as_ref()) == own;
        if let Some(line) = lines.iter().find(is_own) {
            return line.student.clone();
        }
        let is_another = |line: &&&Line| {
            let has_number = own.is_some() && number(line.sender.as_ref()).is_some();
            has_number && exercises.contains(&line.exercise.as_str())
        };
        let taken: BTreeSet<&str> = lines
            .iter()
            .filter(is_another)
            .map(|line| &*line.student)
            .collect();
        let rows: BTreeSet<&str> = lines.iter().map(|line| &*line.student).collect();
        match (rows.first(), own) {
            (_, Some(own)) if taken.contains(student) => format!("{student} ({own})"),
            (Some(row), _) if rows.len() == 1 && taken.is_empty() && namesakes[&who].len() == 1 => {
                (*row).to_owned()
            }
            _ => student.to_owned(),
        }
    };
    students.iter().map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::line::Finding;
    use crate::line::tests::line;

    fn moodle(name: &str, id: &str) -> Option<Sender> {
        Some(Sender {
            platform: Platform::Moodle,
            name: name.to_owned(),
            id: id.to_owned(),
            attempt: None,
            late: None,
        })
    }

    #[test]
    fn a_student_keeps_the_row_and_a_namesake_gets_another() {
        let mut book = [
            line("Li Wei", 1),
            line("Zoe\u{308}", 1),
            line("Ada Quill_7_assignsubmission_file", 1),
        ];
        book[0].sender = moodle("Li Wei", "1");
        let row = |student, sender: Option<Sender>, exercise| {
            rows(book.iter(), &[(student, sender.as_ref())], &[exercise]).remove(0)
        };
        assert_eq!(row("Zoë", None, "or-set"), book[1].student);
        assert_eq!(
            row("Ada Quill", moodle("Ada Quill", "8"), "or-set"),
            book[2].student
        );
        assert_eq!(row("Li Wei", moodle("Li Wei", "9"), "or-set"), "Li Wei");
        assert_eq!(
            row("Li Wei (1)", moodle("Li Wei", "1"), "primary-backup"),
            "Li Wei"
        );
        assert_eq!(
            row("Li Wei", moodle("Li Wei", "2"), "primary-backup"),
            "Li Wei (2)"
        );
    }

    #[test]
    fn new_work_replaces_old_but_nothing_does_not() {
        let with = |finding| Line {
            finding,
            ..line("ada", 0)
        };
        let unclear = with(Finding::Unclear {
            reason: String::new(),
        });
        let broken = with(Finding::DoesNotCompile {
            messages: String::new(),
        });
        let (missing, good) = (with(Finding::Missing), line("ada", 9));
        let replaces = |old, new| declined(old, new).is_none();
        assert!(
            replaces(&good, &broken) && replaces(&broken, &unclear) && replaces(&missing, &unclear)
        );
        assert!(
            !replaces(&good, &missing)
                && !replaces(&good, &unclear)
                && !replaces(&unclear, &missing)
        );
    }
}
