//! Carries out a plan as a whole or not at all.
//!
//! Before the first change, everything that will be replaced is copied into a folder, with a list of all moves. What is
//! removed moves there, too. If something fails, this folder is enough to undo everything; if the process is killed, the
//! next command for authors does it.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use checker::progress::{folder, lock};
use course::error::{Error, Result};
use runner::files;
use walkdir::WalkDir;

use super::Plan;

/// The folder of a change that has not ended, in `.faultline`.
const UNFINISHED: &str = "unfinished-change";
/// The list of moves: the old and the new path of a file or folder by turns, one per line.
const MOVES: &str = "moves";
/// The folder with everything as it was.
const BEFORE: &str = "before";

/// Changes, moves and removes what the plan says. Returns the folder with everything that was removed or replaced, if
/// `keep` names one.
///
/// # Errors
/// I/O errors. Then everything is as it was.
pub fn carry_out(root: &Path, plan: &Plan, keep: Option<&str>) -> Result<Option<PathBuf>> {
    let ours = folder(root);
    let unfinished = ours.join(UNFINISHED);
    let failed = |error| {
        let advice = "Nothing was changed. Check that you can write to the course's folder and that the disk is not full.";
        Error::system("change the files of the course", error, advice)
    };
    fs::create_dir_all(&ours).map_err(failed)?;
    let _lock = lock(&ours).map_err(failed)?;
    let done = prepare(root, &unfinished, plan).and_then(|moves| apply(root, plan, &moves));
    if let Err(error) = done {
        undo(root, &unfinished).map_err(|error| stuck(&unfinished, error))?;
        return Err(failed(error));
    }
    let kept = keep.map(|name| free(&ours.join("backups"), name));
    let end = || match &kept {
        Some(kept) => {
            fs::create_dir_all(ours.join("backups"))?;
            fs::rename(unfinished.join(BEFORE), kept)?;
            fs::remove_dir_all(&unfinished)
        }
        None => fs::remove_dir_all(&unfinished),
    };
    end().map_err(|error| stuck(&unfinished, error))?;
    Ok(kept)
}

/// Undoes a change that was interrupted. Returns whether there was one.
///
/// # Errors
/// I/O errors.
pub fn recover(root: &Path) -> Result<bool> {
    let unfinished = folder(root).join(UNFINISHED);
    if !unfinished.exists() {
        return Ok(false);
    }
    let recover = || {
        // Another process may be in the middle of it.
        let _lock = lock(&folder(root))?;
        let is_left = unfinished.exists();
        undo(root, &unfinished)?;
        Ok(is_left)
    };
    recover().map_err(|error| stuck(&unfinished, error))
}

/// Where a file or folder is, and where it will be.
type Move = (PathBuf, PathBuf);

/// Copies what will be replaced, and lists the moves.
fn prepare(root: &Path, unfinished: &Path, plan: &Plan) -> io::Result<Vec<Move>> {
    let before = unfinished.join(BEFORE);
    fs::create_dir_all(&before)?;
    for file in plan.edits.keys() {
        let copy = before.join(file);
        fs::create_dir_all(copy.parent().unwrap_or(&before))?;
        fs::copy(root.join(file), copy)?;
    }
    let moves = plan.folders.iter().map(|(old, new)| {
        let new = new
            .as_ref()
            .map_or_else(|| before.join(old), |new| root.join(new));
        (root.join(old), new)
    });
    let moves: Vec<Move> = moves.collect();
    let lines = moves.iter().map(|(old, new)| {
        let inside = |path: &Path| {
            path.strip_prefix(root)
                .unwrap_or(path)
                .to_string_lossy()
                .into_owned()
        };
        format!("{}\n{}\n", inside(old), inside(new))
    });
    files::replace(&unfinished.join(MOVES), &lines.collect::<String>())?;
    Ok(moves)
}

fn apply(root: &Path, plan: &Plan, moves: &[Move]) -> io::Result<()> {
    for (file, text) in &plan.edits {
        files::swap(&root.join(file), text)?;
    }
    for (old, new) in moves {
        shift(old, new)?;
    }
    Ok(())
}

