//! Whatever the reader does to the first milestone's manifest, correcting that file is enough.

use std::process::Command;

use testkit::Course;

use super::{MODULE, assert_says, project};

const OWN: &str = "exercises/basics/doubling/Cargo.toml";
const COPY: &str = "exercises/beyond/tripling/Cargo.toml";
const RUN: &[&str] = &["run", "tripling"];

/// A project that passes `tripling` with the crate `factor`. A folder stands in for the registry.
fn with_crates() -> Course {
    let course = project();
    for (folder, name, version) in [
        ("registry/old", "factor", "1.1.0"),
        ("registry/new", "factor", "1.2.0"),
        ("registry/given", "given", "1.0.0"),
        ("mine", "mine", "0.1.0"),
    ] {
        let manifest = format!(
            "[package]\nname = '{name}'\nversion = '{version}'\nedition = '2024'\n[features]\nv4 = []\n"
        );
        course
            .write(&format!("{folder}/Cargo.toml"), manifest)
            .write(&format!("{folder}/src/lib.rs"), "pub const THREE: u64 = 3;")
            .write(&format!("{folder}/.cargo-checksum.json"), r#"{"files":{}}"#);
    }

    let sources = "[source]\ncrates-io.replace-with = 'local'\nlocal.directory = 'registry'\n";
    let given = "[dependencies]\ngiven = '1'\n";
    let added = "factor = { version = '=1.2.0', features = ['v4'] }\n\
                 mine = { path = '../../../mine', version = '0.1.0' }\n";
    course
        .write(".cargo/config.toml", sources)
        .replace(OWN, "[lib]", &format!("{given}{added}\n[lib]"))
        .replace(COPY, "[lib]", &format!("{given}\n[lib]"))
        .replace(MODULE, "(2)", "(factor::THREE)");
    course
}

#[track_caller]
fn cargo(course: &Course, line: &str) {
    let output = Command::new(env!("CARGO"))
        .arg("--offline")
        .args(line.split(' '))
        .current_dir(course.path(""))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", course.told(&output));
}

#[track_caller]
fn assert_works(course: &Course) {
    // `cargo checker` starts only if cargo can resolve the workspace as it is now.
    cargo(course, "tree");
    assert_says(course, RUN, &["9/9 points"], &[]);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_typo_is_reported_in_the_readers_file_and_stays_there() {
    let course = with_crates();
    assert_works(&course);

    for (right, wrong) in [
        ("'v4'", "'v44'"),
        ("factor =", "factorr ="),
        ("=1.2.0", "=12.0"),
        ("=1.2.0", "one"),
        ("/mine", "/mime"),
        (
            "given = '1'",
            "given = { version = '1', features = ['v44'] }",
        ),
        ("factor =", "other.workspace = true\nfactor ="),
    ] {
        course.replace(OWN, right, wrong);
        let advice = format!("listed in\n  {OWN}\nCheck");
        assert_says(&course, RUN, &["exit code 4", &advice], &["not your code"]);

        course.replace(OWN, wrong, right);
        assert_works(&course);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn another_version_does_not_conflict_with_the_copies() {
    let course = with_crates();
    assert_works(&course);

    course.replace(OWN, "=1.2.0", "=1.1.0");
    assert_works(&course);
    assert!(!course.read("Cargo.lock").contains("1.2.0"));

    for manifest in [OWN, "mine/Cargo.toml"] {
        course.replace(manifest, "'0.1.0'", "'0.2.0'");
    }
    cargo(&course, "update");
    assert_works(&course);
}

#[test]
#[ignore = "slow: builds a course"]
fn removed_crates_and_features_leave_nothing_behind() {
    let course = with_crates();
    let shipped = course.read(COPY);
    cargo(&course, "add --package doubling given --features v4");
    cargo(&course, "add --package doubling --dev factor");
    assert_works(&course);

    cargo(&course, "remove --package tripling factor");
    assert_works(&course);

    cargo(&course, "remove --package doubling factor given mine");
    cargo(&course, "remove --package doubling --dev factor");
    course.replace(MODULE, "factor::THREE", "3");
    assert_works(&course);
    assert_eq!(course.read(COPY), shipped);
}

#[test]
#[cfg(unix)]
#[ignore = "needs tmux"]
fn a_typo_in_watch_mode_does_not_outlast_it() {
    let course = with_crates();
    let tmux = testkit::Tmux::small(&course.path(""), &["tripling"]);
    tmux.shows(&[], &["cargo checker live tripling"]);

    course.replace(OWN, "'v4'", "'v44'");
    tmux.shows(&[], &["v44", OWN]);
    drop(tmux);

    course.replace(OWN, "'v44'", "'v4'");
    assert_works(&course);
}
