//! Finds newer programs that do not count, because they were handed in for another milestone.
//!
//! A student who names the wrong milestone in their final upload is graded on their draft. Only the
//! instructor can tell whether that has happened.

use super::take_option::overruling_options;
use super::{Finder, Found, Submission, Taken};
use crate::time::Moment;

/// A newer program that does not count for a milestone.
pub struct NewerUpload<'c> {
    pub milestone: &'c str,
    /// The two attempts, in words.
    pub counted: String,
    pub newer: String,
    /// The options of `grade` that make it count.
    pub options: String,
}

impl Submission {
    /// At most one for each milestone that the finder looks for.
    pub(crate) fn newer_uploads<'c>(&self, finder: &Finder<'c>) -> Vec<NewerUpload<'c>> {
        let ids = finder.ids();
        if self.attempts.len() < 2 || ids.iter().all(|id| finder.project(id).is_none()) {
            return Vec::new();
        }

        let attempts = Vec::from_iter(self.each(finder));
        let upload = |(index, counted): (usize, Found)| {
            let milestone = ids[index];
            if counted.is_nothing() || counted.is_assumed() {
                return None;
            }

            let newer = attempts
                .iter()
                .take_while(|attempt| paths(&attempt[index]) != paths(&counted))
                .filter(|attempt| self.could_count(&attempt[index], milestone))
                .find_map(|attempt| passed_over(attempt, index, finder))?;
            let path = newer
                .path
                .as_ref()
                .filter(|_| newer.taken != counted.taken)?;
            Some(NewerUpload {
                milestone,
                counted: attempt_words(&counted),
                newer: attempt_words(newer),
                options: overruling_options(&self.student, path, milestone),
            })
        };
        self.take(finder)
            .into_iter()
            .enumerate()
            .filter_map(upload)
            .collect()
    }

    /// Whether the student's group and deadline for a milestone allow this attempt.
    fn could_count(&self, found: &Found, milestone: &str) -> bool {
        let deadline = self.deadline(milestone);
        let sender = found.sender.as_ref();
        let is_late = sender.and_then(|sender| deadline.is_late(sender, found.utc_offset()));
        let is_refused = deadline.is_strict && is_late == Some(true);
        !is_refused && paths(found).iter().any(|path| self.has(path, milestone))
    }
}

/// The program in an attempt that may have been meant for the finder's exercise at `index`.
fn passed_over<'a>(attempt: &'a [Found], index: usize, finder: &Finder) -> Option<&'a Found> {
    let ids = finder.ids();
    let project = finder.project(ids[index])?;
    let has_program = |at: &usize| {
        let found = &attempt[*at];
        project.has(ids[*at]) && matches!(found.taken, Taken::Work(_)) && !found.is_stub
    };

    // Moving on to a later milestone that this run grades, too, is no surprise.
    if (index..ids.len())
        .filter(has_program)
        .any(|at| !attempt[at].is_assumed())
    {
        return None;
    }
    (0..=index).rfind(has_program).map(|at| &attempt[at])
}

fn paths(found: &Found) -> &[String] {
    found.origin.as_ref().map_or(&[], |origin| &origin.paths)
}

fn attempt_words(found: &Found) -> String {
    match found
        .sender
        .as_ref()
        .and_then(|sender| sender.attempt.as_ref())
    {
        Some(attempt) => format!("attempt {}", Moment::stamp(attempt, found.utc_offset())),
        None => format!("`{}`", paths(found).join("`, `")),
    }
}
