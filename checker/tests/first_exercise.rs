//! The checker with the real simulator, on a copy of this course's first exercise. The other tests use stand-ins for suites.

#![cfg(unix)]

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use testkit::{Course, root};
use toml_edit::{Array, DocumentMut, value};
use walkdir::WalkDir;

/// Cargo would confuse the copy with the reader's exercise if both had the same path in their workspaces.
const CHAPTER: &str = "copied";

#[test]
fn the_stub_fails_and_the_solution_passes() {
    let original = course::read(&root()).unwrap();
    let exercise = original.exercises().next().unwrap();
    let id = exercise.id.as_str();
    let course = course_of(id);
    for (from, to) in [
        (&exercise.folder, "exercises"),
        (&exercise.solution, "solutions"),
    ] {
        let entries = WalkDir::new(from).into_iter().map(Result::unwrap);
        for file in entries.filter(|entry| entry.file_type().is_file()) {
            let name = file.path().strip_prefix(from).unwrap().display();
            let contents = fs::read(file.path()).unwrap();
            course.write(&format!("{to}/{CHAPTER}/{id}/{name}"), contents);
        }
    }
    let run = |arguments: &[&str], code: i32| {
        let target = Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap();
        let mut command = course.command(arguments);
        let output = command.env("CARGO_TARGET_DIR", target).output().unwrap();
        assert_eq!(output.status.code(), Some(code), "{}", course.told(&output));
    };

    // The reader may have edited the exercise.
    run(&["reset", "--yes", id], 0);
    run(&["run", id], 1);

    let solution = fs::read_to_string(exercise.solution_file()).unwrap();
    let [old, new] = [&exercise.chapter, CHAPTER].map(|it| format!("exercises/{it}/{id}/"));
    course.write(&format!("{new}src/lib.rs"), solution.replace(&old, &new));
    run(&["run", id], 0);
}

/// A course that lists only this exercise, and uses the libraries that are already compiled.
fn course_of(id: &str) -> Course {
    let course = Course::kept(env!("CARGO_TARGET_TMPDIR"), "first-exercise");
    let read = |name: &str| fs::read_to_string(root().join(name)).unwrap();
    let mut manifest: DocumentMut = read("Cargo.toml").parse().unwrap();
    for key in ["members", "default-members"] {
        manifest["workspace"][key] = value(Array::from_iter(["exercises/*/*"]));
    }
    let outline = format!(
        "format = 1\ntitle = \"A copy\"\n\n\
         [[chapter]]\nid = \"{CHAPTER}\"\ntitle = \"A copy\"\nexercises = [\"{id}\"]\n"
    );
    course
        .write("Cargo.toml", manifest.to_string())
        .write("Cargo.lock", read("Cargo.lock"))
        .write("course.toml", outline);
    symlink(root().join("checker"), course.path("checker")).unwrap();
    course
}
