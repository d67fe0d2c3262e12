//! Moodle's offline grading worksheet, and its gradebook.

use super::is_digits;
use crate::identity::folded;
use crate::roster::headers::Role;
use crate::roster::sheet::{Column, Kind, Sheet};
use crate::sender::Platform;
use crate::table::number;
use crate::time::{self, Round};

/// `Identifier, Full name, …, Grade, Maximum grade, …, Last modified (submission), …, Last modified (grade), …`.
pub fn worksheet(sheet: &mut Sheet) -> Result<bool, String> {
    let participant = |cell: &str| {
        let prefix = cell.trim_end_matches(|letter: char| letter.is_ascii_digit());
        (prefix.to_owned(), cell[prefix.len()..].to_owned())
    };
    let Some((prefix, _)) = sheet.cells(0).next().map(participant) else {
        return Ok(false);
    };
    let is_date = |cell: &str| cell == "-" || cell.matches(char::is_numeric).count() >= 6;
    let dates: Vec<usize> = (4..sheet.header.len())
        .filter(|index| {
            let header = &sheet.header[*index];
            let is_qualified = header.ends_with([')', '）']) && sheet.cells(*index).all(is_date);
            is_qualified || folded(header).starts_with("lastmodified")
        })
        .collect();
    let are_participants = sheet
        .cells(0)
        .map(participant)
        .all(|(own, number)| own == prefix && !number.is_empty());
    let (Some(&submitted), Some(&graded)) = (dates.first(), dates.last()) else {
        return Ok(false);
    };
    if !are_participants || !prefix.contains(char::is_alphabetic) {
        return Ok(false);
    }
    let is_maximum = |index: &usize| {
        let first = sheet.cells(*index).next().and_then(number);
        first.is_some()
            && sheet.cells(*index).all(|cell| number(cell) == first)
            && sheet
                .cells(index - 1)
                .all(|cell| cell.is_empty() || number(cell).is_some())
    };
    let named = sheet.position("Maximum grade").filter(|index| *index >= 3);
    let Some(maximum) = named.or_else(|| (3..submitted).rfind(is_maximum)) else {
        return Err("this Moodle worksheet has no maximum grade\nSet the assignment's grade type to \"Point\", and download the worksheet again.".to_owned());
    };
    let grade = maximum - 1;
    let exported = sheet.cells(maximum).next().map(str::to_owned);
    sheet.kind = Kind::Worksheet;
    sheet.platform = Some(Platform::Moodle);
    sheet.columns = vec![Column {
        index: grade,
        title: sheet.header[grade].clone(),
        maximum: exported.unwrap_or_default(),
    }];
    // The students' online text lies between the dates, and the feedback comments follow them.
    sheet.kept = (0..=submitted).chain([graded]).collect();
    // With anonymous submissions, the status follows the identifier.
    let is_anonymous = grade == 2 || sheet.position("Status") == Some(1);
    let mut roles = sheet.roles(grade, &[Role::Id, Role::Name]);
    roles.truncate(if is_anonymous { 1 } else { grade });
    sheet.enroll(&roles);
    let group = sheet.position("Group");
    for person in &mut sheet.people {
        let row = &sheet.rows[person.row];
        person.group = group.map(|group| row[group].trim().to_owned());
        let time = time::read(&row[submitted], Round::Down).ok();
        person.time = time.filter(|_| submitted != graded);
        person.account = Some(participant(row[0].trim()).1);
    }
    Ok(true)
}

/// `First name, Last name, …, Assignment: Lab 1 (Real), …, Last downloaded from this course`.
pub fn gradebook(sheet: &mut Sheet) -> bool {
    let is_time = |cell: &str| cell.len() == 10 && is_digits(cell);
    let last = sheet.header.len().saturating_sub(1);
    let exported = sheet.position("Last downloaded from this course");
    let exported = exported.or_else(|| sheet.cells(last).all(is_time).then_some(last));
    if exported.is_none()
        && !sheet
            .header
            .iter()
            .any(|header| header.ends_with(" (Real)"))
    {
        return false;
    }
    let column = |(index, header): (usize, &String)| {
        let (title, _) = header.strip_suffix(')')?.rsplit_once(" (")?;
        Some(Column {
            index,
            title: title.to_owned(),
            maximum: String::new(),
        })
    };
    let mut columns: Vec<Column> = sheet
        .header
        .iter()
        .enumerate()
        .skip(2)
        .filter_map(column)
        .collect();
    let Some(width) = columns.first().map(|column| column.index) else {
        return false;
    };
    let others = ["(Percentage)", "(Letter)", "(Feedback)"];
    columns.retain(|column| {
        !others
            .iter()
            .any(|other| sheet.header[column.index].ends_with(other))
    });
    sheet.kind = Kind::Moodle;
    sheet.columns = columns;
    // By the time of the export, Moodle refuses to overwrite a grade that has changed since.
    sheet.kept = (0..width).chain(exported).collect();
    let fixed: &[Role] = if Role::of(&sheet.header[0]).is_none() {
        &[Role::First, Role::Last]
    } else {
        &[]
    };
    sheet.enroll(&sheet.roles(width, fixed));
    true
}
