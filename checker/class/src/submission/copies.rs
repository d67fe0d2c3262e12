//! Recognizes a file that no program uses as another version of a module.

use std::collections::BTreeSet;

use super::clues::is_backup;
use crate::file_names::{join, last, stem, uncopied};
use course::rust_source::lexer;

/// Cargo's folders for code that is not part of the library.
const OTHER_TARGETS: [&str; 4] = ["benches", "bin", "examples", "tests"];

/// A file of a submission.
#[derive(Clone, Copy)]
pub struct File<'a> {
    pub path: &'a str,
    pub text: &'a str,
}

impl File<'_> {
    /// Whether this unused file may be meant to replace `module`. `source` is the folder of the
    /// program's main file.
    pub fn may_replace(self, module: File, source: &str) -> bool {
        let (own_place, place) = (module_path(self.path), module_path(module.path));
        if own_place == place {
            return true;
        }

        // Only the names that differ count, because a module can be called `backup` or `history`.
        let shared: Vec<&str> = place.split('/').collect();
        let mut differing = own_place.split('/').filter(|name| !shared.contains(name));
        if differing.any(|name| is_backup(name) || OTHER_TARGETS.contains(&name)) {
            return false;
        }

        let is_loose = !(last(source) == "src" && is_inside(self.path, source));
        let is_near = is_loose && is_inside(&join(source, "lib.rs"), folder(self.path));
        match last(&own_place).strip_prefix(last(&place)) {
            Some("") => is_near || self.defines_most_of(module),
            // As in `storage_fixed.rs`. Inside `src`, such a file is an abandoned draft.
            Some(_) => is_loose && self.defines_most_of(module),
            None => is_near && is_mod_file(self.path) && self.defines_most_of(module),
        }
    }

    /// Whether its name suggests that it belongs at the path `wanted`.
    pub fn may_belong_at(self, wanted: &str) -> bool {
        plain_name(self.path) == plain_name(wanted)
    }

    /// Tells a version of a module from unrelated code with a similar name.
    fn defines_most_of(self, module: File) -> bool {
        let (own, wanted) = (defined_names(self.text), defined_names(module.text));
        2 * own.intersection(&wanted).count() > wanted.len()
    }
}

/// Whether two texts differ only in comments and layout.
pub fn is_same_code(one: &str, other: &str) -> bool {
    // A formatter adds and removes commas.
    let code = |text| tokens(text).into_iter().filter(|token| *token != ",");
    one == other || code(one).eq(code(other))
}

pub fn folder(path: &str) -> &str {
    path.rsplit_once('/').unwrap_or_default().0
}

pub fn is_inside(path: &str, folder: &str) -> bool {
    let rest = path.strip_prefix(folder);
    folder.is_empty() || rest.is_some_and(|rest| rest.starts_with('/'))
}

/// `storage` for `src/Storage (1).rs`.
fn plain_name(path: &str) -> String {
    let name = uncopied(last(path));
    stem(&name).unwrap_or(&name).to_owned()
}

fn is_mod_file(path: &str) -> bool {
    plain_name(path) == "mod"
}

/// `src/storage` for both `src/Storage (1).rs` and `src/storage/mod.rs`.
fn module_path(path: &str) -> String {
    let folder = folder(path).to_lowercase();
    if is_mod_file(path) {
        folder
    } else {
        join(&folder, &plain_name(path))
    }
}

fn defined_names(text: &str) -> BTreeSet<&str> {
    let keywords = ["const", "enum", "fn", "mod", "struct", "trait", "type"];
    let tokens = tokens(text);
    let definitions = tokens.windows(2).filter(|pair| keywords.contains(&pair[0]));
    definitions.map(|pair| pair[1]).collect()
}

/// The tokens of a file, without comments.
pub fn tokens(text: &str) -> Vec<&str> {
    let text = lexer::without_preamble(text);
    Vec::from_iter(lexer::tokens(text).map(|token| token.spelling(text)))
}
