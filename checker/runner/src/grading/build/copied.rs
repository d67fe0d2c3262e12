//! Discards builds that were copied along with the course, if cargo would never find them outdated.
//!
//! Cargo remembers a source outside its package by its absolute path. In a copy of the course, it therefore watches the
//! original's file. A later milestone has only such sources, so it would be graded with the original's code.

use std::fs;
use std::path::Path;

use super::inputs::dep_info_file;
use crate::cargo::{Artifact, Package};

/// Removes such builds of a package, and returns whether there were any.
pub fn discard(root: &Path, package: &Package) -> bool {
    let mut has_removed = false;
    for artifact in &package.artifacts {
        if watches_the_original(root, artifact) == Some(true) {
            for file in &artifact.files {
                has_removed |= fs::remove_file(file).is_ok();
            }
        }
    }
    has_removed
}

fn watches_the_original(root: &Path, artifact: &Artifact) -> Option<bool> {
    let file = dep_info_file(artifact)?;
    let text = fs::read_to_string(&file).ok()?;
    // A dep-info file begins with the path at which the compiler wrote its output.
    let (output, sources) = text.lines().next()?.split_once(": ")?;
    let built_in = root
        .join(output.replace("\\ ", " "))
        .parent()?
        .canonicalize()
        .ok();

    Some(sources.contains("..") && built_in != file.parent()?.canonicalize().ok())
}
