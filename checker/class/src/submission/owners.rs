//! The table that says whose work is whose, and the gradebook's memory of the rows that an instructor has changed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::slice;

use serde::{Deserialize, Serialize};

use super::hand_in::HandIn;
use super::ownership::{NOBODY, OwnerRow};
use super::{Contents, Ownership};
use crate::file_names::join;
use crate::identity::{Fit, key};
use crate::stored;
use crate::table::{Cells, Table, damage, refusal};
use crate::time::{self, Moment, Round};
use course::error::{Error, Result};

/// The file among the results with the rows that an instructor has changed.
const FILE: &str = "owners.json";

/// The format of [`FILE`].
const FORMAT: u32 = 1;

/// What an instructor says about whose work is whose; nothing by default.
#[derive(Default)]
pub struct Owners {
    pub(super) table: Option<Table>,
    memory: Memory,
}

#[derive(Default, Serialize, Deserialize)]
struct Memory {
    rows: Vec<Remembered>,
}

#[derive(Serialize, Deserialize)]
struct Remembered {
    path: String,
    /// Another download can have someone else's work at the same path.
    digest: String,
    #[serde(flatten)]
    told: OwnerRow,
}

fn digest(hand_in: &HandIn) -> String {
    let contents = Contents::of(slice::from_ref(&hand_in.part)).digest();
    let authors = hand_in
        .authors
        .iter()
        .map(|author| author.sender.id.as_str());
    crate::seal::digest(
        authors
            .chain([&*contents])
            .collect::<Vec<_>>()
            .join("\0")
            .as_bytes(),
    )
}

/// Tells a hand-in from someone else's at the same path, as `submission_1` or `lib(1).rs` is in another download.
pub fn checksum(hand_in: &HandIn) -> String {
    let sum = match hand_in.authors.first() {
        Some(author) => crate::seal::digest(author.sender.id.as_bytes()),
        None => digest(hand_in),
    };
    // The letter keeps a spreadsheet from reading a number.
    format!("x{}", &sum[..8])
}

/// The piece at a path inside a hand-in.
pub fn piece(hand_in: &HandIn, inside: &str) -> Option<HandIn> {
    Some(HandIn {
        path: join(&hand_in.path, inside),
        folder: String::new(),
        plain: None,
        authors: Vec::new(),
        part: hand_in.part.at(inside)?,
    })
}

/// Replaces each hand-in that has one of these paths inside it with its pieces.
fn split(hand_ins: Vec<HandIn>, paths: &BTreeSet<&str>) -> Result<Vec<HandIn>> {
    let first_inside = |folder: &str| {
        let start = format!("{folder}/");
        let next = paths
            .range::<str, _>((
                std::ops::Bound::Included(&*start),
                std::ops::Bound::Unbounded,
            ))
            .next();
        next.copied().filter(|path| path.starts_with(&start))
    };
    let mut all = Vec::new();
    for hand_in in hand_ins {
        let Some(wanted) = first_inside(&hand_in.path) else {
            all.push(hand_in);
            continue;
        };
        let parts = hand_in.part.parcel.children().map_err(|_| {
            Error::Usage(format!(
                "the table names `{wanted}`, but `{}` is not a folder or a zip archive\n\
                 Unpack it, and grade the folder.",
                hand_in.path
            ))
        })?;
        let pieces = parts.into_iter().map(|part| HandIn {
            path: join(&hand_in.path, &part.name),
            folder: String::new(),
            plain: None,
            authors: Vec::new(),
            part,
        });
        let matters = |piece: &HandIn| {
            let is_named = paths.contains(&*piece.path) || first_inside(&piece.path).is_some();
            is_named || Contents::of(slice::from_ref(&piece.part)).has_code()
        };
        all.extend(split(pieces.filter(matters).collect(), paths)?);
    }
    Ok(all)
}

impl Owners {
    /// The table at `path`, or else what the results in `folder` remember. A table that does not exist has no rows.
    ///
    /// # Errors
    /// If either cannot be read.
    pub fn read(path: Option<&Path>, folder: &Path) -> Result<Owners> {
        let advice = "Delete the file, and grade again with your table in `--owners`.";
        Ok(Owners {
            table: path
                .map(|path| Table::open(path, &["path", "student"]))
                .transpose()?,
            memory: stored::load(&folder.join(FILE), FORMAT, advice)?,
        })
    }

    /// The table, if it has rows. Then it must have one for every hand-in.
    pub(crate) fn table(&self) -> Option<&Table> {
        self.table
            .as_ref()
            .filter(|table| table.rows().next().is_some())
    }

