//! `given.json`: the files of an exercise that students must not change, so that `submit` can tell if they did.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::Serialize;

use super::Files;

const FILE: &str = "given.json";
const FORMAT: u32 = 1;

#[derive(Serialize)]
struct Given<'f> {
    format: u32,
    /// The texts, by their paths in the exercise's folder.
    files: BTreeMap<&'f str, Cow<'f, str>>,
}

/// Adds the file to the exercise in `folder`, whose other files are already among `files`.
pub fn add(folder: &str, files: &mut Files) {
    let given = files.iter().filter_map(|(name, contents)| {
        let name = name.strip_prefix(folder)?.strip_prefix('/')?;
        let is_given = name == "Cargo.toml" || name.starts_with("src/") && name != "src/lib.rs";
        is_given.then(|| (name, String::from_utf8_lossy(contents)))
    });
    let given = Given {
        format: FORMAT,
        files: given.collect(),
    };
    let json = serde_json::to_string_pretty(&given).expect("a map of texts is valid JSON");
    files.insert(format!("{folder}/{FILE}"), (json + "\n").into_bytes());
}
