//! An exercise that continues another: readers are offered to start with their own code.

use testkit::{Course, session};

const EARLIER: &str = "exercises/basics/doubling/src/lib.rs";
const FILE: &str = "exercises/beyond/tripling/src/lib.rs";
const BACKUP: &str = ".faultline/backups/tripling-1.rs";
const PASSED: &str = "format = 1\n[exercise.doubling]\npassed-at = 2026-01-31T12:00:00Z\n";

/// Passes `doubling`; `#[path]` as in code that was copied from a solution.
const MINE: &str = "\
#[path = \"../../../../exercises/basics/doubling/src/api.rs\"]
pub mod api;

/// My way.
pub fn multiply(number: u64) -> u64 {
    number.wrapping_add(number)
}
";

#[test]
fn the_readers_own_code_is_copied_and_nothing_is_lost() {
    let course = Course::in_parts();
    let stub = course.read(FILE);
    let go_on: &[&str] = &["continue", "tripling"];
    let mut told = session(&course, &[go_on]);
    course.write(".faultline/progress.toml", PASSED);
    told += &session(&course, &[go_on]);
    assert_eq!(course.read(FILE), stub);

    course.write(EARLIER, MINE);
    told += &session(&course, &[go_on, go_on]);
    let copied = course.read(FILE);
    assert_eq!(copied, "\n".to_owned() + MINE.split_once('\n').unwrap().1);
    assert!(!course.path(BACKUP).exists());

    course.write(FILE, "more");
    told += &session(&course, &[go_on]);
    assert_eq!(course.read(FILE), "more");
    told += &session(&course, &[&["continue", "tripling", "--yes"]]);
    assert_eq!(
        (course.read(FILE), course.read(BACKUP)),
        (copied, "more".to_owned())
    );
    told += &session(&course, &[&["reset", "tripling", "-y"]]);
    assert_eq!(course.read(FILE), stub);
    told += &session(&course, &[&["continue", "doubling"], &["continue"]]);
    insta::assert_snapshot!("continue", told);
}

#[test]
#[ignore = "slow: builds a course"]
fn it_is_offered_only_where_it_is_possible() {
    let course = Course::in_parts();
    let run = |name: &str| {
        let told = course.run(&["run", name]);
        let (_, end) = told.rsplit_once(" points\n").unwrap();
        format!("{name}\n{end}\n")
    };
    let mut told = run("tripling");
    course.write(EARLIER, MINE);
    told += &run("doubling");
    told += &run("tripling");
    let json = course.run(&["run", "tripling", "--format", "json"]);
    assert!(!json.contains("continue"), "{json}");
    course.run(&["continue", "tripling"]);
    told += &run("tripling");
    told += &run("doubling");
    insta::assert_snapshot!("offer", told);
}
