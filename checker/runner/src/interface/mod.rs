//! Tells readers what a suite expects of their code: the stub's public `declarations`, and a milestone's `requests`.
//!
//! This is advice from the text of the code. No verdict depends on it.

mod declarations;
mod requests;

use std::fs;
use std::path::Path;

use course::manifest::read_milestone;
use course::model::Exercise;
use course::rust_source::functions::without_tests;
use story::words::uncolored;
use walkdir::WalkDir;

use crate::stub::stub_of;
use crate::syntax::file::File;
use crate::syntax::outline::Outline;
use declarations::Comparison;

#[doc(hidden)]
pub use crate::released::compile_errors::{CONTRACT_ADVICE, with_advice_first};

/// Why the reader's code does not compile.
#[derive(Debug)]
#[non_exhaustive]
pub struct CompileErrors {
    /// The compiler's messages.
    pub errors: String,
    /// What the reader should do about them, if we know more than the compiler.
    pub advice: Option<Advice>,
}

/// How to make the code fit its suite.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Advice {
    /// Only the suite does not compile, so a public item has changed.
    RestoreContract,
    /// These edits restore the contract.
    Edit(Vec<String>),
    /// The crate lacks the module `api`.
    IncludeApi,
}

/// The compiler's messages, followed by the edits that the suite needs, if any are found.
pub fn with_required_edits(root: &Path, exercise: &Exercise, messages: String) -> String {
    let CompileErrors { errors, mut advice } = CompileErrors::of_build(&messages);
    if advice == Some(Advice::RestoreContract) {
        let edits = edits_for_suite(root, exercise, &errors).unwrap_or_default();
        if !edits.is_empty() {
            advice = Some(Advice::Edit(edits));
        }
    } else if lacks_api(exercise, &errors) {
        advice = Some(Advice::IncludeApi);
    }
    CompileErrors { errors, advice }.into_messages()
}

/// A warning for each request that is new in this milestone, and that the reader's code never mentions.
///
/// A `_` arm can handle a request correctly, so show these only beside a failure.
pub fn unmentioned_requests(exercise: &Exercise) -> Vec<String> {
    match read_milestone(exercise).filter(|it| !it.requests.is_empty()) {
        Some(it) => requests::unmentioned(&it.requests, &api(exercise), &own_code(exercise)),
        None => Vec::new(),
    }
}

fn edits_for_suite(root: &Path, exercise: &Exercise, errors: &str) -> Option<Vec<String>> {
    let stub = stub_of(&course::read(root).ok()?, exercise).ok()?;
    let comparison = Comparison {
        stub: single_file(&stub),
        api: api(exercise),
        own: own_code(exercise),
        errors: uncolored(errors),
    };
    Some(comparison.edits())
}

fn lacks_api(exercise: &Exercise, errors: &str) -> bool {
    errors.contains("api`") && own_code(exercise).definition("api").is_none()
}

fn api(exercise: &Exercise) -> Outline {
    single_file(&read(&exercise.api_file()))
}

fn single_file(code: &str) -> Outline {
    Outline::new(File::new("lib.rs", code), Vec::new())
}

/// The reader's files, by their paths in `src`.
fn own_code(exercise: &Exercise) -> Outline {
    let (root, modules) = own_files(exercise);
    let modules = modules.iter().map(|(name, text)| File::new(name, text));
    Outline::new(File::new("lib.rs", &root), modules.collect())
}

/// All of the reader's code, without its tests.
pub fn own_text(exercise: &Exercise) -> String {
    let (root, modules) = own_files(exercise);
    root + &String::from_iter(modules.into_iter().map(|(_, text)| text))
}

/// The text of the reader's `lib.rs`, and the name and text of each other file.
fn own_files(exercise: &Exercise) -> (String, Vec<(String, String)>) {
    let folder = exercise.code_folder().join("src");
    let entries = WalkDir::new(&folder).follow_links(true).sort_by_file_name();

    let mut modules = Vec::new();
    for entry in entries.into_iter().flatten() {
        let name = exercise.relative(&folder, entry.path());
        let is_hidden = entry.file_name().to_string_lossy().starts_with('.');
        if name.ends_with(".rs") && !is_hidden && name != "lib.rs" && name != "api.rs" {
            modules.push((name, read(entry.path())));
        }
    }
    (read(&folder.join("lib.rs")), modules)
}

/// A file that cannot be read is the compiler's to report.
fn read(path: &Path) -> String {
    without_tests(&fs::read_to_string(path).unwrap_or_default())
}
