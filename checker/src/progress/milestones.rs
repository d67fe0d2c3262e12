//! The reader's place in a project. Its milestones share their code, so the code alone does not tell which ones are begun.

use course::model::{Course, Exercise};

use super::model::Progress;
use super::standing::{CODE_CHANGED, Standing, has_same_code, stamp};

impl Progress {
    /// The milestone at which the reader works on this exercise's code: the current one, or else the last that was begun.
    /// Outside a project, the exercise itself.
    pub(crate) fn milestone<'c>(&self, course: &'c Course, exercise: &'c Exercise) -> &'c Exercise {
        let all = course.sharing_code(exercise);
        let current = self.current(course).filter(|it| all.contains(it));
        let last_begun = all.into_iter().rfind(|it| self.has_begun(it));
        current.or(last_begun).unwrap_or(exercise)
    }

    /// Whether a milestone has passed, and the reader has since changed the program for a later one. That is expected, so
    /// nothing asks them to go back.
    pub(crate) fn has_outgrown(
        &self,
        course: &Course,
        exercise: &Exercise,
        standing: Standing,
    ) -> bool {
        if standing != Standing::PassedOnce(CODE_CHANGED) {
            return false;
        }

        let all = course.sharing_code(exercise).into_iter();
        let mut later = all.skip_while(|it| it.id != exercise.id).skip(1);
        later.any(|it| self.has_begun(it))
    }

    /// Whether this is a later milestone for which the reader has written nothing yet.
    pub(crate) fn has_just_reached(&self, course: &Course, exercise: &Exercise) -> bool {
        let record = self.record(&exercise.id);
        if record.passed() || !exercise.is_later_milestone() {
            return false;
        }

        let previous = exercise.continues.as_ref();
        let passed_with = previous.and_then(|id| self.record(id).passed_with);
        record.attempts == 0
            || passed_with.is_some_and(|then| has_same_code(&then, &stamp(course, exercise)))
    }

    fn has_begun(&self, exercise: &Exercise) -> bool {
        let record = self.record(&exercise.id);
        record.attempts > 0 || record.passed() || self.current.as_ref() == Some(&exercise.id)
    }
}
