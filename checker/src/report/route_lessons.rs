//! The lessons of a route, as rows between its exercises.

use std::collections::BTreeMap;

use course::book::map::{Outline, Page};
use course::model::Exercise;
use story::text::fit;

use super::layout::WIDTH;
use crate::progress::Progress;

/// Empty unless the reader follows a route that leaves out part of the course.
#[derive(Default)]
pub(crate) struct RouteLessons {
    /// The rows, by the id of the exercise that they lead to.
    rows: BTreeMap<String, Vec<String>>,
    /// The last row, with the sum of all minutes.
    pub sum: Option<String>,
}

impl RouteLessons {
    pub fn of(outline: &Outline, progress: &Progress) -> RouteLessons {
        let route = progress.route(&outline.course);
        let Some(route) = route.filter(|it| !outline.is_whole(it)) else {
            return RouteLessons::default();
        };

        let mut rows = BTreeMap::new();
        for (mut pages, exercise) in outline.steps(route) {
            pages.extend(outline.page(exercise).filter(|it| it.minutes > 0));
            rows.insert(exercise.id.clone(), pages.into_iter().map(lesson).collect());
        }

        let time = outline.time_of_route(route);
        let parts = format!(
            "{} min of lessons + {} min of exercises",
            time.reading, time.solving
        );
        let sum = (time.reading > 0).then(|| row("total", &parts, time.total()));
        RouteLessons { rows, sum }
    }

    pub fn before(&self, exercise: &Exercise) -> &[String] {
        self.rows.get(&exercise.id).map_or(&[], Vec::as_slice)
    }
}

fn lesson(page: &Page) -> String {
    row("lesson", &page.title, page.minutes)
}

/// Lines up with the state, the id and the minutes of an exercise.
fn row(label: &str, text: &str, minutes: u32) -> String {
    let (left, right) = (format!("    {label:12}{text}"), format!(" {minutes} min"));
    fit(&left, WIDTH - right.len()) + &right
}
