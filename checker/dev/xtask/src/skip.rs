//! How a check says that it cannot run on this machine.

use std::fmt;

/// The exit code of a skipped check, as in Automake and Meson.
pub const EXIT_CODE: u8 = 77;

/// The error of a check that cannot run here, with the reason. It counts neither as a pass nor as a failure.
#[derive(Debug)]
pub struct Skipped(pub String);

impl fmt::Display for Skipped {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "NOT CHECKED: {}", self.0)
    }
}

impl std::error::Error for Skipped {}
