//! Creates an exercise that is sound from the start: small, complete, and made to be replaced piece by piece.
//!
//! The files come from the templates in `checker/authoring/templates` (`template`). The additions to existing files,
//! `course.toml` (`course_file`) and the book's `SUMMARY.md` (`summary`), are prepared before anything is written.

mod course_file;
mod incident;
mod names;
mod next_milestone;
mod package;
mod placeholders;
mod project;
mod shared_modules;
mod summary;
mod template;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::ids;
use checker::stub::write_stub;
use course::diagnostics::problem::closest;
use course::error::{Error, Result};
use course::model::Course;
use names::Names;
use runner::cargo::tool;
use runner::files;
use runner::stub::stub_of;

pub use placeholders::placeholders;
pub use template::Kind;

/// The exercise to create.
#[derive(Clone, Debug)]
pub struct Wanted {
    /// The ids of its chapter and the exercise, separated by a slash.
    pub name: String,
    /// The kind of exercise.
    pub kind: Kind,
    /// Its title. Default: derived from its id.
    pub title: Option<String>,
    /// The title of its chapter, if the chapter is new too.
    pub new_chapter: Option<String>,
}

/// The files that were written, with paths relative to the course's folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// The id of the exercise.
    pub id: String,
    /// New files.
    pub created: Vec<String>,
    /// Existing files to which the exercise was added.
    pub changed: Vec<String>,
}

/// Writes the files of a new exercise and adds it to the course.
/// With a `project`, the exercise becomes its first or next milestone.
///
/// # Errors
/// If the name is invalid or taken, or if its chapter does not exist; then nothing is written. If a file cannot be
/// written, the files created before it stay, and the message names the file.
pub fn scaffold(course: &Course, project: Option<&str>, wanted: &Wanted) -> Result<Written> {
    let (chapter, id) = names(course, wanted)?;
    let title = wanted.title.clone().unwrap_or_else(|| title_of(id));
    let names = Names {
        chapter,
        exercise: id,
        title: &title,
    };
    let previous = match project {
        Some(project) => project::previous_milestone(course, project, wanted.kind, &names)?,
        None => None,
    };
    let files = if let Some(previous) = previous {
        next_milestone::files(course, previous, &names)?
    } else {
        let inherited = package::Inherited::from(&course.root)?;
        let files = template::files(wanted.kind, &names, &inherited);
        match project {
            Some(_) => project::first_milestone(files, &names),
            None => files,
        }
    };
    let page = match project {
        Some(_) => project::page(&names),
        None => template::page(wanted.kind, &names),
    };

    let mut additions = vec![course_file::add(
        &course.root,
        chapter,
        id,
        wanted.new_chapter.as_deref(),
    )?];
    let book = course.root.join("book").join("src");
    let mut created = Vec::new();
    if book.is_dir() {
        let known = course.chapters.iter().find(|known| known.id == chapter);
        let chapter_title = known
            .map(|known| known.title.as_str())
            .or(wanted.new_chapter.as_deref())
            .unwrap_or(chapter);
        additions.extend(summary::add(&book, &names, chapter_title)?);
        created.push((format!("book/src/{chapter}/{id}.md"), page));
        let index = format!("book/src/{chapter}/index.md");
        if !course.root.join(&index).exists() {
            created.push((index, format!("# {chapter_title}\n")));
        }
    }
    created.splice(0..0, files);
    for (name, contents) in &created {
        put(&course.root, name, contents)?;
    }
    for (name, contents) in &additions {
        put(&course.root, name, contents)?;
    }
    tidy(&course.root, &created);
    let mut created: Vec<String> = created.into_iter().map(|(name, _)| name).collect();
    if previous.is_none() {
        created.push(stub(course, chapter, id)?);
    }
    created.sort();
    Ok(Written {
        id: id.to_owned(),
        created,
        changed: additions.into_iter().map(|(name, _)| name).collect(),
    })
}

/// The ids of the chapter and the exercise, after checking that they are valid and that the exercise is new.
fn names<'w>(course: &Course, wanted: &'w Wanted) -> Result<(&'w str, &'w str)> {
    let usage = |text: String| Err(Error::Usage(text));
    let Some((chapter, id)) = wanted.name.split_once('/') else {
        return usage(format!(
            "`{}` does not name a chapter\nWrite the chapter and the exercise, like `replication/{0}`.",
            wanted.name.escape_debug()
        ));
    };
    ids::check("a chapter", chapter)?;
    ids::check("an exercise", id)?;
    let known = || course.chapters.iter().map(|chapter| chapter.id.as_str());
    match (known().any(|known| known == chapter), &wanted.new_chapter) {
        (false, None) => {
            let close = closest(chapter, known())
                .map(|close| format!("Did you mean `{close}`? If not, add"))
                .unwrap_or_else(|| "Add".to_owned());
            return usage(format!(
                "there is no chapter `{chapter}`\n{close} `--new-chapter TITLE` to create it."
            ));
        }
        (true, Some(_)) => {
            return usage(format!(
                "the chapter `{chapter}` already exists\nOmit `--new-chapter` to add the exercise to it."
            ));
        }
        _ => {}
    }
    ids::check_free(course, id)?;
    ids::check_package(course, id)?;
    for path in [
        format!("exercises/{chapter}/{id}"),
        format!("solutions/{chapter}/{id}"),
        format!("book/src/{chapter}/{id}.md"),
    ] {
        if course.root.join(&path).exists() {
            return usage(format!(
                "`{path}` already exists\nRemove or rename it, or choose another id."
            ));
        }
    }
    Ok((chapter, id))
}

fn sentence(text: &str) -> String {
    let mut chars = text.chars();
    let first = chars.next().map(|first| first.to_uppercase().to_string());
    first.unwrap_or_default() + chars.as_str()
}

/// `message-queue` as a title: `Message queue`.
fn title_of(id: &str) -> String {
    sentence(&id.replace('-', " "))
}

fn put(root: &Path, name: &str, contents: &str) -> Result<()> {
    let path = root.join(name);
    let write = || {
        fs::create_dir_all(path.parent().unwrap_or(root))?;
        files::replace(&path, contents)
    };
    write().map_err(|error| {
        let advice = "Check that you can write to the folder and that the disk is not full, remove the files that \
                      were created, then run the command again.";
        Error::system(format!("write `{name}`"), error, advice)
    })
}

/// Formats the new files, because the order of imports depends on the exercise's name. If rustfmt is missing, `verify`
/// reports it.
fn tidy(root: &Path, created: &[(String, String)]) {
    let rust = created.iter().filter(|(name, _)| name.ends_with(".rs"));
    let rust: Vec<PathBuf> = rust.map(|(name, _)| root.join(name)).collect();
    let _ = Command::new(tool("rustfmt"))
        .args(["--edition", "2024"])
        .args(rust)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status();
}

/// Writes the stub, generated from the solution on disk.
fn stub(course: &Course, chapter: &str, id: &str) -> Result<String> {
    let exercise = course::read_exercise(&course.root, chapter, id)?;
    let stub = stub_of(course, &exercise)?;
    write_stub(course, &exercise, &stub)?;
    Ok(exercise.relative(&course.root, &exercise.learner_file()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_is_made_from_the_id() {
        assert_eq!(title_of("two-phase-commit"), "Two phase commit");
    }
}
