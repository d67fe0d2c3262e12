//! Detects when an exercise is saved.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use course::model::Exercise;
use notify::event::{AccessKind, AccessMode};
use notify::{Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio::time::{Instant, sleep_until};
use walkdir::WalkDir;

use super::same_code::is_same_code;

/// Editors write a file, format it and write it again. Changes within this time count as one.
const SETTLING: Duration = Duration::from_millis(20);

/// How often to check for changes without a notification. Some shared file systems never send any.
const LOOKING: Duration = Duration::from_secs(1);

/// The same, if no watcher can be started.
const LOOKING_ALONE: Duration = Duration::from_millis(200);

/// The extensions of the files to watch.
const KINDS: [&str; 3] = ["rs", "toml", "patch"];

/// The contents of an exercise's files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Contents(BTreeMap<PathBuf, Vec<u8>>);

impl Contents {
    /// Reads the relevant files in `folder`: Rust code, manifests and patches, but no temporary files of editors. A file
    /// that cannot be read now counts as absent; the next check will find it.
    pub fn of(folder: &Path) -> Contents {
        let files = WalkDir::new(folder)
            .follow_links(true)
            .into_iter()
            .filter_map(Result::ok)
            .filter(|entry| entry.file_type().is_file());
        let relevant = files.filter(|entry| {
            let hidden = entry.file_name().to_string_lossy().starts_with('.');
            let kind = entry.path().extension();
            !hidden && kind.is_some_and(|kind| KINDS.iter().any(|known| kind == *known))
        });
        Contents(
            relevant
                .filter_map(|entry| Some((entry.path().to_owned(), fs::read(entry.path()).ok()?)))
                .collect(),
        )
    }

    /// Whether the two differ at most in the comments and the white space of Rust files.
    fn has_same_code(&self, other: &Contents) -> bool {
        let is_same = |path: &Path, one: &[u8], other: &[u8]| {
            let is_rust = path.extension().is_some_and(|kind| kind == "rs");
            let texts = str::from_utf8(one).ok().zip(str::from_utf8(other).ok());
            one == other || is_rust && texts.is_some_and(|(one, other)| is_same_code(one, other))
        };
        let mut pairs = self.0.iter().zip(other.0.values());
        self.0.keys().eq(other.0.keys())
            && pairs.all(|((path, one), other)| is_same(path, one, other))
    }
}

/// Watches some folders.
pub struct Changes {
    folders: Vec<PathBuf>,
    seen: Vec<Contents>,
    /// The contents before the last change.
    before: Vec<Contents>,
    signals: UnboundedReceiver<()>,
    settled: Option<Instant>,
    look: Instant,
    period: Duration,
    // Dropping it stops watching.
    _watcher: Option<RecommendedWatcher>,
}

impl Changes {
    /// Watches `folder` and everything in it.
    pub fn in_folder(folder: &Path) -> Changes {
        Changes::in_folders(vec![folder.to_owned()])
    }

    /// Watches an exercise and its code, which for a milestone can be in another folder.
    pub(crate) fn in_exercise(exercise: &Exercise) -> Changes {
        let mut folders = vec![exercise.folder.clone(), exercise.code_folder()];
        folders.dedup();
        Changes::in_folders(folders)
    }

    /// Watches several folders.
    pub fn in_folders(folders: Vec<PathBuf>) -> Changes {
        let (sender, signals) = unbounded_channel();
        let handler = move |event: notify::Result<Event>| {
            if event.map_or(true, |event| is_a_change(event.kind)) {
                // An error means that the receiver is gone.
                let _ = sender.send(());
            }
        };
        let seen = contents(&folders);
        // Watch the folder, not the file: some editors save by replacing the file with another.
        let watcher = notify::recommended_watcher(handler)
            .and_then(|mut watcher| {
                for folder in &folders {
                    watcher.watch(folder, RecursiveMode::Recursive)?;
                }
                // A folder gets no notification when the target of one of its links changes.
                let files = seen.iter().flat_map(|contents| contents.0.keys());
                for link in files.filter(|file| file.is_symlink()) {
                    let _ = watcher.watch(link, RecursiveMode::NonRecursive);
                }
                Ok(watcher)
            })
            .ok();
        let period = if watcher.is_some() {
            LOOKING
        } else {
            LOOKING_ALONE
        };
        Changes {
            seen,
            before: Vec::new(),
            folders,
            signals,
            settled: None,
            look: Instant::now() + period,
            period,
            _watcher: watcher,
        }
    }

    /// Whether the last change was only to comments and white space.
    pub(super) fn kept_the_code(&self) -> bool {
        have_same_code(&self.before, &self.seen)
    }

    /// Whether the files still have the code that they had after that change.
    pub(super) fn is_code_current(&self) -> bool {
        have_same_code(&self.seen, &contents(&self.folders))
    }

    /// Returns when the contents differ from those at its last return. Can be canceled.
    pub async fn next(&mut self) {
        loop {
            let wake = self.settled.unwrap_or(self.look);
            tokio::select! {
                signal = self.signals.recv(), if self._watcher.is_some() => match signal {
                    Some(()) => {
                        self.settled = Some(Instant::now() + SETTLING);
                        continue;
                    }
                    None => self._watcher = None,
                },
                () = sleep_until(wake) => {}
            }
            let has_settled = self.settled.take().is_some();
            self.look = Instant::now() + self.period;
            let now = contents(&self.folders);
            if now == self.seen {
                continue;
            }
            if has_settled {
                self.before = std::mem::replace(&mut self.seen, now);
                return;
            }
            // A periodic check can fall in the middle of a save, when the file is empty.
            self.settled = Some(Instant::now() + SETTLING);
        }
    }
}

fn contents(folders: &[PathBuf]) -> Vec<Contents> {
    folders.iter().map(|it| Contents::of(it)).collect()
}

fn have_same_code(one: &[Contents], other: &[Contents]) -> bool {
    let mut pairs = one.iter().zip(other);
    one.len() == other.len() && pairs.all(|(one, other)| one.has_same_code(other))
}

/// Reading is not a change, and this module reads the files itself.
fn is_a_change(kind: EventKind) -> bool {
    match kind {
        EventKind::Access(access) => access == AccessKind::Close(AccessMode::Write),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn runtime() -> tokio::runtime::Runtime {
        tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap()
    }

    /// Runs `act`, then waits for a change.
    fn change_after(folder: &Path, act: impl FnOnce()) {
        runtime().block_on(async {
            let mut changes = Changes::in_folder(folder);
            act();
            changes.next().await;
            assert_eq!(changes.seen, [Contents::of(folder)]);
        });
    }

    #[test]
    fn writing_in_place_renaming_and_removing_are_noticed() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("lib.rs");
        fs::write(&file, "one").unwrap();
        change_after(folder.path(), || fs::write(&file, "two").unwrap());
        change_after(folder.path(), || {
            let new = folder.path().join(".lib.rs.new");
            fs::write(&new, "three").unwrap();
            fs::rename(&new, &file).unwrap();
        });
        change_after(folder.path(), || fs::remove_file(&file).unwrap());
    }

    #[test]
    fn a_check_in_the_middle_of_a_save_waits_for_its_end() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("lib.rs");
        fs::write(&file, "one").unwrap();
        runtime().block_on(async {
            let mut changes = Changes::in_folder(folder.path());
            changes._watcher = None;
            changes.look = Instant::now();
            fs::write(&file, "").unwrap();
            // The order of the timers decides this, not the speed of the machine.
            tokio::select! {
                biased;
                () = sleep_until(Instant::now() + SETTLING / 2) => {}
                () = changes.next() => panic!("half a save counts as a change"),
            }
            fs::write(&file, "two").unwrap();
            changes.next().await;
            assert_eq!(changes.seen, [Contents::of(folder.path())]);
        });
    }

    #[test]
    fn a_folder_that_is_replaced_is_noticed() {
        let folder = tempfile::tempdir().unwrap();
        let src = folder.path().join("src");
        fs::create_dir(&src).unwrap();
        fs::write(src.join("lib.rs"), "one").unwrap();
        change_after(folder.path(), || {
            fs::remove_dir_all(&src).unwrap();
            fs::create_dir(&src).unwrap();
            fs::write(src.join("lib.rs"), "two").unwrap();
        });
    }

    #[cfg(unix)]
    #[test]
    fn linked_files_and_folders_count_with_their_contents() {
        for (link, target) in [("lib.rs", "src/lib.rs"), ("src", "src")] {
            let [folder, elsewhere] = [(); 2].map(|()| tempfile::tempdir().unwrap());
            let (folder, file) = (folder.path(), elsewhere.path().join("src/lib.rs"));
            fs::create_dir(elsewhere.path().join("src")).unwrap();
            fs::write(&file, "one").unwrap();
            std::os::unix::fs::symlink(elsewhere.path().join(target), folder.join(link)).unwrap();

            assert_eq!(Vec::from_iter(Contents::of(folder).0.values()), [b"one"]);
            change_after(folder, || fs::write(&file, "two").unwrap());
        }
    }

    #[test]
    fn what_editors_leave_behind_and_equal_contents_are_no_change() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("lib.rs");
        fs::write(&file, "one").unwrap();
        let before = Contents::of(folder.path());
        fs::write(folder.path().join(".lib.rs.swp"), "x").unwrap();
        fs::write(folder.path().join("4913"), "x").unwrap();
        fs::write(folder.path().join("lib.rs~"), "x").unwrap();
        fs::write(&file, "one").unwrap();
        assert_eq!(Contents::of(folder.path()), before);
        fs::write(&file, "two").unwrap();
        assert_ne!(Contents::of(folder.path()), before);
    }
}
