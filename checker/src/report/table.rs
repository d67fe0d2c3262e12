//! The table of a function.

use formats::label::shorten;
use formats::table::{Room, Table};

use super::Detail;
use super::story_parts::INDENT;

/// The table in a report, above what the code has printed.
pub(super) fn in_report(table: &Table, detail: Detail) -> Vec<String> {
    let room = match detail {
        Detail::All => Room::ALL,
        Detail::Rows | Detail::Diagram => Room::REPORT,
    };
    let mut lines = indented(table, room);
    lines.extend(printed(table, room.width));
    lines
}

/// The same in a part of a screen. What the code has printed last gets up to a third of it.
pub(super) fn on_screen(table: &Table, width: usize, height: usize) -> Vec<String> {
    let width = width.saturating_sub(INDENT.len());
    let mut printed = printed(table, width);
    printed.drain(..printed.len().saturating_sub(height / 3));

    let lines = height - printed.len();
    [
        indented(
            table,
            Room {
                width,
                lines,
                ..Room::REPORT
            },
        ),
        printed,
    ]
    .concat()
}

fn printed(table: &Table, width: usize) -> Vec<String> {
    let line = |line: &String| format!("{INDENT}{}", shorten(line, width));
    table.printed.iter().map(line).collect()
}

fn indented(table: &Table, room: Room) -> Vec<String> {
    let lines = story::table::lines(table, room).into_iter();
    lines
        .map(|line| format!("{INDENT}{line}").trim_end().to_owned())
        .collect()
}
