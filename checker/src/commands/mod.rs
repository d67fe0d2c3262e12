//! The commands, one per file. Each one uses the other modules to do its work.

mod completions;
mod continue_exercise;
mod debrief;
mod doctor;
mod hint;
mod list;
mod live;
mod quiz;
mod replay;
mod reset;
mod run;
mod solution;

pub use completions::completions;
pub use continue_exercise::{continue_exercise, offer};
pub use debrief::debrief;
pub use doctor::doctor;
pub use hint::{hint, open_hint};
pub use list::list;
pub use live::{LIVE_FILE, live};
pub use quiz::quiz;
pub use replay::replay;
pub use reset::reset;
pub use run::run;
pub use solution::solution;

use crate::progress::Progress;
use course::error::{Error, Result};
use course::model::{Course, Exercise};

/// The named exercise, or the current one if none is named.
fn chosen<'c>(course: &'c Course, name: Option<&str>, progress: &Progress) -> Result<&'c Exercise> {
    match name {
        Some(name) => course::select(course, name),
        None => progress
            .current(course)
            .ok_or_else(|| Error::Usage(NO_EXERCISE.to_owned())),
    }
}

const NO_EXERCISE: &str = "\
this course has no exercises yet
Add one to a chapter's `exercises` in `course.toml`.";
