//! The screen of watch mode: a header, a body, and the keys.

use colored::Colorize;

use crate::progress::Record;
use crate::report::layout::{field, verbatim};
use course::model::{Course, Exercise};
use course::text::count;

/// The keys and their actions.
const KEYS: &str = "n next   h hint   l list   r replay   o picture   enter check again   q quit";

/// The keys that a pass adds.
const GAMES: &str = "b bug hunt   s sabotage";

/// What the body shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum View {
    /// Grading is still running.
    Checking,
    /// The verdict of the last grading, or why there is none.
    Verdict(String),
    /// Something the reader asked for, until a key returns to the verdict.
    Aside(String),
    /// The question whether to skip an exercise that has not passed.
    Skip,
}

/// Renders the whole screen.
pub fn draw(
    course: &Course,
    exercise: &Exercise,
    view: &View,
    checking: bool,
    record: &Record,
) -> String {
    let body = match view {
        // The very first verdict waits for the simulator to compile, and the reader can begin meanwhile.
        View::Checking if record.attempts == 0 => {
            format!("{}\n\nChecking {}…\n", task(course, exercise), exercise.id)
        }
        View::Checking => format!("Checking {}…\n", exercise.id),
        View::Verdict(text) => text.clone(),
        View::Aside(text) => format!("{}\n\nPress any other key to return.\n", text.trim_end()),
        View::Skip => format!("{SKIP}\n"),
    };
    // Grading can continue in the background while something else is shown.
    let behind = match view {
        View::Aside(_) | View::Skip if checking => format!("Checking {}…\n", exercise.id),
        _ => String::new(),
    };
    let games = match record.passed() {
        true => format!("{}\n", GAMES.dimmed()),
        false => String::new(),
    };
    format!(
        "{}\n\n{body}{behind}\n{games}{}\n",
        header(course, exercise),
        KEYS.dimmed()
    )
}

fn header(course: &Course, exercise: &Exercise) -> String {
    let number = course
        .exercises()
        .position(|known| known.id == exercise.id)
        .map_or(0, |index| index + 1);
    let title = format!(
        "{} · exercise {number} of {} · about {}",
        exercise.title,
        course.exercises().count(),
        count(exercise.minutes, "minute")
    );
    format!(
        "{}\n{}",
        title.bold(),
        exercise.relative(&course.root, &exercise.learner_file())
    )
}

/// What to do, as far as it is known without running the code.
fn task(course: &Course, exercise: &Exercise) -> String {
    let mut lines = field("Task", &exercise.summary);
    if let Some(page) = &exercise.page {
        let page = course.root.join("book/src").join(page);
        lines.extend(verbatim("Read", &exercise.relative(&course.root, &page)));
    }
    lines.join("\n")
}

const SKIP: &str = "\
You have not passed this exercise yet.
Press n again to skip it, or any other key to stay.";
