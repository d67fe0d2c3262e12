//! Type-checks Rust code against today's libraries.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

use runner::cargo::tool;

use crate::breaks::ADVICE;
use crate::source::library_options;

/// The options that let rustc find the libraries.
static OPTIONS: LazyLock<Vec<String>> = LazyLock::new(|| library_options(&releases::root()));

/// Checks a crate, including its tests. The source stays in `target/tmp`, where the messages point.
pub fn assert_compiles(name: &str, source: &str) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let file = folder.join(format!("{name}.rs"));
    fs::write(&file, source).unwrap();

    let checked = Command::new(tool("rustc"))
        .args(["--edition=2024", "--test", "--emit=metadata"])
        .arg("--cap-lints=allow")
        .args(&*OPTIONS)
        .arg(&file)
        .current_dir(folder)
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&checked.stderr);
    assert!(checked.status.success(), "{errors}\n{ADVICE}");
}
