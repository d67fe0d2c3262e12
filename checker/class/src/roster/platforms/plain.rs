//! Any other list of students, including the rosters of GitHub Classroom and Classroom 50.

use crate::roster::headers::Role;
use crate::roster::sheet::{Column, Sheet};
use crate::sender::Platform;
use crate::table::Row;

/// A list without a header that we know gets one.
pub fn headless(rows: Vec<Row>) -> Result<Sheet, String> {
    let mut header = vec![String::new(); rows.iter().map(Vec::len).max().unwrap_or(0)];
    if let Some(first) = header.first_mut() {
        *first = "student".to_owned();
    }
    Sheet::new(&header, rows)
}

/// Without a header, any cell can identify a student.
pub fn list(sheet: &mut Sheet, has_header: bool) {
    let width = sheet.header.len();
    let mut roles = sheet.roles(width, &[]);
    if !has_header {
        let is_word =
            |cell: &str| !cell.contains(|letter: char| letter == '@' || letter.is_ascii_digit());
        roles = vec![Some(Role::Id); width];
        if width >= 2 && sheet.cells(0).chain(sheet.cells(1)).all(is_word) {
            roles[..2].copy_from_slice(&[Some(Role::First), Some(Role::Last)]);
        }
    }
    let free = (0..width).filter(|index| roles[*index].is_none());
    let column = |index: usize| Column {
        index,
        title: sheet.header[index].clone(),
        maximum: String::new(),
    };
    sheet.columns = free.map(column).collect();
    sheet.enroll(&roles);
    let logins = sheet.position("github_id").and(sheet.position("username"));
    if let Some(logins) = sheet.position("github_username").or(logins) {
        sheet.platform = Some(Platform::Classroom);
        sheet.name_accounts(logins);
    }
}
