//! Finds a chapter by what the book calls it: its number or its title.

use crate::book::contents;
use crate::error::{Error, NotFound, Result};
use crate::model::{Chapter, Course};

/// The chapter for `3`, `chapter 3`, `living` or `3. Partitions`. `None` if `name` is neither a
/// number nor part of a title.
///
/// # Errors
/// If no chapter has that number, or if several titles match.
pub fn as_in_book<'c>(course: &'c Course, name: &str) -> Result<Option<&'c Chapter>> {
    let typed = words(name);
    let typed = match &typed[..] {
        [] => return Ok(None),
        [first, rest @ ..] if first == "chapter" && !rest.is_empty() => rest,
        all => all,
    };

    let chapters = numbered(course);
    let number = typed[0].parse::<usize>().ok();
    let mut found = chapters.clone();
    found.retain(|(own, chapter)| {
        number.is_some() && number == *own && has_words(chapter, &typed[1..])
    });
    if found.is_empty() && (number.is_none() || typed.len() > 1) {
        found.clone_from(&chapters);
        found.retain(|(_, chapter)| has_words(chapter, typed));
    }
    // A whole title wins over the longer ones that contain it.
    if let Some(exact) = found
        .iter()
        .find(|(_, chapter)| words(&chapter.title) == typed)
    {
        return Ok(Some(exact.1));
    }

    match found[..] {
        [(_, chapter)] => Ok(Some(chapter)),
        [] if number.is_none() => Ok(None),
        [] => Err(Error::NotFound(NotFound {
            what: "chapter".to_owned(),
            name: name.to_owned(),
            suggestion: None,
            advice: format!("The chapters are:{}", listed(&chapters)),
        })),
        _ => Err(Error::Usage(format!(
            "`{}` matches several chapters:{}\nType more of the title, or the number.",
            name.escape_debug(),
            listed(&found)
        ))),
    }
}

/// Each chapter with its number in the book. If the book numbers none, they count from 1.
fn numbered(course: &Course) -> Vec<(Option<usize>, &Chapter)> {
    let ids = || course.chapters.iter().map(|chapter| chapter.id.clone());
    let mut folders = contents::numbered_folders(&course.root);
    if !ids().any(|id| folders.contains(&id)) {
        folders = ids().collect();
    }

    let number = |id: &str| Some(folders.iter().position(|folder| folder == id)? + 1);
    let chapters = course.chapters.iter();
    chapters
        .map(|chapter| (number(&chapter.id), chapter))
        .collect()
}

/// Whether each typed word begins a word of the chapter's title.
fn has_words(chapter: &Chapter, typed: &[String]) -> bool {
    let title = words(&chapter.title);
    typed
        .iter()
        .all(|start| title.iter().any(|word| word.starts_with(start)))
}

fn words(text: &str) -> Vec<String> {
    let words = text.split(|char: char| !char.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

fn listed(chapters: &[(Option<usize>, &Chapter)]) -> String {
    let lines = chapters.iter().map(|(number, chapter)| {
        let number = number.map_or(String::new(), |number| format!("{number}. "));
        format!("\n  {number}{} (`{}`)", chapter.title, chapter.id)
    });
    lines.collect()
}
