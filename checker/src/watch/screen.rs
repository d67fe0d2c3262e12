//! The screen of watch mode: a page that scrolls, and below it the score and the keys. It always fits the terminal.

use colored::Colorize;

use super::chooser::Chooser;
use super::context::Context;
use super::notices;
use super::page::{CONTINUED, Frame, Hidden, Introduction, Page, fold};
use super::table_footer;
use super::verdict::Verdict;
use crate::book::LoadedPage;
use crate::report::{Activity, ProjectRoute, layout::field};
use course::model::{Course, Exercise};
use story::text::{count, fit, wrap};

/// The keys and their actions.
const KEYS: &str = "n next   h hint   p page   l list   o picture   ? help   q quit";
/// The same for a narrow terminal.
const FEW_KEYS: &str = "h hint  ? help  q quit  n next  p page  l list";
/// The same after a pass.
const PASS_KEYS: &str = "n next   h hint   p page   l list   ? more to try   q quit";

const PASSED: &str = "Passed. Press n for the next exercise.";
const LAST: &str = "All passed. Press n to see what you built.";
const QUIZ: &str = "For questions on what you just read and built, run `cargo checker quiz`.";
const THEN_COSTS: &str = "Then press c for your costs and a target, and n to move on.";

const SO_FAR: &str = "Nothing has failed so far. A longer search is running.";
const READ_ON: &str = "Meanwhile, press p to read on.";

const CHOOSE: &str = "↑ ↓ choose   enter open   esc return";

const BOOK_KEYS: &str = "← → pages  o browser  h hint  ? help";

const SKIP: &str = "\
You have not passed this exercise yet.
Press n again to skip it, or esc to stay.";

const MOVE_ON: &str = "\
Your code is still being checked, and nothing has failed so far.
Press n again to move on, or esc to stay. The check continues either way, and
its result will appear at the bottom of the screen.";

/// What the page shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum View {
    /// The verdict, as far as it is known.
    Verdict,
    /// Something the reader asked for, until esc returns to the verdict.
    Aside(String),
    /// The list of exercises, likewise.
    List(Chooser),
    /// A page of the book, likewise.
    Book(Box<LoadedPage>),
    /// The goal of the exercise and what to read, likewise.
    Introduction,
    /// The last screen of a route or of the course, likewise.
    Finish(Vec<String>),
    /// The question whether to skip an exercise that has not passed.
    Skip,
    /// The explanation of the view `behind`, which was scrolled to the line `top`.
    Help {
        text: String,
        /// What a second `?` shows.
        all_keys: Option<String>,
        behind: Box<View>,
        top: usize,
    },
}

/// All that the screen depends on.
pub struct Screen<'p> {
    pub course: &'p Course,
    pub exercise: &'p Exercise,
    pub context: &'p Context,
    /// Another exercise that the reader has saved.
    pub offered: Option<&'p Exercise>,
    /// The verdict on an exercise that the reader has left.
    pub left_behind: Option<&'p Verdict<'p>>,
    pub verdict: &'p Verdict<'p>,
    /// The verdict on the saved code, while `verdict` is still an old story.
    pub upcoming: Option<&'p Verdict<'p>>,
    /// Whether the verdict on the saved code has changed since it was last shown.
    pub has_unseen_news: bool,
    /// Whether compile errors have taken the place of a story.
    pub has_story_behind: bool,
    /// Whether the grading may end in a first pass, and would go on without the reader.
    pub awaits_first_pass: bool,
    pub view: &'p View,
    /// Whether a job is running. Its progress bar takes the last line.
    pub is_busy: bool,
    pub width: usize,
    pub rows: usize,
}

