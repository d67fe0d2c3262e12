//! The commands, one per file. Each one uses the other modules to do its work.

mod export;
mod new;
mod record;
mod rename;
mod schema;
mod stub;
mod verify;
mod wrong;

use course::error::Result;
use course::model::{Course, Exercise};

pub use export::export;
pub use new::new;
pub use record::record;
pub use rename::{remove, rename};
pub use schema::schema;
pub use stub::stub;
pub use verify::verify;
pub use wrong::wrong;

/// The named exercise, or all of them.
fn selected<'c>(course: &'c Course, name: Option<&str>) -> Result<Vec<&'c Exercise>> {
    match name {
        Some(name) => Ok(vec![course::select(course, name)?]),
        None => Ok(course.exercises().collect()),
    }
}
