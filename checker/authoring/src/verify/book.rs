//! Checks the pages of the book, and the runs that they show.

use super::check::{Line, failed, holds, line, reasons};
use crate::record::{self, Mode};
use course::book::debrief;
use course::book::links::{self, PAGES};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use course::problem::Problem;

/// The check that readers can reach every page, everything that pages point to, and the answers to what exercises ask them
/// to predict. `None` if the course has no book.
pub fn pages(course: &Course) -> Option<Line> {
    if !course.root.join(PAGES).exists() {
        return None;
    }
    let mut problems = links::check(&course.root).err().unwrap_or_default();
    // Otherwise, a page that cannot be read would be reported twice.
    if problems.is_empty() {
        let debriefs = course
            .exercises()
            .map(|exercise| debrief::read(&course.root, exercise));
        problems.extend(debriefs.filter_map(Result::err));
    }
    let reasons = problems.iter().map(Problem::to_string).collect();
    Some(line(
        "pages",
        reasons,
        "all can be reached, and no link is dead",
    ))
}

/// The check that the recorded runs of these exercises, one or all, are what the simulator does now. `None` if there are none.
///
/// # Errors
/// If the reader interrupts it, or if cargo cannot be started.
pub fn recordings(course: &Course, exercises: &[&Exercise]) -> Result<Option<Line>> {
    let only = match exercises {
        [exercise] => Some(exercise.id.as_str()),
        _ => None,
    };
    let mut said = Vec::new();
    let exit = match record::record(course, only, Mode::Check, &mut said) {
        Err(error @ Error::Problems(_)) => {
            return Ok(Some(line("recordings", reasons(&error), "")));
        }
        other => other?,
    };
    let said = String::from_utf8_lossy(&said);
    let (same, others): (Vec<&str>, Vec<&str>) =
        said.lines().partition(|line| line.starts_with('✓'));
    Ok(match exit {
        Exit::AllPassed if same.is_empty() => None,
        Exit::AllPassed => Some(holds("recordings", "up to date")),
        _ => Some(failed("recordings", others.join("\n"))),
    })
}
