//! A table of the inputs and results of functions, shown below their failures.
//!
//! The run that a story tells collects the `rows`. If it has failed, it is repeated to read the learner's `states` at those
//! rows, so that no verdict depends on what a `Debug` implementation does.

mod abridge;
mod rows;
mod states;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::fmt::Debug;

use formats::label::{compact, shorten};
use formats::table::{LONGEST, Room, StateChange, Table, Unreadable};

use crate::basics::panics::{Caught, catch};
use crate::basics::{marks, pulse};
use crate::diagram::Diagram;
use rows::Rows;
use states::States;

thread_local! {
    /// The rows of the current run, if this run will be shown.
    static ROWS: RefCell<Option<Rows>> = const { RefCell::new(None) };
    /// The states of the current run, if it is the repetition.
    static STATES: RefCell<Option<States>> = const { RefCell::new(None) };
}

/// Starts the table that learners see below a failure of [`cases()`](crate::cases()), and replaces any earlier one.
/// `columns` are the column names, such as the time, the input, the expected result and the actual one. Add rows with
/// [`row`].
///
/// ```
/// simulator::table(["time", "expected", "actual"]);
/// simulator::row(|| ["5 ms".to_owned(), "Stop".to_owned(), "Retry".to_owned()]);
/// ```
pub fn table<const COLUMNS: usize>(columns: [&'static str; COLUMNS]) {
    with_rows(|rows| rows.restart(&columns));
    with_states(States::restart);
}

/// Adds a row to the [`table`]. The closure is called only in the one run that is shown.
pub fn row<const COLUMNS: usize>(cells: impl FnOnce() -> [String; COLUMNS]) {
    if ROWS.with_borrow(Option::is_some) {
        let cells = cells().into_iter().map(cell).collect();
        with_rows(|rows| rows.push(cells));
    }
    with_states(States::next_row);
}

/// Describes the state of the suite's own model after the latest [`row`], for the column "expected state". The closure is
/// called only in the one run that is shown.
pub fn expected_state(describe: impl FnOnce() -> String) {
    if ROWS.with_borrow(Option::is_some) {
        let state = cell(describe());
        with_rows(|rows| rows.expect(state));
    }
}

/// Shows in the latest [`row`] how a value of the learner's has changed, by comparing its `Debug` texts. Use it once before
/// the value first changes, and then after every row. If there are several values, give each a name.
///
/// The arguments are evaluated only after a failure. If the type does not implement `Debug`, the table says so.
///
/// ```
/// use simulator::{actual_state, expected_state, row, table};
///
/// let mut queue = Vec::new();
/// table(["what happens"]);
/// actual_state!(queue);
///
/// queue.push(7);
/// row(|| ["7 arrives".to_owned()]);
/// expected_state(|| "1 waiting".to_owned());
/// actual_state!(queue);
/// ```
#[macro_export]
macro_rules! actual_state {
    (@named $name:expr, $value:expr) => {
        if $crate::state_probe::is_wanted() {
            #[allow(unused_imports)]
            use $crate::state_probe::{WithDebug as _, WithoutDebug as _};
            $crate::state_probe::note($name, (&$crate::state_probe::Probe(&$value)).debug());
        }
    };
    ($value:expr) => {
        $crate::actual_state!(@named None, $value)
    };
    ($name:expr, $value:expr) => {
        $crate::actual_state!(@named Some($name.to_string()), $value)
    };
}

/// What [`actual_state!`] expands to. A method call prefers [`WithDebug`](state_probe::WithDebug), which needs one `&` fewer.
pub mod state_probe {
    use super::*;

    /// A value whose type may lack `Debug`.
    pub struct Probe<'v, T>(pub &'v T);

    /// Applies to a type with `Debug`.
    pub trait WithDebug {
        /// Returns the value.
        fn debug(&self) -> Option<&dyn Debug>;
    }

    impl<T: Debug> WithDebug for Probe<'_, T> {
        fn debug(&self) -> Option<&dyn Debug> {
            Some(self.0)
        }
    }

    /// Applies to any other type.
    pub trait WithoutDebug {
        /// Returns `None`.
        fn debug(&self) -> Option<&dyn Debug> {
            None
        }
    }

    impl<T> WithoutDebug for &Probe<'_, T> {}

    /// Returns whether the state after the latest row is needed.
    pub fn is_wanted() -> bool {
        with_rows(|rows| rows.has_states = true);
        STATES.with_borrow(|states| states.as_ref().is_some_and(States::is_wanted))
    }

    /// Reads that state.
    pub fn note(name: Option<String>, value: Option<&dyn Debug>) {
        let text = value.ok_or(Unreadable::NoDebug).and_then(states::read);
        with_states(|states| states.note(name, text));
    }
}

fn with_rows(change: impl FnOnce(&mut Rows)) {
    ROWS.with_borrow_mut(|rows| rows.as_mut().map(change));
}

fn with_states(change: impl FnOnce(&mut States)) {
    STATES.with_borrow_mut(|states| states.as_mut().map(change));
}

/// Makes a text one line of limited length.
fn cell(text: String) -> String {
    if text.len() <= LONGEST && !text.contains(char::is_control) {
        return text;
    }
    shorten(&text.replace(char::is_control, " "), LONGEST)
}

/// Runs a check. If it fails and a table is wanted, also returns the table that it made.
pub(crate) fn with_table(is_wanted: bool, check: &dyn Fn()) -> (Result<(), Caught>, Option<Table>) {
    ROWS.set(is_wanted.then(Rows::default));
    let result = catch(check);
    let (Some(rows), Err(failure)) = (ROWS.take(), &result) else {
        return (result, None);
    };

    let has_states = rows.has_states;
    let (mut table, numbers) = rows.finish();
    if table.rows.is_empty() {
        return (result, None);
    }

    if has_states {
        // What the code prints has been kept once.
        marks::mark(&"-");
        pulse::now();
        STATES.set(Some(States::of_rows(numbers)));
        let place = |caught: &Caught| (caught.place.file.clone(), caught.place.line);
        let is_same_failure = catch(check).is_err_and(|again| place(&again) == place(failure));
        let states = STATES.take().filter(|_| is_same_failure);
        match states.map_or(Err(Unreadable::ChangesTheRun), States::finish) {
            Ok(changes) => {
                let rows = table.rows.iter_mut().zip(changes);
                rows.for_each(|(row, changes)| row.changes = changes);
            }
            Err(reason) => table.unreadable = Some(reason),
        }
    }
    (result, Some(table))
}

/// Draws a table for plain `cargo test`. It has each new state whole, because only the checker compares fields.
pub(crate) fn draw(table: &Table) -> Diagram {
    const STATE: usize = 120;
    let new_state = |change: &StateChange| {
        let type_name = change.after.split(' ').next().unwrap_or_default();
        let state = shorten(&compact(&change.after, type_name), STATE);
        match &change.name {
            Some(name) => format!("{name}: {state}"),
            None => state,
        }
    };
    // The report indents each line by four columns.
    let room = Room {
        width: 76,
        ..Room::REPORT
    };
    table.draw(room, &|changes| {
        Vec::from_iter(changes.iter().map(new_state)).join("; ")
    })
}
