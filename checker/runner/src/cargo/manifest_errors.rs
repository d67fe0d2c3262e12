//! Names the manifests of the exercises that an error of cargo is about.

use std::path::Path;

use course::error::with_manifest_advice;
use course::paths::forward_slashes;

/// The output of a failed cargo, followed by advice if it stopped at the manifest of an exercise.
pub fn with_advice(root: &Path, said: String) -> String {
    // Conflict markers get their own advice.
    if said.contains("could not compile") || said.contains("<<<<<<< ") {
        return said;
    }

    let mut manifests = Vec::new();
    for line in said.lines().skip_while(|line| !line.starts_with("error")) {
        for path in forward_slashes(line).split("exercises/").skip(1) {
            if let Some(manifest) = manifest_of(path)
                && root.join(&manifest).is_file()
                && !manifests.contains(&manifest)
            {
                manifests.push(manifest);
            }
        }
    }

    if manifests.is_empty() {
        said
    } else {
        with_manifest_advice(&said, &manifests)
    }
}

/// The manifest for a text that begins with `chapter/exercise`.
fn manifest_of(text: &str) -> Option<String> {
    let (chapter, rest) = text.split_once('/')?;
    let exercise = rest.split(['/', ')', '`']).next()?;
    Some(format!("exercises/{chapter}/{exercise}/Cargo.toml"))
}
