//! Recognizes each platform's export.
//!
//! Moodle and Blackboard translate their headers, so their exports are recognized by their shape.

mod blackboard;
mod brightspace;
mod canvas;
mod moodle;
mod plain;

use std::collections::HashMap;

use super::headers::Role;
use super::sheet::Sheet;
use crate::sanitize::name;
use crate::table::Row;

/// How many rows of titles may come before the header.
const TITLES: usize = 10;

/// Cells that only Canvas and Moodle write.
const EXPORTED: [&str; 3] = [
    "Points Possible",
    "Last modified (grade)",
    "Last downloaded from this course",
];

/// The sheet that these rows make.
pub fn recognize(rows: Vec<Row>) -> Result<Sheet, String> {
    let is_header = |row: &Row| {
        row.iter().any(|cell| Role::of(cell).is_some())
            && !row.iter().any(|cell| cell.contains('@'))
    };
    let filled = |row: &Row| row.iter().filter(|cell| !cell.trim().is_empty()).count();
    // Titles are shorter than the header. Otherwise, the row is a student with a name such as Sid.
    let is_below_titles = |index: &usize| {
        rows[..*index]
            .iter()
            .all(|row| filled(row) < filled(&rows[*index]))
    };
    let found = rows
        .iter()
        .take(TITLES)
        .position(is_header)
        .filter(is_below_titles);
    let first = found.unwrap_or(0);
    let below = rows.iter().skip(first + 1).cloned().collect();
    let headed = Sheet::new(rows.get(first).map_or(&[], Vec::as_slice), below);
    let mut sheet = match headed {
        Err(why) if found.is_some() => return Err(why),
        Err(_) => Sheet::new(&[], Vec::new())?,
        Ok(sheet) => sheet,
    };
    if !(canvas::gradebook(&mut sheet)
        || brightspace::gradebook(&mut sheet)
        || moodle::worksheet(&mut sheet)?
        || blackboard::gradebook(&mut sheet)
        || moodle::gradebook(&mut sheet))
    {
        // As a plain list, such an export would give a file that its platform does not import.
        let mut cells = rows.iter().take(TITLES).flatten();
        if cells.any(|cell| EXPORTED.contains(&cell.trim())) {
            return Err("it is a platform's export whose rows or columns were changed\nExport it again, and use it as it is.".to_owned());
        }
        if found.is_none() {
            sheet = plain::headless(rows)?;
        }
        plain::list(&mut sheet, found.is_some());
    }
    checked(sheet)
}

/// Rejects a sheet whose students cannot be right, and gives namesakes labels that differ.
fn checked(mut sheet: Sheet) -> Result<Sheet, String> {
    if sheet.people.is_empty() {
        return Err(
            "it lists no students\nExport the gradebook of a course that has students.".to_owned(),
        );
    }
    let mut labels: HashMap<String, usize> = HashMap::new();
    for person in &sheet.people {
        let mut texts = person.ids.iter().chain([&person.name]);
        if let Some(text) = texts.find(|text| text.contains(['\n', '\r'])) {
            return Err(format!(
                "this cell has several lines:\n  {}\nClose its quotes or remove the line break, or export the file again.",
                name(text)
            ));
        }
        *labels.entry(person.label.clone()).or_default() += 1;
    }
    for (place, person) in sheet.people.iter_mut().enumerate() {
        if labels.get(&person.label) > Some(&1) {
            let mut ids = person.account.iter().chain(&person.ids);
            let id = ids.find(|id| **id != person.label).cloned();
            person.label = format!(
                "{} ({})",
                person.label,
                id.unwrap_or((place + 1).to_string())
            );
        }
    }
    Ok(sheet)
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|digit| digit.is_ascii_digit())
}
