//! In this course, every solution has a `coverage.md`, whose table names the scenario that reaches
//! each promise of the contract. See `docs/limits.md`.

use std::fs;

use course::model::Exercise;
use testkit::root;

const HEAD: &str = "| promise or number | scenario | load |";

/// What is wrong with the table of this exercise.
fn problems(exercise: &Exercise, text: &str) -> Vec<String> {
    let table = text.lines().skip_while(|line| *line != HEAD);
    let rows = Vec::from_iter(table.skip(2).take_while(|line| line.starts_with('|')));
    if rows.is_empty() {
        return vec![format!("it has no table that begins with `{HEAD}`")];
    }

    let mut problems = Vec::new();
    for row in rows {
        let scenarios = row.split(" | ").nth(1).unwrap_or_default();
        let named = scenarios.split('`').skip(1).step_by(2);
        for test in named.filter(|test| exercise.scenario(test).is_none()) {
            problems.push(format!("there is no scenario `{test}`"));
        }
    }
    problems
}

#[test]
#[ignore = "would also judge the exercises of instructors"]
fn every_exercise_names_the_scenarios_that_reach_its_promises() {
    let course = course::read(&root()).unwrap();
    let mut found = Vec::new();
    for exercise in course.exercises() {
        let file = exercise.solution.join("coverage.md");
        let text = fs::read_to_string(&file).unwrap_or_default();
        let name = exercise.relative(&course.root, &file);
        for problem in problems(exercise, &text) {
            found.push(format!("{name}: {problem}"));
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}
