//! Runs cargo and reads the messages of cargo and the compiler.

mod activity;
mod call;
mod clock;
mod compiler_crash;
mod config;
mod dep_info;
mod folders;
mod freshness;
mod lock;
mod manifest_errors;
mod messages;
mod paths;
mod resolve;
mod snapshot;

use std::path::{Path, PathBuf};

pub use activity::Activity;
pub use call::{Call, call};
pub(crate) use call::{LockedBuild, call_locked};
pub(crate) use clock::BuildStart;
pub use config::tool;
pub(crate) use config::{config_files, home, remove_wrappers};
pub(crate) use dep_info::{DepInfo, dep_info_beside};
pub use folders::Folders;
pub(crate) use freshness::forget_fingerprint;
pub(crate) use lock::BuildLock;
pub(crate) use messages::compiler_errors;
pub use messages::{Artifact, Diagnostic, Output, Package, Severity, Warning};
pub use resolve::resolve;
pub(crate) use snapshot::Snapshot;

/// The files that cargo locks in a build folder. Which of them exist depends on its version.
pub(crate) const CARGO_LOCKS: [&str; 2] = [".cargo-lock", ".cargo-build-lock"];

/// The folder with cargo's locks, such as `target/debug`, that contains this path.
pub(crate) fn build_folder_of(path: &Path) -> Option<PathBuf> {
    let has_lock = |folder: &&Path| CARGO_LOCKS.iter().any(|lock| folder.join(lock).exists());
    path.ancestors().find(has_lock).map(Path::to_owned)
}
