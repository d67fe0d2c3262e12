//! Has a release begin an update of a tiny course, and interrupts it.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use releases::write;
use walkdir::WalkDir;

use crate::{Result, git};

const CONTENTS: &str = "book/src/SUMMARY.md";
const EXAM: &str = "book/src/exam.md";

/// The reader's files after the interruption, as a JSON object. As separate files, git would ignore `.faultline`.
pub fn interrupted(checker: &OsStr) -> Result<String> {
    let scratch = tempfile::tempdir()?;
    let top = scratch.path().canonicalize()?;
    let (origin, reader) = (top.join("origin"), top.join("reader"));
    git(&top, &["init", "origin"])?;
    write(
        &origin.join("course.toml"),
        "format = 1\ntitle = \"Tiny\"\n",
    )?;
    write(
        &origin.join("exercises/basics/first/exercise.toml"),
        "title = \"First\"\n",
    )?;
    // A source with work on exercises is not recorded as the course.
    for name in ["stub.rs", "src/lib.rs"] {
        write(&origin.join("exercises/basics/first").join(name), "")?;
    }
    write(&origin.join(CONTENTS), "- [Exam](exam.md)\n")?;
    write(&origin.join(EXAM), "# Exam\n")?;
    publish(&origin, "old", ["untouched.md", "edited.md", "removed.md"])?;
    git(&top, &["clone", "origin", "reader"])?;
    write(&reader.join("edited.md"), "the reader's")?;
    git(&origin, &["rm", "removed.md"])?;

    // The new version of the page would drop the mark, so the journal has a note about it.
    write(&reader.join(EXAM), "<!-- private -->\n\n# Exam\n")?;
    write(&origin.join(EXAM), "# The final exam\n")?;

    git(
        &origin,
        &["mv", "exercises/basics/first", "exercises/basics/renamed"],
    )?;
    publish(&origin, "new", ["untouched.md", "edited.md", "added.md"])?;

    // With its only exercise renamed, the new course looks unrelated.
    let mut update = Command::new(checker);
    update
        .args(["update", "--from", "origin", "--force"])
        .current_dir(&reader)
        .env("FAULTLINE_UPDATE_PAUSE", "0");
    let mut update = update.stderr(Stdio::piped()).spawn()?;
    let lines = update
        .stderr
        .take()
        .into_iter()
        .flat_map(|it| BufReader::new(it).lines());
    let said: Vec<String> = lines
        .map_while(|line| line.ok().filter(|line| line != "paused"))
        .collect();
    update.kill()?;
    update.wait()?;
    if !reader.join(".faultline/update/journal.json").exists() {
        return Err(format!("the update wrote no journal\n{}", said.join("\n")).into());
    }

    let mut files = BTreeMap::new();
    for entry in WalkDir::new(&reader)
        .into_iter()
        .filter_entry(|it| it.file_name() != ".git")
    {
        let path = entry?.into_path();
        // The only files that are not text are git's temporary indexes.
        if let Ok(text) = fs::read_to_string(&path) {
            files.insert(
                path.strip_prefix(&reader)?.to_owned(),
                text.replace(&*top.to_string_lossy(), ".."),
            );
        }
    }
    Ok(serde_json::to_string_pretty(&files)? + "\n")
}

/// Writes `text` into these files, and commits everything.
fn publish(origin: &Path, text: &str, names: [&str; 3]) -> Result {
    for name in names {
        write(&origin.join(name), text)?;
    }
    git(origin, &["add", "--all"])?;
    git(
        origin,
        &[
            "-c",
            "user.name=Author",
            "-c",
            "user.email=author@example.org",
            "commit",
            "-m",
            text,
        ],
    )?;
    Ok(())
}
