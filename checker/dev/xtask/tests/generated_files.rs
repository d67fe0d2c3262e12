//! `.gitattributes` keeps up with the generated files.

use xshell::{Shell, cmd};

fn tracked(pathspec: &str) -> String {
    let shell = Shell::new().unwrap();
    shell.change_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."));
    cmd!(shell, "git ls-files {pathspec}").read().unwrap()
}

#[test]
fn every_pattern_matches_a_file() {
    let lines = include_str!("../../../../.gitattributes").lines();
    for pattern in lines.filter_map(|line| line.strip_suffix(" linguist-generated")) {
        assert_ne!(tracked(&format!(":(glob){pattern}")), "", "{pattern}");
    }
}

#[test]
fn all_recordings_are_marked() {
    let unmarked = tracked(":(attr:!linguist-generated)");
    for pattern in ["book/traces/*.json", "exercises/*.json", "*.wasmz"] {
        let recordings = tracked(pattern);
        let missed = recordings.lines().find(|file| unmarked.contains(file));
        assert_eq!(missed, None, "mark it in .gitattributes");
    }
}
