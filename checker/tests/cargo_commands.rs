//! Cargo's own commands leave the files of the real course as they are.

#![cfg(unix)]

use std::fs;
use std::os::unix::fs::symlink;
use std::process::Command;

use testkit::{Course, root};

const CODE: &str = "pub fn one() -> u8 {\n    1\n}\n";

/// This workspace in the folder `copy`, with one more member, `mine`.
fn workspace() -> Course {
    let home = Course::new();
    home.write("copy/mine/Cargo.toml", "[package]\nname = 'mine'\n")
        .write("copy/mine/src/lib.rs", CODE);

    for entry in fs::read_dir(root()).unwrap() {
        let entry = entry.unwrap();
        let copy = home.path("copy").join(entry.file_name());
        if entry.path().is_dir() {
            symlink(entry.path(), copy).unwrap();
        } else {
            fs::copy(entry.path(), copy).unwrap();
        }
    }
    home.replace("copy/Cargo.toml", "members = [", "members = ['mine',");
    home
}

fn cargo(home: &Course, line: &str) {
    let output = Command::new(env!("CARGO"))
        .args(line.split(' '))
        .current_dir(home.path("copy"))
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
}

#[test]
#[ignore = "slow: resolves the whole workspace"]
fn removing_a_crate_keeps_all_build_settings() {
    let home = workspace();
    let before = home.read("copy/Cargo.toml");

    cargo(&home, "add --offline --package mine simulator");
    cargo(&home, "remove --offline --package mine simulator");

    let after = home.read("copy/Cargo.toml");
    assert!(
        after == before,
        "list these packages in checker/profiles/Cargo.toml:\n{}",
        diffy::create_patch(&before, &after)
    );
}

#[test]
#[ignore = "needs rustfmt"]
fn formatting_ignores_settings_outside_the_course() {
    let home = workspace();
    home.write("rustfmt.toml", "hard_tabs = true\n");

    cargo(&home, "fmt --package mine");
    assert_eq!(home.read("copy/mine/src/lib.rs"), CODE);
}
