//! The event loop of watch mode. A single thread waits for keys, saves, signals and the grading at the same time.

mod help;
mod keys;

use std::cell::Cell;
use std::future::Future;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::rc::Rc;

use formats::analysis::Analysis;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use super::changes::Changes;
use super::context::Context;
use super::elsewhere::Elsewhere;
use super::game::Game;
use super::inspection;
use super::page::Page;
use super::play_requests::PlayRequests;
use super::screen::{Screen, View};
use super::search;
use super::terminal::{Inputs, Terminal};
use super::verdict::Verdict;
use crate::color::Color;
use crate::commands;
use crate::picture;
use crate::progress;
use crate::report::{self, Bar, CompilerWarnings, Detail};
use crate::shared_crates;
use crate::terminal::{Editor, plain, size};
use course::error::{Error, Result};
use course::model::{Course, Exercise, Scenario};
use runner::grading::{
    self, Event, ExerciseResult, Graded, Options, ScenarioResult, Settings, grader,
};
use runner::processes::Interruption;

/// Watches until the reader quits, or asks for a pause with the exercise. Begins by showing `message`.
///
/// # Errors
/// If the terminal or the progress file cannot be used.
pub async fn run<'c>(
    course: &'c Course,
    color: Color,
    play_requests: &mut PlayRequests,
    message: Option<String>,
) -> Result<Option<(Pause, &'c Exercise)>> {
    let Some(exercise) = progress::read(&course.root)?.current(course) else {
        return Err(Error::Usage(NO_EXERCISE.to_owned()));
    };
    let unusable = |error| {
        Error::system(
            "use the terminal",
            error,
            "Use `cargo checker run` instead.",
        )
    };
    // This must come first: from here on, the terminal is restored however this process ends.
    let mut interruption = Interruption::listen().map_err(unusable)?;
    let mut terminal = Terminal::borrow().map_err(unusable)?;
    terminal.show("")?;
    let mut inputs = Inputs::start();
    let mut session = Session::begin(course, exercise, color, terminal)?;
    if let Some(message) = message {
        session.show(View::Aside(message))?;
    }
    loop {
        let step = tokio::select! {
            biased;
            input = inputs.recv() => match input {
                Some(input) => session.input(&input)?,
                // The terminal was closed.
                None => Step::Leave,
            },
            () = interruption.next() => Step::Leave,
            Some(game) = play_requests.games.recv() => Step::Start(Pause::Game(game)),
            () = session.changes.next() => session.check()?,
            saved = session.elsewhere.next(session.exercise) => session.offer(saved)?,
            result = finished(&mut session.job) => session.end(result)?,
            found = finished(&mut session.search) => session.end_search(found)?,
            analysis = finished(&mut session.analysis) => session.end_analysis(analysis)?,
            Some(failure) = session.failures.recv() => session.fail(failure)?,
            Some(()) = session.extended_search_begun.recv() => session.begin_extended_search()?,
        };
        match step {
            Step::Stay => {}
            Step::Leave => return Ok(None),
            Step::Edit(file, line) => {
                inputs.stop();
                session.edit(&file, line)?;
                inputs = Inputs::start();
            }
            Step::Suspend => {
                inputs.stop();
                session.suspend()?;
                inputs = Inputs::start();
            }
            Step::Start(pause) => {
                inputs.stop();
                session.terminal.show("")?;
                return Ok(Some((pause, session.exercise)));
            }
        }
    }
}

/// Something that needs the terminal for itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pause {
    Game(Game),
    /// Opens this page of the book, at its top or at an anchor.
    Book {
        page: Option<PathBuf>,
        anchor: Option<String>,
    },
}

/// Whether to continue.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Step {
    Stay,
    Leave,
    Start(Pause),
    /// Returns to the shell until `fg`.
    Suspend,
    /// Opens the editor at this line.
    Edit(PathBuf, u32),
}

/// A task that runs in the background. Dropping it kills the processes it has started.
type Job<'c, T = Done> = Pin<Box<dyn Future<Output = T> + 'c>>;

