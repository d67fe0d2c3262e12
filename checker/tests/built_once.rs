//! Exercises, rooms and tests reuse every package that was compiled for the checker, and share one simulator.
//!
//! Cargo compiles a package once for each set of enabled features. These tests compare the sets, and build nothing.

mod support;

use std::collections::BTreeSet;
use std::env;
use std::process::Command;
use std::sync::LazyLock;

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

/// Packages that the checker or the simulator depends on, and that `selection` would compile again.
fn built_again(selection: &[&str]) -> BTreeSet<String> {
    let name = |package: &str| package.split(' ').take(2).collect::<Vec<_>>().join(" ");
    static BUILT: LazyLock<[BTreeSet<String>; 2]> = LazyLock::new(|| {
        ["checker", "simulator"]
            .map(|name| packages(&["--edges", "normal,build", "--package", name]))
    });
    let wanted = packages(selection);
    // A room may add its own copy of a package that macros use: nothing is built again as long as theirs stays the same.
    let missed = BUILT.iter().flat_map(|built| built.difference(&wanted));
    let missed: BTreeSet<String> = missed.map(|package| name(package)).collect();
    let again = wanted
        .iter()
        .filter(|package| missed.contains(&name(package)));
    again.cloned().collect()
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
fn rooms_and_their_tests_take_what_was_built_with_the_checker() {
    for room in ["authoring", "class", "live", "play"] {
        for edges in ["normal,build", "normal,build,dev"] {
            let again = built_again(&["--edges", edges, "--package", room]);
            assert!(
                again.is_empty(),
                "`{room}` ({edges}) enables other features of these packages: enable them in checker/Cargo.toml, too\n{again:#?}"
            );
        }
    }
}

#[test]
fn the_first_task_and_the_book_do_not_wait_for_the_engine() {
    let preprocessor = ["--manifest-path", "book/preprocessor/Cargo.toml"];
    for program in [["--package", "checker"], preprocessor] {
        let needed = packages(&[&["--edges", "normal,build"], &program[..]].concat());
        let is_engine = |package: &String| package.starts_with("simulator ");
        assert!(
            !needed.iter().any(is_engine),
            "{program:?} depends on `simulator`: use `formats`, which has its plans, records and traces"
        );
    }
}

#[test]
fn tests_take_what_was_built_with_the_checker() {
    let again = built_again(&["--edges", "normal,build,dev"]);
    let advice =
        "the tests enable other features of these packages: enable them in checker/Cargo.toml, too";
    assert!(again.is_empty(), "{advice}\n{again:#?}");
}
