//! Refuses access to private files where there is no Landlock, by becoming a user who owns nothing.

use std::io;
use std::path::PathBuf;

/// Permanently becomes the user `nobody`, who gets the folders in `write`.
#[cfg(target_os = "linux")]
pub fn give_up(write: &[PathBuf]) -> io::Result<()> {
    become_nobody(write).map_err(|error| {
        io::Error::new(
            io::ErrorKind::Unsupported,
            format!("becoming the user `nobody` failed: {error}. Only root can do that"),
        )
    })
}

#[cfg(target_os = "linux")]
fn become_nobody(write: &[PathBuf]) -> io::Result<()> {
    use super::NOBODY;
    for folder in write {
        std::os::unix::fs::lchown(folder, Some(NOBODY), Some(NOBODY))?;
    }
    // SAFETY: an empty list of groups is not read, and the other calls take only numbers.
    let changed = unsafe {
        libc::setgroups(0, std::ptr::null()) == 0
            && libc::setgid(NOBODY) == 0
            && libc::setuid(NOBODY) == 0
    };
    match changed {
        true => Ok(()),
        false => Err(io::Error::last_os_error()),
    }
}

/// Without seccomp, another user is not worth a level.
#[cfg(not(target_os = "linux"))]
pub fn give_up(_write: &[PathBuf]) -> io::Result<()> {
    Err(io::Error::new(
        io::ErrorKind::Unsupported,
        "only Linux has this level",
    ))
}
