//! What the screen needs to know from files. It is read when something changes, so that drawing reads nothing.

use crate::progress::{self, Progress};
use crate::report::{self, Activities, ProjectRoute};
use course::model::{Course, Exercise};
use runner::grading::Steps;

/// The surroundings of the exercise that is being watched.
pub struct Context {
    /// As of the last grading.
    pub progress: Progress,
    /// Whether all exercises on the reader's path passed after the last grading.
    pub is_last: bool,
    /// Whether the code that is being graded is the stub, or the program that the reader has brought to this milestone.
    pub is_untouched: bool,
    /// What to read for the exercise.
    pub reading: Vec<String>,
    pub steps: Steps,
    pub activities: Activities,
    /// What a pass offers besides the next exercise, as of the last grading.
    pub project: Option<ProjectRoute>,
    pub closing_page: Option<&'static str>,
}

impl Context {
    pub fn read(course: &Course, exercise: &Exercise, progress: Progress) -> Context {
        Context {
            is_last: false,
            is_untouched: false,
            reading: report::reading(course, exercise, &progress),
            steps: Steps::read(exercise),
            activities: Activities::for_reader(&course.root, course.edition, exercise),
            project: None,
            closing_page: report::closing_page(course),
            progress,
        }
    }

    pub fn before_grading(&mut self, course: &Course, exercise: &Exercise) {
        self.is_untouched = progress::is_untouched(course, exercise)
            || self.progress.has_just_reached(course, exercise);
    }

    pub fn after_grading(&mut self, course: &Course, exercise: &Exercise, progress: Progress) {
        self.is_last = progress.after(course, exercise).is_none();
        self.project = ProjectRoute::after(course, exercise, &progress);
        self.progress = progress;
        self.activities.withdraw_unplayable(&course.root, exercise);
    }
}
