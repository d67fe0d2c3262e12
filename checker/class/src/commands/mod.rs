//! The commands, one per file, and what they share.

mod advice;
mod confined;
mod decide;
mod doubts;
mod dry_run;
mod grade;
mod isolation;
mod print;
mod repository;
mod submit;
mod summary;
mod term;
mod unmatched;

pub use confined::{confined, probe};
pub use grade::grade;
pub use repository::repository;
pub use submit::submit;