/// Moves a file or folder, and removes the folder above it if nothing else was there.
fn shift(old: &Path, new: &Path) -> io::Result<()> {
    fs::create_dir_all(new.parent().unwrap_or(new))?;
    fs::rename(old, new)?;
    // It fails if there is something else.
    let _ = old.parent().map(fs::remove_dir);
    Ok(())
}

fn undo(root: &Path, unfinished: &Path) -> io::Result<()> {
    // Without the list, nothing has been changed yet.
    if let Ok(moves) = fs::read_to_string(unfinished.join(MOVES)) {
        let paths: Vec<PathBuf> = moves.lines().map(|path| root.join(path)).collect();
        for [old, new] in paths.as_chunks().0.iter().rev() {
            if !old.exists() && new.exists() {
                shift(new, old)?;
            }
        }
        let before = unfinished.join(BEFORE);
        for entry in WalkDir::new(&before) {
            let entry = entry?;
            if let Ok(file) = entry.path().strip_prefix(&before)
                && entry.file_type().is_file()
            {
                fs::copy(entry.path(), root.join(file))?;
            }
        }
    }
    match fs::remove_dir_all(unfinished) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

fn stuck(unfinished: &Path, error: io::Error) -> Error {
    let advice = format!(
        "Everything that was replaced or removed is in `{}`. Copy it back, then remove that folder.",
        unfinished.join(BEFORE).display()
    );
    Error::system("finish changing the files of the course", error, advice)
}

/// A path in `folder` that nothing has yet: the name and a number.
fn free(folder: &Path, name: &str) -> PathBuf {
    let mut paths = (1..).map(|number| folder.join(format!("{name}-{number}")));
    paths
        .find(|path| !path.exists())
        .unwrap_or_else(|| folder.join(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A folder with two files, and a plan that changes both and moves one.
    fn prepared() -> (tempfile::TempDir, Plan) {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("a")).unwrap();
        fs::write(root.path().join("a/one"), "1").unwrap();
        fs::write(root.path().join("two"), "2").unwrap();
        let plan = Plan {
            folders: vec![("a".to_owned(), Some("b/c".to_owned()))],
            edits: [("a/one", "new 1"), ("two", "new 2")]
                .map(|(file, text)| (file.to_owned(), text.to_owned()))
                .into(),
            ..Plan::default()
        };
        (root, plan)
    }

    /// All files outside `.faultline`, with their contents.
    fn files(root: &Path) -> String {
        let files = WalkDir::new(root).sort_by_file_name().into_iter().flatten();
        let files = files.filter(|file| file.file_type().is_file());
        files
            .map(|file| {
                let name = file.path().strip_prefix(root).unwrap().to_string_lossy();
                format!("{name}: {}\n", fs::read_to_string(file.path()).unwrap())
            })
            .filter(|line| !line.starts_with(".faultline"))
            .collect()
    }

    #[test]
    fn what_is_removed_is_kept() {
        let (root, mut plan) = prepared();
        carry_out(root.path(), &plan, None).unwrap();
        assert_eq!(files(root.path()), "b/c/one: new 1\ntwo: new 2\n");
        plan.folders = vec![("b/c".to_owned(), None)];
        plan.edits.remove("a/one");
        let kept = carry_out(root.path(), &plan, Some("a")).unwrap().unwrap();
        assert_eq!(files(root.path()), "two: new 2\n");
        assert_eq!(files(&kept), "b/c/one: new 1\ntwo: new 2\n");
    }

    #[test]
    fn a_failure_in_the_middle_changes_nothing() {
        let (root, mut plan) = prepared();
        let before = files(root.path());
        // A file is in the way of the folder above the new place.
        plan.folders
            .push(("two".to_owned(), Some("b/c/one/two".to_owned())));
        assert!(carry_out(root.path(), &plan, None).is_err());
        assert_eq!(files(root.path()), before);
        assert!(!recover(root.path()).unwrap());
    }

    #[test]
    fn an_interrupted_change_is_undone() {
        let (root, plan) = prepared();
        let before = files(root.path());
        let unfinished = folder(root.path()).join(UNFINISHED);
        let moves = prepare(root.path(), &unfinished, &plan).unwrap();
        apply(root.path(), &plan, &moves).unwrap();
        assert_ne!(files(root.path()), before);
        assert!(recover(root.path()).unwrap());
        assert_eq!(files(root.path()), before);
        assert!(!recover(root.path()).unwrap());
    }
}
