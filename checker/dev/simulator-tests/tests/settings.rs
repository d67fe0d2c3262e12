//! This package runs all of the simulator's tests, and with overflow checks.

use std::fs;
use std::hint::black_box;

/// Cargo applies one profile to all targets of a package, so this also holds for the library.
#[test]
#[should_panic(expected = "attempt to add with overflow")]
fn an_overflow_panics() {
    black_box(black_box(u8::MAX) + 1);
}

#[test]
fn the_manifest_lists_every_test_of_the_simulator() {
    let manifest = include_str!("../Cargo.toml");
    for entry in fs::read_dir("../../simulator/tests").unwrap() {
        let entry = entry.unwrap();
        let mut file = format!("../../simulator/tests/{}", entry.file_name().display());
        if entry.path().join("main.rs").is_file() {
            file.push_str("/main.rs");
        }
        assert!(
            !file.ends_with(".rs") || manifest.contains(&file),
            "add a [[test]] for {file} to checker/dev/simulator-tests/Cargo.toml"
        );
    }
}
