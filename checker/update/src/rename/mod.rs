//! Plans how the name of an exercise or a chapter changes, or goes, everywhere at once. Changes no file.
//!
//! [`change`] says which folders and pages are named after it. [`plan()`] finds what names them, in every text of the course
//! (`references`) and in files with an order (`course_file`, `summary`, `lock`). The commands `rename` and `remove` apply
//! such a plan to the course, and `update` applies it again to each newer course.

pub mod change;
mod course_file;
mod cut;
pub mod edits;
mod files;
mod lock;
mod order;
mod plan;
mod progress;
mod references;
pub mod reveals;
mod rewrite;
mod routes;
mod selection;
mod summary;
mod toml_text;

pub use plan::{PROGRESS, Plan, plan};
pub use references::Kind;
pub use selection::SELECTION_FILE;
pub use summary::end_of_chapter;