/// The result of a job.
enum Done {
    /// The files with this stamp were graded.
    Graded(Result<ExerciseResult>, String),
    /// One scenario was run again.
    Replayed(Result<ExerciseResult>),
}

struct Session<'c> {
    course: &'c Course,
    exercise: &'c Exercise,
    color: Color,
    terminal: Terminal,
    changes: Changes,
    elsewhere: Elsewhere<'c>,
    /// Another exercise that the reader has saved since this one.
    offered: Option<&'c Exercise>,
    context: Context,
    job: Option<Job<'c>>,
    /// The search after a pass.
    search: Option<Job<'c, Option<ScenarioResult>>>,
    /// The analysis of the failure that is shown.
    analysis: Option<Job<'c, Analysis>>,
    /// Whether the job is compiling the simulator.
    builds_simulator: Rc<Cell<bool>>,
    /// Whether another check must follow the job.
    is_outdated: bool,
    /// The failures that the job finds before it ends.
    failures: UnboundedReceiver<ScenarioResult>,
    /// Gets a message when the job begins the extended search.
    extended_search_begun: UnboundedReceiver<()>,
    /// The scenario of the last story that was shown.
    last: Option<&'c Scenario>,
    /// A scenario of the earliest step in which the saved code is known to fail.
    earliest: Option<&'c Scenario>,
    verdict: Verdict<'c>,
    view: View,
    page: Page,
    /// Whether the page has what follows the first screen of a story.
    is_complete: bool,
}

