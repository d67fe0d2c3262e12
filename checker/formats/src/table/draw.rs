//! Sets a table in lines. A long cell is wrapped, and rows that do not fit are counted where they were.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::{FIRST_ROWS, LAST_ROWS, Row, StateChange, Table, Unreadable};
use crate::diagram::Diagram;
use crate::label::shorten;
use crate::order::OrderBy;
use crate::plural::count;

const GAP: &str = "  ";
const ACTUAL: &str = "actual state";
/// With fewer columns than this left for them, long changes go below their row.
const BESIDE: usize = 34;
/// This many rows at the end lead up to the failure, even if they are part of a series.
const RECENT: usize = 6;

/// The most columns, lines and rows of a drawing.
#[derive(Clone, Copy, Debug)]
pub struct Room {
    pub width: usize,
    pub lines: usize,
    pub rows: usize,
}

impl Room {
    /// That of a report, beside its indentation.
    pub const REPORT: Room = Room {
        width: 78,
        lines: 45,
        rows: 20,
    };
    /// That of `replay --all`.
    pub const ALL: Room = Room {
        width: 78,
        lines: usize::MAX,
        rows: usize::MAX,
    };
}

impl Table {
    /// Draws the last row, and as many others as fit. `describe` puts the changes of a row into words.
    pub fn draw(&self, room: Room, describe: &dyn Fn(&[StateChange]) -> String) -> Diagram {
        let changes = Vec::from_iter(self.rows.iter().map(|row| describe(&row.changes)));
        let (header, blocks) = self.blocks(&changes, room.width);
        let lines_of = |shown: &BTreeSet<usize>| {
            let (mut lines, mut next) = (header.clone(), 0);
            for &index in shown {
                lines.extend(omission(&self.rows[next..=index]));
                lines.extend_from_slice(&blocks[index]);
                next = index + 1;
            }
            lines
        };

        let mut shown = BTreeSet::from_iter(0..blocks.len());
        if shown.len() > room.rows || lines_of(&shown).len() > room.lines {
            shown = BTreeSet::from_iter(shown.pop_last());
            for index in self.most_telling_first(&changes) {
                shown.insert(index);
                if shown.len() > room.rows || lines_of(&shown).len() > room.lines {
                    shown.remove(&index);
                    break;
                }
            }
        }

        let mut lines = lines_of(&shown);
        if lines.len() > room.lines {
            // Not even the last row fits, so it takes the place of the mark above it.
            lines = [&header[..], blocks.last().map_or(&[], |last| last)].concat();
            if lines.len() > room.lines {
                lines.truncate(room.lines);
                lines
                    .last_mut()
                    .into_iter()
                    .for_each(|last| *last = shorten(&format!("{last} …"), room.width));
            }
        }

        let remarks = self.unreadable.map(remark).into_iter();
        let remarks = remarks.flat_map(|text| wrapped(&text, room.width));
        lines.extend(remarks.take(room.lines - lines.len()));
        Diagram {
            lines,
            rows: shown.len(),
        }
    }

    /// Returns the lines of the header, and those of each row.
    fn blocks(&self, changes: &[String], width: usize) -> (Vec<String>, Vec<Vec<String>>) {
        let mut header = self.columns.clone();
        if self.rows.iter().any(|row| row.expected_state.is_some()) {
            header.push("expected state".to_owned());
        }
        let mut rows = Vec::from_iter(self.rows.iter().map(|row| self.cells(row)));
        let mut widths = widths(&header, &rows, width);

        let left = width.saturating_sub(widths.iter().map(|it| it + GAP.len()).sum());
        let longest = changes
            .iter()
            .map(|text| text.chars().count())
            .max()
            .unwrap_or(0);
        let is_beside = longest > 0 && left >= longest.clamp(ACTUAL.len(), BESIDE);
        if is_beside {
            for (cells, text) in rows.iter_mut().zip(changes) {
                cells.resize(header.len(), String::new());
                cells.push(text.clone());
            }
            header.push(ACTUAL.to_owned());
            widths.push(left);
        }

        let label = format!("{GAP}{ACTUAL}:");
        let below = [label.len(), width.saturating_sub(label.len() + GAP.len())];
        let blocks = rows.iter().zip(changes).map(|(cells, text)| {
            let mut lines = set(cells, &widths);
            if !is_beside && !text.is_empty() {
                lines.extend(set(&[label.clone(), text.clone()], &below));
            }
            lines
        });
        (set(&header, &widths), blocks.collect())
    }

