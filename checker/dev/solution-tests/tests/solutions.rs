//! Runs every scenario of every solution with one seed. For the full search, run `cargo test --package ID-solution`.

// The code is linted in its own packages. As modules, the solutions have public items that nothing uses.
#![allow(warnings)]

use std::process::Command;

// Editors run clippy on every save, and would report each error of a solution twice.
#[cfg(not(clippy))]
include!(concat!(env!("OUT_DIR"), "/solutions.rs"));

/// Tests a solution that cannot be a module of this program.
fn test_with_cargo(folder: &str) {
    let mut cargo = Command::new(env!("CARGO"));
    let output = cargo.arg("test").current_dir(folder).output().unwrap();
    let printed = [output.stderr, output.stdout].concat();
    let printed = String::from_utf8_lossy(&printed);
    assert!(output.status.success(), "{printed}");
}

#[test]
fn scenarios_run_with_one_seed() {
    assert_eq!(std::env::var("FAULTLINE_SEED").as_deref(), Ok("1"));
}
