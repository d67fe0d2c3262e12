//! The commands, one per file.

mod confined;
mod grade;
mod isolation;

pub use confined::{confined, probe};
pub use grade::grade;
