//! Adds a release to the files that list releases.

use std::fs;
use std::path::Path;

use releases::{RELEASES, root};
use toml_edit::DocumentMut;

use crate::{Result, git};

/// The names and new texts of these files; none if they already have the release.
pub fn extended(
    clone: &Path,
    commit: &str,
    version: Option<&str>,
) -> Result<Vec<(&'static str, String)>> {
    if RELEASES.contains(&commit) {
        return Ok(Vec::new());
    }
    let manifest: DocumentMut = fs::read_to_string(clone.join("Cargo.toml"))?.parse()?;
    let version = version
        .or(manifest["workspace"]["package"]["version"].as_str())
        .unwrap_or_default();
    let listed = fs::read_to_string(root().join(course::manifest::releases::FILE))?;
    let is_valid = version
        .split('.')
        .map(|it| it.parse::<u32>().is_ok())
        .eq([true; 3]);
    if !is_valid || listed.contains(&format!("version = \"{version}\"")) {
        return Err(format!("`{version}` is not a new version number\nRaise the version in Cargo.toml, or give one after the commit.").into());
    }
    let entry = format!("\n[[release]]\ncommit = \"{commit}\"\nversion = \"{version}\"\n");
    let date = git(clone, &["log", "-1", "--format=%cs"])?;
    let (count, last) = (RELEASES.len(), RELEASES[RELEASES.len() - 1]);
    let (library, code) = inserted(
        "checker/dev/releases/src/lib.rs",
        &format!("\"{last}\", //"),
        &format!("    \"{commit}\", // {version}"),
    )?;
    let [old, new] = [count, count + 1].map(|count| format!("RELEASES: [&str; {count}]"));
    Ok(vec![
        (
            course::manifest::releases::FILE,
            listed + &entry + &exercise_ids(clone)?,
        ),
        (library, code.replace(&old, &new)),
        inserted(
            "CHANGELOG.md",
            "## Unreleased",
            &format!("\n## {version}\n\nCommit `{commit}`, released on {date}."),
        )?,
    ])
}

/// A file's name, and its text with `new` below the first line that contains `marker`.
fn inserted(name: &'static str, marker: &str, new: &str) -> Result<(&'static str, String)> {
    let text = fs::read_to_string(root().join(name))?;
    let mut lines: Vec<&str> = text.lines().collect();
    let index = lines.iter().position(|line| line.contains(marker));
    lines.insert(
        index.ok_or(format!("{name} needs a line with: {marker}"))? + 1,
        new,
    );
    Ok((name, lines.join("\n") + "\n"))
}

/// The rest of a release's entry in `releases.toml`, whose first comment explains the empty lists.
fn exercise_ids(clone: &Path) -> Result<String> {
    let course = course::read(clone).map_err(|error| error.to_string())?;
    let mut text = "chapters = []\nexercises = [\n".to_owned();
    for exercise in course.exercises() {
        text += &format!("    {{ id = {:?}, scenarios = [] }},\n", exercise.id);
    }
    Ok(text + "]\n")
}
