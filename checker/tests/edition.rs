//! What works in the students' edition, and what is told of the rest.

use testkit::{Course, session};

const FILE: &str = "exercises/basics/doubling/src/lib.rs";

#[test]
fn the_readers_commands_work_in_it() {
    let course = Course::for_students();
    let stub = course.read(FILE);
    let mut told = session(
        &course,
        &[
            &["list"],
            &["hint", "doubling"],
            &["solution", "doubling"],
            &["reset", "doubling"],
        ],
    );
    course.write(FILE, "mine");
    told += &session(&course, &[&["reset", "doubling", "--yes"]]);
    assert_eq!(course.read(FILE), stub);
    assert_eq!(course.read(".faultline/backups/doubling-1.rs"), "mine");
    course.write(
        ".faultline/progress.toml",
        "format = 1\n[exercise.doubling]\npassed-at = 2026-01-31T12:00:00Z\n\
         [exercise.doubts]\npassed-at = 2026-01-31T12:00:00Z\n[exercise.tripling]\npassed-at = 2026-01-31T12:00:00Z\n",
    );
    for folder in ["basics/doubling", "basics/doubts", "beyond/tripling"] {
        course.write(&format!("exercises/{folder}/src/lib.rs"), "mine");
    }
    told += &session(&course, &[&["list"]]);
    insta::assert_snapshot!("reader", told);
}

#[test]
fn commands_that_it_comes_without_are_named() {
    let course = Course::for_students();
    let commands: &[&[&str]] = &[
        &["new", "basics/halving"],
        &["stub", "--check"],
        &["wrong", "add", "slug", "--bug", "text"],
        &["record"],
        &["schema"],
        &["export", "--students", "elsewhere"],
        &["verify"],
        &["grade", "class", "--course-secret", "secret"],
    ];
    insta::assert_snapshot!("without", session(&course, commands));
}

#[test]
fn all_that_is_wrong_with_it_is_told() {
    let course = Course::for_students();
    for file in [
        "basics/doubling/stub.rs",
        "basics/doubts/stub.rs",
        "beyond/tripling/tests/grade.rs",
    ] {
        course.remove(&format!("exercises/{file}"));
    }
    let without = course.run(&["list"]);
    course.replace("course.toml", "\"students\"", "\"student\"");
    let misspelt = course.run(&["list"]);
    insta::assert_snapshot!("problems", format!("{without}\n{misspelt}"));
}
