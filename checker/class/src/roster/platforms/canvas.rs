//! Canvas's gradebook.

use super::is_digits;
use crate::identity::folded;
use crate::roster::headers::Role;
use crate::roster::sheet::{Column, Kind, Sheet};
use crate::sender::Platform;
use crate::table::Row;

/// `Student, ID, …, Section, Lab 1 (501), …`, and a row `Points Possible`. Canvas does not translate these.
pub fn gradebook(sheet: &mut Sheet) -> bool {
    let (id, fixed): (usize, &[Role]) =
        match (sheet.position("Student"), sheet.position("LastName")) {
            (Some(0), _) => (1, &[Role::Name]),
            (_, Some(0)) => (2, &[Role::Last, Role::First]),
            _ => return false,
        };
    let Some(section) = sheet.position("Section").filter(|section| *section > id) else {
        return false;
    };
    let is_possible = |row: &&Row| row[id].trim().is_empty() && folded(&row[0]) == "pointspossible";
    let possible = sheet.rows.iter().find(is_possible);
    let column = |(index, header): (usize, &String)| {
        let (title, id) = header.strip_suffix(')')?.rsplit_once('(')?;
        let maximum = possible.map_or("", |row| row[index].trim());
        // Totals are "(read only)", in some language, and a grading period's name can look like an id.
        (is_digits(id) && !maximum.starts_with('(')).then(|| Column {
            index,
            title: title.trim().to_owned(),
            maximum: maximum.to_owned(),
        })
    };
    let columns: Vec<Column> = sheet
        .header
        .iter()
        .enumerate()
        .skip(section + 1)
        .filter_map(column)
        .collect();
    if sheet.position("ID") != Some(id) || (possible.is_none() && columns.is_empty()) {
        return false;
    }
    sheet.kind = Kind::Canvas;
    sheet.platform = Some(Platform::Canvas);
    sheet.columns = columns;
    sheet.kept = (0..=section).collect();
    let mut roles = sheet.roles(section, fixed);
    roles[id] = None;
    sheet.enroll(&roles);
    sheet.people.retain_mut(|person| {
        let row = &sheet.rows[person.row];
        let number = row[id].trim();
        // As in the names of Canvas's downloads.
        let sortable = row[..id].concat().to_lowercase();
        let sortable: String = sortable
            .chars()
            .filter(|letter| letter.is_alphanumeric())
            .collect();
        person.label = format!("{sortable}_{number}");
        person.account = Some(number.to_owned());
        // The test student is the instructor's preview of the course.
        !number.is_empty() && sortable != "studenttest"
    });
    true
}
