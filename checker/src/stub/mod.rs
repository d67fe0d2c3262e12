//! Writes a stub or other code to the reader's file, without ever losing its contents.

pub use course::rust_source::markers;

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use crate::progress;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::{Error, Result};
use course::model::{Course, Edition, Exercise};
use markers::Earlier;
use runner::files;

/// What happened to the reader's file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    /// It already had this code.
    Unchanged,
    /// It did not exist, or nobody had changed the stub.
    Created,
    /// It was replaced, after a backup.
    Replaced {
        /// The backup.
        backup: PathBuf,
    },
}

/// The stub of an exercise, generated from its solution. In the students' edition, the stub that is included.
///
/// # Errors
/// If the solution or the included stub cannot be read, or all problems with the solution's markers.
pub fn stub_of(course: &Course, exercise: &Exercise) -> Result<String> {
    match course.edition {
        Edition::Authors => generated(course, exercise, Earlier::Kept),
        Edition::Students => {
            let stub = read(course, exercise, &exercise.stub_file())?;
            Ok(stub.text.to_string())
        }
    }
}

/// The stub, generated from the solution or the given service. `earlier` only matters if the exercise continues another.
///
/// # Errors
/// If the solution cannot be read, or all problems with its markers.
pub fn generated(course: &Course, exercise: &Exercise, earlier: Earlier) -> Result<String> {
    if let Some(given) = exercise.given_file() {
        return Ok(markers::given(&read(course, exercise, &given)?));
    }
    let solution = read(course, exercise, &exercise.solution_file())?;
    let earlier = exercise.continues.as_ref().map(|_| earlier);
    Ok(markers::stub(&solution, earlier)?)
}

/// The stubs that a reader may have started from. A broken one is left out: grading reports it.
pub fn stubs_of(course: &Course, exercise: &Exercise) -> Vec<String> {
    let handed_out = exercise.continues.as_ref();
    let handed_out = handed_out.map(|_| generated(course, exercise, Earlier::Removed));
    let both = [stub_of(course, exercise)].into_iter().chain(handed_out);
    both.flatten().collect()
}

/// Code without comments and layout.
pub fn bare(text: &str) -> String {
    let lines = text.trim_start_matches('\u{feff}').lines();
    let code = lines.map(|line| line.split("//").next().unwrap_or(line));
    let words = code.flat_map(str::split_whitespace);
    // A formatter adds and removes commas.
    words.collect::<String>().replace(',', "")
}

/// Reads a file of an exercise.
///
/// # Errors
/// As for [`Source::read`].
pub fn read(course: &Course, exercise: &Exercise, path: &Path) -> Result<Source> {
    let name = exercise.relative(&course.root, path);
    Ok(Source::read(path, &name, TEXT_LIMIT)?)
}

/// Removes the path to the contract: a solution takes the contract from the exercise, but a copy of it elsewhere has the
/// contract beside it. An empty line keeps the line numbers.
pub fn without_api_path(code: &str) -> String {
    let lines: Vec<&str> = code.lines().collect();
    let line = |(index, line): (usize, &&str)| {
        let before_api = lines
            .get(index + 1)
            .is_some_and(|next| next.trim() == "pub mod api;");
        if before_api && line.trim_start().starts_with("#[path") {
            "\n".to_owned()
        } else {
            format!("{line}\n")
        }
    };
    lines.iter().enumerate().map(line).collect()
}

/// Whether the reader's file has exactly this code, ignoring the kind of line breaks.
///
/// # Errors
/// If the file exists but cannot be read.
pub fn has_code(exercise: &Exercise, code: &str) -> Result<bool> {
    Ok(current(&exercise.learner_file())?.is_some_and(|text| same(&text, code)))
}

/// Writes `stub` to the reader's file, after copying its old contents byte for byte to a new backup file.
///
/// # Errors
/// I/O errors; the reader's file is then unchanged.
pub fn write_stub(course: &Course, exercise: &Exercise, stub: &str) -> Result<Written> {
    write(course, exercise, stub, stub)
}

/// Writes `code` to the reader's file, after copying its old contents to a new backup file, unless they are the `stub`.
///
/// # Errors
/// I/O errors; the reader's file is then unchanged.
pub fn write(course: &Course, exercise: &Exercise, code: &str, stub: &str) -> Result<Written> {
    let path = exercise.learner_file();
    let name = exercise.relative(&course.root, &path);
    let written = match current(&path)? {
        Some(text) if same(&text, code) => return Ok(Written::Unchanged),
        Some(text) if !same(&text, stub) => {
            let failed = |error| Error::system(format!("back up `{name}`"), error, WRITABLE);
            Written::Replaced {
                backup: back_up(&course.root, &exercise.id, "rs", &text).map_err(failed)?,
            }
        }
        _ => Written::Created,
    };
    let write = || {
        fs::create_dir_all(exercise.folder.join("src"))?;
        files::replace(&path, code)
    };
    write().map_err(|error| Error::system(format!("write `{name}`"), error, WRITABLE))?;
    Ok(written)
}

const WRITABLE: &str =
    "Nothing was changed. Check that you can write to the folder and that the disk is not full.";

fn current(path: &Path) -> Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => {
            let doing = format!("read `{}`", path.display());
            Err(Error::system(
                doing,
                error,
                "Check that it is a file and that you have permission to read it.",
            ))
        }
    }
}

fn same(text: &[u8], code: &str) -> bool {
    text == code.as_bytes() || String::from_utf8_lossy(text).replace("\r\n", "\n") == code
}

/// Writes a new backup file. Never overwrites one, even if two processes write at the same time.
///
/// # Errors
/// I/O errors.
pub fn back_up(root: &Path, name: &str, extension: &str, text: &[u8]) -> io::Result<PathBuf> {
    let folder = progress::folder(root).join("backups");
    fs::create_dir_all(&folder)?;
    let mut number = 1;
    loop {
        let path = folder.join(format!("{name}-{number}.{extension}"));
        match fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .open(&path)
        {
            Ok(mut file) => {
                io::Write::write_all(&mut file, text)?;
                file.sync_all()?;
                return Ok(path);
            }
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            Err(error) => return Err(error),
        }
    }
}
