//! Resolves names on the command line.

mod chapter;

use std::path::{Path, PathBuf};

use crate::diagnostics::problem::closest;
use crate::error::{Error, NotFound, Result};
use crate::model::{Chapter, Course, Exercise, Scenario};
use crate::paths::forward_slashes;

/// An exercise or a chapter.
#[derive(Clone, Copy, Debug)]
pub enum Either<'c> {
    /// An exercise.
    Exercise(&'c Exercise),
    /// A chapter.
    Chapter(&'c Chapter),
}

/// The exercise that `name` stands for, as in [`select`], or else the chapter.
///
/// # Errors
/// If nothing matches, or more than one.
pub fn select_either<'c>(course: &'c Course, name: &str) -> Result<Either<'c>> {
    if let Some(found) = by_path(course, name) {
        return Ok(found);
    }
    let name = name.trim_end_matches(['/', '\\']);
    let error = match by_id(course, name) {
        Ok(exercise) => return Ok(Either::Exercise(exercise)),
        Err(error) => error,
    };
    let exercises = || course.exercises().map(|it| it.id.as_str());
    let chapters = || course.chapters.iter().map(|it| it.id.as_str());
    let fits = |id: &str| id.starts_with(name);
    if chapters().any(|id| id == name) || chapters().any(fits) && !exercises().any(fits) {
        return select_chapter(course, name).map(Either::Chapter);
    }
    match closest(name, chapters()) {
        Some(close) if !exercises().any(fits) && closest(name, exercises()).is_none() => {
            Err(Error::NotFound(NotFound {
                what: "exercise".to_owned(),
                name: name.to_owned(),
                suggestion: Some(format!("the chapter `{close}`")),
                advice: LIST.to_owned(),
            }))
        }
        _ => Err(error),
    }
}

/// The exercise with the id `name`. The name can also be `chapter/id`, any unique prefix of the id, or the path of one of its
/// files or folders.
///
/// # Errors
/// If no exercise matches, or more than one.
pub fn select<'c>(course: &'c Course, name: &str) -> Result<&'c Exercise> {
    match select_either(course, name)? {
        Either::Exercise(exercise) => Ok(exercise),
        Either::Chapter(chapter) => {
            let ids = chapter.exercises.iter().map(|it| format!("\n  {}", it.id));
            Err(Error::Usage(format!(
                "`{}` is a chapter; name one of its exercises:{}",
                chapter.id,
                String::from_iter(ids)
            )))
        }
    }
}

const LIST: &str = "`cargo checker list` shows them all.";

impl Course {
    /// Whether `name` is the path of this exercise's folder, or of the learner's code in it. All milestones share those.
    pub fn is_path_of_code(&self, exercise: &Exercise, name: &str) -> bool {
        let (Some(path), Some(folder)) = (as_path(self, name), real(&exercise.code_folder()))
        else {
            return false;
        };
        path == folder || path == folder.join("Cargo.toml") || path.starts_with(folder.join("src"))
    }
}

fn real(path: &Path) -> Option<PathBuf> {
    path.canonicalize().ok()
}

/// The file or folder `name`, relative to the current folder or to the course. A single word is not a path.
fn as_path(course: &Course, name: &str) -> Option<PathBuf> {
    if !name.contains(['/', '\\', '.']) {
        return None;
    }
    let name = forward_slashes(name);
    real(Path::new(&name)).or_else(|| real(&course.root.join(&name)))
}

/// What a path belongs to.
fn by_path<'c>(course: &'c Course, name: &str) -> Option<Either<'c>> {
    let path = as_path(course, name)?;
    let owns = |it: &&Exercise| {
        let page = it.page.as_ref();
        let page = page.map(|page| course.root.join("book/src").join(page));
        let places = [&it.folder, &it.solution].into_iter().chain(&page);
        places
            .filter_map(|it| real(it))
            .any(|it| path.starts_with(it))
    };
    let is_its_folder =
        |it: &&Chapter| real(&course.root.join("exercises").join(&it.id)).as_ref() == Some(&path);
    let exercise = course.exercises().find(owns).map(Either::Exercise);
    exercise.or_else(|| {
        course
            .chapters
            .iter()
            .find(is_its_folder)
            .map(Either::Chapter)
    })
}

fn by_id<'c>(course: &'c Course, name: &str) -> Result<&'c Exercise> {
    let id = match name.rsplit_once('/') {
        Some((chapter, id))
            if course
                .chapters
                .iter()
                .any(|known| chapter.ends_with(&known.id)) =>
        {
            id
        }
        _ => name,
    };
    let exercises: Vec<&Exercise> = course.exercises().collect();
    let ids: Vec<&str> = exercises
        .iter()
        .map(|exercise| exercise.id.as_str())
        .collect();
    let index = find("exercise", id, &ids, LIST)?;
    Ok(exercises[index])
}

