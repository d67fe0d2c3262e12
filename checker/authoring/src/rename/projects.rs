//! Rejects moves and removals that would break a project's chain of milestones.

use course::error::{Error, Result};
use course::model::{Course, Exercise};

use super::change::Change;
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

/// Checks that no milestone stays without an earlier one, whose program, modules and promises it builds on.
pub fn check_removal(course: &Course, change: &Change) -> Result<()> {
    let is_removed = |exercise: &&Exercise| {
        let mut names = change.names.iter();
        names.any(|name| name.is_exercise && name.old == exercise.id)
    };

    for exercise in course.exercises().filter(is_removed) {
        let mut stranded = milestones::after(course, exercise);
        stranded.retain(|later| !is_removed(later));
        let Some(next) = stranded.first() else {
            continue;
        };

        let last_first = stranded.iter().rev();
        let commands = last_first.map(|it| format!("\n  cargo checker remove {}", it.id));
        let mut message = format!(
            "nothing was removed, because later milestones build on `{}`\nRemove them first:{}",
            exercise.id,
            String::from_iter(commands)
        );
        if change.names.iter().any(|name| !name.is_exercise) {
            message += &format!(
                "\nTo keep the project, `rename` this chapter's milestones into `{}`.",
                next.chapter
            );
        }
        return Err(Error::Usage(message));
    }
    Ok(())
}
