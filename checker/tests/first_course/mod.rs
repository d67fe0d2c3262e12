//! A course with a copy of the first exercise, which the real simulator grades.

use std::fs;
use std::os::unix::fs::symlink;

use testkit::{Course, root};
use toml_edit::{Array, DocumentMut, value};
use walkdir::WalkDir;

/// Returns the course and the original exercise. Each test needs its own name for the folder and the chapter: cargo would confuse
/// two copies, or a copy and the reader's exercise, if they had the same path in their workspaces.
pub fn copy(chapter: &str) -> (Course, course::model::Exercise) {
    let original = course::read(&root()).unwrap();
    let exercise = original.exercises().next().unwrap();
    let id = exercise.id.as_str();
    let course = course_of(chapter, id);
    for (from, to) in [
        (&exercise.folder, "exercises"),
        (&exercise.solution, "solutions"),
    ] {
        let entries = WalkDir::new(from).into_iter().map(Result::unwrap);
        for file in entries.filter(|entry| entry.file_type().is_file()) {
            let name = file.path().strip_prefix(from).unwrap().display();
            let contents = fs::read(file.path()).unwrap();
            course.write(&format!("{to}/{chapter}/{id}/{name}"), contents);
        }
    }
    (course, exercise.clone())
}

/// A course that lists only this exercise, and uses the libraries that are already compiled.
fn course_of(chapter: &str, id: &str) -> Course {
    let course = Course::kept(env!("CARGO_TARGET_TMPDIR"), chapter);
    let read = |name: &str| fs::read_to_string(root().join(name)).unwrap();
    let mut manifest: DocumentMut = read("Cargo.toml").parse().unwrap();
    for key in ["members", "default-members"] {
        manifest["workspace"][key] = value(Array::from_iter(["exercises/*/*"]));
    }
    let outline = format!(
        "format = 1\ntitle = \"A copy\"\n\n\
         [[chapter]]\nid = \"{chapter}\"\ntitle = \"A copy\"\nexercises = [\"{id}\"]\n"
    );
    course
        .write("Cargo.toml", manifest.to_string())
        .write("Cargo.lock", read("Cargo.lock"))
        .write("course.toml", outline);
    symlink(root().join("checker"), course.path("checker")).unwrap();
    course
}
