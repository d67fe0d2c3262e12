//! Keeps a project's chain of milestones whole through moves and removals.

use course::error::{Error, Result};
use course::model::{Course, Exercise};

use super::change::{Change, Subject};
use crate::milestones;

/// Checks that the milestones stay in order if the exercise `id` moves to this chapter.
pub fn check_move(course: &Course, id: &str, chapter: &str) -> Result<()> {
    let position = |chapter: &str| course.chapters.iter().position(|it| it.id == chapter);
    let exercise = course::select(course, id)?;

    let (side, neighbor) = match (
        milestones::before(course, exercise).last(),
        milestones::after(course, exercise).first(),
    ) {
        (Some(previous), _) if position(chapter) < position(&previous.chapter) => {
            ("after", *previous)
        }
        (_, Some(next)) if position(chapter) > position(&next.chapter) => ("before", *next),
        _ => return Ok(()),
    };
    Err(Error::Usage(format!(
        "the milestone `{id}` must stay {side} `{}`\n\
         That one is in `{}`. Move it first, or choose another chapter.",
        neighbor.id, neighbor.chapter
    )))
}

/// The milestones that this removal would leave without an earlier one, from the last backward.
pub fn stranded<'c>(course: &'c Course, change: &Change) -> Vec<&'c Exercise> {
    let is_removed = |exercise: &Exercise| {
        let mut names = change.names.iter();
        names.any(|name| name.is_exercise && name.old == exercise.id)
    };
    let is_stranded = |it: &&Exercise| {
        !is_removed(it) && milestones::before(course, it).into_iter().any(is_removed)
    };

    let mut stranded = Vec::from_iter(course.exercises().filter(is_stranded));
    stranded.reverse();
    stranded
}

/// Checks that no later milestone builds on a removed exercise. Any chapter can be removed, and takes such milestones along.
pub fn check_removal(course: &Course, change: &Change) -> Result<()> {
    let Subject::Exercise(place, _) = &change.subject else {
        return Ok(());
    };
    let stranded = stranded(course, change);
    if stranded.is_empty() {
        return Ok(());
    }

    let commands = stranded
        .iter()
        .map(|it| format!("\n  cargo checker remove {}", it.id));
    Err(Error::Usage(format!(
        "nothing was removed, because later milestones build on `{}`\nRemove them first:{}",
        place.id,
        String::from_iter(commands)
    )))
}
