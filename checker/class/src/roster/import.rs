//! Fills in a column, and writes the file to import.

use std::collections::{BTreeMap, BTreeSet};

use csv::QuoteStyle;

use super::columns::Target;
use super::people::People;
use super::sheet::{Kind, Sheet};
use super::table::{Row, number};
use crate::line::{Finding, Line};
use crate::report::{booked, is_formula, table};

/// Why a student needs the instructor's attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Note {
    /// No row fits the submission.
    Unknown,
    /// Several rows fit the submission, or several submissions fit its row.
    Ambiguous,
    /// One of the column's exercises has no verdict.
    Unjudged,
    /// The platform has the student as excused, or as not assigned.
    Excused,
    Absent,
    /// The cell had another grade.
    Replaced,
}

/// What happened to a column.
#[derive(Default)]
pub struct Filled<'a> {
    pub cells: usize,
    pub notes: BTreeMap<Note, BTreeSet<&'a str>>,
}

/// Writes the grades for `target` into `rows`, and leaves every cell alone whose grade is not certain.
pub fn fill<'a>(
    sheet: &'a Sheet,
    target: &Target,
    lines: &'a [Line],
    rows: &mut [Row],
) -> Filled<'a> {
    let people = People::new(&sheet.people, sheet.platform);
    let mut filled = Filled::default();
    let mut note = |note, student| {
        filled.notes.entry(note).or_default().insert(student);
    };
    let mut own: Vec<Vec<&Line>> = vec![Vec::new(); sheet.people.len()];
    let mut doubtful = BTreeSet::new();
    for line in lines
        .iter()
        .filter(|line| target.exercises.contains(&line.exercise))
    {
        let found = people.candidates(line);
        match found.first() {
            Some(only) if found.len() == 1 => own[*only].push(line),
            _ if !is_work(&line) => {}
            Some(_) => {
                note(Note::Ambiguous, line.student.as_str());
                doubtful.extend(found);
            }
            None => note(Note::Unknown, line.student.as_str()),
        }
    }
    // Canvas and Moodle read a decimal point in every language. Blackboard gets what it wrote.
    let mut exported = sheet
        .cells(target.column.index)
        .chain([target.column.maximum.as_str()]);
    let has_commas = sheet.kind == Kind::Blackboard
        && exported.any(|cell| cell.contains(',') && number(cell).is_some());
    for (place, (person, lines)) in sheet.people.iter().zip(&own).enumerate() {
        let cell = &mut rows[person.row][target.column.index];
        let students = lines
            .iter()
            .copied()
            .filter(is_work)
            .map(|line| line.student.as_str());
        let why = match grade(target, lines) {
            Err(Note::Absent) if doubtful.contains(&place) => continue,
            Err(Note::Absent) => {
                note(Note::Absent, person.label.as_str());
                continue;
            }
            _ if doubtful.contains(&place) => Note::Ambiguous,
            Err(why) => why,
            Ok(_) if ["EX", "N/A"].contains(&cell.trim().to_uppercase().as_str()) => Note::Excused,
            Ok(grade) => {
                let is_new = number(cell).is_none_or(|old| old == grade);
                *cell = grade
                    .to_string()
                    .replace('.', if has_commas { "," } else { "." });
                filled.cells += 1;
                if is_new {
                    continue;
                }
                Note::Replaced
            }
        };
        for student in students {
            note(why, student);
        }
    }
    filled
}

fn is_work(line: &&Line) -> bool {
    line.finding != Finding::Missing
}

/// The grade for one student's lines, with at most two decimals.
fn grade(target: &Target, lines: &[&Line]) -> Result<f64, Note> {
    if !lines.iter().any(is_work) {
        return Err(Note::Absent);
    }
    let (mut points, mut possible) = (0.0, 0.0);
    for exercise in &target.exercises {
        let all = || {
            lines
                .iter()
                .copied()
                .filter(|line| line.exercise == *exercise)
        };
        if all().filter(is_work).count() > 1 {
            return Err(Note::Ambiguous);
        }
        let line = all().max_by_key(is_work).ok_or(Note::Unjudged)?;
        points += f64::from(booked(line).ok_or(Note::Unjudged)?);
        possible += f64::from(line.possible);
    }
    Ok(match target.maximum {
        // Moodle skips a grade above the maximum, so rounding must not exceed it.
        Some(maximum) if possible > 0.0 => {
            ((points * maximum * 100.0 / possible).round() / 100.0).min(maximum)
        }
        _ => points,
    })
}

/// The file to import: UTF-8 with commas, which every importer takes by default.
pub fn text(sheet: &Sheet, targets: &[Target], rows: &[Row]) -> String {
    let filled = targets.iter().map(|target| target.column.index);
    let columns: BTreeSet<usize> = sheet.kept.iter().copied().chain(filled).collect();
    // Moodle's gradebook and Blackboard match by these, so they must not change.
    let ids = sheet.people.iter().flat_map(|person| &person.ids);
    let ids: BTreeSet<&str> = ids
        .map(String::as_str)
        .filter(|id| is_plain_id(id))
        .collect();
    let as_text = |cell: &String| {
        let is_value = cell == "-" || number(cell.trim_start_matches('-')).is_some();
        match is_formula(cell) && !is_value && !ids.contains(cell.as_str()) {
            true => format!("'{cell}"),
            false => cell.clone(),
        }
    };
    let rows = [&sheet.header].into_iter().chain(rows);
    let rows = rows.map(|row| columns.iter().map(|index| as_text(&row[*index])).collect());
    match sheet.kind {
        // Canvas does not recognize the header `LastName` after a byte order mark.
        Kind::Canvas => table(rows, QuoteStyle::Necessary),
        Kind::Blackboard => format!("\u{feff}{}", table(rows, QuoteStyle::Always)),
        _ => format!("\u{feff}{}", table(rows, QuoteStyle::Necessary)),
    }
}

/// Whether an id lacks all that a formula needs to call a function or a program.
fn is_plain_id(id: &str) -> bool {
    id.chars()
        .all(|letter| letter.is_alphanumeric() || "@._+-".contains(letter))
}
