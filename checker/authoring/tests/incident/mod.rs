//! An incident from `new`: what its author is told.

use testkit::Course;

const GIVEN: &str = "solutions/queues/night/given.rs";
const AS_GIVEN: &str = "solutions/queues/night/wrong/as-given.patch";
const SOLUTION: &str = "solutions/queues/night/src/lib.rs";
const MANIFEST: &str = "exercises/queues/night/exercise.toml";

pub fn follow(course: &Course) {
    course.run(&["new", "queues/night", "--kind", "incident"]);
    insta::assert_snapshot!("verified", course.run(&["verify", "night"]));
    the_given_service_is_no_patch_to_keep_up(course);
    a_stub_that_does_not_fit_the_points_is_reported(course);
}

fn the_given_service_is_no_patch_to_keep_up(course: &Course) {
    let (header, given) = (course.read(AS_GIVEN), course.read(GIVEN));
    let mut told = vec![
        course.run(&["wrong", "refresh", "night"]),
        course.run(&["wrong", "edit", "as-given"]),
    ];
    assert_eq!(course.read(AS_GIVEN), header);

    let record = || course.run(&["wrong", "record", "night"]);
    course.write(AS_GIVEN, format!("{header}--- a/src/lib.rs\n"));
    told.push(record());
    course.write(AS_GIVEN, header);
    course.write(GIVEN, course.read(SOLUTION));
    told.push(record());
    course.remove(GIVEN);
    told.push(course.run(&["stub", "night"]));
    course.write(GIVEN, given);
    insta::assert_snapshot!("as-given", told.concat());
}

fn a_stub_that_does_not_fit_the_points_is_reported(course: &Course) {
    let manifest = course.read(MANIFEST);
    let swapped = manifest.replacen("points = 0", "points = 1", 1);
    course.write(MANIFEST, swapped.replace("points = 3", "points = 0"));
    course.remove(AS_GIVEN);
    let told = course.run(&["verify", "night"]);
    let failed = told.split("  ✗ ").skip(1);
    let failed = failed.filter_map(|line| line.split("  ✓ ").next());
    insta::assert_snapshot!("misfit", failed.collect::<String>());
}
