//! Generates the tests of one solution.

use std::fs;
use std::path::Path;

use crate::sources::Copier;

/// The manifest of the combined program.
const MANIFEST: &str = include_str!("../Cargo.toml");

/// Returns code that tests the solution in `folder`: modules whose files are copied to `output`, or, if the solution needs a crate
/// of its own, a test that calls cargo.
pub fn tests(folder: &Path, output: &Path) -> String {
    let id = folder.file_name().unwrap_or_default().to_string_lossy();
    let name = id.replace(|it: char| !it.is_ascii_alphanumeric(), "_");
    modules(folder, &name, &output.join(&name)).unwrap_or_else(|| {
        format!("#[test]\nfn separately_{name}() {{ test_with_cargo({folder:?}) }}\n")
    })
}

fn modules(folder: &Path, name: &str, output: &Path) -> Option<String> {
    let manifest = fs::read_to_string(folder.join("Cargo.toml")).ok()?;
    let (library, suite) = library_and_suite(&manifest)?;
    if library != name || folder.join("build.rs").exists() {
        return None;
    }
    let solution = format!("crate::{name}::solution");
    let grade = format!("crate::{name}::grade");
    let solution_file = Copier::new(&[("crate", &solution)])
        .copy_crate(&folder.join("src/lib.rs"), &output.join("solution"))?;
    let grade_file = Copier::new(&[("crate", &grade), (library, &solution)])
        .copy_crate(&folder.join(suite), &output.join("grade"))?;
    Some(format!(
        "mod {name} {{\n#[path = {solution_file:?}] mod solution;\n#[path = {grade_file:?}] mod grade;\n}}\n"
    ))
}

/// The library's name and the suite's path, unless the manifest has a setting or a dependency that the combined program lacks.
fn library_and_suite(manifest: &str) -> Option<(&str, &str)> {
    let (mut table, mut library, mut suite) = ("", None, None);
    for line in manifest.lines().map(str::trim) {
        let (key, value) = line.split_once(" = ").unwrap_or((line, ""));
        match (table, key) {
            _ if line.starts_with('[') => table = line,
            _ if line.is_empty() || line.starts_with('#') => {}
            _ if key.ends_with(".workspace") && MANIFEST.lines().any(|own| own == line) => {}
            ("[lints]", _) => {}
            ("[lib]", "name") => library = Some(value.trim_matches('"')),
            ("[[test]]", "path") if suite.is_none() => suite = Some(value.trim_matches('"')),
            ("[package]" | "[[test]]", "name" | "description") | ("[lib]", "test" | "doctest") => {}
            _ => return None,
        }
    }
    library.zip(suite)
}
