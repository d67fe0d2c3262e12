//! Puts the code of exercises into a single file that rustc can compile.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use course::rust_source::declarations::{Place, declarations};
use runner::cargo::{Output, tool};

/// What exercises can use.
const LIBRARIES: [&str; 5] = ["consistency", "live", "serde", "serde_json", "simulator"];

/// Builds a project's libraries, and returns the options that let rustc find them.
pub fn library_options(root: &Path) -> Vec<String> {
    let built = Command::new(tool("cargo"))
        .args(["build", "--message-format=json"])
        .args(["--package=live", "--package=consistency"])
        .current_dir(root)
        .output()
        .unwrap();
    let mut output = Output::default();
    for line in String::from_utf8_lossy(&built.stdout).lines() {
        output.take_in(line);
    }
    output.said = String::from_utf8_lossy(&built.stderr).into_owned();
    assert!(built.status.success(), "{}", output.complaints());
    // Cargo gives each package its own folder, and keeps a library's metadata in a separate file.
    let mut options = BTreeSet::new();
    for (name, package) in &output.packages {
        for file in package.artifacts.iter().flat_map(|it| &it.files) {
            options.insert(format!("-Ldependency={}", file.parent().unwrap().display()));
            let is_library = file
                .extension()
                .is_some_and(|it| it == "rlib" || it == "rmeta");
            if is_library && LIBRARIES.contains(&name.as_str()) {
                options.insert(format!("--extern={name}={}", file.display()));
            }
        }
    }
    options.into_iter().collect()
}

/// The text of a file with its modules written out, so that it can be a module of any crate. The module `api` is left to
/// the enclosing module: many programs share it.
pub fn inlined(file: &Path) -> String {
    inlined_at(&Place::root(file.to_string_lossy().replace('\\', "/")))
}

fn inlined_at(file: &Place) -> String {
    // The finder takes the root of the file system for the course's folder.
    let on_disk = |place: &Place| Path::new("/").join(&place.path);
    let source =
        fs::read_to_string(on_disk(file)).unwrap_or_else(|error| panic!("{}: {error}", file.path));

    let mut text = source.clone();
    for declaration in declarations(file, &source).into_iter().rev() {
        let replacement = match declaration.module {
            None => continue,
            Some("api") => "pub use super::api;".to_owned(),
            Some(name) => {
                let mut places = declaration.places.iter();
                let place = places.find(|place| on_disk(place).exists());
                module(name, &inlined_at(place.unwrap()))
            }
        };
        text.replace_range(declaration.span, &replacement);
        text.replace_range(declaration.path_span.unwrap_or_default(), "");
    }
    text
}

/// A public module with this text.
pub fn module(name: &str, text: &str) -> String {
    format!("pub mod {name} {{\n{text}}}\n")
}

/// The exercises of a project, each with the name of its crate and its folder below `exercises`.
pub fn exercises(root: &Path) -> Vec<(String, PathBuf)> {
    let top = root.join("exercises");
    let entries = |folder: PathBuf| {
        fs::read_dir(folder)
            .into_iter()
            .flatten()
            .map(|entry| entry.unwrap().path())
    };
    let folders = entries(top.clone())
        .flat_map(entries)
        .filter(|folder| folder.is_dir());
    let named = |folder: PathBuf| {
        let name = folder
            .file_name()
            .unwrap()
            .to_string_lossy()
            .replace('-', "_");
        (name, folder.strip_prefix(&top).unwrap().to_owned())
    };
    let mut all: Vec<_> = folders.map(named).collect();
    all.sort();
    all
}
