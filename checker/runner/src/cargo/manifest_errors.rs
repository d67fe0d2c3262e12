//! Names the manifests of the exercises that an error of cargo is about.

use std::path::Path;

use course::error::MANIFEST_HEADING;
use course::paths::forward_slashes;

const ADVICE: &str = "\
Check the syntax there, and each crate's name, version, features and path.
If a crate has to be downloaded, check the network, too.";

/// The output of a failed cargo, followed by advice if it stopped at the manifest of an exercise.
pub fn with_advice(root: &Path, said: String) -> String {
    // Conflict markers get their own advice.
    if said.contains("could not compile") || said.contains("<<<<<<< ") {
        return said;
    }

    let mut list = String::new();
    for line in said.lines().skip_while(|line| !line.starts_with("error")) {
        for path in forward_slashes(line).split("exercises/").skip(1) {
            if let Some(manifest) = manifest_of(path)
                && root.join(&manifest).is_file()
                && !list.contains(&manifest)
            {
                list += &format!("  {manifest}\n");
            }
        }
    }

    if list.is_empty() {
        said
    } else {
        format!(
            "{}\n\n{MANIFEST_HEADING}\n{list}{ADVICE}\n",
            said.trim_end()
        )
    }
}

/// The manifest for a text that begins with `chapter/exercise`.
fn manifest_of(text: &str) -> Option<String> {
    let (chapter, rest) = text.split_once('/')?;
    let exercise = rest.split(['/', ')', '`']).next()?;
    Some(format!("exercises/{chapter}/{exercise}/Cargo.toml"))
}
