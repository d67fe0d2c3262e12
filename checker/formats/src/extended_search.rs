//! How a checker asks for the *extended search* of a standard scenario.
//!
//! A scenario first makes only its own runs, as under `cargo test`. If they pass, it says how many
//! *parts* its extended search has. Each part is run by a process of its own, and depends on no
//! other. The verdict is that of the failing part with the lowest number.

use serde::{Deserialize, Serialize};

/// If set to a number from 1 on, a scenario makes only the runs of that part.
pub const PART_VARIABLE: &str = "FAULTLINE_PART";

/// No extended search has more parts than this.
pub const MOST_PARTS: u64 = 200;

/// What a standard scenario has not tried in the runs that have just passed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SearchNote {
    /// The number of parts that follow. A part itself has none.
    pub parts: u64,
    /// The declared cluster sizes that no run had.
    pub unused_sizes: Vec<usize>,
    /// The names of the declared faults that no run had, such as `pauses`.
    pub unused_faults: Vec<String>,
}
