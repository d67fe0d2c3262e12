//! The commands, one per file.

mod confined;
mod dry_run;
mod grade;
mod isolation;
mod submit;
mod summary;

pub use confined::{confined, probe};
pub use grade::grade;
pub use submit::submit;
