//! Lets one checker at a time use a build folder, which several copies of a course may share.
//!
//! Cargo's own lock ends with cargo, before the checker has seen what it built.

use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use tokio::time::sleep;

use super::Activity;
use super::Folders;

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A canceled compiler needs a moment to end, which is not worth a message.
const SILENT_POLLS: u32 = 40;

/// The lock, until it is dropped. Where the file cannot be created or locked, builds go on without it.
pub struct BuildLock {
    pub path: PathBuf,
    file: Option<File>,
}

impl BuildLock {
    /// The lock file of the build folder of the workspace in `root`.
    pub fn path_for(root: &Path) -> PathBuf {
        let Folders { target, build } = Folders::of(root);
        build.unwrap_or(target).join("faultline/build.lock")
    }

    /// Waits until the lock is free. Can be canceled.
    pub async fn take(path: PathBuf, on_progress: &dyn Fn(Activity)) -> BuildLock {
        let _ = path.parent().map(fs::create_dir_all);
        let mut options = File::options();
        let file = options
            .read(true)
            .append(true)
            .create(true)
            .open(&path)
            .ok();

        let mut polls = 0;
        while let Some(Err(TryLockError::WouldBlock)) = file.as_ref().map(File::try_lock) {
            polls += 1;
            if polls == SILENT_POLLS {
                on_progress(Activity::WaitingForAnotherBuild);
            }
            sleep(POLL_INTERVAL).await;
        }
        BuildLock { path, file }
    }

    /// An empty standard input that shares the lock. A compiler that outlives the checker then keeps
    /// the next build waiting, instead of overwriting its files.
    pub fn as_stdin(&self) -> Stdio {
        let shared = self.file.as_ref().filter(|_| cfg!(unix));
        let file = shared.and_then(|file| file.try_clone().ok());
        file.map_or_else(Stdio::null, Stdio::from)
    }
}
