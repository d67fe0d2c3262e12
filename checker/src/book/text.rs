//! A page of the book in the terminal.

use std::path::{Path, PathBuf};

use course::book::text;
use course::error::Result;
use course::model::{Course, Route};
use story::words::uncolored;

use super::neighbors::Neighbors;
use crate::report::layout::WIDTH;
use crate::terminal::markdown;

/// A page, and which of its folds are open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextPage {
    /// Its path below `book/src`.
    pub path: PathBuf,
    /// The numbers of the open folds.
    pub open: Vec<usize>,
    /// For the closing page: the pages of the exercises that the reader has passed.
    passed: Option<Vec<PathBuf>>,
}

impl TextPage {
    pub fn new(path: &Path) -> TextPage {
        TextPage {
            path: path.to_owned(),
            open: Vec::new(),
            passed: None,
        }
    }

    /// The closing page, for a reader who has passed the exercises with these pages.
    pub fn closing(path: &Path, passed: Vec<PathBuf>) -> TextPage {
        TextPage {
            passed: Some(passed),
            ..TextPage::new(path)
        }
    }

    pub fn lines(&self, root: &Path, width: usize) -> Result<Vec<String>> {
        Ok(markdown::lines(&self.markdown(root)?, width.min(WIDTH)))
    }

    pub fn load(self, course: &Course, route: Option<&Route>) -> LoadedPage {
        LoadedPage {
            markdown: self
                .markdown(&course.root)
                .map_err(|error| error.to_string()),
            neighbors: Neighbors::of(course, route, &self.path),
            folds: text::fold_count(&course.root, &self.path),
            typed: String::new(),
            page: self,
        }
    }

    fn markdown(&self, root: &Path) -> Result<String> {
        Ok(match &self.passed {
            Some(passed) => text::read_closing(root, &self.path, &self.open, passed)?,
            None => text::read(root, &self.path, &self.open)?,
        })
    }

    fn toggle(&mut self, fold: usize) {
        match self.open.contains(&fold) {
            true => self.open.retain(|open| *open != fold),
            false => self.open.push(fold),
        }
    }
}

/// A page that has been read, and can be laid out for any width.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoadedPage {
    pub page: TextPage,
    /// Its text, or why it cannot be read.
    markdown: Result<String, String>,
    pub neighbors: Neighbors,
    /// How many folds it has.
    pub folds: usize,
    /// The first digits of a fold's number, while the reader types it.
    typed: String,
}

impl LoadedPage {
    pub fn lines(&self, width: usize) -> Vec<String> {
        let mut lines = match &self.markdown {
            Ok(text) => markdown::lines(text, width.min(WIDTH)),
            Err(error) => vec![error.clone()],
        };

        if let Some(next) = self.neighbors.announcement() {
            lines.push(String::new());
            lines.extend(markdown::lines(
                &format!("{next} Press →."),
                width.min(WIDTH),
            ));
        }
        lines
    }

    /// The index of the line on which the heading with this title begins.
    pub(crate) fn line_of_heading(&self, title: &str, width: usize) -> Option<usize> {
        // A long heading is wrapped, and a terminal has plain quotes.
        let letters =
            |text: &str| String::from_iter(text.chars().filter(|it| it.is_alphanumeric()));
        self.lines(width).iter().position(|line| {
            let line = uncolored(line);
            line.starts_with("## ") && letters(title).starts_with(&letters(&line))
        })
    }

    /// Takes a digit of a fold's number. Returns whether that has opened or closed the fold.
    pub fn type_digit(&mut self, root: &Path, digit: char) -> bool {
        self.typed.push(digit);
        let number: usize = self.typed.parse().unwrap_or_default();
        let is_short = self.typed.len() < self.folds.to_string().len();
        if is_short && number * 10 <= self.folds {
            return false;
        }

        self.forget_digits();
        self.page.toggle(number);
        self.markdown = self.page.markdown(root).map_err(|error| error.to_string());
        true
    }

    pub fn forget_digits(&mut self) {
        self.typed.clear();
    }
}
