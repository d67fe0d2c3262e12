//! The last screen of a route or of the course: what the reader has built.

use std::fs;

use colored::Colorize;

use super::layout::{WIDTH, field, verbatim};
use crate::progress::Progress;
use course::model::{Course, Edition, Exercise};
use course::text::{count, wrap};

/// The book's closing page, relative to `book/src`, if the course has one.
pub fn closing_page(course: &Course) -> Option<&'static str> {
    let exists = |page: &&str| course.root.join("book/src").join(page).is_file();
    Some("closing.md").filter(exists)
}

/// What a reader sees who has passed all exercises of the route or of the course.
pub fn finish(course: &Course, progress: &Progress) -> Vec<String> {
    let has_passed = |it: &&Exercise| progress.record(&it.id).passed();
    let built: Vec<&Exercise> = course.exercises().filter(has_passed).collect();
    let left = (course.exercises().count() - built.len()) as u64;
    let route = progress.route(course).filter(|_| left > 0);
    let title = match route {
        Some(route) => format!("You have finished the route \"{}\".", route.title),
        None => format!("You have finished {}.", course.title),
    };
    let sum = |of: &dyn Fn(&Exercise) -> usize| built.iter().map(|it| of(it) as u64).sum::<u64>();
    let totals = format!(
        "{} · {} · {} passed · {} of code",
        count(built.len() as u64, "exercise"),
        count(sum(&|it| it.points() as usize), "point"),
        count(sum(&|it| it.scenarios.len()), "scenario"),
        count(sum(&lines_of_code), "line"),
    );
    let mut lines = vec![title.green().bold().to_string(), totals, String::new()];
    // What comes next stands first, because the rest may have to scroll.
    if let Some(page) = closing_page(course) {
        lines.extend(verbatim("Read", &format!("book/src/{page}")));
    }
    if course.edition == Edition::Authors {
        lines.extend(verbatim("Compare", "cargo checker solution EXERCISE"));
    }
    if route.is_some() {
        let more = count(left, "more exercise");
        lines.extend(field(
            "Go on",
            &format!("{more}: cargo checker list --route all"),
        ));
    }
    lines.extend([String::new(), "What you built".bold().to_string()]);
    for chapter in built.chunk_by(|one, other| one.chapter == other.chapter) {
        lines.extend(match built.len() <= FEW {
            true => chapter.iter().flat_map(in_detail).collect(),
            false => ticked(&Vec::from_iter(chapter.iter().map(|it| &*it.title)).join(" · ")),
        });
    }
    lines
}

/// Up to this many exercises fit on a screen with their summaries.
const FEW: usize = 6;

fn in_detail(exercise: &&Exercise) -> Vec<String> {
    ticked(&format!("{} · {}", exercise.title, exercise.summary))
}

fn ticked(text: &str) -> Vec<String> {
    let marks = std::iter::once("✓".green()).chain(std::iter::repeat(" ".normal()));
    let lines = marks.zip(wrap(text, WIDTH - 2));
    lines.map(|(mark, line)| format!("{mark} {line}")).collect()
}

/// The lines of the reader's file that are neither empty nor comments.
fn lines_of_code(exercise: &Exercise) -> usize {
    let code = fs::read_to_string(exercise.learner_file()).unwrap_or_default();
    let is_code = |line: &&str| !line.is_empty() && !line.starts_with("//");
    code.lines().map(str::trim).filter(is_code).count()
}
