//! What a reader has added to an exercise besides `src/lib.rs`: modules, included files, and crates.

use std::fs;
use std::path::Path;

use course::error::{Error, Result};
use course::model::{Course, Exercise};
use course::rust_source::modules::{joined, relative};
use runner::scratch::document;
use runner::stub::{read_if_exists, stubs_of};
use toml_edit::{DocumentMut, Item, TableLike};
use walkdir::WalkDir;

use super::{Files, main_file, used};

/// The reader's main file, by its path in the exercise.
pub const MAIN: &str = "src/lib.rs";
/// The same for the manifest.
pub const MANIFEST: &str = "Cargo.toml";

/// The paths in the exercise of the files that its stub uses, such as the contract.
pub fn given(course: &Course, exercise: &Exercise) -> Vec<String> {
    used_by(
        course,
        exercise,
        &(stubs_of(course, exercise).concat() + "pub mod api;"),
    )
}

fn used_by(course: &Course, exercise: &Exercise, code: &str) -> Vec<String> {
    let main = main_file(course.code_owner(exercise));
    let files = used(&course.root, &main, code, &Files::new()).into_keys();
    files
        .filter_map(|file| Some(file.strip_prefix(main.strip_suffix(MAIN)?)?.to_owned()))
        .collect()
}

/// The files that the reader has added, by their paths in the exercise: all in `src`, and others that the code uses.
pub fn added(course: &Course, exercise: &Exercise) -> Result<Files> {
    let exercise = course.code_owner(exercise);
    let code = fs::read(exercise.learner_file()).unwrap_or_default();
    let mut names = used_by(course, exercise, &String::from_utf8_lossy(&code));
    let is_editors = |name: &str| name.starts_with(['.', '#']) || name.ends_with('~');
    let entries = WalkDir::new(exercise.folder.join("src"))
        .follow_links(true)
        .into_iter();
    let entries = entries
        .filter_entry(|it| !is_editors(&it.file_name().to_string_lossy()))
        .flatten();
    names.extend(
        entries
            .filter(|it| it.file_type().is_file())
            .map(|it| exercise.relative(&exercise.folder, it.path())),
    );
    let (given, mut files) = (given(course, exercise), Files::new());
    for name in names.into_iter().chain(["build.rs".to_owned()]) {
        if name != MAIN
            && !given.contains(&name)
            && let Some(bytes) = read_if_exists(&exercise.folder.join(&name))?
        {
            files.insert(name, bytes);
        }
    }
    Ok(files)
}

/// Writes files below a folder, and waits until they are on disk.
pub fn write(folder: &Path, files: &Files) -> Result<()> {
    for (name, bytes) in files {
        let path = folder.join(name);
        let written = fs::create_dir_all(path.parent().unwrap_or(folder))
            .and_then(|()| runner::files::replace_bytes(&path, bytes));
        let advice = "Check that you can write to the folder and that the disk is not full.";
        written
            .map_err(|error| Error::system(format!("write `{}`", path.display()), error, advice))?;
    }
    Ok(())
}

/// The manifest of `to`, with the dependencies and features that only `from` has. `None` if there are none.
pub fn merged_manifest(course: &Course, from: &Exercise, to: &Exercise) -> Result<Option<String>> {
    let earlier = portable_tables(course, course.code_owner(from), to)?;
    let mut manifest = document(&to.folder.join(MANIFEST), course)?;
    let before = manifest.to_string();
    merge(earlier.as_table(), manifest.as_table_mut());
    Ok(Some(manifest.to_string()).filter(|after| *after != before))
}

/// The dependencies, features and lints of `from`, with paths that are valid in the manifest of `to`.
pub fn portable_tables(course: &Course, from: &Exercise, to: &Exercise) -> Result<DocumentMut> {
    let mut earlier = document(&from.folder.join(MANIFEST), course)?;
    earlier.retain(|key, _| {
        key.ends_with("dependencies") || ["target", "features", "lints"].contains(&key)
    });
    let [from_folder, to_folder] = [from, to].map(|it| it.relative(&course.root, &it.folder));
    // All exercises are equally deep, so a path that leaves the course needs no change.
    move_paths(earlier.as_table_mut(), &|path| {
        Some(relative(&to_folder, &joined(&from_folder, path)?))
    });
    Ok(earlier)
}

fn move_paths(table: &mut dyn TableLike, moved: &dyn Fn(&str) -> Option<String>) {
    for (key, item) in table.iter_mut() {
        if let Some(inner) = item.as_table_like_mut() {
            move_paths(inner, moved);
        } else if let Some(path) = item
            .as_str()
            .filter(|path| key == "path" && Path::new(path).is_relative())
            .and_then(moved)
        {
            *item = toml_edit::value(path);
        }
    }
}

/// Adds the entries and list items that only `from` has.
pub fn merge(from: &dyn TableLike, to: &mut dyn TableLike) {
    // A dependency that is already there keeps its source.
    const SOURCES: [&str; 4] = ["git", "path", "version", "workspace"];
    let has_source = SOURCES.iter().any(|key| to.contains_key(key));
    for (key, item) in from
        .iter()
        .filter(|(key, _)| !(has_source && SOURCES.contains(key)))
    {
        let Some(present) = to.get_mut(key) else {
            to.insert(key, item.clone());
            continue;
        };
        if present.is_str() && item.get("features").is_some_and(Item::is_array) {
            *present = item.clone();
        } else if let Some((from, to)) = item.as_table_like().zip(present.as_table_like_mut()) {
            merge(from, to);
        } else if let Some((from, to)) = item.as_array().zip(present.as_array_mut()) {
            let missing = Vec::from_iter(
                from.iter()
                    .filter(|it| to.iter().all(|known| known.as_str() != it.as_str()))
                    .cloned(),
            );
            to.extend(missing);
        }
    }
}
