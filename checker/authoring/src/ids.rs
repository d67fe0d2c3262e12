//! Checks the ids that authors choose on the command line.

use std::fs;

use course::error::{Error, Result};
use course::manifest::id::is_kebab_case;
use course::model::Course;

/// Checks that `id` is valid; `whose` is `a chapter` or `an exercise`.
///
/// # Errors
/// If it is not in kebab-case.
pub fn check(whose: &str, id: &str) -> Result<()> {
    if is_kebab_case(id) {
        return Ok(());
    }
    Err(Error::Usage(format!(
        "`{}` is not a valid id for {whose}\nUse lowercase letters, digits and single hyphens, and start with a letter,\n\
         like `primary-backup`.",
        id.escape_debug()
    )))
}

/// Checks that neither an exercise nor a chapter has this id.
///
/// # Errors
/// If it is taken.
pub fn check_free(course: &Course, id: &str) -> Result<()> {
    if let Some(exercise) = course.exercises().find(|exercise| exercise.id == id) {
        return Err(Error::Usage(format!(
            "the exercise `{id}` already exists, in the chapter `{}`\nChoose another id: ids must be unique in the whole course.",
            exercise.chapter
        )));
    }
    if course.chapters.iter().any(|chapter| chapter.id == id) {
        return Err(Error::Usage(format!(
            "there is already a chapter `{id}`\nChoose another id."
        )));
    }
    Ok(())
}

/// Checks that an exercise can have this id: its package must not be called like one that it is built with.
///
/// # Errors
/// If `Cargo.lock` has such a package.
pub fn check_package(course: &Course, id: &str) -> Result<()> {
    let lock = fs::read_to_string(course.root.join("Cargo.lock")).unwrap_or_default();
    if lock.lines().any(|line| line == format!("name = \"{id}\"")) {
        return Err(Error::Usage(format!(
            "`Cargo.lock` already has a package `{id}`\nChoose another id: cargo would confuse the two packages."
        )));
    }
    Ok(())
}
