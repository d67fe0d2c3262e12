//! Each folder of `src` is a layer, and uses only the layers below it. Its tests may use all.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// From the bottom to the top. The package `formats` is below them all.
const LAYERS: [&str; 9] = [
    "basics", "node", "world", "faults", "history", "story", "examine", "harness", "suite",
];

fn source() -> PathBuf {
    // The package `simulator-tests` runs these tests, too.
    let above = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    let mut folders = above.map(|folder| folder.join("simulator/src"));
    folders.find(|folder| folder.is_dir()).unwrap()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap();
    entries.map(|entry| entry.unwrap().path()).collect()
}

/// The files at or below `path`, except those of tests.
fn files(path: &Path) -> Vec<PathBuf> {
    if path.file_stem().unwrap() == "tests" {
        Vec::new()
    } else if path.is_dir() {
        entries(path).iter().flat_map(|path| files(path)).collect()
    } else {
        vec![path.to_owned()]
    }
}

/// The code in a file, without comments and tests.
fn code(file: &Path) -> String {
    let text = fs::read_to_string(file).unwrap();
    let lines = text.lines().take_while(|line| *line != "mod tests {");
    let code = lines.filter(|line| !line.trim_start().starts_with("//"));
    code.collect::<Vec<_>>().join("\n")
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
        .filter(|word| !word.is_empty())
}

/// The first name of every path that follows `root` in `code`.
fn named<'a>(code: &'a str, root: &str) -> Vec<&'a str> {
    let mut names = Vec::new();
    for rest in code.split(root).skip(1) {
        names.extend(words(rest).next());
        let mut depth = 0;
        for (at, letter) in rest.char_indices() {
            match letter {
                '{' => depth += 1,
                '}' => depth -= 1,
                ',' if depth == 1 && !rest[at + 1..].trim_start().starts_with('}') => {
                    names.extend(words(&rest[at..]).next());
                }
                _ => {}
            }
            if depth <= 0 {
                break;
            }
        }
    }
    names
}

/// The layer that `crate::name` is, or is exported from.
fn layer_of(name: &str, library: &str) -> Option<usize> {
    let position = |name| LAYERS.iter().position(|layer| *layer == name);
    position(name).or_else(|| {
        let exports = library.split("pub use ").skip(1);
        let mut exports = exports.map(|rest| rest.split(';').next().unwrap());
        let export = exports.find(|export| words(export).any(|word| word == name))?;
        position(words(export).next()?)
    })
}

#[test]
fn every_file_is_in_a_layer() {
    let entries = entries(&source());
    let found = entries.iter().map(|path| path.file_name().unwrap());
    let found: BTreeSet<&str> = found.map(|name| name.to_str().unwrap()).collect();
    assert_eq!(found, LAYERS.into_iter().chain(["lib.rs"]).collect());
}

#[test]
fn no_layer_uses_one_above_it() {
    let library = code(&source().join("lib.rs"));
    let mut upward = BTreeSet::new();
    for (level, layer) in LAYERS.iter().enumerate() {
        for file in files(&source().join(layer)) {
            let place = file.strip_prefix(source()).unwrap();
            let depth = place.iter().count() - usize::from(place.ends_with("mod.rs"));
            let code = code(&file);
            for root in ["crate::", &"super::".repeat(depth)] {
                for name in named(&code, root) {
                    if let Some(used) = layer_of(name, &library).filter(|used| *used > level) {
                        let (place, used) = (place.display(), LAYERS[used]);
                        upward.insert(format!("{place} uses `{name}`, of the layer {used}"));
                    }
                }
            }
        }
    }
    assert!(
        upward.is_empty(),
        "move these down, or pass them in from above\n{upward:#?}"
    );
}
