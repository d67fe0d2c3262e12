//! What a reader is told after a pass, in both editions.

use testkit::{Course, session};

const FILE: &str = "exercises/basics/doubling/src/lib.rs";
const MINE: &str =
    "pub mod api;\npub fn multiply(number: u64) -> u64 {\n    number.wrapping_add(number)\n}\n";
const PASSED: &str = "format = 1\n[exercise.doubling]\npassed-at = 2026-01-31T12:00:00Z\n";
const PAGE_FILE: &str = "book/src/basics/doubling.md";
const PAGE: &str = include_str!("fixtures/debrief.md");
const DEBRIEF: &[&str] = &["debrief", "doubling"];

#[test]
fn it_follows_a_pass_and_can_be_shown_again() {
    let course = Course::in_parts();
    course.write(PAGE_FILE, PAGE).write(FILE, MINE);
    let design = "//! Doubles by\n//! shifting. No addition is needed.\n";
    course.write("solutions/basics/doubling/right/a-shift.rs", design);
    let told = session(&course, &[DEBRIEF, &["run", "doubling"], DEBRIEF]);
    insta::assert_snapshot!("authors", told);
}

#[test]
fn students_get_it_without_solutions() {
    let course = Course::for_students();
    course
        .write(PAGE_FILE, PAGE)
        .write(".faultline/progress.toml", PASSED);
    course.write(
        "exercises/basics/doubling/hunt.json",
        r#"{"format":1,"cases":[]}"#,
    );
    insta::assert_snapshot!("students", session(&course, &[DEBRIEF]));
}

#[test]
fn a_box_without_an_answer_is_reported() {
    let course = Course::new();
    course
        .write(PAGE_FILE, "> **Predict.** What is twice 0?\n")
        .write(".faultline/progress.toml", PASSED);
    insta::assert_snapshot!("unanswered", session(&course, &[DEBRIEF]));
}
