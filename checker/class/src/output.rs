//! Names, replaces and removes the files in the folder of results.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;

use course::error::{Error, Result};
use runner::files;
use sandbox::text::digest;

/// Writes these files into a folder, and removes all others with this ending, which belong to no student.
pub fn mirror(folder: &Path, ending: &str, texts: &BTreeMap<String, String>) -> Result<()> {
    let entries = fs::create_dir_all(folder).and_then(|()| fs::read_dir(folder));
    // Removing comes first: where file names ignore case, a former student's file can be a new student's.
    for entry in entries.map_err(|error| failed(folder, error))?.flatten() {
        let name = entry.file_name();
        let name = name.to_string_lossy();
        let is_ours = name.ends_with(ending) || name.starts_with(files::TEMPORARY_PREFIX);
        if is_ours && !texts.contains_key(&*name) {
            remove(&entry.path())?;
        }
    }
    for (name, text) in texts {
        let path = folder.join(name);
        // Waiting for the disk once per student would take longer than all the rest.
        files::swap(&path, text).map_err(|error| failed(&path, error))?;
    }
    Ok(())
}

/// Removes a file, if it exists.
pub fn remove(path: &Path) -> Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(path, error)),
        _ => Ok(()),
    }
}

/// A file name for a student. Letters, digits and a few signs stay. If anything else had to be replaced, a hash keeps
/// the name unique.
pub fn file_name(student: &str) -> String {
    const LONGEST: usize = 80;
    let plain: String = student
        .chars()
        .take(LONGEST)
        .map(|letter| match letter {
            'a'..='z' | 'A'..='Z' | '0'..='9' | '-' | '_' | '@' | '+' | '.' => letter,
            _ => '_',
        })
        .collect();
    if plain == student && !plain.starts_with('.') {
        return plain;
    }
    let number = &digest(student.as_bytes())[..8];
    format!("{}-{number}", plain.trim_start_matches('.'))
}

/// Replaces a file atomically, and creates its folder.
pub fn put(path: &Path, text: &str) -> Result<()> {
    let write = || {
        fs::create_dir_all(Path::new(".").join(path.parent().unwrap_or(path)))?;
        files::replace(path, text)
    };
    write().map_err(|error| failed(path, error))
}

pub fn failed(path: &Path, error: io::Error) -> Error {
    Error::system(
        format!("write `{}`", path.display()),
        error,
        "Check that you can write to the folder and that the disk is not full.",
    )
}

#[cfg(test)]
mod tests {
    use super::file_name;

    #[test]
    fn a_students_file_is_named_after_him_as_far_as_that_goes() {
        assert_eq!(file_name("ada.lovelace"), "ada.lovelace");
        for odd in ["../up", "a/b", ".hidden", "Zoë", "a b"] {
            let name = file_name(odd);
            assert!(
                !name.contains('/') && !name.starts_with('.') && name.is_ascii(),
                "{name}"
            );
        }
        assert_ne!(file_name("a b"), file_name("a/b"));
    }
}