/// The chapter with the id `name`, or with `name` as a unique prefix of its id. If no id begins
/// with `name`, it can also be the chapter's number in the book, or words of its title.
///
/// # Errors
/// If no chapter matches, or more than one.
pub fn select_chapter<'c>(course: &'c Course, name: &str) -> Result<&'c Chapter> {
    let ids: Vec<&str> = course
        .chapters
        .iter()
        .map(|chapter| chapter.id.as_str())
        .collect();
    let name = name.trim_end_matches('/');
    if !ids.iter().any(|id| id.starts_with(name))
        && let Some(chapter) = chapter::as_in_book(course, name)?
    {
        return Ok(chapter);
    }

    let advice = format!("The chapters are: {}.", ids.join(", "));
    let index = find("chapter", name, &ids, &advice)?;
    Ok(&course.chapters[index])
}

/// The scenario whose test is or was called `name`, or has `name` as a unique prefix.
///
/// # Errors
/// If no scenario matches, or more than one.
pub fn select_scenario<'e>(exercise: &'e Exercise, name: &str) -> Result<&'e Scenario> {
    let tests: Vec<&str> = exercise
        .scenarios
        .iter()
        .map(|scenario| scenario.test.as_str())
        .collect();
    let advice = format!(
        "`{}` has these scenarios: {}.",
        exercise.id,
        tests.join(", ")
    );

    // A prefix of a former name counts, too.
    let names = exercise.scenarios.iter().flat_map(Scenario::names);
    let fitting: Vec<&str> = names.filter(|known| known.starts_with(name)).collect();
    let name = if let [only] = fitting[..] { only } else { name };
    let index = find("scenario", &exercise.current_name(name), &tests, &advice)?;
    Ok(&exercise.scenarios[index])
}

/// The index of `name` in `known`, or of the only name that begins with it. `what` names such a thing; `advice` says where to
/// look.
///
/// # Errors
/// If no name matches, or more than one.
pub fn find(what: &str, name: &str, known: &[&str], advice: &str) -> Result<usize> {
    if let Some(index) = known.iter().position(|candidate| *candidate == name) {
        return Ok(index);
    }
    let fits = |index: &usize| known[*index].starts_with(name);
    let fitting: Vec<usize> = (0..known.len()).filter(fits).collect();
    match fitting.as_slice() {
        [index] => Ok(*index),
        [] => Err(Error::NotFound(nothing(what, name, known, advice))),
        _ => {
            let lines: String = fitting
                .iter()
                .map(|index| format!("  {}\n", known[*index]))
                .collect();
            let what = what.replace(" or ", "s or ");
            let text = format!("`{name}` matches several {what}s:\n{lines}Type more of the name.");
            Err(Error::Usage(text))
        }
    }
}

fn nothing(what: &str, name: &str, known: &[&str], advice: &str) -> NotFound {
    let close = closest(name, known.iter().copied()).or_else(|| closest_beginning(name, known));
    NotFound {
        what: what.to_owned(),
        name: name.to_owned(),
        suggestion: close.map(|close| format!("`{close}`")),
        advice: advice.to_owned(),
    }
}

/// The name in `known` with a prefix that is close to `name`, which can be both shortened and mistyped.
fn closest_beginning<'k>(name: &str, known: &[&'k str]) -> Option<&'k str> {
    const SHORTEST: usize = 3;
    let length = name.chars().count();
    if length < SHORTEST {
        return None;
    }
    let beginnings: Vec<(String, &str)> = known
        .iter()
        .flat_map(|id| {
            (length - 1..=length + 1).map(|length| (id.chars().take(length).collect(), *id))
        })
        .collect();
    let close = closest(
        name,
        beginnings.iter().map(|(beginning, _)| beginning.as_str()),
    )?;
    let (_, id) = beginnings
        .iter()
        .find(|(beginning, _)| beginning == close)?;
    Some(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistyped_beginning_is_recognized() {
        let known = ["request-reply", "primary-backup", "vector-clocks"];
        assert_eq!(closest_beginning("reqest", &known), Some("request-reply"));
        assert_eq!(closest_beginning("vectro", &known), Some("vector-clocks"));
        assert_eq!(closest_beginning("paxos", &known), None);
        assert_eq!(closest_beginning("re", &known), None);
    }
}
