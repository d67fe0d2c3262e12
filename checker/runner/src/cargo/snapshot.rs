//! The one rule for every build: it is current only if it was made from the contents that its
//! sources have now.
//!
//! Dates never show that a build is current. They can only cast doubt on one, by showing that a
//! source changed while the compiler was running.
//!
//! A reader's build script runs in every build, because its inputs are unknown. The rule has these
//! gaps:
//!
//! - Cargo builds the checker before any of its code runs, so the libraries in `checker/` count as
//!   current the first time that the checker sees them.
//! - Nothing records the files that a procedural macro reads.
//! - On Windows, a file with an old date can go unnoticed if it is moved into place while the
//!   compiler is running.

use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::clock::BuildStart;
use crate::cache::Key;

/// The sources and the products of a build, as they were when it ended.
#[derive(Serialize, Deserialize)]
pub struct Snapshot {
    sources: Vec<PathBuf>,
    /// Compilers and their output. These are large, and only ever replaced, so they are not read.
    products: Vec<PathBuf>,
    digest: u64,
}

impl Snapshot {
    /// `None` if a source has changed since the build in `root` `began`, because the compiler may
    /// have read either version.
    pub fn take(
        root: &Path,
        sources: Vec<PathBuf>,
        products: Vec<PathBuf>,
        began: BuildStart,
    ) -> Option<Snapshot> {
        // Read first, so that no change can fall between the check and the reading.
        let digest = digest(&sources, &products);
        let snapshot = Snapshot {
            sources,
            products,
            digest,
        };
        (!have_changed_since(root, &snapshot.sources, began)).then_some(snapshot)
    }

    pub fn is_current(&self) -> bool {
        digest(&self.sources, &self.products) == self.digest
    }
}

fn digest(sources: &[PathBuf], products: &[PathBuf]) -> u64 {
    let mut key = Key::default();
    for source in sources {
        key.contents(source);
    }
    for product in products {
        key.file(product);
    }
    key.value()
}

/// Whether one of these paths may have led to other contents at some time since `began`.
pub fn have_changed_since(root: &Path, sources: &[PathBuf], began: BuildStart) -> bool {
    let is_recent = |metadata: fs::Metadata| began.precedes_change(&metadata);

    // Replacing a link or a folder leaves the dates of the files as they are.
    let was_replaced = |step: &Path| {
        let is_in_root = step.starts_with(root) && step != root && !step.ends_with("..");
        let metadata = fs::symlink_metadata(step);
        metadata.is_ok_and(|found| (is_in_root || found.is_symlink()) && is_recent(found))
    };
    let has_changed = |source: &PathBuf| {
        fs::metadata(source).is_ok_and(is_recent) || source.ancestors().any(was_replaced)
    };
    sources.iter().any(has_changed)
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::symlink;
    use std::time::SystemTime;

    use super::*;
    use crate::processes::block_on;

    /// `src/lib.rs` is a link to `a.rs`. The other files have the same size and date.
    fn sources() -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        for name in ["src", "other"] {
            fs::create_dir(folder.path().join(name)).unwrap();
        }
        for (name, text) in [("a.rs", "41"), ("b.rs", "42"), ("other/lib.rs", "43")] {
            let path = folder.path().join(name);
            fs::write(&path, text).unwrap();
            let file = fs::File::open(path).unwrap();
            file.set_modified(SystemTime::UNIX_EPOCH).unwrap();
        }
        symlink("../a.rs", folder.path().join("src/lib.rs")).unwrap();
        folder
    }

    const CHANGES: [fn(&Path); 4] = [
        |root| fs::write(root.join("a.rs"), "44").unwrap(),
        |root| fs::rename(root.join("b.rs"), root.join("a.rs")).unwrap(),
        |root| {
            fs::remove_file(root.join("src/lib.rs")).unwrap();
            symlink("../b.rs", root.join("src/lib.rs")).unwrap();
        },
        |root| {
            fs::rename(root.join("src"), root.join("old")).unwrap();
            fs::rename(root.join("other"), root.join("src")).unwrap();
        },
    ];

    fn take(root: &Path, began: BuildStart) -> Option<Snapshot> {
        Snapshot::take(root, vec![root.join("src/lib.rs")], Vec::new(), began)
    }

    #[test]
    fn a_change_counts_during_a_build_and_after_it() {
        for (index, change) in CHANGES.iter().enumerate() {
            let folder = sources();
            let root = folder.path();
            let began = block_on(BuildStart::at_next_tick(root)).unwrap();
            let snapshot = take(root, began).unwrap();
            assert!(snapshot.is_current());

            change(root);
            assert!(!snapshot.is_current(), "{index}");
            assert!(take(root, began).is_none(), "{index}");
        }
    }

    #[test]
    fn the_same_contents_with_a_new_date_are_no_change() {
        let folder = sources();
        let root = folder.path();
        let snapshot = take(root, block_on(BuildStart::at_next_tick(root)).unwrap()).unwrap();
        fs::write(root.join("a.rs"), "41").unwrap();
        assert!(snapshot.is_current());
    }
}
