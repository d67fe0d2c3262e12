//! Converts between the name of a file in the course, and its path in the book.

use super::Files;
use course::book::links::PAGES;
use course::model::Exercise;
use course::paths::forward_slashes;
use course::rust_source::modules::joined;

pub fn name(path: &str) -> String {
    format!("{PAGES}/{path}")
}

pub fn path(name: &str) -> Option<&str> {
    name.strip_prefix(PAGES)?.strip_prefix('/')
}

pub fn paths(files: &Files) -> impl Iterator<Item = &str> {
    files.keys().filter_map(|name| path(name))
}

/// The path of an exercise's page in the book.
pub fn page_of(exercise: &Exercise) -> Option<String> {
    let page = forward_slashes(exercise.page.as_ref()?);
    joined("", &page)
}