impl<'c> Session<'c> {
    fn begin(
        course: &'c Course,
        exercise: &'c Exercise,
        color: Color,
        terminal: Terminal,
    ) -> Result<Session<'c>> {
        let mut session = Session {
            course,
            exercise,
            color,
            terminal,
            changes: Changes::in_exercise(exercise),
            elsewhere: Elsewhere::new(course),
            offered: None,
            context: Context::read(course, exercise, progress::read(&course.root)?),
            job: None,
            search: None,
            analysis: None,
            builds_simulator: Rc::default(),
            is_outdated: false,
            failures: unbounded_channel().1,
            extended_search_begun: unbounded_channel().1,
            last: None,
            earliest: None,
            verdict: Verdict::new(course, exercise),
            view: View::Verdict,
            page: Page::default(),
            is_complete: false,
        };
        session.check()?;
        Ok(session)
    }

    /// Cancels the current job and grades the current contents.
    fn check(&mut self) -> Result<Step> {
        let (course, exercise, options) = (self.course, self.exercise, self.options());
        self.choose_first_scenario();
        self.context.before_grading(course, exercise);
        self.verdict = Verdict::new(course, exercise);
        self.offered = None;
        (self.search, self.analysis) = (None, None);
        let (found, failures) = unbounded_channel();
        self.failures = failures;
        let (begun, extended_search_begun) = unbounded_channel();
        self.extended_search_begun = extended_search_begun;
        // Each save would start the simulator's build over, and with automatic saves it would never end.
        self.is_outdated = self.job.is_some() && self.builds_simulator.get();
        if self.is_outdated {
            return self.show(View::Verdict);
        }
        self.builds_simulator = Rc::default();
        let (builds_simulator, last) = (Rc::clone(&self.builds_simulator), self.last);
        self.job = Some(Box::pin(async move {
            let bar = Bar::new();
            let on_event = |event: Event| {
                if event.starts_the_simulator_build() || matches!(event, Event::Built { .. }) {
                    builds_simulator.set(event.starts_the_simulator_build());
                }

                let was_in_extended_search = bar.is_in_extended_search();
                bar.take_in(&event);
                if bar.is_in_extended_search() && !was_in_extended_search {
                    let _ = begun.send(());
                }
                if let Event::Failed(failure) = event {
                    // Nobody listens if the code has been saved again.
                    let _ = found.send(*failure);
                }
            };
            let (root, all) = (&course.root, &exercise.scenarios);
            let stamp = progress::stamp(course, exercise);
            if let Err(error) = shared_crates::synchronize_async(course, exercise).await {
                return Done::Graded(Err(error), stamp);
            }
            Done::Graded(
                grader::grade_scenarios(root, exercise, all, last, &options, &on_event).await,
                stamp,
            )
        }));
        self.show(View::Verdict)
    }

    /// The next grading starts with the story that is shown, unless the reader has only looked ahead to a later step.
    fn choose_first_scenario(&mut self) {
        if self.verdict.has_story() {
            self.last = self.failed();
        }

        let step = |scenario: &Scenario| self.context.steps.of(&scenario.test);
        if let Some(earliest) = self.earliest.take()
            && self.last.and_then(step) != step(earliest)
        {
            self.last = Some(earliest);
        }
    }

    /// Shows the first failure while the job goes on.
    fn fail(&mut self, failure: ScenarioResult) -> Result<Step> {
        // A failure beyond the current step is shown only because the earlier steps are slow.
        let step = |scenario: &Scenario| self.context.steps.of(&scenario.test);
        let shown = self.failed().and_then(step);
        if shown > self.last.and_then(step) && shown > self.context.steps.of(&failure.test) {
            self.verdict.withdraw_early_failure();
        }

        if !self.verdict.fail(failure) {
            return Ok(Step::Stay);
        }
        self.earliest = self.failed();

        // In plain mode, nothing can be taken back, so only the final choice is printed.
        if self.view == View::Verdict && !plain::is_on() {
            self.show(View::Verdict)
        } else {
            Ok(Step::Stay)
        }
    }

    fn begin_extended_search(&mut self) -> Result<Step> {
        self.verdict.begin_extended_search();
        if self.view == View::Verdict && self.verdict.is_passing_so_far() {
            self.show(View::Verdict)
        } else {
            Ok(Step::Stay)
        }
    }

    /// Shows the result of a job.
    fn end(&mut self, done: Done) -> Result<Step> {
        self.job = None;
        if self.is_outdated {
            return self.check();
        }
        match done {
            Done::Graded(result, stamp) => {
                let graded = result.as_ref().map(|result| &result.graded);
                if let Ok(graded) = graded {
                    commands::remember(self.course, self.exercise, graded, stamp)?;
                    let progress = commands::switch_to(self.course, &self.exercise.id)?;
                    self.context
                        .after_grading(self.course, self.exercise, progress);
                }
                if let Ok(Graded::Ran(results)) = graded {
                    let earliest = self.context.steps.earliest_failure(results);
                    self.earliest = earliest.and_then(|it| self.exercise.scenario(&it.test));
                }

                if let Ok(failure) = self.failures.try_recv() {
                    self.verdict.fail(failure);
                }
                self.verdict.end(result.map_err(|error| error.to_string()));
                self.analyze();
                let limit = search::limit()?;
                if self.verdict.is_pass() && self.verdict.failure().is_none() && !limit.is_zero() {
                    self.search = Some(Box::pin(search::search(self.course, self.exercise, limit)));
                }
                match self.view {
                    View::Verdict => self.show(View::Verdict),
                    // Do not interrupt a reader of a hint; only "Checking …" disappears.
                    _ => self.draw(),
                }
            }
            Done::Replayed(result) => self.show(View::Aside(match &result {
                Ok(result) => report::analyzed_replay(
                    &self.verdict.report(result),
                    Detail::Diagram,
                    &Analysis::default(),
                    &CompilerWarnings::default(),
                ),
                Err(error) => error.to_string(),
            })),
        }
    }

    fn end_search(&mut self, found: Option<ScenarioResult>) -> Result<Step> {
        self.search = None;
        let Some(failure) = found else {
            return self.draw();
        };
        self.verdict.fail_after_pass(failure);
        self.analyze();
        match self.view {
            View::Verdict => self.show(View::Verdict),
            _ => self.draw(),
        }
    }

    /// Starts the analysis of the failure that is shown. It waits for the end of the grading, which it would slow down.
    fn analyze(&mut self) {
        let wanted = self
            .verdict
            .inspection
            .as_ref()
            .filter(|it| it.analysis.is_none() && self.verdict.has_ended());
        self.analysis = wanted.map(|it| {
            Box::pin(inspection::analyze(
                self.course,
                self.exercise,
                it.failure.clone(),
                self.options(),
            )) as Job<'c, Analysis>
        });
    }

    fn end_analysis(&mut self, analysis: Analysis) -> Result<Step> {
        self.analysis = None;
        if let Some(inspection) = &mut self.verdict.inspection {
            inspection.learn(self.exercise, analysis);
        }
        match self.view == View::Verdict && self.verdict.has_table() {
            true => self.show(View::Verdict),
            false => self.draw(),
        }
    }

    /// The scenario of the failure that is shown.
    fn failed(&self) -> Option<&'c Scenario> {
        self.exercise.scenario(&self.verdict.failure()?.test)
    }

    /// Replays the failure that is shown, with its shrunk plan.
    fn replay(&mut self) -> Result<Step> {
        let (course, exercise, mut options) = (self.course, self.exercise, self.options());
        let Some(scenario) = self.failed().filter(|_| self.verdict.has_ended()) else {
            return self.show(View::Aside(NOTHING_TO_REPLAY.to_owned()));
        };
        let shown = self.verdict.failure();
        let plan = shown.map(|failure| grading::plan_of(&course.root, exercise, failure));
        options.settings.plan = plan.filter(|plan| plan.exists());
        self.job = Some(Box::pin(async move {
            let bar = Bar::new();
            let on_event = |event| bar.take_in(&event);
            let scenarios = std::slice::from_ref(scenario);
            let graded = grader::grade_scenarios(
                &course.root,
                exercise,
                scenarios,
                None,
                &options,
                &on_event,
            );
            Done::Replayed(graded.await)
        }));
        self.show(self.view.clone())
    }

    /// Opens the editor, and returns to the same row.
    fn edit(&mut self, file: &Path, line: u32) -> Result<Step> {
        let problem = match Editor::from_environment() {
            Some(editor) => self
                .terminal
                .lend(|| editor.edit_at(file, line))?
                .err()
                .map(|it| it.to_string()),
            None => Some(NO_EDITOR.to_owned()),
        };
        let file = self.exercise.relative(&self.course.root, file);
        self.show(problem.map_or(View::Verdict, |problem| {
            View::Aside(format!("{file}:{line}\n\n{problem}"))
        }))
    }

    /// Suites end first, because nothing would stop an endless loop in one. The simulator's build goes on.
    fn suspend(&mut self) -> Result<Step> {
        let canceled = self.job.take_if(|_| !self.builds_simulator.get()).is_some();
        (self.search, self.analysis) = (None, None);
        self.terminal.suspend()?;
        if canceled {
            return self.check();
        }
        self.analyze();
        self.show_again()
    }

    /// Opens the picture of the failure that is shown.
    fn open(&mut self) -> Result<Step> {
        let picture = self
            .verdict
            .failure()
            .filter(|_| self.verdict.has_ended())
            .and_then(|told| {
                grading::draw_analyzed(
                    &self.course.root,
                    self.exercise,
                    told,
                    &self.verdict.analysis(),
                )
            });
        let told = picture
            .as_ref()
            .map_or(NOTHING_TO_OPEN.to_owned(), |picture| {
                let name = self.exercise.relative(&self.course.root, picture);
                picture::open(picture, &name)
            });
        self.show(View::Aside(told))
    }

    /// Moves to the next exercise on the reader's path, or at its end to the last screen.
    fn next(&mut self) -> Result<Step> {
        let progress = progress::read(&self.course.root)?;
        match progress.after(self.course, self.exercise) {
            Some(next) => self.switch(next),
            None => self.show(View::Finish(report::finish(self.course, &progress))),
        }
    }

    /// Watches this exercise from now on.
    fn switch(&mut self, exercise: &'c Exercise) -> Result<Step> {
        let progress = commands::switch_to(self.course, &exercise.id)?;
        self.context = Context::read(self.course, exercise, progress);
        (self.exercise, self.last, self.earliest) = (exercise, None, None);
        self.verdict = Verdict::new(self.course, exercise);
        self.changes = Changes::in_exercise(exercise);
        self.elsewhere = Elsewhere::new(self.course);
        self.check()
    }

    /// Offers to switch to an exercise that was saved.
    fn offer(&mut self, exercise: &'c Exercise) -> Result<Step> {
        self.offered = Some(self.context.progress.milestone(self.course, exercise));
        self.show(self.view.clone())
    }

    fn has_passed(&self) -> Result<bool> {
        Ok(progress::read(&self.course.root)?
            .record(&self.exercise.id)
            .passed())
    }

    fn options(&self) -> Options {
        Options::new(Settings {
            color: self.color.stdout,
            ..Settings::new(&self.course.grading)
        })
    }

    fn screen(&self) -> Screen<'_> {
        let (width, rows) = size();
        Screen {
            course: self.course,
            exercise: self.exercise,
            context: &self.context,
            offered: self.offered,
            verdict: &self.verdict,
            view: &self.view,
            is_searching: self.search.is_some(),
            is_busy: self.job.is_some(),
            width,
            rows,
        }
    }

    /// Shows a view from its beginning.
    fn show(&mut self, view: View) -> Result<Step> {
        self.lay_out(view);
        self.draw()
    }

    /// Shows a view from this line on, as far as it has that many.
    fn show_from(&mut self, view: View, top: usize) -> Result<Step> {
        self.lay_out(view);
        self.page.top = 0;
        self.page.scroll(top.cast_signed(), self.screen().height());
        self.draw()
    }

    fn lay_out(&mut self, view: View) {
        self.view = view;
        let has_table = self.view == View::Verdict && self.verdict.has_table();
        let frame = has_table.then(|| self.screen().frame());
        self.page = match frame.and_then(|frame| self.verdict.table(&frame)) {
            Some(page) => page,
            None => self.screen().page(),
        };
        self.is_complete = false;
    }

    /// Lays out the view anew. A page of the book keeps its place.
    fn show_again(&mut self) -> Result<Step> {
        match self.view {
            View::Book(_) => self.show_from(self.view.clone(), self.page.top),
            _ => self.show(self.view.clone()),
        }
    }

    fn draw(&mut self) -> Result<Step> {
        if plain::is_on() {
            let footer = self.screen().footer(false);
            self.terminal
                .append([[&self.page.pinned[..], &self.page.lines].concat(), footer])?;
        } else {
            let lines = self.screen().draw(&self.page);
            self.terminal.draw(&lines)?;
        }
        Ok(Step::Stay)
    }
}

/// Waits for the job; without a job, waits forever.
async fn finished<T>(job: &mut Option<Job<'_, T>>) -> T {
    match job {
        Some(job) => job.await,
        None => std::future::pending().await,
    }
}

const NO_EXERCISE: &str = "\
this course has no exercises yet
Add one to a chapter's `exercises` in `course.toml`.";

#[cfg(windows)]
const NO_EDITOR: &str = "\
To open this line with e, set `EDITOR` before you start the checker:
`$env:EDITOR = \"code\"` in PowerShell, or `set EDITOR=code` in cmd.";

#[cfg(not(windows))]
const NO_EDITOR: &str = "\
To open this line with e, set `EDITOR` before you start the checker, as in
`export EDITOR=code` or `export EDITOR=vim`.";

const NOTHING_TO_REPLAY: &str = "\
There is no failure to replay: nothing has failed, or grading is still running.
Press enter to check again.";

const NOTHING_TO_OPEN: &str = "\
No picture to open: no run with nodes has failed, or grading is still running.
Press enter to check again.";
