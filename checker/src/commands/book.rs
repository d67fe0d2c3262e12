//! `book`: serves the book and opens a page.

use std::future;
use std::io::{self, Write};

use crate::book::{Book, Page, TextPage};
use crate::cli::BookArgs;
use crate::progress::{self, Progress};
use crate::quiz::ask::width;
use course::Either;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Course;
use runner::processes::block_on;

/// Serves the book until the reader stops it. If another checker serves it already, only opens the page.
///
/// # Errors
/// If there is no such exercise or chapter, or if the book cannot be built or served.
pub fn book(course: &Course, args: &BookArgs, out: &mut dyn Write) -> Result<Exit> {
    let page = page(course, args)?;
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
/// If there is no such exercise or chapter, or if it has no page that can be read.
pub fn book_as_text(course: &Course, args: &BookArgs, out: &mut dyn Write) -> Result<Exit> {
    let path = match page(course, args)? {
        Page::Exercise(exercise) => exercise.page.clone(),
        Page::Chapter(chapter) => Some(format!("{}/index.md", chapter.id).into()),
        Page::Front => None,
    };
    let path = path.ok_or_else(|| Error::Usage(NO_PAGE.to_owned()))?;
    writeln!(
        out,
        "{}",
        TextPage::new(&path)
            .lines(&course.root, width())?
            .join("\n")
    )?;
    writeln!(
        out,
        "\nFor the folded parts and the figures, run `cargo checker book`."
    )?;
    Ok(Exit::AllPassed)
}

fn page<'c>(course: &'c Course, args: &BookArgs) -> Result<Page<'c>> {
    let progress = progress::read(&course.root).unwrap_or_else(|_| {
        let _ = writeln!(io::stderr(), "{DAMAGED}");
        Progress::default()
    });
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
