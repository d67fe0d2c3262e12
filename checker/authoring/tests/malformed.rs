//! Patches that are not what they should be: each is told with its place and with what to do.

use authoring::variants::patch;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::render_all;
use testkit::Course;

const PATCH: &str = "solutions/basics/doubling/wrong/adds.patch";

/// Makes a file malformed.
type Spoil = fn(&Course) -> &Course;

#[test]
fn patches() {
    let cases: &[(&str, Spoil)] = &[
        ("empty", |course| course.write(PATCH, "")),
        ("no diff", |course| {
            course.write(PATCH, "Bug: a\nCaught-by: small_numbers\n")
        }),
        ("no head", |course| {
            course.replace(
                PATCH,
                "Bug: adds instead\nCaught-by: small_numbers, large_numbers\n",
                "",
            )
        }),
        ("misspelt head", |course| {
            course
                .replace(PATCH, "Caught-by:", "Caught by:")
                .replace(PATCH, "Bug:", "Bugg:")
        }),
        ("empty head", |course| {
            course.replace(PATCH, "adds instead", " ").replace(
                PATCH,
                "small_numbers, large_numbers",
                "",
            )
        }),
        ("names twice and a comma too many", |course| {
            course.replace(
                PATCH,
                "small_numbers, large_numbers",
                "small_numbers, , small_numbers",
            )
        }),
        ("head twice", |course| {
            course.replace(PATCH, "Bug: adds instead", "Bug: adds instead\nBug: again")
        }),
        ("another file", |course| {
            course.replace(PATCH, "b/src/lib.rs", "b/src/api.rs")
        }),
        ("no second file", |course| {
            course.replace(PATCH, "+++ b/src/lib.rs\n", "")
        }),
        ("a line that is no part of a diff", |course| {
            course
                .replace(PATCH, "+    number.wrapping_add", "    number.wrapping_add")
                .replace(PATCH, "     // END", "// END")
        }),
        ("shorter than it says", |course| {
            course.replace(PATCH, "-18,5 +18,5", "-18,50 +18,50")
        }),
        ("longer than it says", |course| {
            course.replace(PATCH, "-18,5 +18,5", "-18,2 +18,2")
        }),
        ("numbers beyond all lines", |course| {
            course.replace(PATCH, "-18,5 +18,5", "-18446744073709551615,5 +18,5")
        }),
        ("no part at all", |course| {
            course.write(
                PATCH,
                "Bug: a\nCaught-by: small_numbers\n--- a/src/lib.rs\n+++ b/src/lib.rs\n",
            )
        }),
        ("changes nothing", |course| {
            course.replace(PATCH, "wrapping_add", "wrapping_mul")
        }),
        ("not UTF-8", |course| course.write(PATCH, b"Bug: \xe9\n")),
    ];
    let mut text = String::new();
    for (title, spoil) in cases {
        let course = Course::new();
        spoil(&course);
        let patch = Source::read(&course.path(PATCH), PATCH, TEXT_LIMIT);
        let name = "solutions/basics/doubling/src/lib.rs";
        let solution = Source::new(name, &course.read(name));
        let problems = match patch
            .map_err(|problem| vec![problem])
            .and_then(|patch| patch::parse(&patch))
        {
            Ok(patch) => vec![patch.apply(&solution).expect_err(title)],
            Err(problems) => problems,
        };
        assert!(!problems.is_empty(), "{title}");
        text.push_str(&format!("## {title}\n{}\n\n", render_all(&problems, false)));
    }
    insta::assert_snapshot!("patch", text);
}
