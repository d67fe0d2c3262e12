//! The last screen of a route or of the course: what the reader has built.
//!
//! It shows `closing.md`. Of a table there whose last column is `exercise`, it keeps only the rows
//! that link to an exercise that the reader has passed.

use colored::Colorize;

use super::activities::{Activities, Activity};
use super::layout::{WIDTH, field, verbatim};
use crate::progress::Progress;
use course::model::{Course, Edition, Exercise, Route};
use story::text::{count, wrap};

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
        "{} · {} · {} passed",
        count(built.len() as u64, "exercise"),
        count(sum(&|it| it.points() as usize), "point"),
        count(sum(&|it| it.scenarios.len()), "scenario"),
    );
    let mut lines = vec![title.green().bold().to_string(), totals, String::new()];

    // What comes next stands first, because the rest may have to scroll.
    if let Some(page) = closing_page(course) {
        lines.extend(verbatim("Read", &format!("book/src/{page}")));
    }
    if course.edition == Edition::Authors {
        lines.extend(verbatim("Compare", "cargo checker solution EXERCISE"));
    }
    lines.extend(things_to_try(course, &built));
    if built.iter().any(|it| it.milestone.is_some()) {
        lines.extend(verbatim("Keep", "cargo checker submit --repository FOLDER"));
    }
    if route.is_some() {
        let open = |it: &Route| {
            it.exercises
                .iter()
                .filter(|id| !progress.record(id).passed())
                .count() as u64
        };
        let routes = course.routes.iter().map(|it| (open(it), &*it.id));
        let shortest = routes.filter(|(open, _)| (1..left).contains(open)).min();
        let (left, id) = shortest.unwrap_or((left, "all"));
        let more = count(left, "more exercise");
        lines.extend(field(
            "Next",
            &format!("{more}: cargo checker list --route {id}"),
        ));
    }

    lines.push(String::new());
    lines.extend(what_was_built(&built));
    lines
}

/// The commands that have no key in watch mode, each for the last exercise that offers it.
fn things_to_try(course: &Course, built: &[&Exercise]) -> Vec<String> {
    let line = |activity: Activity| {
        let exercise = built.iter().rfind(|it| {
            let activities = Activities::read(&course.root, course.edition, it);
            activities.offered.contains(&activity)
        })?;
        Some(verbatim(activity.label(), &activity.command(exercise)))
    };

    let wanted = [Activity::Live, Activity::Play, Activity::Quiz];
    wanted.into_iter().filter_map(line).flatten().collect()
}

fn what_was_built(built: &[&Exercise]) -> Vec<String> {
    if built.len() <= FEW {
        let mut lines = vec!["What you built, and what it had to do".bold().to_string()];
        lines.extend(built.iter().flat_map(in_detail));
        return lines;
    }

    let mut lines = vec!["What you built".bold().to_string()];
    for chapter in built.chunk_by(|one, other| one.chapter == other.chapter) {
        let titles = Vec::from_iter(chapter.iter().map(|it| &*it.title));
        lines.extend(ticked(&titles.join(" · ")));
    }
    lines
}

/// Up to this many exercises are listed with their summaries, which takes at most two screens.
const FEW: usize = 12;

fn in_detail(exercise: &&Exercise) -> Vec<String> {
    ticked(&format!("{} · {}", exercise.title, exercise.summary))
}

fn ticked(text: &str) -> Vec<String> {
    let marks = std::iter::once("✓".green()).chain(std::iter::repeat(" ".normal()));
    let lines = marks.zip(wrap(text, WIDTH - 2));
    lines.map(|(mark, line)| format!("{mark} {line}")).collect()
}
