//! A copy of all supplied files in one JSON file, for courses that have no git history.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::SystemTime;

use serde::{Deserialize, Serialize};
use walkdir::WalkDir;

use super::record::{self, Record};
use super::{is_supplied, normalized};
use crate::files;
use course::paths::name_in;

/// The copy in a students' edition.
pub const EXPORTED_COPY: &str = ".faultline-originals.json";
/// The copy that `faultline init` or [`keep_originals`] writes.
pub const KEPT_COPY: &str = ".faultline/originals.json";
const FORMAT: u32 = 1;

/// The texts of files, by their paths in the course.
pub type Texts = BTreeMap<String, String>;

#[derive(Deserialize, Serialize)]
struct Stored {
    format: u32,
    files: Texts,
}

/// The contents of [`EXPORTED_COPY`] for an edition with these files.
pub fn exported_copy(files: &BTreeMap<String, Vec<u8>>) -> String {
    let supplied = files.iter().filter(|(name, _)| is_supplied(name));
    let texts = supplied.map(|(name, bytes)| (name.clone(), normalized(bytes)));
    to_json(texts.collect())
}

/// Copies the supplied files of the course in `root`, unless their originals can be found without
/// that. Ignores errors, because the copy only improves advice.
pub fn keep_originals(root: &Path) {
    // `None` is earlier than any time, so this also holds for a copy without a record.
    let kept_at = modified(root, KEPT_COPY);
    let is_up_to_date = kept_at.is_some() && kept_at >= modified(root, record::FILE);
    if is_up_to_date || root.join(EXPORTED_COPY).exists() {
        return;
    }

    let texts = match Record::read(root) {
        Some(record) => recorded_texts(root, &record),
        None if root.join(".git").exists() || root.join(record::FILE).exists() => return,
        None => present_texts(root),
    };
    let _ = fs::create_dir_all(root.join(".faultline"))
        .and_then(|()| files::swap(&root.join(KEPT_COPY), &to_json(texts)));
}

/// The recorded version of each file, from the file itself or from the previous copy.
fn recorded_texts(root: &Path, record: &Record) -> Texts {
    let mut previous = read(root, KEPT_COPY).unwrap_or_default();
    let mut texts = Texts::new();
    for name in record.names().filter(|name| is_supplied(name)) {
        let versions = [super::read(root, name), previous.remove(name)];
        let mut versions = versions.into_iter().flatten();
        if let Some(text) = versions.find(|text| record.matches(name, text)) {
            texts.insert(name.clone(), text);
        }
    }
    texts
}

fn present_texts(root: &Path) -> Texts {
    let mut texts = Texts::new();
    for entry in WalkDir::new(root.join("exercises")).into_iter().flatten() {
        let name = name_in(root, entry.path());
        if is_supplied(&name)
            && let Some(text) = super::read(root, &name)
        {
            texts.insert(name, text);
        }
    }
    texts
}

/// The copy with this path; `None` if it is missing, damaged or in a later format.
pub fn read(root: &Path, name: &str) -> Option<Texts> {
    let stored: Stored = serde_json::from_slice(&fs::read(root.join(name)).ok()?).ok()?;
    (stored.format == FORMAT).then_some(stored.files)
}

pub fn modified(root: &Path, name: &str) -> Option<SystemTime> {
    fs::metadata(root.join(name)).ok()?.modified().ok()
}

fn to_json(files: Texts) -> String {
    let stored = Stored {
        format: FORMAT,
        files,
    };
    serde_json::to_string_pretty(&stored).expect("a map of texts is valid JSON") + "\n"
}