    /// The hand-ins as the instructor has divided them, each with what the instructor says about it.
    pub(super) fn tell(
        &self,
        hand_ins: Vec<HandIn>,
        notes: &mut Vec<String>,
    ) -> Result<Vec<(HandIn, Option<OwnerRow>)>> {
        let Some(table) = self.table() else {
            return self.recall(hand_ins, notes);
        };
        let path = |row: &Cells<'_>| {
            row.get("path")
                .unwrap_or_default()
                .trim_end_matches('/')
                .to_owned()
        };
        let paths: Vec<String> = table.rows().map(|row| path(&row)).collect();
        let hand_ins = split(hand_ins, &paths.iter().map(String::as_str).collect())?;
        let mut by_key = BTreeMap::<String, Vec<usize>>::new();
        for (index, hand_in) in hand_ins.iter().enumerate() {
            by_key.entry(key(&hand_in.path)).or_default().push(index);
        }
        let (mut told, mut unused) = (vec![None; hand_ins.len()], Vec::new());
        for (row, path) in table.rows().zip(&paths) {
            let alike = by_key.get(&key(path)).map_or(&[][..], Vec::as_slice);
            let exact = alike.iter().find(|index| hand_ins[**index].path == *path);
            // A spreadsheet makes `12` of `012` and of `0012`, so the row of a third, `12`, need not be its own.
            let is_sure =
                alike.len() == 1 || paths.iter().filter(|other| *other == path).count() == 1;
            match (exact.filter(|_| is_sure), alike) {
                (Some(index), _) | (None, [index])
                    if row
                        .get("checksum")
                        .is_some_and(|sum| sum != checksum(&hand_ins[*index])) =>
                {
                    unused.push((row, path));
                }
                (Some(index), _) | (None, [index]) => {
                    add(&mut told[*index], row, &hand_ins[*index])?
                }
                (None, [one, other, ..]) => {
                    let (one, other) = (&hand_ins[*one].path, &hand_ins[*other].path);
                    return Err(row.error(&format!(
                        "`{path}` can be `{one}` or `{other}`; a spreadsheet may have changed it\n\
                         Format the column as text, and enter it again."
                    )));
                }
                (None, []) => match damage(path) {
                    Some(damage) => return Err(row.error(&damage)),
                    None => unused.push((row, path)),
                },
            }
        }
        if let Some((row, path)) = unused.first() {
            let more = (unused.len() > 1)
                .then(|| format!("; the same applies to {} more", unused.len() - 1));
            notes.push(format!(
                "`{path}`, in {}, is not among these submissions, or is other work now{}.",
                row.place(),
                more.unwrap_or_default()
            ));
        }
        Ok(hand_ins.into_iter().zip(told).collect())
    }

    fn recall(
        &self,
        hand_ins: Vec<HandIn>,
        notes: &mut Vec<String>,
    ) -> Result<Vec<(HandIn, Option<OwnerRow>)>> {
        let is_here = |row: &&Remembered| {
            hand_ins
                .iter()
                .any(|hand_in| match row.path.strip_prefix(&hand_in.path) {
                    Some("") => digest(hand_in) == row.digest,
                    rest => rest
                        .and_then(|rest| piece(hand_in, rest.strip_prefix('/')?))
                        .is_some_and(|piece| digest(&piece) == row.digest),
                })
        };
        let rows = self.memory.rows.iter().filter(is_here);
        let rows: BTreeMap<&str, &OwnerRow> = rows.map(|row| (&*row.path, &row.told)).collect();
        if !rows.is_empty() {
            let paths: Vec<String> = rows.keys().map(|path| format!("`{path}`")).collect();
            notes.push(format!(
                "Assigned by an earlier table: {}",
                paths.join(", ")
            ));
        }
        let tell = |hand_in: HandIn| {
            let told = rows.get(&*hand_in.path).map(|told| OwnerRow {
                place: "an earlier table".to_owned(),
                ..(*told).clone()
            });
            (hand_in, told)
        };
        let hand_ins = split(hand_ins, &rows.keys().copied().collect())?;
        Ok(hand_ins.into_iter().map(tell).collect())
    }

    /// Remembers the rows that the instructor has changed, so that a later run without the table does not undo them.
    ///
    /// # Errors
    /// I/O errors.
    pub fn remember(mut self, entries: &[Ownership], folder: &Path) -> Result<()> {
        if self.table().is_none() {
            return Ok(());
        }
        let rows = &mut self.memory.rows;
        for entry in entries.iter().filter(|entry| entry.is_settled()) {
            let path = entry.hand_in.path.clone();
            if !entry.is_changed && rows.iter().all(|row| row.path != path) {
                continue;
            }
            let digest = digest(&entry.hand_in);
            rows.retain(|row| row.path != path || row.digest != digest);
            rows.extend(entry.is_changed.then(|| Remembered {
                path,
                digest,
                told: entry.told(),
            }));
        }
        stored::store(&folder.join(FILE), FORMAT, &self.memory)
    }
}

/// Adds what a row says about a hand-in to what earlier rows have said.
fn add(told: &mut Option<OwnerRow>, row: Cells<'_>, hand_in: &HandIn) -> Result<()> {
    let told = told.get_or_insert_with(|| OwnerRow {
        place: row.place(),
        is_by_name: row
            .get("match")
            .is_some_and(|how| how.starts_with(Fit::Name.words())),
        ..OwnerRow::default()
    });
    told.students.extend(row.get("student").map(str::to_owned));
    if told.students.len() > 1 && told.students.iter().any(|student| student == NOBODY) {
        return Err(refusal(
            &told.place,
            &format!("{} says the opposite\nDelete one of them.", row.place()),
        ));
    }
    if let Some(cell) = row.get("attempt") {
        let number = key(cell).parse().map_err(|_| {
            row.error(&damage(cell).unwrap_or(format!(
                "the attempt `{cell}` is not a number\nEnter 1, 2, 3 and so on, or nothing."
            )))
        });
        told.attempt = Some(number?);
    }
    if let Some(cell) = row.get("time") {
        // A spreadsheet writes a time in its own order and without seconds. If it can mean the platform's, it does.
        let own = hand_in
            .authors
            .first()
            .and_then(|author| author.sender.time());
        let is_own = |time: &String| {
            own.is_some_and(|own| {
                own == time || (time.ends_with(":00") && own.get(..16) == time.get(..16))
            })
        };
        let time = Moment::read(cell, Round::Down);
        let has_zone = time.as_ref().is_ok_and(|time| time.offset().is_some());
        if has_zone || !time::meanings(cell, Round::Down).iter().any(is_own) {
            told.time = Some(time.map_err(|why| row.error(&why))?.to_string());
        }
    }
    Ok(())
}
