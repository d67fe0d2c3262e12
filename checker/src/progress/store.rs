//! Reads and writes progress on disk.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::document::edit;
use super::lock::lock;
use super::model::Progress;
use super::parse::parse;
use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::{Error, Result};
use runner::files;

/// The path of the progress file, relative to the course's folder.
const NAME: &str = ".faultline/progress.toml";

/// The folder for progress and backups. It belongs to the reader, not to the course.
pub fn folder(root: &Path) -> PathBuf {
    root.join(".faultline")
}

/// Reads the progress in the course at `root`; empty if there is no file yet.
///
/// # Errors
/// All problems of the file.
pub fn read(root: &Path) -> Result<Progress> {
    let (_, progress) = load(root)?;
    Ok(progress)
}

/// Applies `change` and writes the result, while holding a lock against other checkers. Returns the progress and the result
/// of `change`.
///
/// # Errors
/// All problems of the file, which is then unchanged; or an I/O error.
pub fn update<T>(root: &Path, change: impl FnOnce(&mut Progress) -> T) -> Result<(Progress, T)> {
    let folder = folder(root);
    let failed = |error| Error::system(format!("write `{NAME}`"), error, WRITABLE);
    fs::create_dir_all(&folder).map_err(failed)?;
    let lock = lock(&folder).map_err(failed)?;
    let (text, before) = load(root)?;
    let mut progress = before.clone();
    let result = change(&mut progress);
    if progress != before {
        if lock.held {
            files::remove_leftovers(&folder);
        }
        let edited =
            edit(&text, &before, &progress).map_err(|error| failed(io::Error::other(error)))?;
        files::replace(&root.join(NAME), &edited).map_err(failed)?;
    }
    Ok((progress, result))
}

const WRITABLE: &str = "Check that you can write to the folder and that the disk is not full.";

/// The file's text, empty if there is no file, and the progress in it.
fn load(root: &Path) -> Result<(String, Progress)> {
    match Source::read(&root.join(NAME), NAME, TEXT_LIMIT) {
        Ok(source) => {
            let progress = parse(&source)?;
            Ok((source.text.to_string(), progress))
        }
        Err(problem) if problem.code == Code::FileMissing => {
            Ok((String::new(), Progress::default()))
        }
        Err(problem) => Err(start_over(problem).into()),
    }
}

fn start_over(mut problem: Problem) -> Problem {
    problem.help = vec!["move it away to start over; your code is not stored in it".to_owned()];
    problem
}
