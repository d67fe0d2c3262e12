//! The screen of watch mode: a page that scrolls, and below it the score and the keys. It always fits the terminal.

use colored::Colorize;

use super::page::{Page, fold};
use super::verdict::Verdict;
use crate::progress::Record;
use crate::report::layout::{field, verbatim};
use course::model::{Course, Exercise};
use course::text::{count, fit};

/// The keys and their actions.
const KEYS: &str = "n next   h hint   l list   r replay   o picture   enter check again   q quit";
/// The same for a narrow terminal.
const FEW_KEYS: &str = "h hint  q quit  n next  l list  r replay  o picture";

/// The keys that a pass adds.
const GAMES: &str = "b bug hunt   s sabotage";
const PASSED: &str = "Passed. Press n for the next exercise.";

const SKIP: &str = "\
You have not passed this exercise yet.
Press n again to skip it, or any other key to stay.";

/// What the page shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum View {
    /// The verdict, as far as it is known.
    Verdict,
    /// Something the reader asked for, until a key returns to the verdict.
    Aside(String),
    /// The list of exercises, likewise. Its first line has the total.
    List(String),
    /// The question whether to skip an exercise that has not passed.
    Skip,
}

/// All that the screen depends on.
pub struct Screen<'p> {
    pub course: &'p Course,
    pub exercise: &'p Exercise,
    pub record: Record,
    pub verdict: &'p Verdict<'p>,
    pub view: &'p View,
    /// Whether a job is running. Its progress bar takes the last line.
    pub is_busy: bool,
    pub width: usize,
    pub rows: usize,
}

impl Screen<'_> {
    /// The number of lines that the page gets.
    pub fn height(&self) -> usize {
        self.rows.saturating_sub(self.footer(false).len()).max(1)
    }

    /// The page of the view, at its beginning.
    pub fn page(&self) -> Page {
        let (width, height) = (self.width, self.height());
        match self.view {
            View::Verdict => self
                .verdict
                .page(&self.header(), &self.task(), width, height),
            View::Aside(text) => Page::new(&[text.trim_end()], width),
            View::Skip => Page::new(&[self.header().join("\n"), format!("\n{SKIP}")], width),
            View::List(text) => {
                let (total, rest) = text.trim_end().split_once('\n').unwrap_or((text, ""));
                let mut page = Page::new(&[rest], width);
                page.pinned = fold(total, width);
                let current = page.lines.iter().position(|line| line.starts_with('→'));
                page.scroll(
                    current
                        .unwrap_or(0)
                        .saturating_sub(height / 2)
                        .cast_signed(),
                    height,
                );
                page
            }
        }
    }

    /// The lines of the whole screen.
    pub fn draw(&self, page: &Page) -> Vec<String> {
        let height = self.height();
        let mut lines: Vec<String> = page.visible(height).cloned().collect();
        lines.resize(height, String::new());
        let has_story = *self.view == View::Verdict && self.verdict.has_story();
        let footer = self.footer(page.has_more(height) || has_story && page.top == 0);
        lines.extend(
            footer
                .iter()
                .filter_map(|line| fold(line, self.width).into_iter().next()),
        );
        lines.truncate(self.rows.max(1));
        lines
    }

    fn footer(&self, has_more: bool) -> Vec<String> {
        let mut status = match self.view {
            View::Verdict => self.verdict.status(),
            View::Aside(_) | View::List(_) => vec!["Press any other key to return.".to_owned()],
            View::Skip => Vec::new(),
        };
        if has_more {
            status.insert(status.len().min(1), "↓ more".to_owned());
        }
        if *self.view != View::Verdict && !self.verdict.has_ended() {
            status.extend(self.verdict.status());
        }
        let mut lines = vec![status.join("   ")];
        if *self.view == View::Verdict && self.verdict.is_pass() {
            lines.push(format!("{PASSED}   {}", GAMES.dimmed()));
        }
        let keys = if self.width < KEYS.len() {
            FEW_KEYS
        } else {
            KEYS
        };
        lines.push(keys.dimmed().to_string());
        lines.extend(self.is_busy.then(String::new));
        lines
    }

    fn header(&self) -> Vec<String> {
        let Screen {
            course, exercise, ..
        } = self;
        let number = course
            .exercises()
            .position(|known| known.id == exercise.id)
            .map_or(0, |index| index + 1);
        let title = format!(
            "{} · exercise {number} of {} · about {}",
            exercise.title,
            course.exercises().count(),
            count(exercise.minutes, "minute")
        );
        vec![
            fit(&title, self.width).trim_end().bold().to_string(),
            exercise.relative(&course.root, &exercise.learner_file()),
        ]
    }

    /// What to do, as far as it is known without running the code. The very first verdict waits for the simulator to compile,
    /// and the reader can begin meanwhile.
    fn task(&self) -> Vec<String> {
        let Screen {
            course, exercise, ..
        } = self;
        if self.record.attempts > 0 {
            return Vec::new();
        }
        let mut lines = field("Task", &exercise.summary);
        if let Some(page) = &exercise.page {
            let page = course.root.join("book/src").join(page);
            lines.extend(verbatim("Read", &exercise.relative(&course.root, &page)));
        }
        lines
    }
}
