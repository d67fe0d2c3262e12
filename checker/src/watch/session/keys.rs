//! What each key does in watch mode.

use std::path::Path;

use crossterm::event::{Event as Input, KeyCode, KeyEventKind, KeyModifiers};

use super::{Pause, Session, Step};
use crate::book::{Neighbors, TextPage, mdbook};
use crate::report::diagnostics::fitted;
use crate::report::{Activity, Detail};
use crate::terminal::{plain, size};
use crate::watch::chooser::Chooser;
use crate::watch::game::Game;
use crate::watch::page::Page;
use crate::watch::screen::View;
use crate::{commands, debug, opener, progress};
use course::book::rules::Rule;
use course::error::Result;
use runner::grading;

const NEXT_HINT: &str = "Press h for the next hint.";

const NOT_OFFERED: &str = "\
Only some exercises have costs (c), a what-if (w) or a bug hunt (b).
To see what this one offers, press ? on the screen that shows your pass.";

impl Session<'_> {
    pub(super) fn input(&mut self, input: &Input) -> Result<Step> {
        let key = match input {
            Input::Key(key) if key.kind == KeyEventKind::Press => key,
            Input::Resize(..) => {
                self.terminal.announce_keys();
                return self.show_again();
            }
            _ => return Ok(Step::Stay),
        };
        // In raw mode, the terminal does not turn Ctrl-C into a signal.
        if key.modifiers.contains(KeyModifiers::CONTROL) {
            return match key.code {
                KeyCode::Char('c' | 'd') => Ok(Step::Leave),
                KeyCode::Char('z') if cfg!(unix) => Ok(Step::Suspend),
                KeyCode::Char('l') => self.draw(),
                _ => Ok(Step::Stay),
            };
        }
        if self.close_help(key.code)? {
            return Ok(Step::Stay);
        }
        if key.code == KeyCode::Esc && self.has_unseen_news {
            return self.show_latest();
        }
        if self.view == View::Verdict
            && let Some(debugger) = self.verdict.debugger()
        {
            if debugger.press(key.code) {
                return self.show(View::Verdict);
            } else if key.code == KeyCode::Char(' ') {
                let row = debugger.pane(size().0, usize::MAX);
                return self.show(View::Aside(row.join("\n")));
            }
        }
        let height = self.screen().height().cast_signed();
        if let Some(step) = self.in_book(key.code, height) {
            return step;
        }
        match key.code {
            KeyCode::Char('g') => self.debug(),
            KeyCode::Char('v') => {
                let lines = self
                    .verdict
                    .compiler_warnings
                    .as_ref()
                    .map(|it| fitted(&it.lines(usize::MAX).join("\n"), size().0).join("\n"));
                self.show(View::Aside(
                    lines
                        .filter(|it| !it.is_empty())
                        .unwrap_or("There are no compiler warnings to show.".to_owned()),
                ))
            }
            KeyCode::Char('?') => self.open_help(),
            KeyCode::Char('e') => {
                let (file, line) = self.verdict.place();
                Ok(Step::Edit(file, line))
            }
            KeyCode::Char('d') if self.view == View::Verdict && self.verdict.has_story() => {
                self.show(View::Aside(self.verdict.whole().join("\n")))
            }
            KeyCode::Char('d') if self.story_behind_errors().is_some() => {
                let story = self.story_behind_errors().map(|it| it.whole().join("\n"));
                self.show(View::Aside(story.unwrap_or_default()))
            }
            KeyCode::Char(letter @ ('c' | 'w'))
                if self.view == View::Verdict && self.verdict.is_pass() =>
            {
                if letter == 'c' {
                    self.start_if_offered(Activity::Costs, Game::Costs)
                } else {
                    self.start_if_offered(Activity::WhatIf, Game::WhatIf)
                }
            }
            KeyCode::Char('c') if self.view == View::Verdict => {
                if let Some(chart) = self.verdict.inspection.as_mut().filter(|it| it.has_chart()) {
                    chart.wants_call = !chart.wants_call;
                }
                self.show(View::Verdict)
            }
            KeyCode::Char('q') => Ok(Step::Leave),
            KeyCode::Char('b') if self.has_passed()? => {
                self.start_if_offered(Activity::Hunt, Game::Hunt)
            }
            KeyCode::Char('s') if self.has_passed()? => {
                Ok(Step::Start(Pause::Game(Game::Sabotage)))
            }
            // The points and the debrief come before the next exercise.
            KeyCode::Char('n') if self.has_unseen_news && self.latest().is_pass() => {
                self.show_latest()
            }
            KeyCode::Char('n') if self.view == View::Skip || self.has_passed()? => self.next(),
            KeyCode::Char('n') => match self.screen().page_ahead().map(TextPage::new) {
                Some(page) => self.show_page(page),
                None => self.show(View::Skip),
            },
            KeyCode::Char('h') => {
                let own = self.verdict.failure().map(|it| {
                    commands::of_failure(it) + &commands::of_its_scenario(self.exercise, it)
                });
                let next = commands::open_hint(self.course, self.exercise, NEXT_HINT)?;
                self.show(View::Aside(own.unwrap_or_default() + &next))
            }
            KeyCode::Char('l') => {
                let progress = progress::read(&self.course.root)?;
                self.show(View::List(Chooser::new(
                    self.course,
                    &progress,
                    self.exercise,
                )))
            }
            KeyCode::Char('i') => self.show(View::Introduction),
            KeyCode::Char(letter @ ('p' | 't')) => self.open_page(letter == 't'),
            KeyCode::Char('y') if self.destination().is_some() => {
                self.switch(self.destination().unwrap_or(self.exercise))
            }
            KeyCode::Char('f') if self.view == View::Verdict => self.next_failure(),
            KeyCode::Char('a') if self.view == View::Verdict => {
                match self.verdict.in_full(Detail::All) {
                    Some(lines) => self.show(View::Aside(lines.join("\n"))),
                    None => Ok(Step::Stay),
                }
            }
            KeyCode::Char('r') => self.replay(),
            KeyCode::Char('o') => self.open(),
            KeyCode::Enter => match &self.view {
                View::List(chooser) => self.switch(course::select(self.course, chooser.chosen())?),
                _ => self.check_again(),
            },
            KeyCode::Down | KeyCode::Char('j') => self.scroll(1),
            KeyCode::Up | KeyCode::Char('k') => self.scroll(-1),
            KeyCode::PageDown => self.scroll(height),
            KeyCode::PageUp => self.scroll(-height),
            KeyCode::End => self.scroll(isize::MAX),
            KeyCode::Home => self.scroll(isize::MIN),
            _ if self.view == View::Verdict => Ok(Step::Stay),
            _ => self.show(View::Verdict),
        }
    }

    /// A key that worked in another exercise is not a mistake, so it gets a plain answer instead of an error.
    fn start_if_offered(&mut self, activity: Activity, game: Game) -> Result<Step> {
        if self.context.activities.offered.contains(&activity) {
            Ok(Step::Start(Pause::Game(game)))
        } else {
            self.show(View::Aside(NOT_OFFERED.to_owned()))
        }
    }

    /// Opens the exercise's page, or the closing page from the last screen, or the guide from a broken rule.
    fn open_page(&mut self, as_text: bool) -> Result<Step> {
        // This one is always text, because a browser does not know what the reader has passed.
        if let (View::Finish(_), Some(closing)) = (&self.view, self.context.closing_page) {
            let progress = progress::read(&self.course.root)?;
            let passed = self
                .course
                .exercises()
                .filter(|it| progress.record(&it.id).passed());
            let pages = passed.filter_map(|it| it.page.clone()).collect();
            return self.show_page(TextPage::closing(Path::new(closing), pages));
        }

        // Opening a browser pauses watch mode, which would start the extended search over.
        let as_text = as_text || self.verdict.is_passing_so_far();
        let as_text = as_text || !opener::has_browser() || mdbook::find().is_err();
        if let (View::Verdict | View::Aside(_), Some(rule)) = (&self.view, self.verdict.rule()) {
            return self.open_rule(&rule.clone(), as_text);
        }
        match self.exercise.page.clone() {
            Some(page) if as_text => self.show_page(TextPage::new(&page)),
            page => Ok(Step::Start(Pause::Book { page, anchor: None })),
        }
    }

    fn open_rule(&mut self, rule: &Rule, as_text: bool) -> Result<Step> {
        let path = Path::new(&rule.page.path);
        if !as_text {
            return Ok(Step::Start(Pause::Book {
                page: Some(path.to_owned()),
                anchor: Some(rule.section.anchor.clone()),
            }));
        }

        let mut page = TextPage::new(path);
        page.open.push(rule.fold);
        let page = page.load(self.course, self.context.progress.route(self.course));
        let top = page.line_of_heading(&rule.section.title, self.screen().width);
        self.show_from(View::Book(Box::new(page)), top.unwrap_or_default())
    }

    fn show_page(&mut self, page: TextPage) -> Result<Step> {
        let route = self.context.progress.route(self.course);
        self.show(View::Book(Box::new(page.load(self.course, route))))
    }

    /// `None` unless a page of the book is shown, and this is one of its keys.
    fn in_book(&mut self, key: KeyCode, height: isize) -> Option<Result<Step>> {
        let View::Book(loaded) = &mut self.view else {
            return None;
        };
        if let KeyCode::Char(digit @ '0'..='9') = key {
            let has_changed = loaded.type_digit(&self.course.root, digit);
            return Some(if has_changed {
                self.show_again()
            } else {
                Ok(Step::Stay)
            });
        }
        loaded.forget_digits();

        Some(match key {
            KeyCode::Char('b') => Ok(Step::Start(Pause::Book {
                page: Some(loaded.page.path.clone()),
                anchor: None,
            })),
            // These work as in a pager.
            KeyCode::Char(' ') => self.scroll(height),
            KeyCode::Enter => self.scroll(1),
            KeyCode::Char('q') => self.show(View::Verdict),
            KeyCode::Left | KeyCode::Right => {
                let Neighbors { previous, next, .. } = &loaded.neighbors;
                let neighbor = if key == KeyCode::Left { previous } else { next };
                let page = neighbor
                    .as_ref()
                    .map(|entry| TextPage::new(Path::new(&entry.path)));
                page.map_or(Ok(Step::Stay), |page| self.show_page(page))
            }
            _ => return None,
        })
    }

    /// Starts gdb or lldb with the failure that is shown, at the selected row.
    fn debug(&mut self) -> Result<Step> {
        let row = self.verdict.debugger().and_then(|it| it.callback_row());
        let Some(failure) = self.verdict.failure() else {
            return self.show(View::Aside("There is no failure to debug.".to_owned()));
        };
        let mut options = vec![format!("--scenario={}", failure.test)];
        if let Some(story) =
            grading::story(&failure.outcome).filter(|_| self.exercise.kind.is_replayed())
        {
            options.push(format!(
                "--plan={}",
                debug::save_plan(&self.course.root, &story.plan)?.display()
            ));
            options.extend(row.map(|row| format!("--row={row}")));
        }
        Ok(Step::Start(Pause::Game(Game::Debugger(options))))
    }

    fn scroll(&mut self, by: isize) -> Result<Step> {
        if let View::List(chooser) = &mut self.view {
            chooser.step(by);
            if plain::is_on() {
                self.page = Page::new(&[chooser.chosen()], size().0);
                return self.draw();
            }
            return self.show(self.view.clone());
        }
        let screen = self.screen();
        let (width, height) = (screen.width, screen.height());
        if self.view == View::Verdict && !std::mem::replace(&mut self.is_complete, true) {
            self.page
                .lines
                .extend(Page::new(&self.verdict.rest(), width).lines);
        }
        self.page.scroll(by, height);
        self.draw()
    }
}