impl Screen<'_> {
    /// The number of lines that the page gets.
    pub fn height(&self) -> usize {
        let footer = self.footer(Hidden::default());
        self.rows.saturating_sub(footer.len()).max(1)
    }

    /// What surrounds the verdict.
    pub fn frame(&self) -> Frame {
        let height = self.height();
        Frame {
            header: self.header(),
            introduction: self.is_beginning().then(|| Introduction {
                full: self.introduction(),
                short: self.short_introduction(),
            }),
            width: self.width,
            height,
            usual: height + usize::from(self.is_busy),
        }
    }

    /// The page of the view, at its beginning.
    pub fn page(&self) -> Page {
        let (width, height) = (self.width, self.height());
        match self.view {
            View::Verdict => self.verdict.page(&self.frame()),
            View::Aside(text) | View::Help { text, .. } => Page::new(&[text.trim_end()], width),
            View::Skip => {
                let question = if self.awaits_first_pass {
                    MOVE_ON
                } else {
                    SKIP
                };
                Page::new(&[self.header().join("\n"), format!("\n{question}")], width)
            }
            View::Book(page) => Page::new(&page.lines(width), width),
            View::List(chooser) => chooser.page(width, height),
            View::Introduction => {
                let gap = vec![String::new()];
                Page::new(&[self.header(), gap, self.introduction()].concat(), width)
            }
            View::Finish(lines) => Page::new(lines, width),
        }
    }

    /// The lines of the whole screen.
    pub fn draw(&self, page: &Page) -> Vec<String> {
        let height = self.height();
        let mut lines: Vec<String> = page.visible(height).cloned().collect();
        lines.resize(height, String::new());
        lines[height - 1].retain(|letter| letter != CONTINUED);
        let has_story =
            *self.view == View::Verdict && self.verdict.has_story() && !self.verdict.has_table();
        let mut hidden = page.hidden(height);
        // The rest of a story is added when the reader scrolls.
        hidden.below |= has_story && page.top == 0;
        let footer = self.footer(hidden);
        lines.extend(
            footer
                .iter()
                .filter_map(|line| fold(line, self.width).into_iter().next()),
        );
        lines.truncate(self.rows.max(1));
        lines
    }

    /// The score and the keys.
    pub fn footer(&self, hidden: Hidden) -> Vec<String> {
        if let View::Book(page) = self.view {
            let position = hidden.sign().unwrap_or("end");
            let numbers = match page.folds {
                ..10 => "1-9".to_owned(),
                last => format!("01-{last}"),
            };
            let keys = format!("{position}  esc return  {numbers} unfold  {BOOK_KEYS}");
            return [keys.reversed().to_string()]
                .into_iter()
                .chain(self.notices())
                .chain(self.is_busy.then(String::new))
                .collect();
        }

        let is_verdict = *self.view == View::Verdict;
        let has_table = is_verdict && self.verdict.has_table();
        let status = self.status(hidden);
        let mut lines = vec![if has_table {
            table_footer::line(&status, self.width)
        } else {
            status.join("   ")
        }];

        if is_verdict && self.verdict.is_pass() && self.upcoming.is_none() {
            lines.extend(self.next_action());
            if let Some(project) = self.offered_project() {
                lines.extend(wrap(&project.with_key(), self.width));
            }
            if self.shows_debrief() && self.context.activities.suggests_quiz() {
                lines.extend(wrap(QUIZ, self.width));
            }
        }
        if is_verdict && self.verdict.is_passing_so_far() && !self.verdict.is_stalled {
            lines.extend(self.while_waiting());
        }
        lines.extend(self.notices());

        lines.extend((!has_table).then(|| self.keys().dimmed().to_string()));
        lines.extend(self.is_busy.then(String::new));
        lines
    }

    /// What has happened beside the page. Every view shows this.
    fn notices(&self) -> Vec<String> {
        let latest = self.latest();
        let mut lines = Vec::new();
        if self.has_unseen_news {
            lines.extend(notices::announcement(latest, "esc", self.width));
        }
        if lines.is_empty() {
            lines.extend(notices::timeout(latest, self.width));
        }
        if lines.is_empty() && self.upcoming.is_some() && *self.view == View::Verdict {
            lines.push(notices::old_story());
        }

        if let Some(Exercise { id, .. }) = self.offered {
            let offer = format!("You saved {id}. Press y to switch to it.");
            lines.push(offer.yellow().to_string());
        } else if let Some(verdict) = self.left_behind {
            lines.extend(notices::announcement(verdict, "y", self.width));
        }
        lines
    }

    fn latest(&self) -> &Verdict<'_> {
        self.upcoming.unwrap_or(self.verdict)
    }

    /// The parts of the footer's first line.
    fn status(&self, hidden: Hidden) -> Vec<String> {
        let mut status = match self.view {
            View::Verdict => match self.upcoming {
                None => self.verdict.status(&self.subject()),
                Some(upcoming) if upcoming.has_ended() => vec!["Old story".to_owned()],
                Some(upcoming) => upcoming.status(&self.exercise.id),
            },
            View::List(_) => vec![CHOOSE.to_owned()],
            View::Skip => Vec::new(),
            View::Help {
                all_keys: Some(_), ..
            } => {
                vec!["Press esc to return. Press ? again for all keys.".to_owned()]
            }
            View::Finish(_) if self.context.closing_page.is_some() => {
                vec!["Press p to open the closing page, or esc to return.".to_owned()]
            }
            _ => vec!["Press esc to return.".to_owned()],
        };

        let inspection = self.verdict.inspection.as_ref();
        if *self.view == View::Verdict && inspection.is_some_and(|shown| shown.has_exchanges()) {
            status.insert(status.len().min(1), table_footer::OPEN.to_owned());
        }
        if let Some(sign) = hidden.sign() {
            status.insert(status.len().min(1), sign.to_owned());
        }
        if *self.view != View::Verdict && !self.latest().has_ended() {
            status.extend(self.latest().status(&self.subject()));
        }
        if self.has_story_behind {
            status.push("d last story".to_owned());
        }
        status
    }

    /// The step of the failure that is shown, or else the exercise's id. Both together would leave no room for the keys.
    fn subject(&self) -> String {
        let failure = self.verdict.failure().filter(|_| !self.verdict.is_pass());
        match failure.and_then(|it| self.context.steps.of(&it.test)) {
            Some(step) => step.to_string(),
            None => self.exercise.id.clone(),
        }
    }

    /// What the reader is waiting for during the extended search, and what to do until it ends.
    fn while_waiting(&self) -> Vec<String> {
        let mut lines = wrap(SO_FAR, self.width);
        if self.exercise.page.is_some() {
            lines.extend(wrap(READ_ON, self.width));
        }
        lines
    }

    /// The one thing to do after a pass.
    fn next_action(&self) -> Vec<String> {
        let Context {
            activities,
            is_last,
            ..
        } = self.context;
        // A bug that was found after the pass matters more.
        let suggestion = activities
            .suggestion
            .as_ref()
            .filter(|_| self.shows_debrief());
        let Some(suggestion) = suggestion.filter(|_| !is_last || activities.is_milestone) else {
            return vec![if *is_last { LAST } else { PASSED }.to_owned()];
        };

        let how = match suggestion.activity {
            Activity::Costs => "Press c to see how close your design is.".to_owned(),
            Activity::WhatIf => {
                "Press x to make your prediction, and then see what happens.".to_owned()
            }
            other => format!(
                "In another terminal, run `{}`.",
                other.command(self.exercise)
            ),
        };
        let invitation = format!("Passed. {}", suggestion.invitation);
        let mut lines = [wrap(&invitation, self.width), wrap(&how, self.width)].concat();
        if activities.costs_follow() {
            lines.extend(wrap(THEN_COSTS, self.width));
        }
        lines
    }

    /// The project that the key y leads to. A notice about another exercise needs that key first.
    pub fn offered_project(&self) -> Option<&ProjectRoute> {
        let is_free = self.offered.is_none() && self.left_behind.is_none();
        let has_passed = self.shows_debrief() && self.upcoming.is_none();
        let project = self.context.project.as_ref();
        project.filter(|_| is_free && has_passed)
    }

    fn keys(&self) -> &'static str {
        let keys = if self.shows_debrief() {
            PASS_KEYS
        } else {
            KEYS
        };
        if self.width < keys.len() {
            FEW_KEYS
        } else {
            keys
        }
    }

    fn shows_debrief(&self) -> bool {
        *self.view == View::Verdict && self.verdict.clean_pass().is_some()
    }

    fn header(&self) -> Vec<String> {
        let Screen {
            course, exercise, ..
        } = self;
        let path = self.context.progress.path(course);
        let (all, route) = match self.context.progress.route(course) {
            Some(route) if path.contains(exercise) => (path, format!("{} route,", route.id)),
            _ => (course.exercises().collect(), "exercise".to_owned()),
        };
        let number = all.iter().position(|known| known.id == exercise.id);
        let place = format!(
            "{} · {route} {} of {}",
            exercise.title,
            number.map_or(0, |index| index + 1),
            all.len(),
        );
        let mut title = format!("{place} · about {}", count(exercise.minutes, "minute"));
        if title.chars().count() > self.width {
            title = format!("{place} · {} min", exercise.minutes);
        }

        vec![
            fit(&title, self.width).trim_end().bold().to_string(),
            exercise.relative(&course.root, &exercise.learner_file()),
        ]
    }

    /// What to do and what to read, as far as it is known without running the code. The very first verdict waits for the
    /// simulator to compile, and the reader can begin meanwhile.
    fn introduction(&self) -> Vec<String> {
        let keys = match self.exercise.page {
            Some(_) => "Press p to open the page, and i to see these lines again.",
            None => "Press i to see these lines again.",
        };
        let mut lines = field("Goal", &self.exercise.summary);
        lines.extend_from_slice(&self.context.reading);
        if *self.view == View::Verdict {
            lines.extend(field("", keys).iter().map(|line| line.dimmed().to_string()));
        }
        lines
    }

    /// The title, the way to the introduction, and the file to edit.
    fn short_introduction(&self) -> Vec<String> {
        let mut lines = self.header();
        if let Some(file) = lines.last_mut() {
            let line = fit(&format!("Press i for the goal. Edit {file}"), self.width);
            *file = line.trim_end().to_owned();
        }
        lines
    }

    /// Whether the reader is at the beginning of the exercise.
    fn is_beginning(&self) -> bool {
        let is_first = self.context.progress.record(&self.exercise.id).attempts == 0;
        is_first && self.verdict.is_blank()
            || self.verdict.is_unwritten()
            || self.context.is_untouched
    }
}