    fn cells(&self, row: &Row) -> Vec<String> {
        let mut cells = row.cells.clone();
        cells.resize(self.columns.len(), String::new());
        if let (2.., Some(last)) = (row.times, cells.iter_mut().rfind(|cell| !cell.is_empty())) {
            *last += &format!(" (×{})", row.times);
        }
        cells.extend(row.expected_state.clone());
        cells
    }

    /// Orders the rows before the last. Those in which a state changes come first, of those the ones that are unlike any
    /// other, and then the latest. A long table omits the middle of a series in which only numbers differ.
    fn most_telling_first(&self, changes: &[String]) -> Vec<usize> {
        let shapes = Vec::from_iter(self.rows.iter().zip(changes).map(|(row, changes)| {
            let texts = row.cells.iter().chain(&row.expected_state).chain([changes]);
            String::from_iter(texts.flat_map(|text| text.matches(char::is_alphabetic)))
        }));
        let is_unique =
            |index: usize| shapes.iter().filter(|it| **it == shapes[index]).count() == 1;
        let is_in_series = |index: usize| {
            index > 0 && shapes[index - 1] == shapes[index] && shapes[index] == shapes[index + 1]
        };
        let is_change = |index: usize| {
            let before = self.rows[..index]
                .last()
                .and_then(|row| row.expected_state.as_ref());
            !changes[index].is_empty() || before != self.rows[index].expected_state.as_ref()
        };

        let all = self.rows.len();
        let mut order = Vec::from_iter(0..all.saturating_sub(1));
        order.retain(|index| {
            all <= Room::REPORT.rows || index + RECENT >= all || !is_in_series(*index)
        });
        order.order_by_key(|index| Reverse((is_change(*index), is_unique(*index), *index)));
        order
    }
}

/// Returns the mark for all that comes before the last of these rows, if anything does.
fn omission(rows: &[Row]) -> Option<String> {
    let unrecorded = rows.iter().filter_map(|row| row.unrecorded);
    let hidden = rows.len() as u64 - 1;
    match (hidden, unrecorded.fold(hidden, u64::saturating_add)) {
        (_, 0) => None,
        (0, all) => Some(format!(
            "⋮ ({} not recorded: a table keeps the first {FIRST_ROWS} and the last {LAST_ROWS})",
            count(all, "row")
        )),
        (_, all) => Some(format!("⋮ ({} not shown)", count(all, "row"))),
    }
}

fn remark(unreadable: Unreadable) -> String {
    let reason = match unreadable {
        Unreadable::NoDebug => "its type does not implement `Debug`",
        Unreadable::Panics => "its `Debug` panics",
        Unreadable::TooLarge => "its `Debug` text is too long",
        Unreadable::ChangesTheRun => "the run ends differently when its `Debug` is called",
    };
    format!("The {ACTUAL} is not shown, because {reason}.")
}

/// Narrows the widest columns until all fit.
fn widths(header: &[String], rows: &[Vec<String>], width: usize) -> Vec<usize> {
    let mut widths = Vec::from_iter(header.iter().enumerate().map(|(column, title)| {
        let cells = rows.iter().filter_map(|cells| cells.get(column));
        cells
            .chain([title])
            .fold(0, |most, cell| cell.chars().count().clamp(most, width))
    }));

    let room = width.saturating_sub(GAP.len() * widths.len().saturating_sub(1));
    for _ in room..widths.iter().sum() {
        widths
            .iter_mut()
            .max()
            .into_iter()
            .for_each(|widest| *widest -= 1);
    }
    widths
}

/// Sets the cells of one row side by side.
fn set(cells: &[String], widths: &[usize]) -> Vec<String> {
    let cells = Vec::from_iter(
        cells
            .iter()
            .zip(widths)
            .map(|(it, width)| wrapped(it, *width)),
    );
    let line = |line: usize| {
        let pieces = cells.iter().zip(widths).map(|(lines, width)| {
            format!("{:width$}{GAP}", lines.get(line).map_or("", String::as_str))
        });
        String::from_iter(pieces).trim_end().to_owned()
    };
    (0..cells.iter().map(Vec::len).max().unwrap_or(0))
        .map(line)
        .collect()
}

/// Breaks a text at spaces, and inside a word only if that is longer than a line.
fn wrapped(mut text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    while let Some((end, letter)) = text.char_indices().nth(width.max(1)) {
        let space = text[..end + letter.len_utf8()]
            .rfind(' ')
            .filter(|at| *at > 0);
        let (line, rest) = text.split_at(space.unwrap_or(end));
        lines.push(line.to_owned());
        text = rest.trim_start();
    }
    lines.push(text.to_owned());
    lines
}
