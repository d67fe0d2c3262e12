//! Finds the folder of the course.

use std::env;
use std::path::{Path, PathBuf};

use crate::error::{Error, Result};

/// The file that marks the root of a course.
pub const COURSE_FILE: &str = "course.toml";

/// The nearest folder with a `course.toml`, starting at the current folder and going up.
///
/// # Errors
/// If there is none.
pub fn find_root() -> Result<PathBuf> {
    let current = env::current_dir().map_err(|error| {
        Error::system(
            "find the current folder",
            error,
            "Go to the course's folder.",
        )
    })?;
    let root = current
        .ancestors()
        .find(|folder| folder.join(COURSE_FILE).exists());
    root.map(Path::to_owned)
        .ok_or_else(|| Error::Usage(NO_COURSE.to_owned()))
}

const NO_COURSE: &str = "\
there is no `course.toml` in this folder or in any folder above it
Go to the course's folder, or to any folder in it, and run the command again.";
