//! Generates `Cargo.lock` for the exported packages.

use std::collections::BTreeSet;
use std::fs;
use std::process::{Command, Stdio};

use toml_edit::{DocumentMut, Item};

use super::Files;
use course::error::{Error, Result};
use runner::cargo::tool;

/// Removes the packages that no exported package needs, and returns the names of the others.
///
/// Cargo does this in a temporary copy, because the features that the whole workspace enables decide which packages are
/// needed.
///
/// # Errors
/// If cargo cannot resolve the exported packages, or if the system fails.
pub fn prune(files: &mut Files) -> Result<BTreeSet<String>> {
    let failed = |error| {
        Error::system(
            "prepare `Cargo.lock`",
            error,
            "Check that the disk is not full, then export again.",
        )
    };
    let copy = tempfile::tempdir().map_err(failed)?;
    for (name, contents) in files.iter() {
        let path = copy.path().join(name);
        fs::create_dir_all(path.parent().unwrap_or(copy.path())).map_err(failed)?;
        fs::write(path, contents).map_err(failed)?;
    }
    let output = Command::new(tool("cargo"))
        .args(["update", "--workspace", "--offline", "--quiet"])
        .current_dir(copy.path())
        .stdin(Stdio::null())
        .output()
        .map_err(|error| Error::system("start cargo", error, "Install Rust from rustup.rs."))?;
    if !output.status.success() {
        return Err(Error::Usage(format!(
            "cargo cannot resolve the exported packages\nIt says:\n{}\n\
             Fix the `Cargo.toml` that it names, then export again.",
            String::from_utf8_lossy(&output.stderr).trim_end()
        )));
    }
    let lock = fs::read_to_string(copy.path().join("Cargo.lock")).map_err(failed)?;
    let names = names(&lock);
    files.insert("Cargo.lock".to_owned(), lock.into_bytes());
    Ok(names)
}

fn names(lock: &str) -> BTreeSet<String> {
    let lock: DocumentMut = lock.parse().unwrap_or_default();
    let packages = lock.get("package").and_then(Item::as_array_of_tables);
    let names = packages
        .into_iter()
        .flatten()
        .filter_map(|package| package.get("name")?.as_str());
    names.map(str::to_owned).collect()
}
