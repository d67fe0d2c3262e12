//! Checks that a milestone's files fit its project.

use std::fs;

use super::check::{Line, line};
use super::sources;
use crate::milestones;
use course::diagnostics::problem::did_you_mean;
use course::model::{Course, Exercise};

/// `None` for an ordinary exercise.
pub fn check(course: &Course, exercise: &Exercise) -> Option<Line> {
    let milestone = exercise.milestone.as_ref()?;
    let requests = milestone.requests.iter();
    let mut reasons = Vec::from_iter(requests.filter_map(|it| wrong_request(course, exercise, it)));

    let program = exercise.relative(&course.root, &exercise.code_folder().join("src"));
    let stray = exercise.folder.join("src");
    if exercise.is_later_milestone() && stray.exists() {
        reasons.push(format!(
            "`{}` is never graded or exported; move what you need to `{program}`, and remove the folder",
            exercise.relative(&course.root, &stray)
        ));
    }

    Some(line(
        "milestone",
        reasons,
        format!("grades the program in `{program}`"),
    ))
}

/// Why the milestone cannot introduce this request, if it cannot.
fn wrong_request(course: &Course, exercise: &Exercise, request: &String) -> Option<String> {
    let [manifest, api] = [exercise.folder.join("exercise.toml"), exercise.api_file()]
        .map(|path| exercise.relative(&course.root, &path));
    let listed = format!("`{manifest}` lists the request `{request}`");

    let variants = sources::requests(&fs::read_to_string(exercise.api_file()).ok()?);
    if !variants.contains(request) {
        let advice = did_you_mean(request, variants.iter().map(String::as_str));
        let advice = advice.unwrap_or("add it there, or remove it from `requests`".to_owned());
        return Some(format!(
            "{listed}, which is not a variant of `Request` in `{api}`; {advice}"
        ));
    }

    let lists_it = |other: &&Exercise| {
        other
            .milestone
            .as_ref()
            .is_some_and(|it| it.requests.contains(request))
    };
    let earlier = milestones::before(course, exercise)
        .into_iter()
        .find(lists_it)?;
    Some(format!(
        "{listed}, which `{}` already introduces; list it only where clients first send it",
        earlier.id
    ))
}
