//! Names the manifests of the exercises that an error of cargo is about.

use std::path::Path;

use course::paths::forward_slashes;

/// The manifests of exercises at which a failed cargo has stopped.
pub fn rejected_manifests(root: &Path, said: &str) -> Vec<String> {
    // Conflict markers get their own advice.
    if said.contains("could not compile") || said.contains("<<<<<<< ") {
        return Vec::new();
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
    manifests
}

/// The manifest for a text that begins with `chapter/exercise`.
fn manifest_of(text: &str) -> Option<String> {
    let (chapter, rest) = text.split_once('/')?;
    let exercise = rest.split(['/', ')', '`']).next()?;
    Some(format!("exercises/{chapter}/{exercise}/Cargo.toml"))
}
