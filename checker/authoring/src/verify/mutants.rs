//! Finds changes that the suite does not notice. cargo-mutants makes every change to the solution that it knows, one at
//! a time, and the suite grades each one.
//!
//! This happens in a copy in a scratch workspace, so nothing in the course changes, and the dependencies of the copy
//! are built only once.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;
use std::process::{Command, Stdio};

use serde::Deserialize;

use crate::variants::{Kind, Variant};
use checker::cargo::tool;
use checker::program::meanwhile;
use checker::scratch::Workspace;
use course::error::{Error, Result};
use course::model::{Course, Exercise};
use course::source::{Source, TEXT_LIMIT};

/// The time limit for a suite: this many times what it takes for the solution, but at least this many seconds. It is
/// wall-clock time, and decides only which list a mutant appears in.
const PATIENCE: [&str; 4] = ["--timeout-multiplier", "5", "--minimum-test-timeout", "10"];

/// The results for the mutants of a solution. Each mutant is described as by cargo-mutants, with the solution's file
/// and line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mutants {
    /// Mutants for which a scenario fails.
    pub caught: Vec<String>,
    /// Mutants for which the suite ran out of time before any scenario failed. They count as caught, but look at them:
    /// the suite may only be slow.
    pub endless: Vec<String>,
    /// Mutants that pass every scenario.
    pub survivors: Vec<String>,
    /// Mutants that do not compile.
    pub unviable: Vec<String>,
}

/// Runs the suite on every mutant of the exercise's solution.
///
/// # Errors
/// If cargo-mutants is not installed, if the solution itself fails, or if files cannot be read or written.
pub fn run(course: &Course, exercise: &Exercise) -> Result<Mutants> {
    let path = exercise.solution_file();
    let name = exercise.relative(&course.root, &path);
    let solution = Source::read(&path, &name, TEXT_LIMIT)?;
    let variant = Variant::new(exercise, Kind::Solution, "mutants", &solution.text);
    let folder = course
        .root
        .join("target")
        .join("faultline")
        .join("mutants")
        .join(&exercise.id);
    let workspace = Workspace {
        target: folder.with_file_name("target"),
        root: folder,
    };
    workspace.write(course, &[variant.package()])?;
    let told = workspace.root.join("told");
    remove(&told)?;
    meanwhile(&format!(
        "Mutating the solution of {}. This takes a while.",
        exercise.id
    ));
    let mut command = Command::new(tool("cargo"));
    command
        .arg("mutants")
        // Another copy would have to be built from scratch.
        .args(["--in-place", "--no-shuffle", "--colors", "never"])
        .args(PATIENCE)
        // The contract is in the same folder, but learners do not write it.
        .args(["--file", "packages/*/src/lib.rs"])
        .arg("--dir")
        .arg(&workspace.root)
        .arg("--output")
        .arg(&told)
        .env("CARGO_TARGET_DIR", &workspace.target)
        .env("RUST_BACKTRACE", "0")
        .current_dir(&workspace.root)
        .stdin(Stdio::null());
    let output = command
        .output()
        .map_err(|error| Error::system("start cargo", error, "Install Rust from rustup.rs."))?;
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    let told = told.join("mutants.out");
    if said.contains("no such command") {
        return Err(Error::Usage(NOT_INSTALLED.to_owned()));
    }
    let list = |file: &str| list(&told.join(file), &name);
    let failed = ended_after_a_failure(&told, &name)?;
    let (failed, endless) = list("timeout.txt")?
        .into_iter()
        .partition(|mutant| failed.contains(mutant));
    let found = Mutants {
        caught: [list("caught.txt")?, failed].concat(),
        endless,
        survivors: list("missed.txt")?,
        unviable: list("unviable.txt")?,
    };
    if found == Mutants::default() {
        let printed = String::from_utf8_lossy(&output.stdout);
        return Err(Error::Usage(format!(
            "cargo-mutants returned no results\nIt says:\n{printed}{said}"
        )));
    }
    Ok(found)
}

const NOT_INSTALLED: &str = "\
cargo-mutants is not installed
Install it with `cargo install cargo-mutants --locked`, then run the command
again.";

fn remove(folder: &Path) -> Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            let doing = format!("remove `{}`", folder.display());
            Err(Error::system(
                doing,
                error,
                "Remove it by hand, then run the command again.",
            ))
        }
        _ => Ok(()),
    }
}

/// One of the lists of cargo-mutants, with the file of the solution in each line instead of the copy.
fn list(path: &Path, solution: &str) -> Result<Vec<String>> {
    let text = read(path)?.unwrap_or_default();
    Ok(text
        .lines()
        .map(|line| of_solution(line, solution))
        .collect())
}

/// Reads a file that cargo-mutants may have written. The output of a suite is not always UTF-8.
fn read(path: &Path) -> Result<Option<String>> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into_owned())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => {
            let doing = format!("read `{}`", path.display());
            Err(Error::system(doing, error, "Run the command again."))
        }
    }
}

/// The fields of cargo-mutants's `outcomes.json` that are needed here.
#[derive(Deserialize)]
struct Outcomes {
    outcomes: Vec<Outcome>,
}

#[derive(Deserialize)]
struct Outcome {
    scenario: serde_json::Value,
    summary: String,
    log_path: String,
}

/// The mutants that ran out of time although a scenario had already failed, because other scenarios were still
/// searching for the smallest counterexample.
fn ended_after_a_failure(told: &Path, solution: &str) -> Result<Vec<String>> {
    let Some(text) = read(&told.join("outcomes.json"))? else {
        return Ok(Vec::new());
    };
    // A file that cannot be parsed proves no failure, so the mutants stay in the list of those to look at.
    let Ok(Outcomes { outcomes }) = serde_json::from_str(&text) else {
        return Ok(Vec::new());
    };
    let mut found = Vec::new();
    for outcome in outcomes {
        let Some(name) = outcome.scenario["Mutant"]["name"].as_str() else {
            continue;
        };
        if outcome.summary == "Timeout" {
            let log = read(&told.join(&outcome.log_path))?.unwrap_or_default();
            let mut lines = log.lines();
            if lines.any(|line| line.starts_with("test ") && line.ends_with("... FAILED")) {
                found.push(of_solution(name, solution));
            }
        }
    }
    Ok(found)
}

fn of_solution(line: &str, solution: &str) -> String {
    match line.split_once("src/lib.rs") {
        Some((_, rest)) => format!("{solution}{rest}"),
        None => line.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mutant_is_told_with_the_solutions_own_file() {
        let told = "packages/doubling--mutants/src/lib.rs:9:5: replace multiply -> u64 with 0";
        let line = of_solution(told, "solutions/basics/doubling/src/lib.rs");
        assert_eq!(
            line,
            "solutions/basics/doubling/src/lib.rs:9:5: replace multiply -> u64 with 0"
        );
    }
}
