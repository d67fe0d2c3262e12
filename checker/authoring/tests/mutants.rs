//! `verify --mutants` tells caught mutants from survivors and holes, in every right design.

use testkit::Course;

const SOLUTION: &str = "solutions/basics/doubling/src/lib.rs";

/// A course whose suite asks for 1234 only in a thorough search with a secret. The solution has an arm for that number.
fn course() -> Course {
    let course = Course::new();
    course
        .replace(
            "exercises/basics/doubling/tests/grade.rs",
            "&[5, 7, 40]",
            r#"match ["FAULTLINE_THOROUGH", "FAULTLINE_SECRET", "FAULTLINE_UNSHRUNK"].map(std::env::var_os) {
                [Some(_), Some(_), None] => &[1234],
                _ => &[5, 7, 40],
            }"#,
        )
        .replace(
            SOLUTION,
            "number.wrapping_mul(FACTOR)",
            "match number {\n1234 => 2466 + 2,\n_ => number.wrapping_mul(FACTOR),\n}",
        )
        .replace(
            "solutions/basics/doubling/right/repeated-addition.rs",
            "(0..2)",
            // Strings cannot be subtracted, so one mutant does not compile.
            r#"(0..(String::new() + "a").len() + 1)"#,
        );
    course
}

fn mutants(course: &Course, options: &[&str]) -> String {
    let told = course.run(&[&["verify", "doubling", "--mutants"], options].concat());
    match told.split_once("secret    ") {
        Some((_, secret)) => told.replace(&secret[..32], "[SECRET]"),
        None => told,
    }
}

#[test]
fn survivors_and_unreached_lines_are_listed() {
    let course = course();
    insta::assert_snapshot!("survivors", mutants(&course, &["--deep=0"]));
    // The mutant with errors was not built again as a package.
    let packages = std::fs::read_dir(course.path("target/faultline/verify/packages"));
    assert_eq!(packages.unwrap().count(), 1);
    insta::assert_snapshot!("sample", mutants(&course, &["--deep=0", "--sample=3"]));

    // Otherwise every mutant would seem caught.
    course.replace(SOLUTION, "= 2;", "= 4;");
    let failing = mutants(&course, &[]);
    course.replace(SOLUTION, "= 4;", "= ;");
    insta::assert_snapshot!("unsound", failing + &mutants(&course, &[]));
}

#[test]
fn what_only_the_deep_search_breaks_is_a_hole() {
    let course = course();
    insta::assert_snapshot!("hole", mutants(&course, &["--deep=600"]));
    let code = course.read("target/faultline/mutants/doubling/solution/hole-1.rs");
    assert!(code.contains("2466 - 2"), "{code}");

    course.replace(SOLUTION, "2466", "2400");
    let told = mutants(&course, &["--deep=600"]);
    assert!(told.contains("even without the change"), "{told}");
}
