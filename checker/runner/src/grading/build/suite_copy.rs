//! Keeps a suite where only its own course can replace it.
//!
//! Every scenario starts the suite anew. In a shared build folder, another copy of the course could
//! overwrite it between two of them.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use formats::hash::fnv;

/// Copies the compiler's `output`, and returns the program to run. That is still `output` if the
/// course's folder cannot be written.
pub fn copy(root: &Path, output: &Path) -> PathBuf {
    let place = place(root, output);
    match copy_if_changed(output, &place) {
        Ok(()) => place,
        Err(_) => output.to_owned(),
    }
}

/// Like [`copy`], but faster, for an output that cargo would not reuse anyway.
pub fn take(root: &Path, output: &Path) -> PathBuf {
    let place = place(root, output);
    match fs::rename(output, &place) {
        Ok(()) => place,
        Err(_) => copy(root, output),
    }
}

fn place(root: &Path, output: &Path) -> PathBuf {
    // Even `target` can be a link to a shared folder.
    let course = root.canonicalize().unwrap_or_else(|_| root.to_owned());
    let course = format!("{:016x}", fnv(course.as_os_str().as_encoded_bytes()));
    let folder = root.join("target/faultline/suites").join(course);
    folder.join(output.file_name().unwrap_or_default())
}

fn copy_if_changed(from: &Path, to: &Path) -> io::Result<()> {
    let contents = fs::read(from)?;
    if fs::read(to).is_ok_and(|old| old == contents) {
        return Ok(());
    }

    let folder = to.parent().unwrap_or(to);
    fs::create_dir_all(folder)?;
    let (mut file, draft) = tempfile::NamedTempFile::new_in(folder)?.into_parts();
    file.write_all(&contents)?;
    file.set_permissions(from.metadata()?.permissions())?;
    close_everywhere(file, &draft)?;
    draft.persist(to).map_err(|error| error.error)
}

/// A program cannot start while it is open for writing, and a child that another thread is starting
/// has our open files for a moment. It then has their locks, too, so this waits for the lock.
fn close_everywhere(file: File, path: &Path) -> io::Result<()> {
    if cfg!(unix) && file.lock().is_ok() {
        drop(file);
        File::open(path)?.lock_shared()?;
    }
    Ok(())
}
