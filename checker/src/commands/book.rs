//! `book`: serves the book and opens a page.

use std::io::Write;

use crate::cli::BookArgs;
use course::error::Result;
use course::exit::Exit;
use course::model::Course;

/// Serves the book until the reader stops it.
///
/// # Errors
/// If the book cannot be built or served.
pub fn book(_course: &Course, _args: &BookArgs, _out: &mut dyn Write) -> Result<Exit> {
    todo!()
}
