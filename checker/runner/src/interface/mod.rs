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
use story::text::wrap;
use story::words::uncolored;
use walkdir::WalkDir;

use crate::stub::stub_of;
use crate::syntax::file::File;
use crate::syntax::outline::Outline;
use declarations::Comparison;

/// What follows the compiler's messages if only the suite does not compile.
pub const CONTRACT_ADVICE: &str = "\
Your code compiles, but the suite does not compile against it.
Restore the original public names, types and signatures. `cargo checker reset`
brings back the original file and backs up yours.
";

const SUITE_HEADING: &str = "Your code compiles, but the suite does not compile against it.\n";
const API_HEADING: &str = "Your crate does not include the file `api.rs`.\n";

/// The width of an edit's text, after its bullet.
const WIDTH: usize = 76;

/// The compiler's messages, followed by the edits that the suite needs, if any are found.
pub fn with_required_edits(root: &Path, exercise: &Exercise, messages: String) -> String {
    let (errors, heading, edits) = match messages.strip_suffix(CONTRACT_ADVICE) {
        Some(errors) => {
            let edits = edits_for_suite(root, exercise, errors).unwrap_or_default();
            (errors, SUITE_HEADING, edits)
        }
        None if lacks_api(exercise, &messages) => {
            let edit = "Add `pub mod api;` to lib.rs.".to_owned();
            (&*messages, API_HEADING, vec![edit])
        }
        None => return messages,
    };
    if edits.is_empty() {
        return messages;
    }

    let mut text = format!("{errors}{heading}");
    for edit in edits {
        text += &format!("  - {}\n", wrap(&edit, WIDTH).join("\n    "));
    }
    text
}

/// Moves that advice before the compiler's messages, for a screen that shows only their beginning.
pub fn with_advice_first(messages: &str) -> String {
    let start = messages.rfind(SUITE_HEADING);
    match start.or_else(|| messages.rfind(API_HEADING)) {
        Some(start) => format!("{}\n{}", &messages[start..], &messages[..start]),
        None => messages.to_owned(),
    }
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
    let folder = exercise.code_folder().join("src");
    let entries = WalkDir::new(&folder).follow_links(true).sort_by_file_name();

    let mut modules = Vec::new();
    for entry in entries.into_iter().flatten() {
        let name = exercise.relative(&folder, entry.path());
        let is_hidden = entry.file_name().to_string_lossy().starts_with('.');
        if name.ends_with(".rs") && !is_hidden && name != "lib.rs" && name != "api.rs" {
            modules.push(File::new(&name, &read(entry.path())));
        }
    }
    Outline::new(File::new("lib.rs", &read(&folder.join("lib.rs"))), modules)
}

/// A file that cannot be read is the compiler's to report.
fn read(path: &Path) -> String {
    without_tests(&fs::read_to_string(path).unwrap_or_default())
}
