//! Quizzes: reads `exercises/<chapter>/quiz.toml`, judges answers, and renders questions for the book.
//!
//! The files have the format of mdbook-quiz 0.5 with a few additional keys. [`load()`] reads all quizzes of a course and
//! finds every problem, [`parse`] reads one file, [`grade`] judges answers, and [`html()`] renders the questions.

pub mod anki;
pub mod blind;
mod citations;
pub mod form;
pub mod grade;
mod html;
pub mod hunt;
mod load;
pub mod markdown;
pub mod markup;
pub mod model;
mod numeric;
mod read;
mod recording;
mod shuffle;
pub mod stamp;
pub mod typed;
mod unsupported;
pub mod width;

pub use html::{SCRIPT, STYLE, html};
pub use load::{Loaded, load, of_chapter};
pub use model::{Question, Quiz};
pub(crate) use read::Draft;
pub use read::parse;
pub use unsupported::unsupported_markup;

/// A text as inline HTML for a Markdown page.
pub fn inline(markdown: &str) -> String {
    markup::inline(markdown, markup::LineBreak::Reference)
}

pub use markup::escape;
