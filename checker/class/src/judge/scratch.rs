//! The folders in which submissions are built.

use std::fs;
use std::path::PathBuf;

use tempfile::TempDir;

use course::error::{Error, Result};
use course::model::Course;

/// An empty folder to work in, which is removed when it is dropped.
pub fn scratch(course: &Course) -> Result<TempDir> {
    let folder = work(course).join(std::process::id().to_string());
    fs::create_dir_all(&folder)
        .and_then(|()| TempDir::new_in(&folder))
        .map_err(|error| {
            Error::system(
                format!("create a folder in `{}`", folder.display()),
                error,
                "Check that you can write to the folder `target` and that the disk is not full.",
            )
        })
}

fn work(course: &Course) -> PathBuf {
    course.root.join("target/faultline/class/work")
}

/// Removes the folders that killed runs left behind, whose processes no longer exist.
pub fn sweep(course: &Course) {
    let Ok(entries) = fs::read_dir(work(course)) else {
        return;
    };
    for entry in entries.flatten() {
        let alive = entry.file_name().to_str().is_none_or(is_alive);
        if !alive {
            // A folder that cannot be removed only takes up space.
            let _ = fs::remove_dir_all(entry.path());
        }
    }
}

#[cfg(unix)]
fn is_alive(process: &str) -> bool {
    let id = process
        .parse()
        .ok()
        .and_then(rustix::process::Pid::from_raw);
    id.is_none_or(|id| rustix::process::test_kill_process(id) != Err(rustix::io::Errno::SRCH))
}

#[cfg(not(unix))]
fn is_alive(_process: &str) -> bool {
    true
}
