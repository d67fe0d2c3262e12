//! Paths as the course stores, compares and shows them.

use std::path::Path;

/// A path, or a text that contains paths, with `/` between its parts even on Windows.
pub fn forward_slashes(path: impl AsRef<Path>) -> String {
    // Only the outer function is compiled again for each type, in each crate.
    fn replace(path: &Path) -> String {
        path.to_string_lossy().replace('\\', "/")
    }
    replace(path.as_ref())
}

/// `path` without `root` at its start, and with forward slashes. A path outside `root` stays whole.
pub fn name_in(root: &Path, path: &Path) -> String {
    forward_slashes(path.strip_prefix(root).unwrap_or(path))
}
