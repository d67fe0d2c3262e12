//! A table of the inputs and results of functions, shown below their failures.

use std::cell::RefCell;

use formats::diagram::Diagram;
use formats::label::shorten;

/// Only the latest rows are shown, because older ones seldom explain a failure.
const ROWS: usize = 10;
/// The maximum width of a row, in terminal columns.
const WIDTH: usize = 78;
const GAP: &str = "  ";

thread_local! {
    /// The table of the current run, if this run will be shown.
    static TABLE: RefCell<Option<Table>> = const { RefCell::new(None) };
}

#[derive(Default)]
struct Table {
    header: Vec<String>,
    /// The rows, each with how many times it occurred in succession.
    rows: Vec<(Vec<String>, usize)>,
}

/// Starts the table that learners see below a failure of [`cases()`](crate::cases()), and replaces any earlier one.
/// `columns` are the column names, such as the time, the input, the expected result and the actual one. Add rows with
/// [`row`].
///
/// ```
/// simulator::table(["time", "expected", "said"]);
/// simulator::row(|| ["5 ms".to_owned(), "Stop".to_owned(), "Retry".to_owned()]);
/// ```
pub fn table<const COLUMNS: usize>(columns: [&'static str; COLUMNS]) {
    TABLE.with_borrow_mut(|table| {
        if let Some(table) = table {
            *table = Table {
                header: columns.map(str::to_owned).into(),
                rows: Vec::new(),
            };
        }
    });
}

/// Adds a row to the [`table`]. The closure is called only in the one run that is shown.
pub fn row<const COLUMNS: usize>(cells: impl FnOnce() -> [String; COLUMNS]) {
    if TABLE.with_borrow(Option::is_none) {
        return;
    }
    let cells: Vec<String> = cells().into();
    TABLE.with_borrow_mut(|table| {
        let Some(table) = table else { return };
        match table.rows.last_mut() {
            Some((last, times)) if *last == cells => *times += 1,
            _ => table.rows.push((cells, 1)),
        }
    });
}

/// Calls `run` and returns its result, with the table that it made if the table is wanted.
pub(crate) fn with_table<T>(is_wanted: bool, run: impl FnOnce() -> T) -> (T, Diagram) {
    TABLE.set(is_wanted.then(Table::default));
    let result = run();
    let table = TABLE.take().unwrap_or_default();
    (result, table.draw())
}

impl Table {
    fn draw(self) -> Diagram {
        let left_out = self.rows.len().saturating_sub(ROWS);
        let rows = self
            .rows
            .into_iter()
            .skip(left_out)
            .map(|(mut cells, times)| {
                if let (2.., Some(last)) = (times, cells.last_mut()) {
                    last.push_str(&format!("  (×{times})"));
                }
                cells
            });
        let rows: Vec<Vec<String>> = [self.header].into_iter().chain(rows).collect();
        if rows.len() == 1 {
            return Diagram::default();
        }
        let width = |column: usize| {
            let cells = rows.iter().filter_map(|row| row.get(column));
            cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
        };
        let line = |row: &Vec<String>| {
            let cells = row
                .iter()
                .enumerate()
                .map(|(column, cell)| format!("{cell:<width$}", width = width(column)));
            shorten(cells.collect::<Vec<_>>().join(GAP).trim_end(), WIDTH)
        };
        let mut lines: Vec<String> = rows.iter().map(line).collect();
        if left_out > 0 {
            lines.insert(1, format!("⋮ ({left_out} earlier rows not shown)"));
        }
        Diagram {
            lines,
            rows: rows.len() - 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_to(last: u32) {
        table(["number", "half"]);
        (1..=last).for_each(|number| row(|| [number, number / 2].map(|number| number.to_string())));
    }

    #[test]
    fn the_latest_rows_stand_below_their_names() {
        let twice = || [3, 12].map(count_to);
        let Diagram { lines: table, rows } = with_table(true, twice).1;
        assert_eq!(rows, 10);
        assert_eq!(
            table[..3],
            ["number  half", "⋮ (2 earlier rows not shown)", "3       1"]
        );
        assert_eq!((table.len(), table[11].as_str()), (12, "12      6"));
    }

    #[test]
    fn what_is_the_same_again_is_one_row() {
        let same = || {
            table(["said"]);
            (0..3).for_each(|_| row(|| ["no".to_owned()]));
        };
        assert_eq!(with_table(true, same).1.lines, ["said", "no  (×3)"]);
    }

    #[test]
    fn nothing_is_noted_where_nobody_reads_it() {
        let unwanted = || row(|| -> [String; 1] { panic!("nobody asked") });
        assert!(with_table(false, unwanted).1.lines.is_empty());
    }
}
