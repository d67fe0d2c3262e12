//! Tells the files that an exercise comes with from those that a learner has added beside them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use serde::Deserialize;
use toml_edit::{DocumentMut, Item};
use walkdir::WalkDir;

use checker::submission::{code_path, given_files};
use course::error::{Error, Result};
use course::model::{Course, Exercise};
use course::paths::name_in;
use course::rust_source::modules;
use runner::stub::stub_of;

#[derive(Deserialize)]
struct Given {
    format: u32,
    files: BTreeMap<String, String>,
}

/// In the students' edition, the texts of `Cargo.toml` and of the contract's files, as they were exported.
pub fn exported(exercise: &Exercise) -> Option<BTreeMap<String, String>> {
    let bytes = fs::read(exercise.folder.join("given.json")).ok()?;
    let Given { format, files } = serde_json::from_slice(&bytes).ok()?;
    (format == 1).then_some(files)
}

/// The entries of a manifest that decide whether code compiles, as in `dependencies.serde.features = ["rc"]`.
pub fn build_settings(manifest: &DocumentMut) -> BTreeSet<String> {
    fn add(key: String, item: &Item, settings: &mut BTreeSet<String>) {
        if let Some(table) = item.as_table_like() {
            for (name, item) in table.iter() {
                add(format!("{key}.{name}"), item, settings);
            }
        } else if let Some(value) = item.as_value() {
            let value = value.clone().decorated("", "").to_string();
            settings.insert(format!("{key} = {value}"));
        }
    }

    let mut settings = BTreeSet::new();
    for key in ["dependencies", "build-dependencies", "features", "target"] {
        if let Some(item) = manifest.get(key) {
            add(key.to_owned(), item, &mut settings);
        }
    }
    if let Some(edition) = manifest.get("package").and_then(|it| it.get("edition")) {
        add("package.edition".to_owned(), edition, &mut settings);
    }
    settings
}

/// The learner's file, and those of its modules that the stub does not have.
fn learners(course: &Course, exercise: &Exercise) -> Result<Vec<PathBuf>> {
    let root = exercise.relative(&course.root, &exercise.learner_file());
    let declared = modules::declared(&stub_of(course, exercise)?);
    let tops = declared
        .iter()
        .flat_map(|module| modules::candidates(&root, module));
    let mut given: Vec<String> = tops.flatten().collect();
    let below = given
        .iter()
        .flat_map(|top| modules::below(&course.root, top));
    given.extend(below.collect::<Vec<_>>());
    let mut own = modules::below(&course.root, &root);
    own.retain(|file| !given.contains(file));
    Ok(own
        .iter()
        .chain([&root])
        .map(|file| course.root.join(file))
        .collect())
}

/// The files in `src` that the stub uses. A project's folder may also have modules that the instructor's own program no longer
/// declares, and those must not take the place of a student's modules with the same names.
fn used_by_stub(course: &Course, exercise: &Exercise) -> Result<Vec<(String, Vec<u8>)>> {
    let source = format!("{}/src/", code_path(exercise));
    let files = given_files(course, exercise, &stub_of(course, exercise)?);
    let inside =
        |(path, bytes): (String, _)| Some((format!("src/{}", path.strip_prefix(&source)?), bytes));
    Ok(files.into_iter().filter_map(inside).collect())
}

/// All files in `src` except those that the learner writes.
pub fn contract(course: &Course, exercise: &Exercise) -> Result<Vec<(String, Vec<u8>)>> {
    let exercise = course.code_owner(exercise);
    if let Some(files) = exported(exercise) {
        let sources = files
            .into_iter()
            .filter(|(file, _)| file.starts_with("src/"));
        return Ok(sources
            .map(|(file, text)| (file, text.into_bytes()))
            .collect());
    }
    if exercise.milestone.is_some() {
        return used_by_stub(course, exercise);
    }

    let learners = learners(course, exercise)?;
    let mut files = Vec::new();
    for entry in WalkDir::new(exercise.folder.join("src")).sort_by_file_name() {
        let failed = |error: std::io::Error| {
            Error::system(
                format!("read the files of {}", exercise.id),
                error,
                "Restore them from git or from a fresh copy of the course.",
            )
        };
        let entry = entry.map_err(|error| failed(error.into()))?;
        if !entry.file_type().is_file() || learners.iter().any(|own| own == entry.path()) {
            continue;
        }
        let inside = name_in(&exercise.folder, entry.path());
        files.push((inside, fs::read(entry.path()).map_err(failed)?));
    }
    Ok(files)
}
