//! A design in several files works like the same design in one file.

use authoring::variants::Variant;
use authoring::variants::patch::diff_of;
use course::inlined::Inlined;
use testkit::Course;

const FOLDER: &str = "solutions/basics/doubling";
const ROOT: &str = "solutions/basics/doubling/right/split.rs";
const MODULE: &str = "solutions/basics/doubling/right/split/math.rs";

const ROOT_CODE: &str = "\
#[path = \"../../../../exercises/basics/doubling/src/api.rs\"]
pub mod api;

pub use math::multiply;

#[path = \"split/math.rs\"]
mod math;
";

const MODULE_CODE: &str = "\
//! Arithmetic.

use crate::api::Number;

pub fn multiply(number: Number) -> Number {
    number.wrapping_mul(2)
}
";

/// The small course, with the committed design `split`.
fn with_split_design() -> Course {
    let course = Course::new();
    course.write(ROOT, ROOT_CODE).write(MODULE, MODULE_CODE);
    course.git(&["init", "--quiet"]);
    course.git(&["add", "."]);
    course.git(&["commit", "--quiet", "-m", "Start"]);
    course
}

fn inlined(course: &Course, file: &str) -> Inlined {
    let model = course::read(&course.path("")).unwrap();
    Inlined::read(course::select(&model, "doubling").unwrap(), file.as_ref()).unwrap()
}

fn write_bug(course: &Course, design: &str, old: &str, new: &str) {
    let diff = diff_of(design, &design.replace(old, new));
    let patch = format!("Bug: a bug\nCaught-by: small_numbers\nDesign: split\n{diff}");
    course.write(&format!("{FOLDER}/wrong/bug.patch"), patch);
}

fn code_with_bug(course: &Course) -> String {
    let model = course::read(&course.path("")).unwrap();
    let exercise = course::select(&model, "doubling").unwrap();
    Variant::wrong(&model, exercise, "bug").unwrap().code
}

#[test]
fn modules_become_blocks_and_their_lines_can_be_located() {
    let course = Course::new();
    let file = |name: &str| format!("{FOLDER}/right/{name}.rs");
    let inner = "const TEXT: &str = \"\nmod inner;\n\";\n#[path = \"inner.rs\"]\nmod cycle;";
    course
        .write(
            ROOT,
            "// Note.\n#[cfg(test)]\npub mod outer;\nmod missing;\n",
        )
        .write(&file("outer"), "//! Outer.\r\n\r\nmod inner;\r\n")
        .write(&file("outer/inner"), inner);

    let design = inlined(&course, ROOT);
    let expected = "\
// Note.
/// Outer.
#[cfg(test)]
pub mod outer {
    mod inner {
        const TEXT: &str = \"
mod inner;
\";
        #[path = \"inner.rs\"]
        mod cycle;
    }
}
mod missing;
";
    assert_eq!(&*design.source.text, expected);

    for (line, name, stored_at) in [(5, "outer", 3), (6, "outer/inner", 1), (13, "split", 4)] {
        let location = design.locate(line).unwrap();
        assert_eq!((&location.file, location.line), (&file(name), stored_at));
    }
}

#[test]
fn a_module_that_the_stub_declares_is_not_inlined() {
    let course = Course::new();
    let file = |name: &str| format!("{FOLDER}/src/{name}.rs");
    course
        .replace(&file("lib"), "use api", "mod given;\nuse api")
        .replace(&file("lib"), "const FACTOR", "mod own;\nconst FACTOR")
        .write(&file("given"), "")
        .write(&file("own"), "");

    let expected = course.read(&file("lib")).replace("own;", "own {\n}");
    assert_eq!(*inlined(&course, &file("lib")).source.text, expected);
}

#[test]
fn a_patch_for_the_single_file_applies_although_rustfmt_wraps_the_module_differently() {
    let course = with_split_design();
    let long = format!("const TEXT: &str = \"{}\";\n", "x".repeat(77));
    course.write(MODULE, long);

    let single_file = inlined(&course, ROOT).source.text;
    let single_file = single_file.replace("&str = ", "&str =\n        ");
    write_bug(&course, &single_file, "TEXT", "WRONG");
    assert!(code_with_bug(&course).contains("const WRONG"));
}

#[test]
fn a_patch_is_carried_over_from_a_commit_that_changed_only_a_module() {
    let course = with_split_design();
    course.write(MODULE, MODULE_CODE.replace("number", "first"));
    course.git(&["commit", "--quiet", "-am", "Rename"]);
    write_bug(&course, &inlined(&course, ROOT).source.text, "(2)", "(3)");

    course.write(MODULE, MODULE_CODE.replace("number", "second"));
    let told = course.run(&["wrong", "refresh", "doubling"]);
    assert!(told.contains("exit code 0"), "{told}");
    assert!(code_with_bug(&course).contains("second.wrapping_mul(3)"));
}

#[test]
fn an_edit_of_a_module_becomes_a_patch_and_errors_name_its_file() {
    let course = with_split_design();
    let add = || course.run(&["wrong", "add", "bug", "--bug", "triples"]);

    course.replace(MODULE, "(2)", "(three)");
    let told = add();
    assert!(told.contains(&format!("{MODULE}:6:25")), "{told}");
    assert!(told.contains(" 6 | "), "{told}");

    course.replace(MODULE, "(three)", "(3)");
    let told = add();
    assert!(told.contains(&format!("restored  {MODULE}\n")), "{told}");
    assert_eq!(course.read(MODULE), MODULE_CODE);
    assert!(code_with_bug(&course).contains("number.wrapping_mul(3)"));
}
