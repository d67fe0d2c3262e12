//! Finds this project's files and programs.

use std::env;
use std::path::{Path, PathBuf};

/// The folder of this project.
pub fn root() -> PathBuf {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let is_root = |folder: &&Path| folder.join("course.toml").exists();
    package.ancestors().find(is_root).unwrap().to_owned()
}

/// A file of this project as it is committed, even if the checkout has CRLF.
pub fn with_lf(text: &str) -> String {
    text.replace("\r\n", "\n")
}

/// The program of the package whose tests are running. `env!` would give this package instead.
pub fn program() -> PathBuf {
    let package = env::var("CARGO_PKG_NAME")
        .expect("run this test with cargo, or set CARGO_PKG_NAME to its package");
    assert_cmd::cargo::cargo_bin(package)
}
