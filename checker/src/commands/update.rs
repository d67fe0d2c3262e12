//! `update`: takes a newer course.

use std::io::Write;

use crate::cli::UpdateArgs;
use crate::color::Color;
use course::error::Result;
use course::exit::Exit;

/// Updates the course, which may be too damaged to be read.
///
/// # Errors
/// If the newer course cannot be fetched.
pub fn update(_args: &UpdateArgs, _color: Color, _out: &mut dyn Write) -> Result<Exit> {
    todo!()
}
