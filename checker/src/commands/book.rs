//! `book`: serves the book and opens a page.

use std::future;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use crate::book::{Book, Neighbors, Page, TextPage, page_names};
use crate::cli::BookArgs;
use crate::progress::{self, Progress};
use crate::quiz::ask::width;
use crate::terminal::markdown;
use course::Either;
use course::book::{contents, text};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Course;
use runner::processes::block_on;

/// Serves the book until the reader stops it. If another checker serves it already, only opens the page.
///
/// # Errors
/// If there is no such exercise or chapter, or if the book cannot be built or served.
pub fn book(course: &Course, args: &BookArgs, out: &mut dyn Write) -> Result<Exit> {
    let page = page(course, args, &read_progress(course))?;
    let book = match Book::serve(course, args.port) {
        // That error's own words are about grading.
        Err(Error::Interrupted) => {
            writeln!(out, "\nStopped before the book was ready.")?;
            return Ok(Exit::NoVerdict);
        }
        book => book?,
    };
    if !book.is_ours {
        let visit = book.visit(page, !args.no_open);
        writeln!(
            out,
            "Another `cargo checker` is already serving the book. Keep it running.\n{visit}"
        )?;
        return Ok(Exit::AllPassed);
    }
    // Inside `block_on`, so that Ctrl-C works as soon as it is offered.
    let ended = block_on(async {
        let visit = book.visit(page, !args.no_open);
        writeln!(out, "Serving the book. Press Ctrl-C to stop.\n{visit}")?;
        future::pending().await
    });
    match ended {
        Err(Error::Interrupted) => Ok(Exit::AllPassed),
        other => other?,
    }
}

/// Prints a page as text.
///
/// # Errors
/// If there is no such exercise, chapter or page, or if the page cannot be read.
pub fn book_as_text(course: &Course, args: &BookArgs, out: &mut dyn Write) -> Result<Exit> {
    let progress = read_progress(course);
    let path = text_page(course, args, &progress)?;
    let lines = TextPage::new(&path).lines(&course.root, width())?;

    let footer = markdown::lines(&footer(course, &progress, &path), width());
    writeln!(out, "{}\n\n{}", lines.join("\n"), footer.join("\n"))?;
    Ok(Exit::AllPassed)
}

/// Says in Markdown how to do what a reader of the full book does with a click.
fn footer(course: &Course, progress: &Progress, path: &Path) -> String {
    let mut text = String::new();
    if text::fold_count(&course.root, path) > 0 {
        text += "To open a fold, run `cargo checker`, press `p`, turn to this page with ← or →, \
                 and type the fold's number. ";
    }
    text += "For the full book in a browser, with its figures, run `cargo checker book`.\n\n";

    let all = contents::read(&course.root);
    let linked = contents::linked_from(&all, &course.root, &path.to_string_lossy());
    if !linked.is_empty() {
        let names = Vec::from_iter(linked.iter().map(|page| format!("`{}`", page.path)));
        text += &format!("This page links to {}.\n\n", names.join(", "));
    }

    let neighbors = Neighbors::of(course, progress.route(course), path);
    if let (Some(announcement), Some(next)) = (neighbors.announcement(), neighbors.next) {
        text += &format!(
            "{announcement}\n\n    cargo checker book --text {}\n",
            next.path
        );
    }
    text
}

/// Exercises and chapters come first, so that a new page never changes what a prefix means.
fn text_page(course: &Course, args: &BookArgs, progress: &Progress) -> Result<PathBuf> {
    let path = match (page(course, args, progress), &args.exercise) {
        (Ok(Page::Exercise(exercise)), _) => exercise.page.clone(),
        (Ok(Page::Chapter(chapter)), _) => Some(format!("{}/index.md", chapter.id).into()),
        (Ok(Page::Front), _) => None,
        (Err(Error::Usage(_) | Error::NotFound(_)), Some(name)) => {
            Some(page_names::select(course, name)?)
        }
        (Err(error), _) => return Err(error),
    };
    path.ok_or_else(|| Error::Usage(NO_PAGE.to_owned()))
}

fn read_progress(course: &Course) -> Progress {
    progress::read(&course.root).unwrap_or_else(|_| {
        let _ = writeln!(io::stderr(), "{DAMAGED}");
        Progress::default()
    })
}

fn page<'c>(course: &'c Course, args: &BookArgs, progress: &Progress) -> Result<Page<'c>> {
    let page = match &args.exercise {
        Some(name) => match course::select_either(course, name)? {
            Either::Exercise(exercise) if course.is_path_of_code(exercise, name) => {
                Page::Exercise(progress.milestone(course, exercise))
            }
            Either::Exercise(exercise) => Page::Exercise(exercise),
            Either::Chapter(chapter) => Page::Chapter(chapter),
        },
        None => progress.current(course).map_or(Page::Front, Page::Exercise),
    };
    Ok(page)
}

const NO_PAGE: &str = "\
this exercise has no page
Its task is in its `src/api.rs` and `src/lib.rs`.";

const DAMAGED: &str = "\
warning: your progress cannot be read, so the book shows no exercise as passed
Run `cargo checker list` to see what is wrong.";
