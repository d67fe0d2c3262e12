//! Reads what an exercise's page folds away until the reader has passed, so that the terminal can show the same text.

use std::ops::Range;
use std::path::Path;

use pulldown_cmark::{Event, Tag};

use super::links::PAGES;
use super::markdown::events;
use super::pages::directives;
use crate::diagnostics::problem::{Code, Problem};
use crate::diagnostics::source::{Source, TEXT_LIMIT};
use crate::model::Exercise;

const LESSON: &str = "<details class=\"debrief\">";
const PREDICT: &str = "**Predict";
/// Marks a box whose prediction is still ahead of a reader who has just passed.
const PREDICT_LATER: &str = "**Predict after you pass";

/// What a reader is told after passing an exercise. All texts are Markdown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Debrief {
    /// What the exercise has shown, in a few lines.
    pub lesson: Option<String>,
    /// The *predict* boxes of the page, in order, except for those that are meant for after the pass.
    pub predictions: Vec<Prediction>,
}

/// A *predict* box.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    /// What the box asks.
    pub question: String,
    /// What its fold says.
    pub answer: String,
}

/// The debrief of an exercise in the course in `root`. It is empty if the exercise has no page.
///
/// # Errors
/// If the page cannot be read, or has a *predict* box without an answer.
pub fn read(root: &Path, exercise: &Exercise) -> Result<Debrief, Problem> {
    let Some(page) = &exercise.page else {
        return Ok(Debrief::default());
    };
    let path = root.join(PAGES).join(page);
    parse(&Source::read(
        &path,
        &exercise.relative(root, &path),
        TEXT_LIMIT,
    )?)
}

fn parse(page: &Source) -> Result<Debrief, Problem> {
    let mut debrief = Debrief::default();
    for (event, span) in events(&page.text) {
        let rest = &page.text[span.start..];
        match event {
            Event::Start(Tag::HtmlBlock) if rest.starts_with(LESSON) => {
                debrief.lesson = folded(rest).map(|text| without_directives(&text))
            }
            Event::Start(Tag::BlockQuote(_)) => debrief.predictions.extend(prediction(page, span)?),
            _ => {}
        }
    }
    Ok(debrief)
}

/// The quote at `span`, if it is a *predict* box that the debrief may answer.
fn prediction(page: &Source, span: Range<usize>) -> Result<Option<Prediction>, Problem> {
    let lines: Vec<&str> = page.text[span.clone()].lines().map(unquoted).collect();
    let quote = lines.join("\n");
    let title = quote.split_once(PREDICT);
    let Some((_, text)) = title.and_then(|(_, title)| title.split_once("**")) else {
        return Ok(None);
    };
    let (question, fold) = text.split_once("<details").unwrap_or((text, ""));
    let answer = folded(fold).ok_or_else(|| {
        Problem::new(Code::MissingKey, "this box has no answer")
            .at(page, span, "")
            .help(
                "end it with `<details>`, `<summary>Answer</summary>`, the answer and `</details>`",
            )
    })?;
    if quote.contains(PREDICT_LATER) {
        return Ok(None);
    }

    let question = question.trim().to_owned();
    Ok(Some(Prediction { question, answer }))
}

/// Recorded runs would crowd the pass screen, and `debrief --costs` takes the place of charts.
fn without_directives(lesson: &str) -> String {
    let lesson = Source::new("", lesson);
    let (found, _) = directives(&lesson);

    let mut text = lesson.text.to_string();
    for placed in found.into_iter().rev() {
        text.replace_range(placed.span, "");
    }
    text
}

fn unquoted(line: &str) -> &str {
    let line = line.strip_prefix('>').unwrap_or(line);
    line.strip_prefix(' ').unwrap_or(line)
}

/// What the first fold in `text` hides.
fn folded(text: &str) -> Option<String> {
    let (fold, _) = text.split_once("</details>")?;
    let hidden = fold.split_once("</summary>")?.1.trim();
    (!hidden.is_empty()).then(|| hidden.to_owned())
}
