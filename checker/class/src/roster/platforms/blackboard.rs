//! Blackboard's Grade Center.

use super::is_digits;
use crate::roster::headers::Role;
use crate::roster::sheet::{Column, Kind, Sheet};
use crate::sender::Platform;

/// `Last Name, First Name, Username, …, Lab 1 [Total Pts: 20 Score] |501, …`.
pub fn gradebook(sheet: &mut Sheet) -> bool {
    let column = |(index, header): (usize, &String)| {
        let (title, _) = header.rsplit_once('|').filter(|(_, id)| is_digits(id))?;
        let (title, note) = title.rsplit_once('[').unwrap_or((title, ""));
        let note = note.split_once(':').map_or("", |(_, note)| note);
        let maximum = note.split([' ', ']']).find(|word| !word.is_empty());
        Some(Column {
            index,
            title: title.trim().to_owned(),
            maximum: maximum.unwrap_or_default().to_owned(),
        })
    };
    let mut columns: Vec<Column> = sheet.header.iter().enumerate().filter_map(column).collect();
    let Some(width) = columns.first().map(|column| column.index) else {
        return false;
    };
    // Calculated columns are worth "up to" some points, and the others here do not show points.
    let others = [
        "up to ",
        " Percentage]",
        " Letter]",
        " Text]",
        "/Incomplete]",
    ];
    columns.retain(|column| {
        let note = &sheet.header[column.index][column.title.len()..];
        !others.iter().any(|other| note.contains(other))
    });
    sheet.kind = Kind::Blackboard;
    sheet.platform = Some(Platform::Blackboard);
    sheet.columns = columns;
    sheet.kept = (0..width).collect();
    let is_whole = width >= 3 && sheet.position("Username").is_none();
    let fixed: &[Role] = if is_whole {
        &[Role::Last, Role::First, Role::Id]
    } else {
        &[]
    };
    sheet.enroll(&sheet.roles(width, fixed));
    sheet.name_accounts(sheet.position("Username").unwrap_or(2));
    true
}
