//! An exercise that the release's `new` has written still loads, and its solution still passes.

use releases::{LAST_RELEASE, show, term};

use crate::breaks::{BREAKS, upgraded};
use crate::desk::{Desk, ID};

/// A file of the release's templates, filled in for the exercise on the desk.
fn filled(name: &str) -> String {
    let template = show(LAST_RELEASE, &format!("checker/authoring/templates/{name}"));
    let text = template
        .replace("__CHAPTER__", "released")
        .replace("__EXERCISE__", ID)
        .replace("__CRATE__", &ID.replace('-', "_"))
        .replace("__TITLE__", "Mine");
    upgraded(&text, BREAKS)
}

/// Replaces the desk's exercise with the template of this kind.
fn scaffold(desk: &Desk, kind: &str) {
    for file in ["exercise.toml", "src/api.rs", "tests/grade.rs"] {
        let text = filled(&format!("{kind}/exercise/{file}"));
        desk.write(&format!("exercises/released/{ID}/{file}"), &text);
    }
}

/// Grades a file of the templates as a reader's code, and expects this exit code.
fn grade(desk: &Desk, program: &str, expected: i32) {
    desk.edit(&term::as_submission(&filled(program)));
    desk.run(&format!("run {ID}"), expected);
}

#[test]
fn a_function_exercise_works() {
    let desk = Desk::new();
    scaffold(&desk, "function");
    grade(&desk, "function/solution/lib.rs", 0);
    grade(&desk, "function/solution/zero/nothing.rs", 1);
}

#[test]
fn a_node_exercise_and_its_incident_work() {
    let desk = Desk::new();
    scaffold(&desk, "node");
    grade(&desk, "node/solution/lib.rs", 0);
    grade(&desk, "incident/given.rs", 1);
}
