//! The kinds of generated problems that a reader has missed.

use std::collections::BTreeSet;
use std::path::Path;

use course::error::Result;

use super::store::{read, update};

/// The ids of the kinds whose last answer was wrong.
///
/// # Errors
/// All problems of the progress file.
pub fn missed_practice(root: &Path) -> Result<BTreeSet<String>> {
    Ok(read(root)?.missed_practice)
}

/// Records an answer to a problem of this kind.
///
/// # Errors
/// All problems of the progress file, or an I/O error.
pub fn record_practice(root: &Path, kind: &str, is_right: bool) -> Result<()> {
    update(root, |progress| {
        if is_right {
            progress.missed_practice.remove(kind);
        } else {
            progress.missed_practice.insert(kind.to_owned());
        }
    })?;
    Ok(())
}
