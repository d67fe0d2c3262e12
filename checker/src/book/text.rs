//! A page of the book in the terminal.

use std::fs;
use std::path::{Path, PathBuf};

use course::book::text;
use course::error::Result;

use crate::report::{layout::WIDTH, summary_entry};
use crate::terminal::markdown;

/// A page, and which of its folds are open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextPage {
    /// Its path below `book/src`.
    pub path: PathBuf,
    open: Vec<usize>,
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

    pub fn load(self, root: &Path) -> LoadedPage {
        LoadedPage {
            markdown: self.markdown(root).map_err(|error| error.to_string()),
            page: self,
        }
    }

    fn markdown(&self, root: &Path) -> Result<String> {
        Ok(match &self.passed {
            Some(passed) => text::read_closing(root, &self.path, &self.open, passed)?,
            None => text::read(root, &self.path, &self.open)?,
        })
    }

    pub fn toggle(&mut self, fold: usize) {
        match self.open.contains(&fold) {
            true => self.open.retain(|open| *open != fold),
            false => self.open.push(fold),
        }
    }

    /// The page that is this far away in the table of contents.
    pub fn neighbor(&self, root: &Path, by: isize) -> Option<TextPage> {
        let summary = fs::read_to_string(root.join("book/src/SUMMARY.md")).ok()?;
        let pages = Vec::from_iter(
            summary
                .lines()
                .filter_map(|line| Some(summary_entry(line)?.1)),
        );
        let index = pages
            .iter()
            .position(|page| *page == self.path)?
            .checked_add_signed(by)?;
        pages.get(index).map(|page| TextPage::new(page))
    }
}

/// A page that has been read, and can be laid out for any width.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoadedPage {
    pub page: TextPage,
    /// Its text, or why it cannot be read.
    markdown: Result<String, String>,
}

impl LoadedPage {
    pub fn lines(&self, width: usize) -> Vec<String> {
        match &self.markdown {
            Ok(text) => markdown::lines(text, width.min(WIDTH)),
            Err(error) => vec![error.clone()],
        }
    }
}
