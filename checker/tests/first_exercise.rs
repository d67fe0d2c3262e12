//! The checker with the real simulator, on a copy of this course's first exercise. The other tests use stand-ins for suites.

#![cfg(unix)]

mod first_course;

use std::fs;
use std::path::Path;

const CHAPTER: &str = "first-exercise";

#[test]
fn the_stub_fails_and_the_solution_passes() {
    let (course, exercise) = first_course::copy(CHAPTER);
    let id = exercise.id.as_str();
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
