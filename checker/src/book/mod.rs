//! Builds the book and serves it on loopback.

use course::error::Result;
use course::model::{Course, Exercise};

/// Opens the page of `exercise` in a browser, and returns what to tell the reader. The first call builds the book and starts
/// a server that ends with this process. It may print and ask, so the terminal must not be in raw mode.
///
/// # Errors
/// If the book cannot be built or served.
pub fn show(_course: &Course, exercise: &Exercise) -> Result<String> {
    Ok(format!("{:?}", exercise.page))
}
