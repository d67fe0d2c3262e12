//! Collects the rows of a table, of which a suite can add millions.

use std::collections::VecDeque;
use std::ops::Range;

use formats::table::{FIRST_ROWS, LAST_ROWS, Row, Table};

/// After this many rows with the same cells, the others become one row, even if the expected state changes.
const SERIES: u64 = 10;

/// A row, and the number of the first row that it stands for. Numbers start at 1, and go on in the run's next table.
struct Numbered {
    first: u64,
    row: Row,
}

#[derive(Default)]
pub(super) struct Rows {
    /// Whether the suite shows a state of the learner's.
    pub has_states: bool,
    columns: Vec<String>,
    kept: VecDeque<Numbered>,
    /// The latest row, whose expected state may still change.
    open: Option<Row>,
    added: u64,
    /// How many rows in succession had the cells of the last one that is kept.
    series: u64,
    unrecorded: u64,
}

impl Rows {
    pub fn restart(&mut self, columns: &[&str]) {
        *self = Rows {
            columns: columns.iter().map(|name| (*name).to_owned()).collect(),
            added: self.added,
            ..Rows::default()
        };
    }

    pub fn push(&mut self, cells: Vec<String>) {
        self.close();
        self.added += 1;

        // A row may have more cells than the table has titles.
        if self.columns.len() < cells.len() {
            self.columns.resize(cells.len(), String::new());
        }
        self.open = Some(Row {
            cells,
            times: 1,
            ..Row::default()
        });
    }

    pub fn expect(&mut self, state: String) {
        if let Some(row) = &mut self.open {
            row.expected_state = Some(state);
        }
    }

    fn close(&mut self) {
        let Some(row) = self.open.take() else { return };
        match self.kept.back_mut().map(|last| &mut last.row) {
            Some(last) if last.cells == row.cells => {
                self.series += 1;
                if last.expected_state == row.expected_state || self.series > SERIES {
                    last.times += 1;
                    last.expected_state = row.expected_state;
                    return;
                }
            }
            _ => self.series = 1,
        }

        self.kept.push_back(Numbered {
            first: self.added,
            row,
        });
        if self.kept.len() > FIRST_ROWS + LAST_ROWS {
            self.kept.remove(FIRST_ROWS);
            self.unrecorded += 1;
        }
    }

    /// Returns the table, and the numbers that each of its rows stands for.
    pub fn finish(mut self) -> (Table, Vec<Range<u64>>) {
        self.close();
        if self.unrecorded > 0 {
            self.kept[FIRST_ROWS].row.unrecorded = Some(self.unrecorded);
        }

        let split = |Numbered { first, row }| (first..first + row.times, row);
        let (numbers, rows) = self.kept.into_iter().map(split).unzip();
        let table = Table {
            columns: self.columns,
            rows,
            ..Table::default()
        };
        (table, numbers)
    }
}
