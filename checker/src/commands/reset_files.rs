//! `reset EXERCISE FILE`: restores files that the course supplies, and leaves the reader's code alone.

use std::io::Write;
use std::path::Path;

use super::reset::confirmed_with;
use crate::cli::ResetArgs;
use crate::stub::{WRITABLE, back_up};
use crate::submission::own_files::{self, MAIN};
use course::error::{Error, Result};
use course::exit::Exit;
use course::paths::{forward_slashes, name_in};
use runner::stub::read_if_exists;
use runner::supplied::{ChangedFile, Originals, exercise_folders};

/// Restores the named files of an exercise in the course in `root`, after a confirmation and a
/// backup. The course does not have to load, because these files may be the reason that it does not.
///
/// # Errors
/// If the original of a file is unknown; if stdin is not a terminal and `--yes` was not given; or if
/// a file cannot be read or written.
pub fn reset_files(root: &Path, args: &ResetArgs, out: &mut dyn Write) -> Result<Exit> {
    let folders = folders_of(root, args.exercise.as_deref().unwrap_or_default())?;
    let originals = Originals::of(root);

    // Find all originals before writing the first, so that a wrong name changes nothing.
    let mut changes = Vec::new();
    for path in &args.files {
        let (originals, name) = supplied(originals.as_ref(), &folders, path)?;
        match originals.changed(&name) {
            Some(file) => changes.push((file.restored().ok_or_else(|| no_original(&name))?, file)),
            None => writeln!(out, "{name} has not changed.")?,
        }
    }

    let replaced = changes.iter().filter(|(_, file)| file.current.is_some());
    let replaced = Vec::from_iter(replaced.map(|(_, file)| file.exercise_and_path().1));
    let question = format!(
        "Restore {}? Your version will be backed up.",
        replaced.join(", ")
    );
    if !replaced.is_empty() && !args.yes && !confirmed_with(&question, out)? {
        writeln!(out, "Nothing was changed.")?;
        return Ok(Exit::AllPassed);
    }

    for (text, file) in changes {
        let backup = back_up_file(root, &file)?;
        own_files::write(root, &[(file.name.clone(), text.into_bytes())].into())?;

        writeln!(out, "{} has been restored.", file.name)?;
        if let Some(backup) = backup {
            writeln!(out, "  Your version is in {backup}.")?;
        }
    }
    writeln!(out, "Continue with `cargo checker`.")?;
    Ok(Exit::AllPassed)
}

/// The folder of the named exercise, followed by that of its code if the course loads.
fn folders_of(root: &Path, name: &str) -> Result<Vec<String>> {
    let course = match course::read(root) {
        Ok(course) => course,
        Err(error) => {
            let mut folders = exercise_folders(root).into_iter();
            let folder = folders.find(|folder| folder.ends_with(&format!("/{name}")));
            return Ok(vec![folder.ok_or(error)?]);
        }
    };

    let exercise = course::select(&course, name)?;
    let folders = [&exercise.folder, &exercise.code_folder()];
    Ok(folders.map(|folder| exercise.relative(root, folder)).into())
}

/// The path in the course of a supplied file, which the reader may name by that path, by its path in
/// one of `folders`, or without its `src/` or `tests/`.
fn supplied<'o>(
    originals: Option<&'o Originals>,
    folders: &[String],
    path: &str,
) -> Result<(&'o Originals, String)> {
    let path = forward_slashes(path);
    let path = path.trim_start_matches("./");
    if path == "lib.rs" || path.ends_with(MAIN) {
        return Err(Error::Usage(format!(
            "`{path}` is your own code\nTo start it over, run this command without a file."
        )));
    }

    let mut names = vec![path.to_owned()];
    for folder in folders {
        names.extend(["", "src/", "tests/"].map(|inner| format!("{folder}/{inner}{path}")));
    }
    let originals = originals.ok_or_else(|| no_original(path))?;
    let name = names.into_iter().find(|name| originals.has(name));
    Ok((originals, name.ok_or_else(|| no_original(path))?))
}

fn no_original(path: &str) -> Error {
    Error::Usage(format!(
        "no original of `{path}` was found\n\
         Nothing was changed. Name a file that came with the exercise, like `src/api.rs`,\n\
         or replace the file with the one in a fresh copy of the course."
    ))
}

/// Returns the path of the backup in the course, unless the file is missing.
fn back_up_file(root: &Path, file: &ChangedFile) -> Result<Option<String>> {
    let Some(bytes) = read_if_exists(&root.join(&file.name))? else {
        return Ok(None);
    };

    let (exercise, path) = file.exercise_and_path();
    let (stem, extension) = path.rsplit_once('.').unwrap_or((path, "txt"));
    let name = format!("{exercise}-{}", stem.replace('/', "-"));
    let backup = back_up(root, &name, extension, &bytes)
        .map_err(|error| Error::system(format!("back up `{}`", file.name), error, WRITABLE))?;

    Ok(Some(name_in(root, &backup)))
}
