//! The long exercises of this course are graded in the steps that their pages describe.
//!
//! In this course, every exercise of more than 60 minutes has stages, and its page numbers them: in
//! headings like `## Stage 2: …` or `## Step 2a: …`, or in a table whose first column is `step` or
//! `stage`. If that table's last column is `scenarios`, it lists each step's titles, separated by `·`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use course::model::Exercise;
use testkit::root;

/// The number of a step on a page, and the titles of its scenarios if the page lists them.
type Step<'p> = (u64, Option<BTreeSet<&'p str>>);

fn leading_number(text: &str) -> u64 {
    let mut numbers = text.split(|letter: char| !letter.is_ascii_digit());
    numbers.next().unwrap().parse().unwrap()
}

/// The rows of the table of steps, or else the headings like `## Stage 2`.
fn steps_on(page: &str) -> Vec<Step<'_>> {
    let mut lines = page.lines();
    let is_head = |line: &&str| line.starts_with("| step |") || line.starts_with("| stage |");
    let Some(head) = lines.find(is_head) else {
        let headings = page
            .lines()
            .filter_map(|it| it.strip_prefix("## Stage ").or(it.strip_prefix("## Step ")));
        let mut steps = Vec::from_iter(headings.map(|it| (leading_number(it), None)));
        steps.dedup();
        return steps;
    };

    let lists_titles = head.ends_with("| scenarios |");
    let rows = lines.skip(1).map_while(|line| line.strip_prefix("| "));
    rows.map(|row| {
        let titles = row.rsplit('|').nth(1).unwrap().split('·').map(str::trim);
        (leading_number(row), lists_titles.then(|| titles.collect()))
    })
    .collect()
}

fn titles_by_stage(exercise: &Exercise) -> BTreeMap<u64, BTreeSet<&str>> {
    let mut titles = BTreeMap::<u64, BTreeSet<&str>>::new();
    for scenario in &exercise.scenarios {
        let Some(stage) = scenario.stage else {
            panic!("{}: give `{}` a `stage`", exercise.id, scenario.test);
        };
        titles.entry(stage).or_default().insert(&scenario.title);
    }
    titles
}

#[test]
fn an_exercise_of_over_an_hour_has_the_stages_of_its_page() {
    let course = course::read(&root()).unwrap();
    for exercise in course.exercises().filter(|it| it.minutes > 60) {
        let id = &exercise.id;
        let path = root()
            .join("book/src")
            .join(exercise.page.as_ref().unwrap());
        let page = fs::read_to_string(path).unwrap();
        let (steps, stages) = (steps_on(&page), titles_by_stage(exercise));

        assert!(stages.len() > 1, "{id} has only one stage");
        assert_eq!(steps.len(), stages.len(), "{id}: steps and stages");
        for (expected, ((step, listed), (stage, titles))) in
            (1..).zip(steps.into_iter().zip(stages))
        {
            assert_eq!((step, stage), (expected, expected), "{id}");
            if let Some(listed) = listed {
                assert_eq!(listed, titles, "{id}, step {step}");
            }
        }
    }
}
