//! Finds out what the command line names, and refuses names that cannot be.

use course::diagnostics::problem::closest;
use course::error::{Error, Result};
use course::model::Course;

use super::change::{Change, Place, Subject, of_chapter, of_exercise};
use super::projects;
use crate::ids;

/// The change of a name: `new` is an id, or for an exercise also `chapter/id`.
///
/// # Errors
/// If there is no `old`, if `new` is malformed or taken, or if milestones would be out of order.
pub fn renamed(course: &Course, old: &str, new: &str) -> Result<Change> {
    let subject = match find(course, old)? {
        Subject::Exercise(old, _) => {
            let (chapter, id) = new.split_once('/').unwrap_or((&old.chapter, new));
            ids::check("a chapter", chapter)?;
            ids::check("an exercise", id)?;
            if course.chapters.iter().all(|known| known.id != chapter) {
                let known = course.chapters.iter().map(|chapter| chapter.id.as_str());
                let advice = closest(chapter, known.clone()).map_or_else(
                    || {
                        format!(
                            "The chapters are: {}.",
                            known.collect::<Vec<_>>().join(", ")
                        )
                    },
                    |close| format!("Did you mean `{close}`?"),
                );
                return usage(format!("there is no chapter `{chapter}`\n{advice}"));
            }
            projects::check_move(course, &old.id, chapter)?;
            let new = Place {
                chapter: chapter.to_owned(),
                id: id.to_owned(),
            };
            if new.id != old.id {
                ids::check_free(course, &new.id)?;
                ids::check_package(course, &new.id)?;
            }
            Subject::Exercise(old, Some(new))
        }
        Subject::Chapter(old, _) => {
            ids::check("a chapter", new)?;
            ids::check_free(course, new)?;
            Subject::Chapter(old, Some(new.to_owned()))
        }
    };
    let (before, after) = match &subject {
        Subject::Exercise(old, Some(new)) => (of_exercise(old).to_vec(), of_exercise(new).to_vec()),
        Subject::Chapter(old, Some(new)) => (of_chapter(old).to_vec(), of_chapter(new).to_vec()),
        _ => (Vec::new(), Vec::new()),
    };
    // The recordings of an exercise stay where they are if only its chapter changes.
    let mut new = after
        .iter()
        .zip(&before)
        .filter(|(new, old)| new != old || after == before);
    if let Some((taken, _)) = new.find(|(new, _)| course.root.join(new).exists()) {
        return usage(format!(
            "`{taken}` already exists\nChoose another name, or remove what is there."
        ));
    }
    Ok(change(course, subject))
}

/// The removal of an exercise or a chapter. What is left over from an exercise that is no longer in the course can be
/// removed as `chapter/id`.
///
/// # Errors
/// If there is nothing of this name.
pub fn removed(course: &Course, name: &str) -> Result<Change> {
    let left_over = name.split_once('/').map(|(chapter, id)| Place {
        chapter: chapter.to_owned(),
        id: id.to_owned(),
    });
    let left_over = left_over.filter(|place| {
        ids::check("an exercise", &place.id).is_ok()
            && ids::check("a chapter", &place.chapter).is_ok()
            && course.exercises().all(|exercise| exercise.id != place.id)
            && of_exercise(place)
                .iter()
                .any(|folder| course.root.join(folder).exists())
    });
    let subject = match left_over {
        Some(place) => Subject::Exercise(place, None),
        None => find(course, name)?,
    };
    Ok(change(course, subject))
}

fn change(course: &Course, subject: Subject) -> Change {
    let ids = |chapter: Option<&str>| -> Vec<String> {
        course
            .exercises()
            .filter(|exercise| chapter.is_none_or(|chapter| exercise.chapter == chapter))
            .map(|exercise| exercise.id.clone())
            .collect()
    };
    let inside = match &subject {
        Subject::Chapter(chapter, _) => ids(Some(chapter)),
        Subject::Exercise(..) => Vec::new(),
    };
    Change::of(&course.root, subject, &inside, ids(None))
}

/// The exercise or the chapter with exactly this name: an abbreviation could mean something else than its author thinks.
fn find(course: &Course, name: &str) -> Result<Subject> {
    let exercise = course.exercises().find(|exercise| {
        exercise.id == name || format!("{}/{}", exercise.chapter, exercise.id) == name
    });
    let chapter = course.chapters.iter().find(|chapter| chapter.id == name);
    match (exercise, chapter) {
        (Some(exercise), Some(_)) => usage(format!(
            "`{name}` is both a chapter and an exercise\nWrite `{}/{name}` for the exercise. Rename it first to reach the chapter.",
            exercise.chapter
        )),
        (Some(exercise), None) => {
            let place = Place {
                chapter: exercise.chapter.clone(),
                id: exercise.id.clone(),
            };
            Ok(Subject::Exercise(place, None))
        }
        (None, Some(chapter)) => Ok(Subject::Chapter(chapter.id.clone(), None)),
        (None, None) => {
            let exercises = course.exercises().map(|exercise| exercise.id.as_str());
            let chapters = course.chapters.iter().map(|chapter| chapter.id.as_str());
            let close = closest(name, exercises.chain(chapters));
            let close = close.map_or(String::new(), |close| format!("; did you mean `{close}`?"));
            usage(format!(
                "there is no exercise or chapter `{}`{close}\nWrite the full id, which is the name of its folder in `exercises`.",
                name.escape_debug()
            ))
        }
    }
}

fn usage<T>(text: String) -> Result<T> {
    Err(Error::Usage(text))
}
