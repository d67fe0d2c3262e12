//! Checks the stages against their pages.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use testkit::root;

use crate::pages::tests_in;
use crate::series::{Stage, milestones};
use crate::verdict::{exercise, read};
use crate::{PATHS, run_unit_tests};

const CHECK: &str = "**Check.**";

fn page_text(page: &str) -> String {
    read(&root().join("book/src").join(page))
}

/// The page between the previous check and that of the stage, and the paragraph of its check.
fn around_check(stage: &Stage) -> (String, String) {
    let text = page_text(&stage.page);
    let marker = format!("{CHECK}<!-- stage: {} -->", stage.name);
    let Some((before, after)) = text.split_once(&marker) else {
        panic!("{} lacks {marker}", stage.page);
    };

    let since_previous = before.rsplit(CHECK).next().unwrap();
    let paragraph = after.split("\n\n").next().unwrap();
    (since_previous.to_owned(), paragraph.to_owned())
}

/// Runs the page's tests and grades the program, at every stage of these milestones.
pub fn check(path: &str, numbers: RangeInclusive<usize>) {
    let all = milestones(path);
    let mut problems = Vec::new();
    for stage in numbers.flat_map(|number| &all[number - 1]) {
        let (step, _) = around_check(stage);
        let tests = String::from_iter(tests_in(&step));
        if !tests.is_empty() || !stage.is_graded() {
            run_unit_tests(exercise("database"), &format!("{}\n{tests}", stage.code));
        }

        for problem in stage.grade() {
            problems.push(format!("{}, {}: {problem}", stage.page, stage.name));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

#[test]
fn the_stages_lead_to_the_programs_with_the_planted_bugs() {
    for program in PATHS.concat() {
        let stages = &milestones(program.path)[program.last - 1];
        let is_same = stages.last().unwrap().code == read(&program.file());
        assert!(is_same, "the last stage differs from {}", program.name());
    }
}

#[test]
fn every_milestone_begins_with_a_failure_and_ends_with_a_pass() {
    for [program, ..] in PATHS {
        for stages in milestones(program.path) {
            let page = &stages[0].page;
            assert!(!stages[0].named("Fails").is_empty(), "{page}");

            let last = stages.iter().rfind(|stage| stage.is_graded()).unwrap();
            assert!(last.passes_all(), "{page}");
        }
    }
}

#[test]
fn every_check_has_a_stage_that_makes_its_claims() {
    for [program, ..] in PATHS {
        let mut names = BTreeMap::<_, Vec<_>>::new();
        for stage in milestones(program.path).into_iter().flatten() {
            let (_, check) = around_check(&stage);
            let problems = stage.compare_with(&check);
            assert_eq!(problems, [""; 0], "{}, {}", stage.page, stage.name);
            names.entry(stage.page).or_default().push(stage.name);
        }

        for (page, names) in names {
            let text = page_text(&page);
            let marked = text.split(CHECK).skip(1).map(|check| {
                let marker = check.strip_prefix("<!-- stage: ").unwrap_or(check);
                marker.split(" -->").next().unwrap()
            });
            assert_eq!(Vec::from_iter(marked), names, "{page}");
        }
    }
}

#[test]
#[ignore = "slow: grades a program at every stage"]
fn milestone_1() {
    check("quorums", 1..=1);
}

/// Part of what [`check`] does, but quick enough to run after a change to the hints.
#[test]
#[ignore = "slow: grades the planned failures of every stage"]
fn planned_failures_get_their_hints() {
    let [quorums, leader] = PATHS.map(|[program, ..]| milestones(program.path));
    // The paths share their first milestone.
    let later = quorums.iter().zip(&leader).skip(1);
    let later = later.flat_map(|(quorums, leader)| quorums.iter().chain(leader));

    let mut problems = Vec::new();
    for stage in quorums[0].iter().chain(later) {
        let found = stage.grade_failures();
        let line = format!("{}, {}: {found:?}", stage.page, stage.name);
        println!("{line}");
        if !found.is_empty() {
            problems.push(line);
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}
