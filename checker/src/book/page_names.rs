//! Resolves the name of a page on the command line.

use std::path::PathBuf;

use course::book::contents::{self, Entry};
use course::diagnostics::problem::did_you_mean;
use course::error::{Error, Result};
use course::model::Course;
use course::paths::forward_slashes;

/// The page that a name stands for, if it stands for no exercise or chapter. The name is the page's
/// path or its file's name, with or without `.md`, or any unique prefix of either.
///
/// # Errors
/// If no page matches, or more than one.
pub fn select(course: &Course, name: &str) -> Result<PathBuf> {
    let path = forward_slashes(name);
    let path = path
        .trim_start_matches("./")
        .trim_start_matches("book/src/");
    let wanted = path.trim_end_matches('/').trim_end_matches(".md");

    let pages = contents::read(&course.root);
    let matching = |fits: &dyn Fn(&Entry) -> bool| {
        Vec::from_iter(
            pages
                .iter()
                .filter(|page| fits(page))
                .map(|page| &*page.path),
        )
    };
    let exercises = course.exercises().map(|exercise| &*exercise.id);
    let ids = Vec::from_iter(exercises.chain(course.chapters.iter().map(|chapter| &*chapter.id)));

    // A prefix of several ids is ambiguous, even if only one of them has a page.
    let mut by_prefix = Vec::from_iter(ids.iter().copied().filter(|id| id.starts_with(name)));
    by_prefix.extend(matching(&|page| {
        let is_listed = by_prefix.contains(&file_stem(page));
        let compared = if wanted.contains('/') {
            stem(page)
        } else {
            file_stem(page)
        };
        compared.starts_with(wanted) && !is_listed
    }));

    let best_first = [
        matching(&|page| stem(page) == wanted),
        matching(&|page| stem(page).strip_suffix("/index") == Some(wanted)),
        matching(&|page| file_stem(page) == wanted),
        by_prefix,
    ];
    let name = name.escape_debug();
    match best_first
        .iter()
        .map(Vec::as_slice)
        .find(|found| !found.is_empty())
    {
        Some([page]) => Ok(PathBuf::from(page)),
        Some(several) => Err(Error::Usage(format!(
            "`{name}` matches several pages:\n  {}\nType one of these names.",
            several.join("\n  ")
        ))),
        None => {
            let names = pages.iter().flat_map(|page| [file_stem(page), stem(page)]);
            let close = did_you_mean(wanted, ids.into_iter().chain(names));
            let close = close.map_or(String::new(), |close| format!("; {close}"));
            Err(Error::Usage(format!(
                "there is no exercise, chapter or page `{name}`{close}\n\
                 `book/src/SUMMARY.md` lists all pages."
            )))
        }
    }
}

/// The path without `.md`.
fn stem(page: &Entry) -> &str {
    page.path.trim_end_matches(".md")
}

fn file_stem(page: &Entry) -> &str {
    stem(page).rsplit('/').next().unwrap_or_default()
}
