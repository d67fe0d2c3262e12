//! Slow and wasteful programs get the right verdicts, even from an impatient checker.
//!
//! Each program in `programs/EXERCISE` is correct, and the patch beside it plants one bug. They are
//! model-written, without sight of the suites or the solutions.

#[path = "../verdict/mod.rs"]
mod verdict;

use std::path::{Path, PathBuf};
use std::time::Duration;

use testkit::root;
use verdict::{Verdict, check, exercise, files_below, folder_name, patched, read};

const TEXTBOOK_RAFT: &str = "database-replicated/raft-figure-2.rs";

fn programs() -> PathBuf {
    root().join("checker/dev/corpus/wasteful/programs")
}

/// Grades `code` on the exercise in whose folder `file` is.
fn grade(file: &Path, code: &str) -> Verdict {
    let patience = Duration::from_secs(1);
    verdict::grade(exercise(folder_name(file)), code, Some(patience))
}

fn with_bug(file: &Path) -> String {
    patched(
        exercise(folder_name(file)),
        file,
        &file.with_extension("patch"),
    )
}

#[test]
#[ignore = "slow: grades two databases"]
fn textbook_raft_passes_with_a_note_and_fails_with_a_bug() {
    let file = programs().join(TEXTBOOK_RAFT);
    let note = grade(&file, &read(&file)).unwrap().unwrap();
    assert!(note.shortened_runs > 0 && note.skipped_runs == 0, "{note}");
    assert_eq!(note.message.unwrap().name, "Raft Append");

    check(TEXTBOOK_RAFT, &grade(&file, &with_bug(&file)), "fails").unwrap();
}

#[test]
#[ignore = "slow: grades twenty wasteful programs"]
fn naive_programs_pass_and_their_bugs_are_found() {
    let mut files = files_below(&programs(), "rs");
    files.retain(|file| !file.ends_with(TEXTBOOK_RAFT));
    assert_eq!(files.len(), 10);

    let mut misjudged = Vec::new();
    for file in files {
        let name = file.file_stem().unwrap().to_str().unwrap();
        for (code, expected) in [(read(&file), "passes"), (with_bug(&file), "fails")] {
            misjudged.extend(check(name, &grade(&file, &code), expected).err());
        }
    }
    assert!(misjudged.is_empty(), "{misjudged:#?}");
}
