//! `rename` and `remove`: the name of an exercise or a chapter changes, or goes, everywhere at once.
//!
//! [`names`] finds out what is meant, and [`change`] which folders and pages are named after it. [`plan()`] finds what
//! names them, in every text of the course (`references`) and in files with an order (`course_file`, `summary`, `lock`).
//! Only then does [`carry_out()`] change anything, as a whole or not at all.

mod carry_out;
pub mod change;
mod course_file;
mod cut;
pub(crate) mod edits;
mod lock;
pub mod names;
mod order;
mod plan;
mod progress;
mod references;
mod routes;
mod summary;
mod toml_text;

pub use carry_out::{carry_out, recover};
pub use plan::{PROGRESS, Plan, plan};
pub use references::Kind;
pub use summary::end_of_chapter;
