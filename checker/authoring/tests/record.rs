//! What `record` refuses, and what it takes away.

use testkit::Course;

const QUIZ: &str = include_str!("../../tests/fixtures/quiz/every-kind.toml");
const TRACE: &str = "{}";

#[test]
fn what_cannot_be_recorded_is_told_before_anything_is_built() {
    let course = Course::new();
    let mut told = vec![course.run(&["record"])];
    course.write(
        "book/src/page.md",
        "{{#trace doubling/small_number wrong=adds}}\n\n{{#trace doubling}}\n\n{{#trace tripling/three wrong=adds}}\n",
    );
    course.write(
        "exercises/basics/quiz.toml",
        QUIZ.replacen(
            "tags =",
            "trace = \"doubling/small_numbers wrong=ads\"\ntags =",
            1,
        ),
    );
    told.push(course.run(&["record", "--check"]));
    told.push(course.run(&["record", "dubling"]));
    insta::assert_snapshot!("errors", told.join("\n"));
}

#[test]
fn recordings_that_nothing_shows_go() {
    let course = Course::new();
    let file = "book/traces/doubling/small_numbers--adds.json";
    course.write(file, TRACE);
    let mut told = vec![course.run(&["record", "--check"])];
    assert!(course.path(file).exists());
    told.push(course.run(&["record", "doubts"]));
    assert!(course.path(file).exists());
    told.push(course.run(&["record"]));
    assert!(!course.path(file).exists());
    told.push(course.run(&["record", "--check"]));
    insta::assert_snapshot!("unneeded", told.join("\n"));
}

#[test]
fn mistakes_are_kept_up_to_date_once_there_is_a_record_of_them() {
    let course = Course::new();
    let file = "exercises/basics/doubling/mistakes.json";
    course.run(&["wrong", "record", "doubling"]);
    let recorded = course.read(file);
    course.write(file, "{}");
    let mut told = vec![course.run(&["record", "--check"]), course.run(&["record"])];
    assert_eq!(course.read(file), recorded);

    let patch = "solutions/basics/doubling/wrong/adds.patch";
    course.replace(patch, "wrapping_add", "wrapping_plus");
    let refused = course.run(&["record"]);
    assert!(refused.starts_with("exit code 4\n"), "{refused}");
    assert!(
        refused.contains("In `wrong/adds` of `doubling`:"),
        "{refused}"
    );
    told.push(course.run(&["wrong", "record"]));
    course.replace(patch, "-    number.wrapping_mul", "-    number.mul");
    told.push(course.run(&["wrong", "record"]));
    assert_eq!(course.read(file), recorded);
    insta::assert_snapshot!("mistakes", told.join("\n"));
}
