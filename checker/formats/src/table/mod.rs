//! The table of a scenario for functions: one row for each thing that the suite did.

mod draw;

use serde::{Deserialize, Serialize};

pub use draw::Room;

/// A table records this many of its first rows, and [`LAST_ROWS`] of its last.
pub const FIRST_ROWS: usize = 100;
/// See [`FIRST_ROWS`].
pub const LAST_ROWS: usize = 200;
/// The maximum length of a cell or a state, in characters.
pub const LONGEST: usize = 2_000;
/// The most columns or printed lines that a class report accepts.
const LIST: usize = 16;

/// The rows that a suite has added with `simulator::row`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Table {
    pub columns: Vec<String>,
    pub rows: Vec<Row>,
    /// Why no row has changes, although the suite asked for them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreadable: Option<Unreadable>,
    /// The last lines that the code printed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub printed: Vec<String>,
}

/// One row, or several in succession that have the same cells.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Row {
    pub cells: Vec<String>,
    /// How many rows this stands for.
    pub times: u64,
    /// The state of the suite's model afterward.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expected_state: Option<String>,
    /// The values of the learner's that have changed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<StateChange>,
    /// How many rows right before this one were not recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unrecorded: Option<u64>,
}

/// Two `Debug` texts of one value. Large ones have `_` for parts that are the same in both.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StateChange {
    /// The name of the value, if the suite has several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub before: String,
    pub after: String,
}

/// Why the learner's state could not be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unreadable {
    NoDebug,
    Panics,
    TooLarge,
    /// The run ended differently when it was repeated to read the state.
    ChangesTheRun,
}

impl Table {
    /// Whether a class report can draw this. A record can be forged.
    pub fn fits(&self) -> bool {
        let fits = |text: &String| text.chars().count() <= LONGEST;
        let list_fits = |texts: &[String]| texts.len() <= LIST && texts.iter().all(fits);
        let change_fits =
            |it: &StateChange| it.name.iter().chain([&it.before, &it.after]).all(fits);
        let row_fits = |row: &Row| {
            list_fits(&row.cells)
                && row.expected_state.iter().all(fits)
                && row.changes.iter().all(change_fits)
        };

        let changes: usize = self.rows.iter().map(|row| row.changes.len()).sum();
        self.rows.len() <= FIRST_ROWS + LAST_ROWS
            && changes <= 2 * (FIRST_ROWS + LAST_ROWS)
            && list_fits(&self.columns)
            && list_fits(&self.printed)
            && self.rows.iter().all(row_fits)
    }
}
