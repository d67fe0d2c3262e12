//! Exercises and tests reuse every package that was compiled for the checker, above all the simulator.
//!
//! Cargo compiles a package once for each set of enabled features. These tests compare the sets, and build nothing.

mod support;

use std::collections::BTreeSet;
use std::env;
use std::process::Command;

use support::root;

/// The packages that `selection` depends on, each with its enabled features.
fn packages(selection: &[&str]) -> BTreeSet<String> {
    let cargo = env::var_os("CARGO").unwrap_or("cargo".into());
    let output = Command::new(cargo)
        .current_dir(root())
        .args(["tree", "--offline", "--no-dedupe"])
        .args(["--prefix", "none", "--format", "{p} {f}"])
        .args(selection)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let tree = String::from_utf8(output.stdout).unwrap();
    tree.lines().map(str::to_owned).collect()
}

/// Packages that the checker depends on, and that `selection` would compile again.
fn built_again(selection: &[&str]) -> BTreeSet<String> {
    let name = |package: &str| package.split(' ').take(2).collect::<Vec<_>>().join(" ");
    let checker = packages(&["--edges", "normal,build", "--package", "checker"]);
    let known: BTreeSet<String> = checker.iter().map(|package| name(package)).collect();
    let again = packages(selection).into_iter();
    again
        .filter(|package| known.contains(&name(package)) && !checker.contains(package))
        .collect()
}

#[test]
fn exercises_take_what_was_built_with_the_checker() {
    let course = course::read(&root()).unwrap();
    let exercises = course.exercises();
    let again: BTreeSet<String> = exercises
        .flat_map(|exercise| built_again(&["--edges", "normal,build", "--package", &exercise.id]))
        .collect();
    let advice = "the checker enables other features of these packages: enable them in checker/simulator/Cargo.toml, too";
    assert!(again.is_empty(), "{advice}\n{again:#?}");
}

#[test]
fn live_takes_what_was_built_with_the_checker() {
    let again = built_again(&["--edges", "normal,build", "--package", "live"]);
    assert!(
        again.is_empty(),
        "`live` enables other features of these packages\n{again:#?}"
    );
}

#[test]
fn tests_take_what_was_built_with_the_checker() {
    let again = built_again(&["--edges", "normal,build,dev"]);
    let advice =
        "the tests enable other features of these packages: enable them in checker/Cargo.toml, too";
    assert!(again.is_empty(), "{advice}\n{again:#?}");
}
