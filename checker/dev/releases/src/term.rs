//! Grades two assignments into one folder. A release does this for its fixtures, and a test repeats it with today's checker.

use std::io;
use std::path::Path;
use std::process::Command;

use crate::{fixture, run, show, write};

/// The exercises, in the order in which they are graded.
pub const ASSIGNMENTS: [&str; 2] = ["ask-again", "request-reply"];

/// A release's solution, as a student would hand it in.
pub fn solution(release: &str, id: &str) -> String {
    let path = format!("solutions/why-distribute/{id}/src/lib.rs");
    as_submission(&show(release, &path))
}

/// Unlike a solution, a student's file is in the same folder as its contract.
pub fn as_submission(solution: &str) -> String {
    let lines = solution.split_inclusive('\n');
    lines.filter(|line| !line.starts_with("#[path")).collect()
}

/// Writes `folder/grades`, and returns what each run prints. Ada solves both exercises, and Bob is only on the roster.
pub fn grade(
    checker: impl Fn() -> Command,
    release: &str,
    folder: &Path,
) -> io::Result<Vec<String>> {
    write(
        &folder.join("roster.csv"),
        "name,email\nada,ada@example.org\nbob,bob@example.org\n",
    )?;
    let grade = |id| {
        let ada = folder.join(id).join("ada");
        write(&ada.join(format!("{id}.rs")), &solution(release, id))?;
        let mut grade = checker();
        grade.arg("grade").arg(ada);
        grade.args(["--exercise", id, "--isolation", "process", "--no-cache"]);
        grade.arg("--course-secret").arg(fixture(".", "secret"));
        grade.arg("--roster").arg(folder.join("roster.csv"));
        run(grade.arg("--out").arg(folder.join("grades")), 0)
    };
    ASSIGNMENTS.into_iter().map(grade).collect()
}
